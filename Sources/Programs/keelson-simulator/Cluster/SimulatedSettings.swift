import KeelsonEnvironment
import KeelsonPrimitives
import KeelsonRaft
import KeelsonReplicaCore
import KeelsonSimulation
import KeelsonWriteAheadLog

/// The configuration of a cluster's members, drawn from the seed.
struct SimulatedSettings {
  var snapshotCount: UInt64
  var catchUpEntries: UInt64
  var catchUpBytes: Int
  var raft: RaftSettings
  var tick: Duration
  var segmentBytes: Int
  /// The alignment and the maximum size of direct I/O writes to the log.
  var directIO = DirectIOLayout()
  /// The interval at which the remaining TTLs of long leases are checkpointed.
  var leaseCheckpointInterval: Duration
  /// The initial numbers of voters and learners.
  var voters: Int
  var learners: Int
  var chunkBytes: Int
  var keys: Int
  /// Whether followers forward writes, or reject them.
  var forwards: Bool
  /// Whether a member gets new random limits and timeouts at each start.
  var hasSkewedFlags: Bool
  /// Whether some members throttle applying when their engine falls behind.
  var hasSlowEngines = true
  /// The time that each sync takes in addition on every second machine.
  var syncDelay: Duration
  var joinBug: JoinBug?
  var successionBug: SuccessionBug?

  init(_ entropy: SeededEntropy, forwards: Bool) {
    self.forwards = forwards
    func draw<Value>(_ values: [Value]) -> Value {
      values[Int(entropy.next(below: UInt64(values.count)))]
    }
    snapshotCount = draw([30, 60, 200])
    catchUpEntries = draw([10, 40, 100])
    tick = .milliseconds(draw([5, 10, 10, 20]))
    raft = RaftSettings(
      electionTicks: draw([6, 10, 10, 20]), heartbeatTicks: draw([1, 1, 2, 3]),
      appendBytes: draw([0, 300, 2_048]), inFlightMessages: draw([1, 2, 8]), windowBytes: 4_096,
      loadBytes: 256)
    chunkBytes = draw([512, 4_096, 4_096])
    keys = draw([3, 6, 30])
    catchUpBytes = draw([0, 0, 20_000])
    segmentBytes = draw([1_024, 4_096, 8_192, 8_192, 65_536, 1 << 20])
    // The production segment size is rare, because it costs much memory and time.
    if entropy.next(below: 100) == 0 { segmentBytes = LogConfiguration.defaultSegmentBytes }
    // Use small I/O sizes only with small log segments, because zeroing large ones would be slow.
    if segmentBytes <= 8_192 {
      let blockBytes = draw([32, 32, 32, 512])
      directIO = DirectIOLayout(blockBytes: blockBytes, pieceBytes: blockBytes * draw([2, 3]))
    }
    leaseCheckpointInterval = .milliseconds(draw([300, 1_000, 2_000, 300_000]))
    voters = Self.drawVoters(entropy)
    learners = draw([0, 0, 0, 1, 2])
    hasSkewedFlags = draw([false, true])
    syncDelay = .milliseconds(draw([0, 0, 0, 3, 20, 60]))
    raft.unsyncedBytes = draw([2_000, 20_000, RaftLimits.raftUnsyncedBytes])
  }

  func syncDelay(of member: MemberID) -> Duration {
    member.rawValue.isMultiple(of: 2) ? syncDelay : .zero
  }

  /// Sets timeouts and windows with which a member can keep up over a slow link.
  mutating func tuneForDistance() {
    tick = .milliseconds(50)
    raft = RaftSettings(electionTicks: 12, heartbeatTicks: 1)
    chunkBytes = ReplicaLimits.stateChunkBytes
    hasSlowEngines = false
  }

  /// Gives all members the same timeouts and fast engines, so that only a fault changes the leader.
  mutating func tuneForDrills() {
    tuneForDistance()
    hasSkewedFlags = false
    voters = voters < 5 ? 3 : 5
  }

  /// Draws the number of voters, most often three.
  static func drawVoters(_ entropy: SeededEntropy) -> Int {
    [1, 2, 3, 3, 3, 4, 5, 5, 6, 7][Int(entropy.next(below: 10))]
  }

  /// The minimum election timeout.
  var electionMilliseconds: Int {
    raft.electionTicks * Int(tick.saturatingNanoseconds / 1_000_000)
  }

  func replica(_ member: MemberID, seed: UInt64) -> ReplicaConfiguration {
    var configuration = ReplicaConfiguration(
      member: member, snapshotCount: snapshotCount, snapshotLogBytes: 1 << 16,
      catchUpEntries: catchUpEntries, catchUpBytes: catchUpBytes, raft: raft, seed: seed,
      forwardTimeout: forwards ? .milliseconds(1_500) : nil)
    configuration.leaseCheckpointInterval = leaseCheckpointInterval
    if hasSlowEngines { configuration.unwrittenBytes = [Int.max, 20_000, 5_000][Int(seed % 3)] }
    configuration.unappliedLogBytes = [Int.max, 0][Int(seed / 3 % 2)]
    if hasSkewedFlags {
      configuration.raft.electionTicks *= [1, 1, 2][Int(seed >> 8) % 3]
      configuration.raft.heartbeatTicks = min(raft.heartbeatTicks, 1 + Int(seed >> 16) % 3)
      configuration.snapshotCount = [30, 60, 200][Int(seed >> 24) % 3]
      configuration.catchUpEntries = [0, 10, 100][Int(seed >> 32) % 3]
    }
    return configuration
  }
}
