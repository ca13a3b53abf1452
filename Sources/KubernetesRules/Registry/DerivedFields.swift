internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The fields that an old object gets on a read from the fields that preceded them. They are no
/// defaults of a request: there the allocator or the strategy sets them, and no manager owns them.
struct DerivedFields: Sendable {
  private typealias Rule = @Sendable (DerivedFields, _ object: Value, _ stored: Value) -> Value

  /// By `ResourceType.builtInIndex`.
  private static let rules: [Int?: Rule] = [
    ResourceType.builtIn("services").builtInIndex: { fields, service, _ in
      service.with("spec", service["spec"].map(fields.withAddressFamilies))
    },
    ResourceType.builtIn("persistentvolumeclaims").builtInIndex: { fields, claim, _ in
      claim.with("spec", claim["spec"].map(fields.withBothDataSources))
    },
    ResourceType.builtIn("customresourcedefinitions").builtInIndex: {
      $0.withStatus($1, stored: $2)
    },
  ]

  /// Both IP families, the cluster's primary one first.
  private let families: [Value]

  init(serviceCIDRs: [ByteString]) {
    families = serviceCIDRs.first.map(Self.family) == "IPv6" ? ["IPv6", "IPv4"] : ["IPv4", "IPv6"]
  }

  /// - Parameter stored: the object before it got its defaults.
  func added(to object: Value, stored: Value, _ type: ResourceType) -> Value {
    Self.rules[type.builtInIndex]?(self, object, stored) ?? object
  }

  private static func family(of address: ByteString) -> Value {
    address.utf8.contains(UInt8(ascii: ":")) ? "IPv6" : "IPv4"
  }

  /// A Service from before Kubernetes 1.20 has only `clusterIP`.
  private func withAddressFamilies(_ stored: Value) -> Value {
    // Some releases stored this policy, which an ExternalName cannot have.
    if stored["type"] == "ExternalName" { return stored.with("internalTrafficPolicy", nil) }

    var spec = stored
    let address = spec.string("clusterIP")
    if spec.list("clusterIPs").isEmpty {
      if address.isEmpty { return spec }

      spec = spec.with("clusterIPs", .array([.string(address)]))
    }
    guard spec.list("ipFamilies").isEmpty else { return spec }

    let own: [Value]
    if address == "None" {
      let hasSelector = spec["selector"]?.object?.members.isEmpty == false
      own = hasSelector ? [families[0]] : families
    } else {
      own = spec.list("clusterIPs").map { Self.family(of: $0.string ?? "") }
    }
    return spec.with("ipFamilies", .array(own))
      .with("ipFamilyPolicy", own.count == 1 ? "SingleStack" : "RequireDualStack")
  }

  /// A CRD from before Kubernetes 1.11 has no `storedVersions`.
  private func withStatus(_ crd: Value, stored: Value) -> Value {
    guard var status = crd["status"] else { return crd }

    // A name that is missing here has a conflict, and must not look accepted.
    if var names = status["acceptedNames"] {
      for field: ByteString in ["singular", "listKind"]
      where stored.string("status", "acceptedNames", field).isEmpty {
        names = names.with(field, nil)
      }
      status = status.with("acceptedNames", names)
    }

    let version = crd.list("spec", "versions").first { $0["storage"]?.boolValue == true }
    if status.list("storedVersions").isEmpty, let name = version?["name"] {
      status = status.with("storedVersions", .array([name]))
    }
    return crd.with("status", status)
  }

  /// A claim from before Kubernetes 1.24 has only `dataSource`.
  private func withBothDataSources(_ spec: Value) -> Value {
    switch (spec["dataSource"], spec["dataSourceRef"]) {
    case (let source?, nil): spec.with("dataSourceRef", source)
    case (nil, let reference?) where reference.string("namespace").isEmpty:
      spec.with("dataSource", reference.with("namespace", nil))
    default: spec
    }
  }
}
