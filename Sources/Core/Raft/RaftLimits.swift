/// The limits of replication.
public enum RaftLimits {
  /// Entries in one message to a follower. A larger entry is sent alone.
  public static let raftAppendBytes = 1_048_576
  /// Unacknowledged append messages to one follower. Further entries wait in the log.
  public static let raftInFlightMessages = 256
  /// Unacknowledged entries to one follower. Further entries wait in the log.
  public static let raftInFlightBytes = 16 * 1024 * 1024
  /// Entries that a leader has appended but not committed. Further proposals are refused.
  public static let raftUncommittedBytes = 64 * 1024 * 1024
  /// Durable entries that stay in memory: on a leader for its followers, on a follower until they are applied. Older
  /// ones are read from the log.
  public static let raftWindowBytes = 16 * 1024 * 1024
  /// Entries that a leader reads from the log at once for a lagging follower. It stops with four times as much in
  /// flight.
  public static let raftLoadBytes = 262_144
  /// Reads that wait for a quorum to confirm the leader. More are refused.
  public static let raftWaitingReads = 10_000
}
