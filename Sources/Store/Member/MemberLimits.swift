public enum MemberLimits {
  /// The maximum memory of writes delayed by backpressure; lower with little memory. More fail with ResourceExhausted.
  public static let delayedWriteBytes = 256 * 1024 * 1024
  /// The maximum length of each reader queue (short, bulk and long). Further reads fail with ResourceExhausted.
  public static let waitingReads = 1_024
  /// The maximum size of the peer messages queued for the replica thread. Further ones are dropped.
  public static let peerInboxBytes = 64 * 1024 * 1024
  /// The maximum size of the proposals that a follower forwards in one call. A larger proposal is sent alone.
  public static let forwardBytes = 1_048_576
  /// The maximum size of the lines that wait for one output of the process's log. The oldest ones are dropped.
  public static let queuedLogLineBytes = 1_048_576
  /// The maximum number of calls that wait for the next defragmentation. Further ones fail with ResourceExhausted.
  public static let waitingDefragmentations = 1_024
}
