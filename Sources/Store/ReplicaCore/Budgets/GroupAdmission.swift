internal import KeelsonEnvironment
package import KeelsonMVCC
internal import KeelsonPrimitives

/// The leader's decision whether a write may grow its groups.
///
/// It is made before the write enters the log, so members need not agree on budgets or flags.
struct GroupAdmission {
  /// What is left of a reserve that is in use.
  struct Reserve {
    let bytes: Int64
    let free: Int64
    /// The size of the history that counts towards the quota.
    let historyBytes: Int64
  }

  /// The writes that are admitted together.
  private struct Batch {
    var last = LogIndex.zero
    var total: Int64 = 0
    var changes: [StorageGroup: GroupGrowth.Change] = [:]
  }

  private static let bitmaps = StorageGroup(prefix: StorageGroup.objectRoot + "ranges/".utf8)
  /// The burst lets candidates compete for a Lease, and a client catch up after a pause.
  private static let renewalRate = HistoryThrottle.Rate(
    bytes: 10 * Int64(ReplicaLimits.leaseBytesPerSecond), seconds: 10, startsFull: true)

  /// The admitted writes that the store does not count yet.
  private var proposed: [Batch] = []
  private var open = Batch()
  /// The bytes that `proposed` may add.
  private(set) var proposedBytes: Int64 = 0
  private var throttle = HistoryThrottle()
  /// A bucket for each Lease that is written while its group is throttled.
  private var renewals = HistoryThrottle()

  /// Records an admitted write. `growth` is nil if no limit of a group applies.
  mutating func charge(_ bytes: Int64, _ growth: GroupGrowth?) {
    open.total += bytes
    if let growth { open.changes.merge(growth.changes, uniquingKeysWith: +) }
  }

  /// Records that the writes admitted since the last call are in the log up to `last`.
  mutating func closeBatch(at last: LogIndex) {
    if open.total == 0, open.changes.isEmpty { return }
    open.last = last
    proposedBytes += open.total
    proposed.append(exchange(&open, with: Batch()))
  }

  /// Forgets the writes that have been applied.
  mutating func forget(through applied: LogIndex) {
    while let first = proposed.first, first.last <= applied {
      proposedBytes -= proposed.removeFirst().total
    }
  }

  /// Returns the error for a write that exceeds a budget, or its group's part of the reserve.
  func refusal(
    of growth: GroupGrowth, _ table: UsageTable, _ budgets: StorageBudgets?, _ reserve: Reserve?
  ) -> ProposalError? {
    if growth.total == 0 { return nil }
    for (group, change) in growth.sorted where change.taken > 0 {
      // A write in flight may still fail, so what it frees does not count yet.
      let used = table[group].bytes + inFlight(in: group).taken
      let after = used - change.freed + change.taken
      if let budget = budgets?.bytes(of: group), after > budget {
        return .overBudget(of: group, budget: budget, used: used, change)
      }
      if let reserve, group.isCountedByDefault,
        QuotaReserve.refuses(group, of: after, free: reserve.free - growth.total, in: table)
      {
        return .overShare(of: group, used: used, change, historyBytes: reserve.historyBytes)
      }
    }
    return nil
  }

  /// Returns the error for a write that must wait, because its group has too much history.
  mutating func delay(
    of growth: GroupGrowth, _ store: Store, _ budgets: StorageBudgets, _ space: HistorySpace,
    at now: MonotonicTime
  ) -> ProposalError? {
    for (group, change) in growth.sorted where change.written > 0 {
      let pending = inFlight(in: group).written
      let history = store.historyBytes(of: group) + pending
      let free = space.free - pending
      guard history + change.written > free, let budget = budgets.bytes(of: group),
        let rate = space.rate(forHistory: history, budget: budget, free: free)
      else { continue }

      // A leader or a node that cannot renew its Lease would fail because of its group's other writes.
      if let lease = growth.lease, lease.bytes == change.written,
        renewals.admits(lease.bytes, of: lease.account, Self.renewalRate, at: now)
      {
        return nil
      }
      if !throttle.admits(change.written, of: group, rate, at: now) {
        return .throttled(group, history: history, rate)
      }
    }
    return delay(ofBitmapsIn: growth, store, budgets, space, at: now)
  }

  /// Each new Service rewrites a bitmap of up to 128 KiB, which is in no namespace. The store cannot
  /// tell whose history that is, so each namespace gets the same share once there is too much.
  private mutating func delay(
    ofBitmapsIn growth: GroupGrowth, _ store: Store, _ budgets: StorageBudgets,
    _ space: HistorySpace,
    at now: MonotonicTime
  ) -> ProposalError? {
    guard let change = growth.changes[Self.bitmaps] else { return nil }
    let history = store.historyBytes(of: Self.bitmaps)
    guard history > max(space.free, space.bytes / 4) else { return nil }

    for (group, _) in growth.sorted where group.prefix == nil && budgets.bytes(of: group) != nil {
      let share = StorageGroup(prefix: Self.bitmaps.prefix, namespace: group.namespace)
      if !throttle.admits(change.written, of: share, space.sharedRate, at: now) {
        return .throttled(allocationsOf: group, history: history)
      }
    }
    return nil
  }

  private func inFlight(in group: StorageGroup) -> GroupGrowth.Change {
    let none = GroupGrowth.Change()
    return proposed.reduce(open.changes[group] ?? none) { $0 + ($1.changes[group] ?? none) }
  }
}

extension StorageBudgets {
  /// Returns the error with which a budget would refuse a transaction now. Any member can tell,
  /// apart from the writes that the leader has in flight.
  package func refusal(of transaction: TransactionOperation) -> ProposalError? {
    guard refresh() else { return nil }
    let table = store.usage
    let growth = GroupGrowth(.store(.transaction(transaction)), in: store, table)
    return GroupAdmission().refusal(of: growth, table, self, nil)
  }
}
