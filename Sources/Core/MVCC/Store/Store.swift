public import Engine
public import Primitives
internal import Synchronization

/// The multi-version key-value store: etcd's revisions, ranges, transactions, leases and compaction.
///
/// One thread writes (`apply`, `finishBatch`); one other at a time feeds the engine and compacts; any number
/// reads. Writes happen in memory; the engine follows in batches, each with the applied index of its last log
/// entry, so that after a crash the log goes on where the engine stands. What the engine lacks is always in
/// memory.
public final class Store: Sendable {
  /// What the store's data lies in. Cost: a lock.
  public var engine: any Engine { place.withLock { $0 } }
  /// The bounds that the store was opened with.
  public let configuration: StoreConfiguration
  /// What opening the store found.
  public let loadStatistics: LoadStatistics

  let state: Mutex<StoreState>
  let recent: RecentRecords
  /// Held by whoever feeds the engine.
  let feeding = Mutex(())
  let place: Mutex<any Engine>
  /// Whether a key may have its value in the engine alone.
  let mayLackValues: Atomic<Bool>
  let published: Atomic<Int64>
  let complete: Atomic<Int64>
  let written = Atomic<Int64>(0)
  let rangeCount = Atomic<Int64>(0)
  let answerMemory: AnswerMemory

  /// Opens the store that lies in an engine; an empty engine is an empty store at revision 1.
  ///
  /// Cost: one scan of the records; all newest versions come into memory, in an engine of more than
  /// `StoreConfiguration.wholeLoadBytes` without their values.
  /// - Throws: `StoreError.corrupt` naming the record, or `engineFailed`.
  public init(engine: any Engine, configuration: StoreConfiguration = StoreConfiguration())
    throws(StoreError)
  {
    var loader = StoreLoader(configuration)
    let isSmall = engine.sizeOnDisk <= configuration.wholeLoadBytes
    try loader.load(
      engine, configuration.concurrently,
      leavingValuesFrom: isSmall ? .max : configuration.leftValueBytes,
      chunksAtOnce: configuration.chunksAtOnce)
    loadStatistics = loader.statistics
    place = Mutex(engine)
    self.configuration = configuration
    answerMemory = AnswerMemory(limit: configuration.answerMemoryBytes)
    let revision = loader.revision
    recent = RecentRecords(
      after: revision, maxBytes: configuration.recentRecordBytes, pause: configuration.pause)
    published = Atomic(revision.rawValue)
    complete = Atomic(revision.rawValue)
    let loaded = loader.finish()
    mayLackValues = Atomic(loaded.newest.withoutValue > 0)
    state = Mutex(loaded)
  }

  // MARK: What the store holds

  /// The revision of the last finished batch. Reads may see a batch under way, one revision or more later.
  public var currentRevision: Revision { Revision(published.load(ordering: .acquiring)) }

  /// The revision of the last command that was applied, even if its batch is not finished.
  public var appliedRevision: Revision { state.withLock { $0.revision } }

  /// The compaction floor: reads below it are refused; 0 before the first compaction.
  public var compactedRevision: Revision { Revision(max(0, state.withLock { $0.floor })) }

  /// The floor up to which history has been dropped from memory and engine; 0 before the first compaction.
  public var finishedCompactRevision: Revision {
    Revision(max(0, state.withLock { $0.finishedFloor }))
  }

  /// The log entry behind the last finished batch.
  public var appliedIndex: LogIndex { state.withLock { $0.appliedIndex } }

  /// The log entry up to which the engine has everything.
  public var fedIndex: LogIndex { state.withLock { $0.fedIndex } }

  /// Bytes of all versions that compaction has not dropped, engine keys included.
  public var logicalBytes: Int64 { state.withLock { $0.logicalBytes } }

  /// The part of `logicalBytes` that no compaction can drop: the current versions of existing keys.
  public var liveBytes: Int64 { state.withLock { $0.newest.liveBytes } }

  /// Bytes of memory for keys and their newest values, about.
  public var memoryBytes: Int { state.withLock { $0.memoryBytes } }

  /// The same, with the values that were replaced of late and that watches may still want.
  public var heldBytes: Int { memoryBytes + recent.replacedBytes }

  /// Bytes of records that the engine has not been fed; an owner pushes back when they grow.
  public var unwrittenBytes: Int { state.withLock { $0.unwrittenBytes } }

  /// What the store holds and has done.
  public var statistics: StoreStatistics {
    var statistics = state.withLock { state in
      var statistics = StoreStatistics()
      statistics.keys = state.index.liveCount
      statistics.leases = state.leases.count
      statistics.olderVersions = state.superseded.count
      statistics.logicalBytes = state.logicalBytes
      statistics.unwrittenBytes = state.unwrittenBytes
      statistics.indexBytes = state.index.memoryFootprint
      statistics.memoryBytes = state.memoryBytes
      statistics.valuesInEngine = state.newest.withoutValue
      statistics.puts = state.puts
      statistics.deletes = state.deletes
      statistics.transactions = state.transactions
      statistics.compactedVersions = state.compactedVersions
      return statistics
    }
    statistics.ranges = rangeCount.load(ordering: .relaxed)
    statistics.recentRecordBytes = recent.byteCount
    return statistics
  }

  /// All leases, in order of their identifiers.
  public func leases() -> [Lease] { state.withLock { $0.leases.sorted } }

  /// A lease, or nil.
  public func lease(_ id: LeaseID) -> Lease? { state.withLock { $0.leases[id] } }

  /// The keys that hang on a lease, in their order; empty if there is no such lease. The writer goes on between slices.
  public func keys(of id: LeaseID) -> [Bytes] {
    var keys: [Bytes] = []
    forEachSlice(ofKeysOf: id) {
      keys += $0
      return true
    }
    return keys
  }

  /// Whether something holds for each key that hangs on a lease; true if there is none. `isTrue` may run under the
  /// store's lock, in no particular order, until it answers false.
  public func everyKey(of id: LeaseID, satisfies isTrue: (Bytes) -> Bool) -> Bool {
    let answer = state.withLock { state -> Bool? in
      // A deletion that is being written down leaves its keys on the lease for a while.
      let hasAll = state.deletions.isEmpty
      var refused: [Bytes] = []
      let holds = state.leases.everyKey(of: id) { key in
        if isTrue(key) { return true }
        refused.append(key)
        return !hasAll
      }
      return holds.map { $0 && refused.allSatisfy { state.live($0) == nil } }
    }
    if let answer { return answer }
    var holds = true
    forEachSlice(ofKeysOf: id) {
      holds = $0.allSatisfy(isTrue)
      return holds
    }
    return holds
  }

  private func forEachSlice(ofKeysOf id: LeaseID, _ body: ([Bytes]) -> Bool) {
    var next: Bytes? = []
    while let from = next {
      let part = state.withLock {
        $0.keys(of: id, from: from, atMost: configuration.rangeSliceRecords)
      }
      next = body(part.keys) ? part.next : nil
    }
  }

  /// Ends the process unless the store's parts agree with each other. Cost: a walk over all keys, behind all deletions.
  public func checkInvariants() {
    completeDeletions()
    state.withLock { $0.checkInvariants() }
  }

  // MARK: Writing

  /// Carries out a command in memory. Reads see it at once; the engine and watches when its batch is finished.
  ///
  /// What it needs of the engine, old versions and values that are not in memory, is read first, while others go on
  /// reading. `engineFailed` and `corrupt` come from there, before it had any effect; a member that gets one must stop,
  /// because others may not.
  ///
  /// - Parameter user: who owns a lease that the command grants; nobody if it is empty.
  public func apply(
    _ command: StoreCommand, at index: LogIndex, for user: Bytes = []
  ) -> Result<StoreResult, StoreError> {
    do throws(StoreError) {
      let fetched = try fetch(for: command)
      return .success(
        try state.withLock { (state) throws(StoreError) -> StoreResult in
          invariant(
            index > state.appliedIndex && index >= state.lastCommand,
            "entry \(index) after entry \(state.lastCommand), batch \(state.appliedIndex)")
          state.lastCommand = index
          state.fetched = fetched
          defer {
            state.fetched = [:]
            state.commit(to: recent)
          }
          return try execute(command, for: user, &state)
        })
    } catch {
      return .failure(error)
    }
  }

  /// Jumps ahead to a revision and compacts there, so that reads and watches from any earlier revision fail with
  /// `compacted`. Does nothing if the store has reached the revision. Like `apply`, it is part of the open batch.
  public func jump(to revision: Revision) {
    state.withLock { state in
      guard revision > state.revision else { return }
      state.revision = revision
      setFloor(revision, &state)
      recent.markIncomplete(before: revision)
    }
  }

  private func execute(
    _ command: StoreCommand, for user: Bytes, _ state: inout StoreState
  ) throws(StoreError) -> StoreResult {
    switch command {
    case .put(let operation): .put(try put(operation, &state))
    case .deleteRange(let operation): .deleteRange(deleteRange(operation, &state))
    case .transaction(let operation): .transaction(try transact(operation, &state))
    case .compact(let revision): try compact(revision, &state)
    case .grantLease(let id, let seconds): try grant(id, seconds, to: user, &state)
    case .revokeLease(let id): try revoke(id, &state)
    case .checkpointLeases(let checkpoints): checkpoint(checkpoints, &state)
    }
  }

  /// Seals what was applied since the last call, together with the applied index and `extra`, into one atomic
  /// change of the engine, and lets watches see it. Returns the revisions that it made; empty if none.
  @discardableResult
  public func finishBatch(appliedIndex: LogIndex, with extra: EngineBatch = EngineBatch())
    -> Range<Revision>
  {
    let revisions = state.withLock { state in
      invariant(
        appliedIndex >= state.appliedIndex && appliedIndex >= state.lastCommand,
        "batch \(appliedIndex) after batch \(state.appliedIndex), entry \(state.lastCommand)")
      state.open.changes.append(extra)
      state.open.byteCount += extra.byteCount
      state.unwrittenBytes += extra.byteCount
      state.open.applied = (appliedIndex, state.revision)
      state.queue.append(state.open)
      state.open = StoreState.SealedBatch()
      let revisions = state.publishedRevision.next..<state.revision.next
      state.appliedIndex = appliedIndex
      state.sealedFloor = state.floor
      state.publishedRevision = state.revision
      complete.store(state.completeRevision.rawValue, ordering: .releasing)
      return revisions
    }
    published.store(revisions.upperBound.rawValue - 1, ordering: .releasing)
    return revisions
  }
}
