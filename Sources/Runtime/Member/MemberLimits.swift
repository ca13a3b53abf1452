/// The limits of the queues between a member's threads.
public enum MemberLimits {
  /// Writes that wait for the engine, each counted twice; lower with little memory. More fail with ResourceExhausted.
  public static let delayedWriteBytes = 256 * 1024 * 1024
  /// Reads that wait for a thread, in each of the short, bulk and long queues. More fail with ResourceExhausted.
  public static let waitingReads = 1_024
  /// Messages from other members that wait for the replica thread. More are dropped, as a network would.
  public static let peerInboxBytes = 64 * 1024 * 1024
  /// Proposals that a follower forwards to the leader in one call. A larger proposal is sent alone.
  public static let forwardBytes = 1_048_576
}
