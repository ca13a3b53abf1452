internal import APIMachinery
internal import Admission
internal import MVCC
internal import Primitives
internal import Registry
internal import Serialization
internal import Synchronization

/// Knows which changes are held to quotas, and lets one at a time use up those of a namespace: of two at once, one would have
/// to begin anew, and again. Most stores have no quotas, and then every change costs a look at a number.
final class QuotaIndex: Sendable {
  static let type = ResourceType.builtIn("resourcequotas")

  private let store: Store
  private let changes: ChangeCounter
  /// How many changes there had been when there were no quotas.
  private let emptyCount = Atomic<Int64>(-1)
  /// By namespaces.
  let locks = KeyedMutex(waitingMax: KubernetesLimits.waitingQuotaChanges)

  init(_ store: Store) {
    self.store = store
    changes = store.countChanges(below: [Self.type.prefix()])
  }

  /// The namespace whose quotas a change is held to; nil: there are none. Cheap enough for an event loop, and for every change
  /// if the store has no quotas.
  /// - Parameter isThere: whether there is the object already; nil: that is looked for.
  func namespace(limiting write: @autoclosure () -> WriteRequest, isThere: Bool?) -> String? {
    // Before the quotas: one that comes meanwhile is looked for again.
    let count = changes.count
    if emptyCount.load(ordering: .relaxed) == count { return nil }
    let write = write()
    let key = write.key
    let isThere = isThere ?? (store.get(key, in: key.indices).record != nil)
    guard let namespace = write.quotaNamespace(isThere: isThere) else { return nil }
    if !store.hasNoKeys(below: Self.type.prefix(namespace: namespace)) { return namespace }
    if store.hasNoKeys(below: Self.type.prefix()) { emptyCount.store(count, ordering: .relaxed) }
    return nil
  }
}
