import KeelsonEngine
import KeelsonEnvironment
import KeelsonMVCC
import KeelsonPrimitives
import KeelsonRaft
import KeelsonReplicaCore
import KeelsonSimulation
import KeelsonStorage
import KeelsonWriteAheadLog

/// A machine with member 1 of three, which may lose power at any disk call.
final class Machine {
  static let member = MemberID(1)
  static let leader = MemberID(2)
  static let cluster = ClusterState(
    cluster: ClusterID(rawValue: 5),
    members: (1...3).map {
      ClusterMember(
        id: MemberID(UInt64($0)), name: "m\($0)", peerURLs: ["http://m\($0)"], clientURLs: [],
        isLearner: false)
    }, level: .newest)
  private static let layout = LogConfiguration(segmentBytes: 8_192, salt: 0)

  let disk = SimulatedDisk()
  let engines: MemoryEngineFactory
  private(set) var directory: DataDirectory
  var canRecoverFromPeers = true
  let entropy: SeededEntropy
  var replica: Replica?
  private var lock: (any DirectoryLock)?
  var notices: [StorageOpener.Notice] = []
  let now = MonotonicTime(nanoseconds: 1)

  init(seed: UInt64 = 1, separateLog: String? = nil) {
    entropy = SeededEntropy(seed: seed)
    engines = MemoryEngineFactory(on: disk)
    directory = DataDirectory(
      "/data", separateLog: separateLog, layout: Self.layout, files: disk, engines: engines,
      entropy: entropy)
  }

  /// Changes `--wal-dir` for the next start.
  func setSeparateLog(_ path: String?) {
    directory = DataDirectory(
      "/data", separateLog: path, layout: Self.layout, files: disk, engines: engines,
      entropy: entropy)
  }

  /// Creates the data directory if there is none, and opens it as a member does.
  func open() throws {
    if lock == nil { lock = try directory.lock() }
    if try directory.identity() == nil { try directory.begin(Self.cluster, as: Self.member) }
    try directory.checkLogIdentity()
    var opening = StorageOpener(directory, member: Self.member)
    if !canRecoverFromPeers { opening.joining = nil }
    opening.notify = { [unowned self] in notices.append($0) }
    let stored = try opening.open()
    try? directory.labelLog()
    var configuration = ReplicaConfiguration(member: Self.member, seed: 1)
    configuration.instance = stored.instance
    let replica = try Replica(
      configuration: configuration, log: stored.log, store: stored.store,
      engine: stored.store.engine)
    directory.note(startOf: replica)
    self.replica = replica
    step(.start(now))
  }

  @discardableResult
  func step(_ event: ReplicaEvent) -> [ReplicaEffect] {
    var effects: [ReplicaEffect] = []
    replica?.step(event, into: &effects)
    while let write = replica?.beginLogWrite(into: &effects) {
      write.run()
      replica?.step(.logWritten(MonotonicTime(nanoseconds: 0)), into: &effects)
    }
    return effects
  }

  /// Makes this member a follower of member 2.
  func follow(in term: Term = Term(3)) {
    let found = Message(
      from: Self.leader, to: Self.member, term: Term(1), content: .bootstrap(isNormal: false),
      instance: MemberInstance(rawValue: 9))
    let lead = Message(
      from: Self.leader, to: Self.member, term: term,
      content: .heartbeat(commit: .zero, round: HeartbeatRound(rawValue: 0), acknowledged: .zero))
    step(.messages([found, lead], now))
  }

  /// Receives a complete snapshot from the leader.
  func receive(_ index: LogIndex) throws -> IncomingRaftSnapshot {
    let (metadata, chunks) = try Self.state(index)
    let incomingSnapshot = try IncomingRaftSnapshot(
      from: Self.leader, metadata: metadata, in: directory)
    for chunk in chunks { try incomingSnapshot.append(chunk) }
    try incomingSnapshot.finish()
    return incomingSnapshot
  }

  /// Offers a snapshot to the replica, and returns whether its log now starts after it.
  func offer(_ incomingSnapshot: IncomingRaftSnapshot) throws -> Bool {
    guard let replica else { return false }
    var effects: [ReplicaEffect] = []
    return try incomingSnapshot.offer(to: replica, at: now, into: &effects)
  }

  /// Offers a snapshot, and installs it.
  func take(_ incomingSnapshot: IncomingRaftSnapshot) throws {
    guard let last = replica, try offer(incomingSnapshot) else { return }
    (replica, _) = try incomingSnapshot.install(replacing: last)
    if let replica { directory.note(startOf: replica) }
    step(.start(now))
  }

  /// Simulates a power loss, which discards unsynced and unflushed data.
  func crash(seed: UInt64) {
    replica = nil
    lock = nil
    disk.inject(nil)
    disk.crash(seed: seed)
    engines.crash { entropy.next(below: $0) }
  }

  /// Ends the process, and keeps all written data.
  func end() {
    replica = nil
    lock = nil
    disk.inject(nil)
    disk.detach()
    engines.crash { _ in 0 }
  }

  /// Schedules a power loss at a disk call, counted from now.
  func losePower(at call: Int) {
    disk.inject(DiskFault(call: call, duration: .permanent, kind: .powerLoss))
  }

  /// Returns the snapshot of a leader that has applied everything up to an entry.
  private static func state(_ index: LogIndex) throws -> (SnapshotMetadata, [RaftSnapshotChunk]) {
    let engine = MemoryEngine()
    var batch = EngineBatch()
    ClusterTable.bootstrap(cluster, term: Term(3), into: &batch)
    batch.put(
      .meta, key: StoreLayout.appliedKey, value: StoreLayout.encodeApplied(index, Revision(1)))
    try engine.apply(batch)
    let reader = try RaftSnapshotReader(Store(engine: engine).snapshotView())
    var chunks: [RaftSnapshotChunk] = []
    while let chunk = try reader.next() { chunks.append(chunk) }
    return (reader.metadata, chunks)
  }
}
