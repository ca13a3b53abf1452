internal import KeelsonEngine
internal import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
internal import KeelsonMVCC
internal import KeelsonMemory
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import KeelsonTelemetry
internal import Synchronization

/// The engine thread writes applied changes to the engine in the background, flushes it, compacts history in short
/// steps and reclaims disk space, so that none of this blocks the replica thread.
///
/// `@unchecked Sendable`: only the engine thread accesses the mutable state.
final class EngineThread: @unchecked Sendable {
  /// The longest delay before an applied change is written to the engine.
  private static let pollMilliseconds: Int64 = 500
  /// The pause after a compaction step as a multiple of the step's duration, and its bounds in milliseconds. The upper
  /// bound keeps history from growing faster than it is compacted on a slow disk.
  private static let pauseFactor: Int64 = 4
  private static let minPause: Int64 = 1
  private static let maxPause: Int64 = 10
  /// The retry interval after the engine has rejected a write, and the total time to keep retrying.
  private static let retryInterval = Duration.seconds(2)
  private static let retryTimeout = Duration.seconds(60)

  private let shared: SharedMemberState
  private let budgets: StorageBudgets
  private let clock: any Clock
  private let propose: @Sendable (Revision) -> Void
  private let periodic: @Sendable (MonotonicTime) -> Void
  private var compactor: AutoCompactor
  private var defragmentation: Defragmentation?
  private var problem: String?
  /// The last error that `attempt` has reported.
  private var lastError = StoreError.engineFailed(detail: "unknown error")
  private var refusedSince: MonotonicTime?
  private var compactionBegin: MonotonicTime?
  private var nextPeriod: MonotonicTime

  /// `propose` is called with each revision to auto-compact. `periodic` is called about twice a second.
  init(
    shared: SharedMemberState, budgets: StorageBudgets, clock: any Clock,
    periodic: @escaping @Sendable (MonotonicTime) -> Void,
    propose: @escaping @Sendable (Revision) -> Void
  ) {
    self.periodic = periodic
    self.shared = shared
    self.budgets = budgets
    self.clock = clock
    self.propose = propose
    nextPeriod = clock.now() + Store.periodDuration
    compactor = AutoCompactor(
      shared.configuration.autoCompaction, quotaBytes: shared.configuration.quotaBytes,
      memory: shared.delayedWrites.memory)
  }

  /// Runs until `EngineWork.stop`, and then flushes all applied changes if the disk allows.
  func run() {
    while !shared.engineWork.isStopping {
      beginDefragmentation()
      if runPendingWork() {
        shared.engineWork.sleep(milliseconds: Self.pollMilliseconds)
      } else {
        if defragmentation?.hasWaitedForEngine(at: clock.now()) == true {
          endDefragmentation(.store(lastError))
        }

        // Ignore wake-ups until the retry interval has passed.
        let retry = clock.now() + Self.retryInterval
        while clock.now() < retry, !shared.engineWork.isStopping {
          shared.engineWork.sleep(milliseconds: Self.pollMilliseconds)
          shared.admitDelayedWrites(at: clock.now())
        }
      }
    }
    endDefragmentation(.stopped)
    for completion in shared.engineWork.takeDefragmentations() { completion(.failure(.stopped)) }

    shared.engineWork.writeSmallFiles()
    attempt { () throws(StoreError) in _ = try shared.store.flush() }
    shared.engineWork.abandonCompactions()
    shared.engineWork.abandonPreparation()
  }

  /// Does all pending work. Returns false if the engine failed with a possibly transient error.
  private func runPendingWork() -> Bool {
    let now = clock.now()
    betweenSteps()
    shared.engineWork.writeSmallFiles()
    shared.engineWork.removeRetired()
    periodic(now)
    if now >= nextPeriod {
      shared.store.beginPeriod()
      nextPeriod = now + Store.periodDuration
    }
    shared.trimming.look(shared.store.cachedBytes)
    shared.configuration.requestMemory.capacity = ResourceLimits.present.memoryPlan.requestBytes(
      besideStore: shared.store.heldBytes)
    shared.store.releaseValues()
    shared.examineLastCompaction(by: clock)
    proposeCompaction(now)
    if shared.store.unwrittenBytes > 0 {
      let begin = clock.now()
      guard feed() else { return false }
      shared.engineFeeds.observe(nanoseconds: (clock.now() - begin).saturatingNanoseconds)
    }
    // Recheck delayed writes even if nothing was written: another thread may have stored a stale backlog size.
    shared.admitDelayedWrites(at: clock.now())
    evictValues()
    if shared.engineWork.takeFlush() {
      guard flush() else {
        shared.engineWork.requestFlush()
        return false
      }
    }
    guard compact() else { return false }
    return defragment()
  }

  /// Counts a step for `DurableProgress`, unless the disk is full, and runs the work that must not
  /// wait for a long task.
  private func betweenSteps() {
    if problem == nil { shared.counters.engineSteps.add(1, ordering: .relaxed) }
    shared.engineWork.runPreparation()
  }

  /// Proposes an automatic compaction if one is due. Only the leader does, because a compaction applies to all members.
  private func proposeCompaction(_ now: MonotonicTime) {
    budgets.updateShrinkage { last in
      compactor.observe(shared.store, lowestBytes: last.lowestBytes)
      return compactor.shrinkage
    }
    guard shared.isServingLeader.load(ordering: .acquiring),
      shared.serves.load(ordering: .acquiring)
    else { return }
    let policy = shared.configuration.compactionPolicy(shared.store)
    let revision = compactor.due(
      now: now, store: shared.store, policy: policy, protectsReserve: protectsReserve
    ) { [shared, clock] in
      shared.revision(olderThan: $0, by: clock)
    }
    if let revision { propose(revision) }
  }

  /// Whether a kube-apiserver's store is using its reserve. The history of five or ten minutes could
  /// fill that before the kube-apiserver compacts, and a refused writer can still add to the history.
  private var protectsReserve: Bool {
    shared.configuration.compactsBeyondQuota
      && shared.store.logicalBytes > shared.configuration.quotaBytes
      && QuotaReserve.hasObjects(shared.store.usage)
  }

  /// Evicts values when memory is short. Writes cannot outpace the eviction, because the engine's backlog then delays
  /// them.
  private func evictValues() {
    while shared.store.evictValues(), !shared.engineWork.isStopping {
      betweenSteps()
      // Stop evicting while writes wait for the engine, because they have priority.
      if shared.engineWork.isBacklogged(for: 0) { return }
    }
  }

  /// Writes pending changes to the engine. It updates the put size metric first, because the store may drop changes
  /// from memory once they are written.
  private func feed() -> Bool {
    shared.putSizes.count(in: shared.store)
    return attempt { () throws(StoreError) in try shared.store.writeToEngine() }
  }

  private func flush() -> Bool {
    let begin = clock.now()
    var index = LogIndex.zero
    let isDone = attempt { () throws(StoreError) in index = try shared.store.flush() }
    guard isDone else { return false }
    let nanoseconds = UInt64((clock.now() - begin).saturatingNanoseconds)
    shared.counters.engineFlushes.add(1, ordering: .relaxed)
    shared.counters.engineFlushNanoseconds.add(nanoseconds, ordering: .relaxed)
    shared.queue.engineFlushed(through: index)
    return true
  }

  /// Runs a pending compaction in short steps, with pauses between them.
  private func compact() -> Bool {
    let floor = shared.store.finishedCompactRevision
    let isDue = shared.store.compactedRevision > floor
    if isDue, compactionBegin == nil { compactionBegin = clock.now() }
    while true {
      let begin = clock.now()
      let isUnfinished = shared.store.compactSlice()
      if isDue {
        shared.compactions.indexPauses.observe(
          nanoseconds: (clock.now() - begin).saturatingNanoseconds)
      }
      guard isUnfinished else { break }
      betweenSteps()
      // Serve pending writes and flush requests between compaction steps.
      let feedBegin = clock.now()
      guard feed() else { return false }
      shared.admitDelayedWrites(at: clock.now())
      shared.compactions.enginePauses.observe(
        nanoseconds: (clock.now() - feedBegin).saturatingNanoseconds)
      evictValues()
      guard purge() else { return false }
      if shared.engineWork.takeFlush(), !flush() {
        shared.engineWork.requestFlush()
        return false
      }
      shared.trimming.look(shared.store.cachedBytes)
      pause(after: clock.now() - begin)
      if shared.engineWork.isStopping { return true }
    }
    guard feed(), purge() else { return false }
    let finished = shared.store.finishedCompactRevision
    if finished > floor, let begin = compactionBegin {
      shared.compactions.noteCompaction(after: clock.now() - begin)
      compactionBegin = nil
    }
    shared.engineWork.completeCompactions(through: finished)
    return true
  }

  /// Deletes compacted records from the engine, once enough have accumulated.
  private func purge() -> Bool {
    var isUnfinished = true
    while isUnfinished, !shared.engineWork.isStopping {
      let isDone = attempt { () throws(StoreError) in isUnfinished = try shared.store.purge() }
      guard isDone else { return false }
      betweenSteps()
      if shared.engineWork.isBacklogged(for: 0) {
        guard feed() else { return false }
        shared.admitDelayedWrites(at: clock.now())
      }
    }
    return true
  }

  /// Sleeps for a multiple of the last compaction step's duration, to leave the CPU and the store's lock to requests.
  private func pause(after work: Duration) {
    let milliseconds = work.saturatingNanoseconds * Self.pauseFactor / 1_000_000
    shared.engineWork.sleep(
      milliseconds: min(max(milliseconds, Self.minPause), Self.maxPause))
  }

  /// Starts a defragmentation if one is requested. This precedes all writes to the engine, which may need the space of
  /// the log's spare files.
  private func beginDefragmentation() {
    guard defragmentation == nil else { return }
    let completions = shared.engineWork.takeDefragmentations()
    if completions.isEmpty { return }

    shared.compactions.noteReclaim(isRunning: true)
    defragmentation = Defragmentation(for: completions, of: shared, at: clock.now())
  }

  /// Runs the defragmentation, if it is ready. Returns false if the engine has failed.
  private func defragment() -> Bool {
    guard let defragmentation, defragmentation.isReady else { return true }
    if let error = defragmentation.lackOfSpace {
      endDefragmentation(.store(error))
      return true
    }

    // Wait until the engine accepts writes. The rest is tried only once, because each attempt may fill the disk.
    guard flush() else {
      shared.engineWork.requestFlush()
      return false
    }
    guard reclaim(), flush() else {
      endDefragmentation(.store(lastError))
      return false
    }

    // A stop cuts both the compaction and the reclaim short.
    endDefragmentation(shared.engineWork.isStopping ? .stopped : nil)
    return true
  }

  private func endDefragmentation(_ error: ProposalError?) {
    guard let ended = defragmentation.take() else { return }
    shared.compactions.noteReclaim(isRunning: false)
    if error == nil {
      shared.compactions.reclaims.observe(
        nanoseconds: (clock.now() - ended.begin).saturatingNanoseconds)
    }
    ended.end(error)
  }

  /// Reclaims the disk space of compacted history, one revision range at a time, so that flushes and shutdown need not
  /// wait for all of it.
  private func reclaim() -> Bool {
    let isPurged = attempt { () throws(StoreError) in
      try shared.store.purgeAll { betweenSteps() }
    }
    guard isPurged else { return false }
    let floor = shared.store.finishedCompactRevision
    // If the engine cannot be read, the reclaim below reports it.
    let boundaries =
      (try? OccupiedRevisions(shared.store.engine, through: floor))?
      .boundaries(maxParts: 64, minRevisions: 50_000) ?? []
    let last = StoreLayout.firstKey(Revision(min(floor.rawValue, .max - 50_000) + 50_000))
    for (first, end) in zip([StoreLayout.firstKey(.zero)] + boundaries, boundaries + [last]) {
      if shared.engineWork.isStopping { return true }
      guard reclaim(.records, from: first, to: end) else { return false }
      betweenSteps()
      guard feed() else { return false }
      evictValues()
      shared.admitDelayedWrites(at: clock.now())
      if shared.engineWork.takeFlush(), !flush() {
        shared.engineWork.requestFlush()
        return false
      }
    }
    return reclaim(.leases, from: nil, to: nil) && reclaim(.meta, from: nil, to: nil)
  }

  private func reclaim(_ table: Table, from: Bytes?, to: Bytes?) -> Bool {
    attempt { () throws(StoreError) in
      do throws(EngineError) {
        try shared.store.engine.reclaim(table, from: from, to: to)
      } catch {
        switch error {
        case .corrupt(let detail): throw .corrupt(detail: detail)
        case .noSpace(let detail): throw .engineFull(detail: "\(detail); enlarge the volume")
        // A snapshot may have replaced the engine. If the error is permanent, the next write reports it.
        case .failed(let detail), .locked(let detail): throw .engineFull(detail: detail)
        }
      }
    }
  }

  /// Runs an engine call. A full disk is reported and retried. Corruption, a disk that stays full and any other error
  /// terminate the process, because the log has all writes and would only keep growing. After an I/O error RocksDB
  /// rejects writes until it is reopened, even if the disk has recovered.
  @discardableResult
  private func attempt(_ body: () throws(StoreError) -> Void) -> Bool {
    do throws(StoreError) {
      try body()
      if let problem {
        self.problem = nil
        refusedSince = nil
        shared.problems.withLock { $0.removeAll { $0 == problem } }
        shared.configuration.log(MemberNotice(.information, "the engine accepts writes again"))
      }
      return true
    } catch {
      lastError = error
      report(error)
      return false
    }
  }

  private func report(_ error: StoreError) {
    switch error {
    case .engineFull(let detail):
      let line = "the engine refused a write and will be retried: \(detail)"
      if problem == nil {
        problem = line
        shared.problems.withLock { $0.append(line) }
        shared.configuration.log(MemberNotice(.error, line))
      }
      let now = clock.now()
      let since = refusedSince ?? now
      refusedSince = since
      if now - since >= Self.retryTimeout {
        shared.fail(
          "the engine has refused writes for a minute: \(detail); everything acknowledged is in "
            + "the log, start the member again when the disk has room")
      }
    case .engineFailed(let detail):
      shared.fail(
        "the engine cannot go on: \(detail); everything acknowledged is in the log, start the member again when the "
          + "disk works")
    case .corrupt(let detail):
      shared.fail("the engine's data is damaged: \(detail); \(JoinAdvice.damagedWhileRunning)")
    default:
      shared.fail("writing to the engine failed: \(error)")
    }
  }
}
