internal import KeelsonAPIMachinery
package import KeelsonPrimitives

/// The Leases with which a recovery probes the garbage collector of kube-controller-manager (ADR 54).
///
/// They last for seconds, and no history shows them.
package enum CollectorProbe {
  package static let keyPrefix = ResourceType.leases.key(
    namespace: "kube-system", name: "keelson-probe-")
}
