/// The limits of the traffic between members.
public enum PeerLimits {
  /// Unacknowledged snapshot chunks to one member.
  public static let stateChunksInFlight = 4
  /// The rate at which a member sends snapshots, which leaves CPU time and bandwidth for its clients.
  public static let stateBytesPerSecond = 20 * 1024 * 1024
  /// Heartbeats, votes, responses and small calls queued for one member. More are dropped, and the member is reported
  /// unreachable.
  public static let peerPromptBytes = 8 * 1024 * 1024
  /// Entries and large calls queued for one member. More are dropped, and the member is reported unreachable.
  public static let peerBulkBytes = 32 * 1024 * 1024
  /// Messages that are batched into one frame. A larger message is sent alone.
  public static let peerFrameBytes = 262_144
  /// The largest call that shares the connection for heartbeats.
  public static let peerShortCallBytes = 16_384
  /// Unanswered calls to one member. More are refused.
  public static let peerCalls = 20_000
  /// URLs or instances in a member's introduction. One with more is refused.
  public static let introductionListItems = 1_024
}
