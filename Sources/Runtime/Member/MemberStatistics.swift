/// A member's counters since startup, and its current queue length.
public struct MemberStatistics: Hashable, Sendable {
  /// Applied proposals, including those that the store rejected.
  public var appliedProposals: UInt64 = 0
  /// Proposals that were refused before they reached the log.
  public var refusedProposals: UInt64 = 0
  /// Proposals currently waiting for the replica thread or the engine.
  public var pendingProposals = 0
  /// Batches that the log was synced for.
  public var batches: UInt64 = 0
  /// The total time that batches waited for log syncs.
  public var logSyncNanoseconds: UInt64 = 0
  public var engineFlushes: UInt64 = 0
  /// The total duration of engine flushes.
  public var engineFlushNanoseconds: UInt64 = 0
  public var leaderChanges: UInt64 = 0
  public var expiredLeases: UInt64 = 0

  public init() {}
}
