internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives
public import KeelsonSerialization

/// Detects a kube-apiserver or kube-controller-manager on the same store by its Lease.
///
/// The holder's clock may be off by more than the lease duration, so `renewTime` is trusted only on first sight. After
/// that, a lease counts as held while `renewTime` keeps changing.
public struct ControlPlaneLeases: Sendable {
  private struct Renewal {
    /// The last observed `renewTime`.
    var text: ByteString
    /// The time of that renewal by the local clock.
    var seconds: Int64
  }

  private var renewals: [Bytes: Renewal] = [:]

  private static let type = ResourceType.builtIn("leases")
  private static let namespace = "kube-system"
  static let managerKey = type.key(namespace: namespace, name: "kube-controller-manager")
  /// The maximum number of API server leases that are read.
  private static let serversMax = 100

  public init() {}

  /// Checks which leases are held at `seconds` since 1970. Call this more often than the lease duration.
  public mutating func poll(
    in view: some StoreView, at seconds: Int64
  ) throws(StoreFailure) -> OtherControlPlane {
    let servers = Self.type.prefix(namespace: Self.namespace) + Bytes("apiserver-".utf8)
    let found = try view.records(prefix: servers, from: servers, limit: Self.serversMax).records
    let former = renewals
    renewals = [:]
    var others = OtherControlPlane()
    for record in found where isHeld(record, former[record.key], at: seconds) {
      others.hasAPIServer = true
    }
    if let record = try view.record(Self.managerKey) {
      others.hasControllerManager = isHeld(record, former[record.key], at: seconds)
    }
    return others
  }

  private mutating func isHeld(
    _ record: StoredRecord, _ former: Renewal?, at seconds: Int64
  ) -> Bool {
    let spec = Lease(StoredValue(record.value).object ?? .null).spec
    if spec.text(\.holderIdentity).isEmpty { return false }
    let text = spec.text(\.renewTime)
    guard let written = Timestamp.seconds(text) else { return false }
    var renewal = former ?? Renewal(text: text, seconds: min(written, seconds))
    if renewal.text != text { renewal = Renewal(text: text, seconds: seconds) }
    renewals[record.key] = renewal
    return renewal.seconds &+ spec.number(\.leaseDurationSeconds) > seconds
  }
}
