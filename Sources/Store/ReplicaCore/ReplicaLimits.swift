public enum ReplicaLimits {
  /// The maximum nesting depth of transactions. Deeper ones fail with InvalidArgument.
  public static let transactionDepth = 16
  /// The default of `--quota-backend-bytes`. Exceeding it raises the NOSPACE alarm.
  public static let quotaBytes: Int64 = 2 * 1024 * 1024 * 1024
  /// The maximum number of budgets of resources and prefixes. Further keys are ignored.
  public static let budgets = 1_024
  /// The maximum number of groups in a report of the usage. A request for more is refused.
  public static let reportedGroups = 10_000
  /// The maximum number of ResourceQuotas in one namespace that are searched for a budget. Later
  /// ones, by name, are ignored.
  public static let quotasInNamespace = 64
  /// The rate at which a Lease of a throttled group may be written. Faster writes are throttled
  /// with the group. A leader renews about 500 bytes every two seconds.
  public static let leaseBytesPerSecond = 4 * 1024
  /// What status updates may add to an object of a group that has reached its limit. A larger
  /// update is refused.
  public static let exemptStatusBytes = 32 * 1024
  /// What exempt updates, other than those of the status, may add to an object of a group that has
  /// reached its limit. A smaller object may at most double, and updates of `managedFields` and of
  /// Leases may use a quarter of the limit.
  public static let exemptUpdateBytes = 2 * 1024
  /// The number of a client's steps in deleting one object that are exempt from throttling. Further
  /// steps are refused, except the last one.
  public static let exemptUpdates = 8
  /// The maximum number of proposals that wait for the replica thread. More fail with ResourceExhausted.
  public static let queuedProposals = 5_000
  /// The size of flushed log that is kept for followers that were down: 30 s of 8,000 puts/s of 1 KiB. A follower that
  /// needs older entries gets a snapshot. Each entry costs 16 bytes of memory.
  public static let logBytesForFollowers = 256 * 1024 * 1024
  /// The maximum number of entries kept for a follower that is receiving a snapshot. Beyond it, another one is needed.
  public static let entriesHeldForState: UInt64 = 2_000_000
  /// The maximum size of log kept during a snapshot transfer, in whole segments: two minutes of
  /// 8,000 puts/s of 1 KiB. Beyond it, the receiver needs another snapshot.
  public static let bytesHeldForState = 1024 * 1024 * 1024
  /// The maximum size of log that a follower with a lagging engine leaves unapplied, rounded to whole segments. At the
  /// limit it accepts no entries, and the leader resends them.
  public static let unappliedLogBytes = 1024 * 1024 * 1024
  /// The size of the changes of leases, users and roles that a member with a backup target keeps: about 70,000 leases.
  /// An archive that falls further behind gets a gap.
  public static let journalBytes = 4 * 1024 * 1024
  /// The size of one chunk of a snapshot that is sent to another member. The rest follows in further chunks.
  public static let stateChunkBytes = 262_144
  /// The maximum number of removed members' IDs that a cluster stores. At the limit, the oldest is dropped.
  public static let removedMembers = 1_000
  /// The maximum number of peers whose handshake data a member caches. At the limit, the oldest is dropped.
  public static let introducedPeers = 64
  /// The maximum number of peer URLs accepted from one handshake. Further ones are ignored.
  public static let introducedURLs = 16
}
