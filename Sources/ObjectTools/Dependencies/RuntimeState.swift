package import KeelsonAPIMachinery
package import KeelsonDocuments
package import KeelsonPrimitives

/// Recognizes the objects that a running cluster keeps about itself. They are not configuration,
/// and mislead another cluster.
package enum RuntimeState {
  private static let endpoints = ResourceType.builtIn("endpoints")
  private static let endpointSlices = ResourceType.builtIn("endpointslices")
  private static let ipAddresses = ResourceType.builtIn("ipaddresses")
  private static let serviceCIDRs = ResourceType.builtIn("servicecidrs")
  private static let apiServices = ResourceType.builtIn("apiservices")

  private static let apiServerConfigMaps = [
    "extension-apiserver-authentication", "kube-apiserver-legacy-service-account-token-tracking",
  ]

  /// Returns what the object is, as in "a Lease"; nil if it is configuration.
  package static func reason(_ object: Value, _ type: ResourceType) -> ByteString? {
    if type.isCustom { return nil }
    if type.isEvent { return "an Event" }
    let name = object.string("metadata", "name")
    let namespace = object.string("metadata", "namespace")
    func label(_ key: ByteString) -> ByteString { object.string("metadata", "labels", key) }
    let isAPIServers = name == "kubernetes" && (namespace == "default" || !type.isNamespaced)

    switch type {
    case .leases: return "a Lease"
    case ipAddresses: return "an allocated address"
    case .services where isAPIServers, serviceCIDRs where isAPIServers,
      endpoints where isAPIServers, endpointSlices where isAPIServers:
      return "an address of the API server"
    case endpoints where !label("endpoints.kubernetes.io/managed-by").isEmpty,
      endpointSlices where label("endpointslice.kubernetes.io/managed-by").hasSuffix(".k8s.io"):
      return "a list of running pods"
    case apiServices where !label("kube-aggregator.kubernetes.io/automanaged").isEmpty:
      return "a record of the API server"
    case .configMaps where namespace == "kube-system" && apiServerConfigMaps.contains(name):
      return "a record of the API server"
    case .configMaps where name == "kube-root-ca.crt": return "a CA certificate"
    case .secrets where object["type"] == "kubernetes.io/service-account-token":
      return "a service account token"
    default: return nil
    }
  }

  /// Whether Kubernetes creates the object for its own use, so that no user misses it.
  package static func isAutomatic(_ object: Value, _ type: ResourceType) -> Bool {
    // Since Kubernetes 1.24, only users create token Secrets.
    if type.isA(.secrets) { return false }
    return reason(object, type) != nil
      || type.isA(.serviceAccounts) && object.string("metadata", "name") == "default"
  }

  /// Whether the object tells members that a kube-apiserver does their background work.
  package static func isAPIServerLease(_ object: Value, _ type: ResourceType) -> Bool {
    type.isA(.leases)
      && object[path: "metadata", "labels", "apiserver.kubernetes.io/identity"] != nil
  }
}
