public import APIMachinery
internal import Documents

/// A field that selectors may name.
///
/// An API server compares a few fields of each kind, no others. Source: the field selectors of each kind in
/// https://kubernetes.io/docs/concepts/overview/working-with-objects/field-selectors.
public struct SelectableField: Hashable, Sendable {
  /// Where it lies in the stored object; of several places the first counts that has a text.
  public var places: [[String]]
  /// What an object has that does not say it.
  public var missing = ""

  /// The field of a kind that a client names.
  /// - Throws: if the kind has no such field.
  public static func named(
    _ name: String, of type: ResourceType, version: String
  ) throws(APIError) -> SelectableField {
    if type.isCustom {
      if name == "metadata.name" || (name == "metadata.namespace" && type.isNamespaced) {
        return SelectableField(places: [split(name)])
      }
      guard type.selectableFields(in: version).contains(name) else {
        throw .badRequest("field label not supported: \(name)")
      }
      return SelectableField(places: [split(name)])
    }
    let kind = "\(type.apiVersion(version))/\(type.kind)"
    guard let known = byKind[kind] else {
      if name == "metadata.name" || name == "metadata.namespace" {
        return SelectableField(places: [split(name)])
      }
      throw .badRequest(
        "\(GoText.quoted(name)) is not a known field selector: only \"metadata.name\", \"metadata.namespace\""
      )
    }
    if let field = known[name] { return field }
    if name == "metadata.name" || (name == "metadata.namespace" && type.isNamespaced) {
      return SelectableField(places: [split(name)])
    }
    switch kind {
    case "batch/v1/Job":
      throw .badRequest("field label \(GoText.quoted(name)) not supported for batchv1.Job")
    case "resource.k8s.io/v1/ResourceSlice":
      throw .badRequest(
        "field label not supported for resource.k8s.io/v1, Kind=ResourceSlice: \(name)")
    default: throw .badRequest("field label not supported: \(name)")
    }
  }

  private static func split(_ path: String) -> [String] {
    path.split(separator: ".").map(String.init)
  }

  /// Fields that are compared under their own names.
  private static func plain(_ names: String...) -> [String: SelectableField] {
    Dictionary(uniqueKeysWithValues: names.map { ($0, SelectableField(places: [split($0)])) })
  }

  private static let byKind: [String: [String: SelectableField]] = [
    "v1/Pod": plain(
      "spec.nodeName", "spec.restartPolicy", "spec.schedulerName", "spec.serviceAccountName",
      "status.phase", "status.podIP", "status.nominatedNodeName"
    ).merging([
      "spec.host": SelectableField(places: [["spec", "nodeName"]]),
      "spec.hostNetwork": SelectableField(places: [["spec", "hostNetwork"]], missing: "false"),
      // The name is taken, but no pod has a value for it.
      "status.podIPs": SelectableField(places: []),
    ]) { $1 },
    "v1/Node": [
      "spec.unschedulable": SelectableField(places: [["spec", "unschedulable"]], missing: "false")
    ],
    "v1/ReplicationController": [
      "status.replicas": SelectableField(places: [["status", "replicas"]], missing: "0")
    ],
    "v1/Namespace": plain("status.phase"),
    "v1/Secret": plain("type"),
    "v1/Service": plain("spec.clusterIP", "spec.type"),
    "v1/Event": event(object: "involvedObject", controller: "reportingComponent"),
    "events.k8s.io/v1/Event": event(object: "regarding", controller: "reportingController"),
    "batch/v1/Job": [
      "status.successful": SelectableField(places: [["status", "succeeded"]], missing: "0")
    ],
    "certificates.k8s.io/v1/CertificateSigningRequest": plain("spec.signerName"),
    "resource.k8s.io/v1/ResourceSlice": plain("spec.driver", "spec.nodeName"),
  ]

  /// Both groups' events lie in the store as the core group's.
  private static func event(object: String, controller: String) -> [String: SelectableField] {
    var fields = plain("reason", "type")
    for name in [
      "apiVersion", "fieldPath", "kind", "name", "namespace", "resourceVersion", "uid",
    ] {
      fields["\(object).\(name)"] = SelectableField(places: [["involvedObject", name]])
    }
    fields[controller] = SelectableField(places: [["reportingComponent"]])
    fields["source"] = SelectableField(places: [["source", "component"], ["reportingComponent"]])
    return fields
  }
}
