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
  fileprivate static let type: ResourceType = {
    guard let type = ResourceTable.kubernetes.type(named: "resourcequotas") else {
      fatalError("the table has no ResourceQuota")
    }
    return type
  }()

  private let store: Store
  private let changes: ChangeCounter
  /// How many changes there had been when there were no quotas.
  private let emptyCount = Atomic<Int64>(-1)
  /// By namespaces.
  let turns = TurnQueue(waitingMax: KubernetesLimits.waitingQuotaChanges)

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
    if !isEmpty(below: Self.type.prefix(namespace: namespace)) { return namespace }
    if isEmpty(below: Self.type.prefix()) { emptyCount.store(count, ordering: .relaxed) }
    return nil
  }

  private func isEmpty(below prefix: Bytes) -> Bool {
    var range = RangeOperation(.prefix(prefix))
    range.countOnly = true
    return (try? store.range(range))?.count == 0
  }
}

extension KubernetesContext {
  private var countsQuotas: Bool {
    controllers.withLock { state in
      if case .running(let thread) = state { thread.countsQuotas } else { false }
    }
  }

  /// The quotas that a change is held to; nil if they are many or long, in the engine, or somebody has to count first.
  func quotasAtHand(in namespace: String, for write: WriteRequest) -> NamespaceQuotas? {
    guard let records = needed.records(at: [QuotaIndex.type.prefix(namespace: namespace)]) else {
      return nil
    }
    return NamespaceQuotas(
      records.values.sorted { isOrdered($0.key, before: $1.key) }, for: write,
      areCounted: countsQuotas)
  }

  /// The quotas that a change is held to. It may take long, and wait for the engine.
  func quotas(for write: WriteRequest) throws(APIError) -> NamespaceQuotas {
    do throws(StoreFailure) {
      return try NamespaceQuotas(
        for: write, in: try MemberStoreView(self), areCounted: countsQuotas, at: .now)
    } catch { throw .unavailable(error.message) }
  }
}
