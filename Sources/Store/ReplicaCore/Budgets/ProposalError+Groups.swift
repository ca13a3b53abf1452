internal import KeelsonMVCC

/// The messages for writes that the limit of a group refuses.
extension ProposalError {
  static func overBudget(
    of group: StorageGroup, budget: Int64, used: Int64, _ change: GroupGrowth.Change
  ) -> ProposalError {
    let freed = change.freed > 0 ? " and frees \(size(change.freed))" : ""
    return .overBudget(
      "\(group) uses \(size(used)) of its storage budget of \(size(budget)), and the request "
        + "adds \(size(change.taken))\(freed); see \(command(showing: group))")
  }

  static func overShare(
    of group: StorageGroup, used: Int64, _ change: GroupGrowth.Change, historyBytes: Int64
  ) -> ProposalError {
    let remedy =
      if historyBytes > used {
        "history takes \(size(historyBytes)): compact the store"
      } else if group.prefix == StorageGroup.applySets {
        "delete apply sets that are no longer needed"
      } else if group.prefix == StorageBudgets.ownKeys {
        // These keys include the CA.
        "delete other data"
      } else {
        "delete data there"
      }
    let report =
      historyBytes > used ? "`keelsonctl kube usage --by history`" : command(showing: group)
    return .overShare(
      "the store has reached its quota, and \(group) uses \(size(used)), so it cannot grow by "
        + "\(size(change.taken)); \(remedy), or raise --quota-backend-bytes; see \(report)")
  }

  static func throttled(
    _ group: StorageGroup, history: Int64, _ rate: HistoryThrottle.Rate
  ) -> ProposalError {
    let perMinute = Int64(min(60 * rate.bytesPerSecond, Double(rate.bytes)))
    return .throttled(
      "\(group) has \(size(history)) of history, so it may write \(size(perMinute)) a minute "
        + "until that is compacted; see \(command(showing: group))")
  }

  static func throttled(allocationsOf group: StorageGroup, history: Int64) -> ProposalError {
    .throttled(
      "the resource ranges has \(size(history)) of history, so \(group) must allocate ClusterIPs "
        + "and NodePorts more slowly until that is compacted")
  }

  private static func size(_ bytes: Int64) -> String { StorageUsage.text(bytes: bytes) }

  private static func command(showing group: StorageGroup) -> String {
    let option = group.namespace.map { " -n \(StorageGroup.printable($0))" } ?? ""
    return "`keelsonctl kube usage\(option)`"
  }
}
