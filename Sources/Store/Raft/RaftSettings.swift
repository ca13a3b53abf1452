internal import KeelsonPrimitives

public struct RaftSettings: Hashable, Sendable {
  /// The silence after which a follower asks for pre-votes, and grants them. Further rounds follow after a random time
  /// in `electionTicks..<2 * electionTicks`.
  public var electionTicks: Int
  /// The number of ticks between a leader's heartbeats.
  public var heartbeatTicks: Int
  /// The maximum payload per append message. A larger entry is sent alone.
  public var appendBytes: Int
  /// The maximum number of unacknowledged appends per follower. Further entries wait in the log.
  public var inFlightMessages: Int
  /// The maximum size of unacknowledged entries per follower. Further entries wait in the log.
  public var inFlightBytes: Int
  /// The maximum size of a leader's uncommitted entries. Further proposals are rejected.
  public var uncommittedBytes: Int
  /// The maximum size of the entries that wait for the local disk. A member takes no further ones.
  public var unsyncedBytes = RaftLimits.raftUnsyncedBytes
  /// The maximum size of durable entries cached in memory for followers. Older ones are read from the log.
  public var windowBytes: Int
  /// The maximum size of one log read for a follower.
  public var loadBytes: Int
  /// The maximum number of reads awaiting confirmation. More are rejected.
  public var waitingReads: Int

  /// The in-flight size above which no more entries are read from disk for a follower.
  var loadedBytes: Int { 4 * loadBytes }

  /// The defaults match etcd's: ten heartbeats per election timeout.
  public init(
    electionTicks: Int = 10, heartbeatTicks: Int = 1, appendBytes: Int = RaftLimits.raftAppendBytes,
    inFlightMessages: Int = RaftLimits.raftInFlightMessages,
    inFlightBytes: Int = RaftLimits.raftInFlightBytes,
    uncommittedBytes: Int = RaftLimits.raftUncommittedBytes,
    windowBytes: Int = RaftLimits.raftWindowBytes, loadBytes: Int = RaftLimits.raftLoadBytes,
    waitingReads: Int = RaftLimits.raftWaitingReads
  ) {
    invariant(
      heartbeatTicks > 0 && electionTicks > heartbeatTicks,
      "\(electionTicks) ticks to an election, \(heartbeatTicks) to a heartbeat")
    self.electionTicks = electionTicks
    self.heartbeatTicks = heartbeatTicks
    self.appendBytes = appendBytes
    self.inFlightMessages = inFlightMessages
    self.inFlightBytes = inFlightBytes
    self.uncommittedBytes = uncommittedBytes
    self.windowBytes = windowBytes
    self.loadBytes = loadBytes
    self.waitingReads = waitingReads
  }
}
