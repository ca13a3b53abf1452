import KeelsonArchive
import KeelsonEngine
import KeelsonEnvironment
import KeelsonMVCC
import KeelsonMember
import KeelsonPrimitives
import KeelsonReplicaCore
import KeelsonSnapshotFile
import KeelsonTelemetry
import Synchronization

@testable import KeelsonJobs

/// What a restore must return.
struct Contents: Equatable {
  var keys: [Bytes: Bytes] = [:]
  var leases: Set<LeaseID> = []

  init() {}

  init(at point: RestorePoint, of timeline: TimelineID?, in archive: Archive) throws {
    let reader = ArchiveReader(try archive.plan(to: point, in: timeline), in: archive)
    while let stored = try reader.next() {
      let record = try Record.decode(revision: stored.revision, stored: stored.stored)
      keys[record.key] = stored.isTombstone ? nil : record.value
    }
    leases = Set(reader.snapshotState.leases.map(\.id))
  }
}

/// A real store without Raft, its model, and members that run the real archive job step by step.
final class SimulatedCluster: @unchecked Sendable {
  enum Disk { case empty, full, filledByDrill }

  var timeline = TimelineID(rawValue: 7)
  /// The operator's copy of the key file. A byte stands for each key.
  var keys: [UInt8] = [1] { didSet { directory.writeKeys(keys) } }
  private let directory = TemporaryDirectory()
  let time: SimulatedTime
  let target: SimulatedTarget
  let store: Store
  private(set) var members: [SimulatedMember] = []
  private(set) var leadership = (member: 0, term: Term(1))
  var schedules: [ArchiveSchedule]
  var disk = Disk.empty
  var log: [String] = []
  /// The contents right after each revision, from 0.
  private(set) var history: [(time: WallTime, contents: Contents)]
  private(set) var journal: [JournalEntry] = []
  private(set) var contents = Contents()
  private var commands: [StoreCommand] = []
  let bug: PlantedArchiveBug?

  init(
    members count: Int, _ time: SimulatedTime, _ target: SimulatedTarget,
    _ schedule: ArchiveSchedule, bug: PlantedArchiveBug? = nil
  ) throws {
    var configuration = StoreConfiguration()
    configuration.recentRecordBytes = 256
    store = try Store(engine: MemoryEngine(), configuration: configuration)
    (self.time, self.target, schedules, self.bug) = (time, target, [schedule], bug)
    history = Array(repeating: (time.wallTime, Contents()), count: 2)
    directory.writeKeys(keys)
    members = try (0..<count).map { try SimulatedMember($0, of: self) }
  }

  deinit { for member in members { member.kill() } }

  var leader: SimulatedMember { members[leadership.member] }
  var revision: Int64 { store.currentRevision.rawValue }
  var branch: TimelineID {
    ArchiveBranch.timeline(of: timeline, value: contents.keys[ArchiveBranch.key])
  }

  func archive() throws -> Archive {
    var archive = Archive(target, keys: try ArchiveKeys(path: directory.keyFile))
    archive.hasFallbackBug = bug == .timelineFallback
    archive.parallelism = 1
    return archive
  }

  func elect(_ member: Int) { leadership = (member, Term(leadership.term.rawValue + 1)) }

  /// Returns a cluster on a copy of this one's disk.
  func copy(_ schedule: ArchiveSchedule) throws -> SimulatedCluster {
    let copy = try SimulatedCluster(members: 1, time, target, schedule, bug: bug)
    try commands.forEach(copy.execute)
    (copy.history, copy.journal, copy.contents) = (history, journal, contents)
    (copy.timeline, copy.keys) = (timeline, keys)
    try copy.leader.setKeys(keys)
    return copy
  }

  /// Makes one revision, sometimes after a change of a lease.
  func write(_ random: inout some RandomNumberGenerator) throws {
    let (key, choice) = (
      [UInt8.random(in: 97...104, using: &random)], Int.random(in: 0..<10, using: &random)
    )
    if choice == 0 {
      let lease = LeaseID(Int64(key[0]))
      let exists = contents.leases.contains(lease)
      contents.leases.formSymmetricDifference([lease])
      try execute(exists ? .revokeLease(lease) : .grantLease(lease, seconds: 60))
      journal.append(
        JournalEntry(
          index: store.appliedIndex, revision: store.currentRevision.next, time: time.wallTime,
          changes: [exists ? .leaseRevoked(lease) : .leaseGranted(lease, seconds: 60)]))
    }
    try set(
      key, to: choice == 1 && contents.keys[key] != nil ? nil : Bytes("\(random.next())".utf8))
  }

  func set(_ key: Bytes, to value: Bytes?) throws {
    try execute(
      value.map { .put(PutOperation(key: key, value: $0)) }
        ?? .deleteRange(DeleteRangeOperation(KeyRange(key))))
    contents.keys[key] = value
    history.append((time.wallTime, contents))
  }

  func compact() throws {
    if store.compactedRevision < store.currentRevision {
      try execute(.compact(store.currentRevision))
    }
    while store.compactSlice() {}
    _ = try store.writeToEngine()
  }

  private func execute(_ command: StoreCommand) throws {
    commands.append(command)
    let index = LogIndex(UInt64(commands.count))
    _ = try store.apply(command, at: index).get()
    store.finishBatch(appliedIndex: index)
  }

  func revision(at time: WallTime) -> Int? { history.lastIndex { $0.time <= time } }

  func runJobs() { for member in members { member.run() } }
}

final class SimulatedMember: ArchiveSource, @unchecked Sendable {
  private final class Process {
    let job: ArchiveJob
    let metrics = MetricRegistry()
    var collecting = ArchiveJob.Collecting()
    var uploading = ArchiveJob.Uploading()
    var upkeep = ArchiveJob.Upkeep()
    var tasks = ArchiveJob.Tasks()

    init(_ job: ArchiveJob) {
      self.job = job
      job.noteServerReady()
      ArchiveJob.register(job, in: metrics)
    }
  }

  let directory = TemporaryDirectory()
  let number: Int
  private unowned let cluster: SimulatedCluster
  private var process: Process?
  private var hasKeyFile = true

  init(_ number: Int, of cluster: SimulatedCluster) throws {
    (self.number, self.cluster) = (number, cluster)
    directory.writeKeys(cluster.keys)
    try restart()
  }

  var job: ArchiveJob? { process?.job }

  /// Replaces the key file. Adding or removing the flag takes a restart.
  func setKeys(_ keys: [UInt8]) throws {
    directory.writeKeys(keys)
    if hasKeyFile == keys.isEmpty {
      hasKeyFile.toggle()
      try restart()
    }
  }

  func kill() {
    process?.job.inspector.withLock { $0 = nil }
    process = nil
  }

  func restart() throws {
    kill()
    let (time, target) = (cluster.time, cluster.target)
    var settings = ArchiveSettings(
      directory: directory.path, schedules: { _ in self.cluster.schedules },
      openTarget: { _ in target })
    settings.keyFile = hasKeyFile ? directory.keyFile : nil
    let environment = ArchiveEnvironment(
      wallTime: { time.wallTime },
      now: { MonotonicTime(nanoseconds: 0) + .milliseconds(time.milliseconds) },
      pause: {
        time.milliseconds += 500
        self.transferChanges()
      }, isSingleThreaded: true, bug: cluster.bug)
    process = Process(
      try ArchiveJob(settings, of: self, in: environment) { [self] in
        cluster.log =
          cluster.log.suffix(30) + [
            "\(time.seconds) m\(number) \($0.message) \($0.details.dropFirst().map(\.value))"
          ]
      })
  }

  /// Gives each of the job's threads a turn.
  func run() {
    guard let process else { return }
    transferChanges()
    process.job.keepUp(&process.upkeep)
    process.job.runDueTasks(&process.tasks)
  }

  func transferChanges() {
    guard let process else { return }
    process.job.collect(&process.collecting)
    while process.job.upload(&process.uploading) {}
  }

  func metric(_ name: String) -> Int64 {
    let text = process?.metrics.exposition(of: ["keelson_archive_" + name]) ?? ""
    return text.split(whereSeparator: \.isWhitespace).last.flatMap { Double($0) }.map { Int64($0) }
      ?? -1
  }

  // MARK: ArchiveSource

  var level: FeatureLevel { .newest }

  var id: MemberID { MemberID(UInt64(number + 1)) }
  var otherMembers: [MemberID] { cluster.members.map(\.id).filter { $0 != id } }
  var voters: SavedVoters { SavedVoters(of: []) }
  var store: Store { cluster.store }
  var timeline: TimelineID? { cluster.timeline }
  var isReady: Bool { true }
  var leadingTerm: Term? { cluster.leadership.member == number ? cluster.leadership.term : nil }
  var freeBytes: Int64 {
    switch cluster.disk {
    case .empty: 1 << 40
    case .full: 0
    case .filledByDrill: directory.names(in: "").contains("drill") ? 0 : 1 << 40
    }
  }

  func pinRecords() throws -> Pinned {
    let view = try store.snapshotView()
    var (state, records) = (SnapshotState(), [SnapshotRecord]())
    (state.consistentIndex, state.compacted) = (view.appliedIndex, view.compactedRevision)
    state.leases = try view.leases().map { SnapshotLease(id: $0.id, timeToLive: $0.seconds) }
    try view.scanRecords {
      records.append(SnapshotRecord($0))
      return true
    }
    var rest = records.makeIterator()
    return (view.revision, state, { rest.next() })
  }

  func journal(after index: LogIndex, limit: Int) -> [JournalEntry]? {
    let start = cluster.journal.lastIndex { $0.index <= index } ?? -1
    return Array(cluster.journal[(start + 1)...].prefix(limit))
  }

  func timeSpan(of revision: Revision) -> (time: WallTime?, last: Revision?) {
    (cluster.history[Int(revision.rawValue)].time, revision)
  }

  func revision(at time: WallTime) -> Revision? {
    cluster.revision(at: time).map { Revision(Int64($0)) }
  }

  func catchUp(unless isCancelled: () -> Bool) -> Bool { true }

  func commit(_ command: Command, unless isCancelled: () -> Bool) -> Bool {
    guard case .cleanup(let transaction) = command, case .put(let put)? = transaction.success.first
    else { return false }
    cluster.time.milliseconds += 10
    return (try? cluster.set(put.key, to: put.value)) != nil
  }
}

extension TemporaryDirectory {
  fileprivate var keyFile: String { path + "/key" }

  fileprivate func writeKeys(_ keys: [UInt8]) {
    write(keys.map { "\(Base64.encoded(Bytes(repeating: $0, count: 32)))\n" }.joined(), to: "key")
  }
}

extension ArchiveSchedule {
  init(minutes: Int64, count: Int) {
    var retention = RetentionPolicy()
    retention.count = count
    self.init(retention: retention) { $0 + minutes * 60 }
  }
}
