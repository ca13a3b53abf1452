import KeelsonEngine
import KeelsonEnvironment
import KeelsonMVCC
import KeelsonPrimitives
import KeelsonRaft
import KeelsonReplicaCore
import KeelsonSimulation
import KeelsonWriteAheadLog

/// Replicas that make up a cluster, on simulated disks, whose messages a test delivers or loses.
final class ReplicaGroup {
  final class Machine {
    let id: MemberID
    let disk = SimulatedDisk()
    let engine = MemoryEngine()
    let instance: MemberInstance
    var replica: Replica?
    var budgets: StorageBudgets?
    var responses: [RequestID: Result<ReplicaResponse, ProposalError>] = [:]
    /// The proposals that the replica has forwarded. A test delivers them itself.
    var forwarded: [ForwardedProposal] = []
    /// The reason why the replica has halted, if it has.
    var end: String?
    /// How often the replica has written its sync mark.
    var marks = 0
    /// Whether it was removed, and has nothing left to do.
    var hasRetired = false
    /// The number of ticks that a write of the log takes. A change applies to the current write too.
    var syncTicks = 0
    /// The write that waits for the disk, and its age in ticks.
    var write: (work: LogWrite, ticks: Int)?
    /// How often it has handed over its leadership because of its disk.
    var handovers = 0
    /// The reads of the log that wait for the disk. While this is nil, each read is done at once.
    var heldReads: [FollowerRead]?

    init(_ id: MemberID) {
      self.id = id
      instance = MemberInstance(rawValue: id.rawValue << 8)
    }
  }

  let machines: [Machine]
  /// The messages in flight.
  var mail: [Message] = []
  /// Whether a message is lost.
  var loses: (Message) -> Bool = { _ in false }
  /// Configures the replicas that start from now on.
  var configure: (inout ReplicaConfiguration) -> Void = { _ in }
  private(set) var now = MonotonicTime(nanoseconds: 1_000_000_000)
  /// The wall clock of all machines; nil: they record no times and no timeline.
  var wallTime: WallTime?
  private var requests: UInt64 = 0
  private var starts: UInt64

  /// Bootstraps a cluster of new members.
  init(_ count: Int, seed: UInt64 = 0, level: FeatureLevel = .newest) throws {
    starts = seed << 16
    let members = (1...count).map {
      ClusterMember(
        id: MemberID(UInt64($0)), name: "m\($0)", peerURLs: [], clientURLs: [], isLearner: false)
    }
    machines = members.map { Machine($0.id) }
    let cluster = ClusterState(cluster: ClusterID(rawValue: 5), members: members, level: level)
    let begin = count == 1 ? EntryID.zero : ClusterTable.bootstrapEntry
    for machine in machines {
      var batch = EngineBatch()
      if count == 1 {
        ClusterTable.bootstrap(cluster, term: begin.term, into: &batch)
      } else {
        ClusterTable.bootstrap(founding: cluster, into: &batch)
      }
      batch.put(
        .meta, key: StoreLayout.appliedKey,
        value: StoreLayout.encodeApplied(begin.index, Revision(1)))
      try machine.engine.apply(batch)
      try machine.engine.flush()
      try machine.disk.createDirectory("/log")
      _ = try WriteAheadLog.create(
        directory: "/log", fileSystem: machine.disk,
        configuration: LogConfiguration(segmentBytes: 1 << 16, salt: 1),
        startingAfter: begin.index, term: begin.term,
        hardState: HardState(term: begin.term, votedFor: .none, commit: begin.index))
      machine.disk.detach()
      try start(machine)
    }
  }

  var leader: Machine? {
    machines.filter { $0.replica?.role == .leader }
      .max { $0.replica?.term ?? .zero < $1.replica?.term ?? .zero }
  }

  func start(_ machine: Machine, hasBudgets: Bool = false) throws {
    starts += 1
    let store = try Store(engine: machine.engine)
    let (log, _) = try WriteAheadLog.open(
      directory: "/log", fileSystem: machine.disk,
      configuration: LogConfiguration(segmentBytes: 1 << 16, salt: starts),
      durableMark: store.appliedIndex)
    var configuration = ReplicaConfiguration(member: machine.id, seed: starts &* 7_919)
    configuration.instance = machine.instance
    machine.budgets = hasBudgets ? StorageBudgets(store) { _, _ in nil } : nil
    configuration.budgets = machine.budgets
    configure(&configuration)
    let replica = try Replica(
      configuration: configuration, log: log, store: store, engine: machine.engine)
    machine.replica = replica
    step(machine, .start(now))
  }

  /// Simulates a power loss, which discards what the engine has not flushed.
  func crash(_ machine: Machine) {
    machine.replica = nil
    machine.write = nil
    machine.disk.crash(seed: starts)
    machine.engine.crash(keeping: 0)
  }

  // MARK: Time and messages

  func step(_ machine: Machine, _ event: ReplicaEvent) {
    guard let replica = machine.replica, machine.end == nil else { return }
    var effects: [ReplicaEffect] = []
    replica.wallTime = wallTime
    replica.step(event, into: &effects)
    writeLog(of: machine, replica, into: &effects)
    for effect in effects {
      switch effect {
      case .send(let messages): mail += messages.filter { !loses($0) }
      case .respond(let id, let result): machine.responses[id] = result
      case .fatal(let line), .reinitialize(let line): machine.end = line
      case .forward(_, let proposals): machine.forwarded += proposals
      case .diskFarBehind: machine.handovers += 1
      case .readLog(let read) where machine.heldReads != nil: machine.heldReads?.append(read)
      case .readLog(let read): step(machine, .logRead(read.run()))
      case .retired: machine.hasRetired = true
      case .prepareLog(let work):
        work.run()
        if case .mark = work { machine.marks += 1 }
      default: break
      }
    }
  }

  /// Runs the writes of a log that are due, and starts the next.
  private func writeLog(
    of machine: Machine, _ replica: Replica, into effects: inout [ReplicaEffect]
  ) {
    while true {
      if let work = replica.beginLogWrite(into: &effects) {
        machine.write = (work, 0)
      }
      guard let write = machine.write, write.ticks >= machine.syncTicks else { return }
      machine.write = nil
      write.work.run()
      replica.step(.logWritten(now), into: &effects)
    }
  }

  func deliver() {
    while !mail.isEmpty {
      let message = mail.removeFirst()
      if let machine = machines.first(where: { $0.id == message.to }) {
        step(machine, .messages([message], now))
      }
    }
  }

  /// Advances time by heartbeat intervals, each a tenth of an election timeout.
  func tick(_ count: Int = 1) {
    for _ in 0..<count {
      now = now + .milliseconds(100)
      for machine in machines {
        machine.write?.ticks += 1
        if let due = machine.replica?.nextTimer, due <= now { step(machine, .timer(now)) }
        step(machine, .tick(now))
      }
      deliver()
    }
  }

  /// Advances time without delivering ticks or messages.
  func sleep(seconds: Int64) { now = now + .seconds(seconds) }

  /// Waits for a leader that all follow, and for its initial entries.
  func settle() throws {
    for _ in 0..<200 where leader == nil { tick() }
    guard leader != nil else { throw NoLeader() }
    tick(5)
  }

  struct NoLeader: Error {}

  // MARK: Requests

  @discardableResult
  func propose(_ command: Command, at machine: Machine) -> RequestID {
    request(at: machine) { id in
      .propose(Proposal(id: id, command: command, payload: command.encoded()))
    }
  }

  @discardableResult
  func request(at machine: Machine, _ make: (RequestID) -> ReplicaRequest) -> RequestID {
    requests += 1
    let id = RequestID(rawValue: requests)
    step(machine, .requests([make(id)], now))
    deliver()
    return id
  }
}
