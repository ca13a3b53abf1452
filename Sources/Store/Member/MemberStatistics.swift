/// A member's counters since startup, and its current queue length.
public struct MemberStatistics: Hashable, Sendable {
  /// The number of applied proposals, including those that the store rejected.
  public var appliedProposals: UInt64 = 0
  /// The number of proposals that were rejected before they reached the log.
  public var refusedProposals: UInt64 = 0
  /// The number of proposals that are waiting for the replica thread or the engine.
  public var pendingProposals = 0
  /// The number of batches that were synced to the log.
  public var batches: UInt64 = 0
  /// The total time that batches waited for log syncs.
  public var logSyncNanoseconds: UInt64 = 0
  public var engineFlushes: UInt64 = 0
  public var engineFlushNanoseconds: UInt64 = 0
  public var leaderChanges: UInt64 = 0
  public var expiredLeases: UInt64 = 0
  package var lateHeartbeats: UInt64 = 0
  package var slowApplies: UInt64 = 0

  public init() {}
}
