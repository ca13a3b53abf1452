public import KeelsonPrimitives
public import KeelsonReplicaCore

/// A point-in-time view of a member's role and progress.
public struct MemberStatus: Sendable {
  public var cluster: ClusterID
  public var member: MemberID
  /// The leader's ID, or `.none` if there is no known leader.
  public var leader: MemberID
  public var isLearner: Bool
  public var term: Term
  public var commitIndex: LogIndex
  /// The last entry that the store has applied.
  public var appliedIndex: LogIndex
  /// The last entry that is durable in the engine. The log has all later entries.
  public var flushedIndex: LogIndex
  public var revision: Revision
  /// The total size of the engine's files.
  public var sizeOnDiskBytes: Int64
  /// The number of bytes that count towards the quota.
  public var logicalBytes: Int64
  public var quotaBytes: Int64
  public var alarms: [Alarm]
  /// Current problems, for the `errors` field of the Status RPC.
  public var errors: [String]
  /// Whether the member has joined its cluster and requests are served.
  public var isReady: Bool
}

public struct LeaseStatus: Hashable, Sendable {
  public var grantedSeconds: Int64
  /// The lease's remaining TTL, rounded down.
  public var remainingSeconds: Int64

  public init(grantedSeconds: Int64, remainingSeconds: Int64) {
    self.grantedSeconds = grantedSeconds
    self.remainingSeconds = remainingSeconds
  }
}
