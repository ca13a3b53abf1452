package import KeelsonAPIMachinery
package import KeelsonKubernetesRuntime
package import KeelsonMVCC
package import KeelsonPrimitives
package import KeelsonRegistry
internal import Synchronization

/// Determines which writes are subject to a ResourceQuota, and serializes them per namespace, because concurrent ones
/// would keep conflicting. In a store without quotas, the check only compares a counter.
package final class QuotaIndex: Sendable {
  package static let type = ResourceType.builtIn("resourcequotas")

  private let store: Store
  private let changes: ChangeCounter
  /// The value of `changes` when the store was last found to have no quotas.
  private let emptyCount = Atomic<Int64>(-1)
  /// One lock for each namespace, which serializes the writes that are subject to its quotas.
  package let locks = KeyedMutex(waitingMax: KubernetesLimits.waitingQuotaChanges)

  package init(_ store: Store) {
    self.store = store
    changes = store.countChanges(below: [Self.type.prefix()])
  }

  /// Returns the namespace whose quotas apply to a write, or nil if none apply. Cheap enough for an event loop.
  /// - Parameter exists: whether the object exists. With nil, it is looked up.
  package func namespace(limiting write: @autoclosure () -> WriteRequest, exists: Bool?)
    -> ByteString?
  {
    // Read the change counter first, so that a concurrently created quota invalidates the cached result.
    let count = changes.count
    if emptyCount.load(ordering: .relaxed) == count { return nil }
    let write = write()
    let key = write.key
    let exists = exists ?? (store.get(key, in: key.indices).record != nil)
    guard let namespace = write.quotaNamespace(exists: exists) else { return nil }
    if !store.hasNoKeys(below: Self.type.prefix(namespace: namespace)) { return namespace }
    if store.hasNoKeys(below: Self.type.prefix()) { emptyCount.store(count, ordering: .relaxed) }
    return nil
  }
}
