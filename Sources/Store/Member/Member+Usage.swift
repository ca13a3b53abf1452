internal import KeelsonEnvironment
internal import KeelsonMVCC
internal import KeelsonPrimitives
package import KeelsonReplicaCore
internal import Synchronization

/// Remembers the store's usage of five to ten minutes ago, from which growth is measured.
final class UsageSamples: Sendable {
  typealias Sample = (time: MonotonicTime, table: UsageTable)

  private static let interval = Duration.seconds(300)
  private let samples = Mutex<[Sample]>([])

  var oldest: Sample? { samples.withLock { $0.first } }

  func tick(_ now: MonotonicTime, _ store: Store) {
    samples.withLock { samples in
      if let last = samples.last, now - last.time < Self.interval { return }
      samples = samples.suffix(1) + [(now, store.usage)]
    }
  }
}

extension Member {
  package var historySpace: HistorySpace {
    HistorySpace(
      store, quota: configuration.quotaBytes,
      countsTowardsQuota: configuration.autoCompaction.quotaCountsHistory,
      shrinkage: budgets.shrinkage)
  }

  /// Reports the largest groups of keys. Cost: linear in the number of groups; may read budgets
  /// from the engine.
  package func usage(_ query: UsageQuery, withHistory: Bool = true) -> UsageReport {
    budgets.refresh()
    let (table, quota) = (store.usage, configuration.quotaBytes)
    var report = UsageReport(
      table, query, budgets: budgets, history: withHistory ? store.historyByGroup : nil)
    report.addHistory(historySpace)
    if let (time, earlier) = shared.usageSamples.oldest {
      report.addGrowth(since: earlier, seconds: (clock.now() - time).components.seconds)
    }
    let reserve = configuration.quotaReserve.bytes(beyond: quota, in: table)
    report.addQuota(quota, used: quotaUsedBytes, reserve: reserve, table)
    return report
  }
}
