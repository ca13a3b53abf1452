internal import APIMachinery
internal import Documents
internal import Primitives
public import Serialization

/// Follows the leases by which Kubernetes' own programs tell that they look after the objects of a store.
///
/// A lease says when it was renewed by the clock of its holder, which may be wrong by more than the lease lasts. So that
/// time counts only when a lease is seen for the first time; from then on it is held as long as somebody renews it.
public struct ControlPlaneLeases: Sendable {
  /// How a lease was when it was last seen.
  private struct Renewal {
    /// The time that it says.
    var text: String
    /// When that was, by the clock of the one who looks.
    var seconds: Int64
  }

  private var renewals: [Bytes: Renewal] = [:]

  private static let type = ResourceType.builtIn("leases")
  private static let namespace = "kube-system"
  /// API servers that are looked at: more than any cluster has.
  private static let serversMax = 100

  /// None has been seen.
  public init() {}

  /// Looks which leases are held. To be called more often than leases end.
  /// - Parameter seconds: the time, since 1970.
  public mutating func poll(
    in view: some StoreView, at seconds: Int64
  ) throws(StoreFailure) -> OtherControlPlane {
    let manager = Self.type.key(namespace: Self.namespace, name: "kube-controller-manager")
    let servers = Self.type.prefix(namespace: Self.namespace) + Bytes("apiserver-".utf8)
    let found = try view.records(prefix: servers, from: servers, limit: Self.serversMax).records
    let former = renewals
    renewals = [:]
    var others = OtherControlPlane()
    for record in found where isHeld(record, former[record.key], at: seconds) {
      others.hasAPIServer = true
    }
    if let record = try view.record(manager) {
      others.hasControllerManager = isHeld(record, former[manager], at: seconds)
    }
    return others
  }

  /// Whether somebody has a lease, and renews it.
  private mutating func isHeld(
    _ record: StoredRecord, _ former: Renewal?, at seconds: Int64
  ) -> Bool {
    guard let spec = StoredValue(record.value).object?["spec"],
      !spec.text("holderIdentity").isEmpty
    else { return false }
    let text = spec.text("renewTime")
    guard let written = Timestamp.seconds(text) else { return false }
    var renewal = former ?? Renewal(text: text, seconds: min(written, seconds))
    if renewal.text != text { renewal = Renewal(text: text, seconds: seconds) }
    renewals[record.key] = renewal
    return renewal.seconds &+ spec.number("leaseDurationSeconds") > seconds
  }
}
