internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The fields that an old object gets on a read from the fields that preceded them. They are no
/// defaults of a request: there the allocator or the strategy sets them, and no manager owns them.
struct DerivedFields: Sendable {
  private typealias Rule = @Sendable (DerivedFields, _ spec: Value) -> Value

  /// By `ResourceType.builtInIndex`.
  private static let rules: [Int?: Rule] = [
    ResourceType.builtIn("services").builtInIndex: { $0.withAddressFamilies($1) },
    ResourceType.builtIn("persistentvolumeclaims").builtInIndex: { $0.withBothDataSources($1) },
  ]

  /// Both IP families, the cluster's primary one first.
  private let families: [Value]

  init(serviceCIDRs: [ByteString]) {
    families = serviceCIDRs.first.map(Self.family) == "IPv6" ? ["IPv6", "IPv4"] : ["IPv4", "IPv6"]
  }

  func added(to object: Value, _ type: ResourceType) -> Value {
    guard let rule = Self.rules[type.builtInIndex], let spec = object["spec"] else { return object }
    return object.with("spec", rule(self, spec))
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
    if address.isEmpty { return spec }
    if spec.list("clusterIPs").isEmpty {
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
