public import KeelsonAPIMachinery
public import KeelsonDocuments
public import KeelsonPrimitives

/// Converts built-in objects between API versions.
///
/// kube-apiserver stores each kind in one version but decodes all versions, so an object without a conversion here can
/// stay in its own version.
public enum StorageVersion {
  /// Converts an object to another version, or returns it unchanged if there is no such conversion.
  public static func converted(_ object: Value, to apiVersion: ByteString) -> Value {
    if object["apiVersion"]?.string == apiVersion { return object }
    return switch (object["kind"]?.string, object["apiVersion"]?.string, apiVersion) {
    case ("Event", "events.k8s.io/v1", "v1"): renamed(renamed(object, eventNames), to: apiVersion)
    case ("Event", "v1", "events.k8s.io/v1"):
      renamed(renamed(object, groupedEventNames), to: apiVersion)
    case ("HorizontalPodAutoscaler", "autoscaling/v1", "autoscaling/v2"):
      HPAConversion.newer(object)
    case ("HorizontalPodAutoscaler", "autoscaling/v2", "autoscaling/v1"):
      HPAConversion.older(object)
    case (let kind?, let version?, _)
    where unchanged.contains(kind) && group(version) == group(apiVersion):
      renamed(object, to: apiVersion)
    default: object
    }
  }

  /// The kinds that have the same fields in all supported versions.
  static let unchanged: Set<ByteString> = [
    "ClusterTrustBundle", "DeviceTaintRule", "LeaseCandidate", "MutatingAdmissionPolicy",
    "MutatingAdmissionPolicyBinding", "PodCertificateRequest", "StorageVersionMigration",
  ]

  /// Returns a kind's schema in a version. A kind in `unchanged` falls back to the schema of another version.
  public static func schema(
    of type: ResourceType, _ apiVersion: ByteString, in schema: Schema
  ) -> SchemaType? {
    if let own = schema.type(apiVersion: apiVersion, kind: type.kind) { return own }
    return unchanged.contains(type.kind) ? SchemaPath.structure(of: type, schema: schema) : nil
  }

  private static func group(_ apiVersion: ByteString) -> ByteString {
    ResourceTable.groupAndVersion(apiVersion).group
  }

  private static func renamed(_ object: Value, to apiVersion: ByteString) -> Value {
    object.with("apiVersion", .string(apiVersion))
  }

  /// Converts a stored object whose version is no longer served. For CRDs, that is the version in
  /// which kube-apiserver still stores them.
  public static func served(_ object: Value) -> Value {
    guard object["kind"]?.string == "CustomResourceDefinition",
      object["apiVersion"]?.string == "apiextensions.k8s.io/v1beta1",
      case .object(var crd) = object, case .object(var spec)? = object["spec"]
    else { return RetiredVersion.converted(json: object) }
    crd["apiVersion"] = "apiextensions.k8s.io/v1"
    // A CRD from before Kubernetes 1.15 lacks this field, and its objects have never been pruned.
    if spec["preserveUnknownFields"] == nil { spec["preserveUnknownFields"] = true }
    let shared: [(name: ByteString, value: Value?)] = [
      ("schema", spec["validation"]), ("subresources", spec["subresources"]),
      ("additionalPrinterColumns", spec["additionalPrinterColumns"]),
      ("selectableFields", spec["selectableFields"]),
    ]
    var versions = spec["versions"]?.elements ?? []
    if versions.isEmpty, let name = spec["version"] {
      versions = [.object(["name": name, "served": .bool(true), "storage": .bool(true)])]
    }
    spec["versions"] = .array(
      versions.map { version in
        guard case .object(var version) = version else { return version }
        for (name, value) in shared where version[name] == nil { version[name] = value }
        if let columns = version["additionalPrinterColumns"]?.elements {
          version["additionalPrinterColumns"] = .array(
            columns.map { renamed($0, ["JSONPath": "jsonPath"]) })
        }
        return .object(version)
      })
    for name in [
      "version", "validation", "subresources", "additionalPrinterColumns", "selectableFields",
    ] {
      spec[name] = nil
    }
    if case .object(var conversion)? = spec["conversion"] {
      if let client = conversion["webhookClientConfig"] {
        conversion["webhook"] = Value.object(["clientConfig": client]).with(
          "conversionReviewVersions", conversion["conversionReviewVersions"])
      }
      conversion["webhookClientConfig"] = nil
      conversion["conversionReviewVersions"] = nil
      spec["conversion"] = .object(conversion)
    }
    crd["spec"] = .object(spec)
    return .object(crd)
  }

  /// Maps the field names of `events.k8s.io` events to those of core events.
  private static let eventNames = [
    "deprecatedCount": "count", "deprecatedFirstTimestamp": "firstTimestamp",
    "deprecatedLastTimestamp": "lastTimestamp", "deprecatedSource": "source",
    "note": "message", "regarding": "involvedObject",
    "reportingController": "reportingComponent",
  ]

  private static let groupedEventNames = Dictionary(
    uniqueKeysWithValues: eventNames.map { ($1, $0) })

  private static func renamed(_ value: Value, _ names: [ByteString: ByteString]) -> Value {
    guard case .object(var object) = value else { return value }
    for (old, new) in names {
      guard let member = object[old], object[new] == nil else { continue }
      object[old] = nil
      object[new] = member
    }
    return .object(object)
  }
}
