internal import KeelsonEnvironment
internal import KeelsonRaft
internal import KeelsonReplicaCore
internal import Synchronization

extension ReplicaLoop {
  /// Counts a late heartbeat for each follower if a tick is a whole interval overdue, as etcd does.
  func countLateHeartbeats(_ now: MonotonicTime) {
    guard replica.role == .leader, let nextTick, now - nextTick > shared.configuration.tickInterval
    else { return }
    shared.counters.lateHeartbeats.add(UInt64(replica.followers.count), ordering: .relaxed)
  }

  /// Counts a batch of entries that was slow to apply. The replay at a start does not count.
  func countSlowApply(from begin: MonotonicTime, to end: MonotonicTime) {
    let nanoseconds = Int64(truncatingIfNeeded: end.nanoseconds &- begin.nanoseconds)
    guard nanoseconds > shared.configuration.slowSyncNanoseconds,
      shared.hasJoined.load(ordering: .relaxed)
    else { return }
    shared.counters.slowApplies.add(1, ordering: .relaxed)
  }
}
