public import KeelsonAPIMachinery
public import KeelsonPrimitives

extension ResourceTable {
  /// The named API groups with their versions, in discovery order: built-in groups by priority, then others by name.
  public var servedGroups: [(name: ByteString, versions: [ByteString])] {
    var versions: [ByteString: Set<ByteString>] = [:]
    for resource in ServedResource.virtualResources
    where !resource.group.isEmpty && serves(resource) {
      versions[resource.group, default: []].insert(resource.version)
    }
    for type in types where !type.group.isEmpty {
      for version in type.versions where serves(type, in: version) {
        versions[type.group, default: []].insert(version)
      }
    }
    let builtIn = Self.groupOrder.filter { versions[$0] != nil }
    let names = builtIn + Set(versions.keys).subtracting(builtIn).sorted()
    return names.map { ($0, (versions[$0] ?? []).sorted(by: Self.isPreferred)) }
  }

  /// kube-apiserver's `groupPriorityMinimum` of each built-in group. Those of CRDs have 1000.
  package static let groupPriorities: [ByteString: Int64] = [
    "": 18_000, "apps": 17_800, "events.k8s.io": 17_750, "authentication.k8s.io": 17_700,
    "authorization.k8s.io": 17_600, "autoscaling": 17_500, "batch": 17_400,
    "certificates.k8s.io": 17_300, "networking.k8s.io": 17_200, "policy": 17_100,
    "rbac.authorization.k8s.io": 17_000, "storage.k8s.io": 16_800,
    "admissionregistration.k8s.io": 16_700, "apiextensions.k8s.io": 16_700,
    "scheduling.k8s.io": 16_600, "coordination.k8s.io": 16_500, "node.k8s.io": 16_300,
    "discovery.k8s.io": 16_200, "resource.k8s.io": 16_200, "flowcontrol.apiserver.k8s.io": 16_100,
    "storagemigration.k8s.io": 15_800,
  ]

  private static let groupOrder = [
    "apiregistration.k8s.io", "apps", "events.k8s.io", "authentication.k8s.io",
    "authorization.k8s.io", "autoscaling", "batch", "certificates.k8s.io", "networking.k8s.io",
    "policy", "rbac.authorization.k8s.io", "storage.k8s.io", "admissionregistration.k8s.io",
    "apiextensions.k8s.io", "scheduling.k8s.io", "coordination.k8s.io", "node.k8s.io",
    "discovery.k8s.io", "resource.k8s.io", "flowcontrol.apiserver.k8s.io",
    "storagemigration.k8s.io",
  ]
}
