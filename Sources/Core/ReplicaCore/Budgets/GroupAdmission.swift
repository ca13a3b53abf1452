internal import MVCC
internal import Primitives

/// The leader's decision whether a write may grow its groups.
///
/// It is made before the write enters the log, so members need not agree on budgets or flags.
struct GroupAdmission {
  /// What is left of a reserve that is in use.
  struct Reserve {
    let bytes: Int64
    let free: Int64
  }

  /// The writes that are admitted together.
  private struct Batch {
    var last = LogIndex.zero
    var total: Int64 = 0
    var bytes: [StorageGroup: Int64] = [:]
  }

  /// The admitted writes that the store does not count yet.
  private var proposed: [Batch] = []
  private var open = Batch()
  /// The bytes that `proposed` may add.
  private(set) var proposedBytes: Int64 = 0
  /// The lowest usage of each group since it reached its limit. Its overdraft starts there.
  private var overdraftBases: [StorageGroup: Int64] = [:]

  /// Records an admitted write. `growth` is nil if no limit of a group applies.
  mutating func charge(_ bytes: Int64, _ growth: GroupGrowth?) {
    open.total += bytes
    if let growth { open.bytes.merge(growth.bytes, uniquingKeysWith: +) }
  }

  /// Records that the writes admitted since the last call are in the log up to `last`.
  mutating func closeBatch(at last: LogIndex) {
    if open.total == 0, open.bytes.isEmpty { return }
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

  /// Returns why a write must be rejected, or nil.
  /// - Parameter isCleanup: whether the write is a step of a deletion.
  mutating func refusal(
    of growth: GroupGrowth, isCleanup: Bool, _ table: UsageTable, _ budgets: StorageBudgets?,
    _ reserve: Reserve?
  ) -> ProposalError? {
    for (group, added) in growth.bytes.sorted(by: { $0.key < $1.key }) {
      var usage = table[group]
      usage.bytes += proposed.reduce(open.bytes[group] ?? 0) { $0 + ($1.bytes[group] ?? 0) }
      let exceeded = budgets?.bytes(of: group).flatMap { usage.bytes + added > $0 ? $0 : nil }
      var isTooLarge = false
      if let reserve, group.isCountedByDefault {
        isTooLarge = QuotaReserve.refuses(
          group, of: usage.bytes + added, free: reserve.free - growth.total, in: table)
      }
      if exceeded == nil, !isTooLarge {
        overdraftBases[group] = nil
        continue
      }

      // The last quarter of the reserve is not for small updates of the groups that filled it.
      let hasRoom = !isTooLarge || reserve.map { $0.free > $0.bytes / 4 } == true
      if isCleanup || growth.isSmallUpdate && hasRoom,
        added <= overdraftLeft(of: group, usage, budget: exceeded, isCleanup: isCleanup)
      {
        continue
      }
      return Self.error(group, usage.bytes, adding: added, budget: exceeded)
    }
    return nil
  }

  /// Returns how much a group at its limit may still grow. A deletion first adds a timestamp to an
  /// object, which the leader cannot tell from other small updates if a kube-apiserver sends it.
  private mutating func overdraftLeft(
    of group: StorageGroup, _ usage: StorageUsage, budget: Int64?, isCleanup: Bool
  ) -> Int64 {
    if overdraftBases.count >= StoreLimits.countedNamespaces { overdraftBases = [:] }
    let base = min(overdraftBases[group] ?? .max, usage.bytes)
    overdraftBases[group] = base
    let overdraft = ReplicaLimits.overdraftBytes + usage.keys * ReplicaLimits.overdraftBytesPerKey
    return max(base, budget ?? 0) + (isCleanup ? 2 : 1) * overdraft - usage.bytes
  }

  private static func error(
    _ group: StorageGroup, _ used: Int64, adding added: Int64, budget: Int64?
  ) -> ProposalError {
    let option = group.namespace.map { " -n \(StorageGroup.printable($0))" } ?? ""
    let advice = "see `keelsonctl usage\(option)`"
    let usage = "\(group) uses \(StorageUsage.text(bytes: used))"
    guard let budget else {
      return .overShare(
        "the store has reached its quota, and \(usage), so it cannot grow by "
          + "\(StorageUsage.text(bytes: added)); delete data there, or raise --quota-backend-bytes; \(advice)"
      )
    }
    return .overBudget(
      "\(usage) of its storage budget of \(StorageUsage.text(bytes: budget)), and the request "
        + "adds \(StorageUsage.text(bytes: added)); \(advice)")
  }
}
