import KeelsonEngine
import KeelsonEnvironment
import KeelsonMVCC
import KeelsonPrimitives
import KeelsonReplicaCore
import KeelsonSimulation
import KeelsonWriteAheadLog

/// One member on a simulated machine: a disk, an in-memory engine, a clock, and its clients' view.
///
/// The seed determines everything. A failed check is reported with the seed.
final class World {
  /// A write that was acknowledged, or that a restart showed to have been applied.
  struct Write: Equatable {
    var key: Bytes
    /// Nil for a deletion.
    var value: Bytes?
  }

  struct KnownLease {
    var seconds: Int64
    /// The members' total uptime, in nanoseconds, when the lease was granted or renewed.
    var renewedAt: Int64
    /// A revocation was sent, and its response may be missing.
    var mayBeRevoked = false
  }

  static let member = MemberID(11)

  let seed: UInt64
  let entropy: SeededEntropy
  let disk = SimulatedDisk()
  let engine = MemoryEngine()
  var replica: Replica?
  var now = MonotonicTime(nanoseconds: 1)
  /// The members' total uptime, in nanoseconds.
  var upTime: Int64 = 0
  var nextRequest: UInt64 = 0
  var nextValue = 0
  /// What each revision is known to have written, from revision 2 on.
  var history: [Write] = []
  /// Writes without a response, which may or may not have been applied.
  var uncertain: [RequestID: Write] = [:]
  var leases: [LeaseID: KnownLease] = [:]
  var uncertainLeases: [LeaseID: Int64] = [:]
  var renewals: [RequestID: LeaseID] = [:]
  /// The last entry of the engine's flush in progress.
  var flushing: LogIndex?
  /// A planted bug: reports an engine flush when it starts instead of when it completes.
  var flushesAreReportedEarly = false
  /// Whether the engine ever finishes a flush, so that the log can be truncated.
  var flushesComplete = true
  var failures: [String] = []
  var trace: UInt64 = 14_695_981_039_346_656_037
  var responses = 0
  var fatalLine: String?
  var configuration = ReplicaConfiguration(
    member: member, snapshotCount: 40, snapshotLogBytes: 1 << 20)

  init(seed: UInt64) {
    self.seed = seed
    entropy = SeededEntropy(seed: seed)
    var batch = EngineBatch()
    let only = ClusterMember(
      id: Self.member, name: "", peerURLs: ["http://localhost:2380"], clientURLs: [],
      isLearner: false)
    ClusterTable.bootstrap(
      ClusterState(cluster: ClusterID(rawValue: 5), members: [only], level: .newest), term: .zero,
      into: &batch)
    do {
      try engine.apply(batch)
      try engine.flush()
      try disk.createDirectory("/log")
    } catch {
      fatalError("\(error)")
    }
  }

  func below(_ bound: Int) -> Int { Int(entropy.next(below: UInt64(bound))) }

  func check(_ condition: Bool, _ message: @autoclosure () -> String) {
    if !condition { failures.append("seed \(seed): " + message()) }
  }

  func note(_ text: String) {
    for byte in text.utf8 { trace = (trace ^ UInt64(byte)) &* 1_099_511_628_211 }
  }

  // MARK: Start and stop

  /// Starts the member from the disk and the engine, and compares its content with the clients' view.
  func start() {
    do {
      let store = try Store(engine: engine)
      let (log, recovery) = try WriteAheadLog.open(
        directory: "/log", fileSystem: disk,
        configuration: LogConfiguration(
          segmentBytes: 4_096 << below(4), batchBytes: 2_048, spareSegments: 1, salt: seed),
        durableMark: store.appliedIndex)
      note("open \(recovery.firstIndex) \(recovery.lastIndex)")
      let replica = try Replica(
        configuration: configuration, log: log, store: store, engine: engine)
      self.replica = replica
      // Monotonic times of different processes are not comparable.
      now = MonotonicTime(nanoseconds: entropy.next(below: 1 << 50))
      step(.start(now))
      check(fatalLine == nil, "the member does not start: \(fatalLine ?? "")")
    } catch {
      if fatalLine == nil { check(false, "the member does not start: \(error)") }
      replica = nil
    }
    if fatalLine == nil, replica != nil { compare() }
  }

  /// Simulates a power loss, which discards part of the unsynced and unflushed data.
  func crash() {
    note("crash")
    replica = nil
    flushing = nil
    disk.inject(nil)
    disk.crash(seed: entropy.next())
    engine.crash(keeping: below(engine.unflushedBatches + 1))
    fatalLine = nil
  }

  /// Stops gracefully: the leases' remaining TTLs are replicated, and nothing is lost.
  func stop() {
    note("stop")
    step(.prepareStop(now))
    step(.stop)
    replica = nil
    flushing = nil
    disk.inject(nil)
    disk.detach()
    engine.crash(keeping: engine.unflushedBatches)
    fatalLine = nil
  }

  // MARK: Invariants

  /// Compares the store with the clients' view, and adopts the uncertain writes that were applied.
  func compare() {
    guard let store = replica?.store else { return }
    let present = Int(store.currentRevision.rawValue)
    check(present >= history.count + 1, "revision \(present) after \(history.count) writes")
    check(
      present <= history.count + 1 + uncertain.count,
      "revision \(present) after \(history.count) writes and \(uncertain.count) uncertain ones")
    for revision in stride(from: 2, through: present, by: 1) {
      guard let found = write(at: Revision(Int64(revision)), store) else { continue }
      if revision - 2 < history.count {
        check(history[revision - 2] == found, "revision \(revision) is not what was acknowledged")
      } else {
        check(uncertain.values.contains(found), "revision \(revision) was never requested")
        history.append(found)
      }
    }
    uncertain.removeAll()
    for (lease, seconds) in uncertainLeases where store.lease(lease) != nil {
      leases[lease] = KnownLease(seconds: seconds, renewedAt: upTime)
    }
    uncertainLeases.removeAll()
    checkLeases()
    store.checkInvariants()
  }

  /// The one change that a revision made.
  private func write(at revision: Revision, _ store: Store) -> Write? {
    do {
      guard let record = try store.record(at: SubRevision(main: revision, sub: 0)) else {
        check(false, "revision \(revision) is missing")
        return nil
      }
      return Write(key: record.key, value: record.isTombstone ? nil : record.value)
    } catch {
      check(false, "revision \(revision) cannot be read: \(error)")
      return nil
    }
  }

  /// Checks that no lease expired before members had run for its full TTL since its last renewal.
  func checkLeases() {
    guard let store = replica?.store else { return }
    for (id, lease) in leases where store.lease(id) == nil {
      let lived = upTime - lease.renewedAt
      check(
        lease.mayBeRevoked || lived >= lease.seconds * 1_000_000_000,
        "lease \(id) of \(lease.seconds) s ended after \(lived) ns")
      leases[id] = nil
    }
  }
}
