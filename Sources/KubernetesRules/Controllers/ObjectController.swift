internal import KeelsonAPIMachinery
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// A background reconciler of stored objects.
///
/// Controllers are level-triggered: their state is only a cache, and they decide from the current store. A new leader
/// can therefore continue at any point, and a failed write is retried by reconciling the object again.
protocol ObjectController: Sendable {
  /// The controller's name for messages, followed by its aliases. They match kube-controller-manager's where possible.
  static var names: [ByteString] { get }

  /// Whether the controller does kube-apiserver's own work, and so cannot be disabled.
  static var isPartOfAPIServer: Bool { get }

  func watches(_ type: ResourceType) -> Bool

  /// Enqueues the keys to reconcile at startup.
  func begin(_ queue: inout WorkQueue)

  /// A cheap filter that runs on every change of a watched object. It returns false only if `observe` would do nothing.
  func isAffected(by object: ObservedObject) -> Bool

  /// Handles an object that was listed, changed or deleted, and enqueues the keys to reconcile.
  mutating func observe(_ object: ObservedObject, _ queue: inout WorkQueue)

  /// Handles custom kinds that have appeared or disappeared. `names` are those of `StoredKinds.name`.
  mutating func observe(kinds names: [Bytes], in kinds: StoredKinds, _ queue: inout WorkQueue)

  /// Reconciles one key, and adds the resulting writes to `pass`.
  mutating func reconcile(
    _ key: Bytes, in view: some StoreView, _ pass: inout ControllerPass
  ) throws(StoreFailure)
}

extension ObjectController {
  static var isPartOfAPIServer: Bool { false }

  func begin(_ queue: inout WorkQueue) {}

  func isAffected(by object: ObservedObject) -> Bool { true }

  mutating func observe(kinds names: [Bytes], in kinds: StoredKinds, _ queue: inout WorkQueue) {}
}

struct ObservedObject {
  let type: ResourceType
  let key: Bytes
  /// The stored record; nil if the object was deleted.
  let record: StoredRecord?
  let kinds: StoredKinds
  /// When the object changed, in seconds since 1970; nil if a scan found it.
  var changeSeconds: Int64?

  var isTerminating: Bool { record.flatMap { ObjectMetadata($0.value) }?.isDeleted == true }
  var namespace: ByteString? { type.identity(ofKey: key)?.namespace }
}
