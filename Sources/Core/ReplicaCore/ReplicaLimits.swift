/// The limits of the replica.
public enum ReplicaLimits {
  /// Levels of nested transactions. More fail with InvalidArgument.
  public static let transactionDepth = 16
  /// The default of `--quota-backend-bytes`. Exceeding it raises the NOSPACE alarm.
  public static let quotaBytes: Int64 = 2 * 1024 * 1024 * 1024
  /// Proposals that wait for the replica thread. More fail with ResourceExhausted.
  public static let queuedProposals = 5_000
  /// Log that is kept behind the engine's durable state for followers that were down: 30 s of 8,000 puts/s of 1 KiB. A
  /// follower that needs older entries gets a snapshot. Each entry costs 16 bytes of memory.
  public static let logBytesForFollowers = 256 * 1024 * 1024
  /// Entries that a leader keeps for a follower that is receiving a snapshot. Beyond that, the follower needs another
  /// one.
  public static let entriesHeldForState: UInt64 = 2_000_000
  /// The size of those entries, rounded to whole segments: two minutes of 8,000 puts/s of 1 KiB.
  public static let bytesHeldForState = 1024 * 1024 * 1024
  /// Log that a follower has not applied because its engine is behind, rounded to whole segments. At the limit it
  /// accepts no entries, and the leader resends them.
  public static let unappliedLogBytes = 1024 * 1024 * 1024
  /// One chunk of a snapshot for another member.
  public static let stateChunkBytes = 262_144
  /// IDs of removed members that a cluster stores. At the limit, the oldest is dropped.
  public static let removedMembers = 1_000
  /// Peers whose introductions a member remembers. At the limit, the oldest is dropped.
  public static let introducedPeers = 64
  /// Peer URLs that are taken from one introduction. Further ones are ignored.
  public static let introducedURLs = 16
}
