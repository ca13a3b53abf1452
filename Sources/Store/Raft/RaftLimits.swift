public enum RaftLimits {
  /// The maximum size of the entries in one message to a follower. A larger entry is sent alone.
  public static let raftAppendBytes = 1_048_576
  /// The maximum number of unacknowledged append messages per follower. Further entries wait in the log.
  /// A follower with a slow disk acknowledges seconds of messages at once.
  public static let raftInFlightMessages = 4_096
  /// The maximum size of unacknowledged entries per follower. Further entries wait in the log.
  public static let raftInFlightBytes = 16 * 1024 * 1024
  /// The maximum size of a leader's uncommitted entries. Further proposals are rejected.
  public static let raftUncommittedBytes = 64 * 1024 * 1024
  /// The maximum size of the entries that wait for a member's disk. At the limit a follower takes no entries, and a
  /// leader rejects proposals.
  public static let raftUnsyncedBytes = 64 * 1024 * 1024
  /// The maximum size of durable entries cached in memory: on a leader for its followers, on a follower until they are
  /// applied. Older ones are read from the log.
  public static let raftWindowBytes = 16 * 1024 * 1024
  /// The maximum size of one log read for a lagging follower. Reading pauses while four times as much is in flight.
  public static let raftLoadBytes = 262_144
  /// The maximum number of reads that wait for a quorum to confirm the leader. More are rejected.
  public static let raftWaitingReads = 10_000
}
