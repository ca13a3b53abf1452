internal import Glibc
internal import KeelsonEngine
internal import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
public import KeelsonMVCC
public import KeelsonPrimitives
public import KeelsonReplicaCore
internal import KeelsonStorage
internal import Synchronization

/// A running member: the replica with its threads, and its data directory.
///
/// All methods are thread-safe. Each completion is called once, on the caller's thread or one of the member's threads.
/// It must not block, and must not call `stop`.
public final class Member: Sendable {
  /// The keys, leases and history. Reads access the store directly: linearizable ones after `linearizableRead`, and
  /// slow ones through `readers`.
  public let store: Store
  public let watches: WatchHub
  /// The users and roles, and whether auth is enabled.
  public let access: AccessStore
  public let cluster: ClusterID
  public let id: MemberID
  public let configuration: MemberConfiguration

  private let leases: SharedLessor
  let budgets: StorageBudgets
  let exemptions = Mutex(ExemptionLedger())
  let logSyncs: SyncDurations
  let shared: SharedMemberState
  let clock: any Clock
  let entropy = LinuxEntropy()
  let membership: MembershipChanges
  package let upgrades: UpgradeCoordinator
  package let readers: ReaderPool
  private let engineThread: MemberThread
  private let deletionThread: MemberThread
  private let replicaThread: MemberThread
  private let standbyThread: MemberThread
  private let followerReadThread: MemberThread
  private let watchdogThread: MemberThread
  private let probeThreads: [MemberThread]
  private let valueThread: MemberThread?
  private let closing: Mutex<Closing>

  /// The resources that `stop` releases.
  private struct Closing: Sendable {
    var isOpen = true
    var lock: (any DirectoryLock)?
  }

  /// Opens the data directory, or initializes a missing or empty one, replays the log and starts serving.
  ///
  /// Cost: a scan of the engine, and the replay of the log since its last flush.
  public static func start(
    configuration: MemberConfiguration
  ) throws(MemberError) -> Member {
    try Member(MemberOpener(configuration))
  }

  private init(_ opening: sending MemberOpener) throws(MemberError) {
    let shared = opening.shared
    let clock = opening.clock
    self.shared = shared
    self.clock = clock
    store = shared.store
    watches = shared.watches
    access = shared.access
    configuration = shared.configuration
    cluster = opening.identity.cluster
    id = opening.identity.member
    budgets = opening.budgets
    logSyncs = opening.logSyncs
    leases = opening.replica.leases
    closing = Mutex(Closing(lock: opening.lock))
    membership = MembershipChanges(shared: shared, clock: clock)
    upgrades = UpgradeCoordinator(shared: shared, clock: clock)

    let readers = try ReaderPool(threads: ReaderPool.memberThreads)
    self.readers = readers
    shared.readers.withLock { $0 = readers }
    try opening.connect()
    var loop = ReplicaLoop(
      replica: opening.replica, shared: shared, clock: clock, directory: opening.directory,
      logSyncs: logSyncs)
    try loop.start()
    let replica = ReplicaThread(loop)
    shared.noteAttributes()
    shared.reportQuotaAlarm(wasRaised: false)
    let periodicTasks = PeriodicTasks(shared: shared, clock: clock, upgrades: upgrades)
    let engine = EngineThread(
      shared: shared, budgets: budgets, clock: clock, periodic: { periodicTasks.tick($0) }
    ) { revision in
      Self.submit(
        .store(.compact(revision)), by: .member, at: clock.now(), within: .seconds(60), to: shared
      ) { result, _ in
        shared.engineWork.noteCompaction()
        // Ignore `compacted`: another compactor, such as a kube-apiserver's, may have been faster.
        guard case .failure(let error) = result, error != .store(.compacted) else { return }
        shared.configuration.log(
          MemberNotice(
            .warning, "automatic compaction was refused",
            [.init("revision", "\(revision)"), .init("error", "\(error)")]))
      }
    }
    engineThread = try MemberThread("keelson-engine") { engine.run() }
    let deletions = DeletionThread(shared, clock)
    deletionThread = try MemberThread("keelson-delete") { deletions.run() }
    replicaThread = try MemberThread("keelson-replica") { replica.run() }
    standbyThread = try MemberThread("keelson-replica") { replica.standBy() }
    followerReadThread = try MemberThread("keelson-catchup") {
      shared.followerReader.run(reportingTo: shared.queue)
    }
    watchdogThread = try MemberThread("keelson-monitor") { shared.watchdog.run(shared) }
    probeThreads = try [shared.logProbe, shared.dataProbe].map { probe throws(MemberError) in
      try MemberThread("keelson-probe") {
        probe.run(clock: clock) { shared.cluster.withLock { $0.members.count > 1 } }
      }
    }
    shared.inlineRunner.open(replica)
    periodicTasks.tick(clock.now())
    // If the thread that preloads values cannot be started, each value is loaded on demand.
    valueThread =
      store.hasValuesInEngine
      ? try? MemberThread("keelson-values") { Self.loadValues(shared, clock) } : nil
  }

  /// Loads the values that startup left in the engine, sleeping half as long as it works. A low-priority thread would
  /// risk priority inversion on the store's lock.
  private static func loadValues(_ shared: SharedMemberState, _ clock: any Clock) {
    var begin = clock.now()
    do throws(StoreError) {
      try shared.store.loadValues {
        let work = clock.now() - begin
        if work >= .milliseconds(1) {
          usleep(UInt32(min(work, .milliseconds(20)).saturatingNanoseconds / 2_000))
          begin = clock.now()
        }
        return !shared.isStopping.load(ordering: .relaxed)
      }
    } catch {
      if shared.isStopping.load(ordering: .relaxed) { return }
      shared.fail(
        "the engine's data is damaged or cannot be read: \(error); start the member again")
    }
  }

  // MARK: Writes

  /// Replicates, persists and applies a command.
  ///
  /// `timeout` bounds the wait for a leader and in the queue, and defaults to `MemberConfiguration.requestTimeout`. If
  /// `ReplicaLimits.queuedProposals` proposals are already waiting, the command fails immediately with
  /// `tooManyRequests`. Commands that add data also wait while the engine is far behind. Cost on the caller's thread:
  /// encoding and a lock.
  ///
  /// With `allowsInline`, a small command may run inline on the caller's thread, which then blocks for the log's fsync.
  /// Use it only on a thread that is otherwise idle.
  ///
  /// The completion also gets the timings of each stage, unless the command was rejected before it reached the replica.
  public func propose(
    _ command: Command, by author: CommandAuthor = .unknown, timeout: Duration? = nil,
    allowsInline: Bool = false,
    completion: @escaping @Sendable (Result<CommandResult, ProposalError>, WriteTimings?) -> Void
  ) {
    let inlineRunner =
      allowsInline && servesReadsLocally && command.isShort ? shared.inlineRunner : nil
    Self.submit(
      command, by: author, at: clock.now(), within: timeout ?? configuration.requestTimeout,
      to: shared, here: inlineRunner, completion)
  }

  static func submit(
    _ command: Command, by author: CommandAuthor, at now: MonotonicTime, within timeout: Duration,
    to shared: SharedMemberState, here inlineRunner: InlineIterationRunner? = nil,
    _ completion: @escaping Submission.ProposalCompletion
  ) {
    let payload = command.encoded(by: author)
    // The author must not make a write too large that fits without one.
    let bytes = payload.count - author.attributionBytes
    let bytesMax = shared.configuration.commandBytes
    if let batch = command.batch {
      guard bytes <= BatchLimits.bytesMax, batch.fitsInBatch(putBytesMax: bytesMax) else {
        return completion(.failure(.requestTooLarge), nil)
      }
    } else if bytes > bytesMax {
      return completion(.failure(.requestTooLarge), nil)
    }
    let submission = Submission(
      kind: .propose(
        Proposal(id: RequestID(rawValue: 0), command: command, by: author, payload: payload),
        completion), arrived: now, deadline: now + timeout)
    if shared.delays(submission, command, bytes: payload.count) { return }
    add(submission, to: shared, here: payload.count <= shortPayloadBytes ? inlineRunner : nil)
  }

  /// The maximum encoded size of a command that may run on the caller's thread.
  private static let shortPayloadBytes = 65_536

  private static func add(
    _ submission: Submission, to shared: SharedMemberState,
    here inlineRunner: InlineIterationRunner? = nil
  ) {
    if let refusal = shared.queue.add(submission, isSilent: inlineRunner != nil) {
      if case .propose = submission.kind { shared.counters.refused.add(1, ordering: .relaxed) }
      return submission.refuse(refusal)
    }
    if let inlineRunner, !inlineRunner.runIteration(.submission) { shared.queue.signal() }
  }

  private func add(_ kind: Submission.Kind) {
    let now = clock.now()
    Self.add(
      Submission(kind: kind, arrived: now, deadline: now + configuration.requestTimeout), to: shared
    )
  }

  /// Compacts the history up to `revision`. With `physical`, it completes only when the history is also removed from
  /// the engine. If the member stops first, it fails with `stopped`, and the compaction resumes after a restart.
  public func compact(
    _ revision: Revision, physical: Bool, by author: CommandAuthor = .unknown,
    timeout: Duration? = nil,
    completion: @escaping @Sendable (Result<Revision, ProposalError>) -> Void
  ) {
    propose(.store(.compact(revision)), by: author, timeout: timeout) {
      [engineWork = shared.engineWork] result, _ in
      switch result {
      case .failure(let error): completion(.failure(error))
      case .success(.store(.compacted(let present))):
        guard physical else {
          engineWork.noteCompaction()
          return completion(.success(present))
        }
        engineWork.awaitCompaction(revision) { isDone in
          completion(isDone ? .success(present) : .failure(.stopped))
        }
      case .success(let other): invariant(false, "a compaction returned \(other)")
      }
    }
  }

  /// Marks the history below `revision` as compacted for clients, and leaves it to the leader to drop.
  package func deferCompaction(
    _ revision: Revision, by author: CommandAuthor,
    completion: @escaping @Sendable (Result<Revision, ProposalError>) -> Void
  ) {
    propose(.store(.deferCompaction(revision)), by: author) { result, _ in
      switch result {
      case .failure(let error): completion(.failure(error))
      case .success(.store(.compacted(let present))): completion(.success(present))
      case .success(let other): invariant(false, "a deferred compaction returned \(other)")
      }
    }
  }

  // MARK: Reads

  /// Completes when reads of `store` see every write that any member acknowledged before the call. With a single voter
  /// it completes immediately on the caller's thread. Otherwise all waiting reads share one ReadIndex round.
  public func linearizableRead(
    completion: @escaping @Sendable (Result<Void, ProposalError>) -> Void
  ) {
    if servesReadsLocally { return completion(.success(())) }
    if let refusal = shared.queue.add(read: completion) { return completion(.failure(refusal)) }
    if shared.awaitsReads.load(ordering: .acquiring) { return }
    if !shared.inlineRunner.runIteration(.reads) { shared.queue.signal() }
  }

  /// Runs a read on a reader thread, where it may block. Returns false, without running it, if the queue is full.
  public func runRead(_ body: @escaping @Sendable () -> Void) -> Bool {
    readers.run(in: .short, body)
  }

  // MARK: Leases

  /// Renews a lease, if this member can do so without contacting peers or writing to the log.
  public func renewLeaseLocally(_ lease: LeaseID) -> SharedLessor.Renewal {
    leases.renewDirectly(lease, now: clock.now())
  }

  /// Renews a lease, and completes with its TTL in seconds.
  public func renewLease(
    _ lease: LeaseID, completion: @escaping @Sendable (Result<Int64, ProposalError>) -> Void
  ) {
    add(.renewLease(lease, completion))
  }

  /// Completes with a lease's remaining TTL. Its keys are in `store`.
  public func leaseTimeToLive(
    _ lease: LeaseID, completion: @escaping @Sendable (Result<LeaseStatus, ProposalError>) -> Void
  ) {
    add(.leaseTimeToLive(lease, completion))
  }

  /// Runs a linearizable read that goes through the replica thread, so that health probes detect a hung disk. It
  /// completes with nil on success.
  public func probeRead(completion: @escaping @Sendable (ProposalError?) -> Void) {
    guard servesReadsLocally else {
      return linearizableRead {
        if case .failure(let error) = $0 { completion(error) } else { completion(nil) }
      }
    }
    // A single voter reads keys without the replica thread, so query a lease instead.
    leaseTimeToLive(.none) {
      guard case .failure(let error) = $0, error != .store(.leaseNotFound) else {
        return completion(nil)
      }
      completion(error)
    }
  }

  /// Lists all leases in order of expiry.
  public func leases(
    completion: @escaping @Sendable (Result<[LeaseID], ProposalError>) -> Void
  ) {
    add(.leases(completion))
  }

  /// Returns a random positive lease ID, for clients that let the server choose one.
  public func makeLeaseID() -> LeaseID { LeaseID(Int64(max(1, entropy.next() >> 1))) }

  // MARK: Maintenance

  /// Rejects new proposals, completes the accepted ones, checkpoints the leases, flushes, and joins the member's
  /// threads. A second call waits for the first. Must not be called from a completion.
  public func stop() {
    shared.queue.close()
    for submission in shared.delayedWrites.close() { submission.refuse(.stopped) }
    shared.isStopping.store(true, ordering: .relaxed)
    closing.withLock { closing in
      guard closing.isOpen else { return }
      closing.isOpen = false
      shared.watchdog.interrupt()
      watchdogThread.join()
      replicaThread.join()
      standbyThread.join()
      shared.inlineRunner.close()
      shared.followerReader.stop()
      followerReadThread.join()
      shared.servesReads.store(false, ordering: .releasing)
      shared.serves.store(false, ordering: .releasing)
      shared.messenger.withLock { $0 = nil }
      shared.readers.withLock { $0 = nil }
      shared.reporter.withLock { $0 = nil }
      readers.close()
      shared.engineWork.stop()
      engineThread.join()
      deletionThread.join()
      valueThread?.join()
      shared.logProbe.stop()
      shared.dataProbe.stop()
      for thread in probeThreads { thread.join() }
      store.engine.close()
      closing.lock?.release()
      closing.lock = nil
    }
  }
}

extension TransactionOperation {
  /// Each put has a limit too, or a batch could store a value that no other request can update.
  fileprivate func fitsInBatch(putBytesMax: Int) -> Bool {
    for case .put(let put) in success where put.key.count + put.value.count > putBytesMax {
      return false
    }
    return success.count <= BatchLimits.operationsMax
      && comparisons.count <= 2 * BatchLimits.operationsMax
  }
}
