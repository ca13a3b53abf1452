package import KeelsonMVCC

/// The space that history can take before the store is full, or is compacted ahead of its retention.
package struct HistorySpace: Sendable {
  package let bytes: Int64
  package let used: Int64
  private let retentionSeconds: Int64
  /// The history up to which no group is throttled, whatever its budget.
  private let negligibleBytes: Int64

  /// A kube-apiserver compacts every five minutes, and keeps the five minutes before that.
  package static let defaultRetentionSeconds: Int64 = 600

  package init(
    _ store: Store, quota: Int64, countsTowardsQuota: Bool, shrinkage: DataShrinkage,
    retentionSeconds: Int64 = defaultRetentionSeconds
  ) {
    let live = store.liveBytes
    bytes = Self.bytes(quota: quota, live: live, countsTowardsQuota: countsTowardsQuota)
    used = store.logicalBytes - live
    // A large deletion fills the space, which must not stop small groups. The room for it is not
    // lent to large ones, because their history would displace the deletion when that room shrinks.
    let deleted = shrinkage.deletionAllowance(live: live, quota: quota) / 2
    let isMostlyDeleted = deleted > bytes / 4 && used - deleted < bytes / 4 * 3
    negligibleBytes = isMostlyDeleted ? bytes / 8 : 0
    self.retentionSeconds = max(1, retentionSeconds)
  }

  /// History always gets some of the quota, because watches and paginated lists fail without it.
  package static func bytes(quota: Int64, live: Int64, countsTowardsQuota: Bool) -> Int64 {
    let left = max(quota / 16, quota - live)
    return countsTowardsQuota ? left : min(quota / 4, left)
  }

  var free: Int64 { bytes - used }

  /// What each namespace may add to the history of records that all of them share.
  var sharedRate: HistoryThrottle.Rate {
    HistoryThrottle.Rate(bytes: bytes / 8, seconds: retentionSeconds, startsFull: true)
  }

  /// Returns the rate for a group whose history has outgrown the free space, or nil if that history
  /// is too small to be the cause.
  func rate(forHistory history: Int64, budget: Int64, free: Int64) -> HistoryThrottle.Rate? {
    // A group that deletes all of its data can recover it, unless that is a large part of the space.
    let guaranteed = min(max(budget, bytes / 64), bytes / 4)
    guard history > max(guaranteed, negligibleBytes) else { return nil }
    // The rate falls as the history grows, so a quarter stays free even if nothing compacts.
    let allowed = max(free, guaranteed) - history / 3
    return HistoryThrottle.Rate(bytes: max(0, allowed), seconds: retentionSeconds)
  }
}
