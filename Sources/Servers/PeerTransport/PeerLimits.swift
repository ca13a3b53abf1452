public enum PeerLimits {
  /// The maximum number of unacknowledged snapshot chunks to one member. Further ones wait.
  public static let stateChunksInFlight = 4
  /// The rate at which a member sends snapshots, which leaves CPU time and bandwidth for its clients.
  public static let stateBytesPerSecond = 20 * 1024 * 1024
  /// The maximum size of the queue of heartbeats, votes, responses and small calls for one member. Beyond it, messages
  /// are dropped and the member is reported unreachable.
  public static let peerPromptBytes = 8 * 1024 * 1024
  /// The maximum size of the queue of log entries and large calls for one member. Beyond it, messages are dropped and
  /// the member is reported unreachable. One item of more than half this size is not counted.
  public static let peerBulkBytes = 32 * 1024 * 1024
  /// The maximum size of the messages batched into one frame. A larger message is sent alone.
  public static let peerFrameBytes = 262_144
  /// The maximum size of a call that uses the heartbeat connection. A larger one uses the connection for log entries.
  public static let peerShortCallBytes = 16_384
  /// The maximum number of calls to one member that await a response. More are rejected.
  public static let peerCalls = 20_000
  /// The maximum number of URLs, or of data directory IDs, in a member's handshake data. More are rejected.
  public static let introductionListItems = 1_024
}
