public import KeelsonEngine
public import KeelsonPrimitives
internal import Synchronization

/// The multi-version key-value store: etcd's revisions, ranges, transactions, leases and compaction.
///
/// One thread writes (`apply`, `finishBatch`), one other thread at a time writes to the engine and compacts, and any
/// number of threads read. Writes go to memory first. The engine follows in batches, each with the applied index of its
/// last log entry, so that log replay resumes there after a crash. Anything that the engine lacks is in memory.
public final class Store: Sendable {
  /// The engine in use, which changes when a snapshot is installed. Cost: a lock.
  public var engine: any Engine { currentEngine.withLock { $0 } }
  public let configuration: StoreConfiguration
  public let loadStatistics: LoadStatistics

  let state: Mutex<StoreState>
  let recent: RecentRecords
  /// Serializes writes to the engine and flushes.
  let engineWriteLock = Mutex(())
  let currentEngine: Mutex<any Engine>
  /// Whether any key's value may be evicted.
  let mayLackValues: Atomic<Bool>
  let published: Atomic<Int64>
  let complete: Atomic<Int64>
  let written = Atomic<Int64>(0)
  private let logged = Atomic<UInt64>(.max)
  let rangeCount = Atomic<Int64>(0)

  /// Opens the store in an engine. An empty engine gives an empty store at revision 1.
  ///
  /// Cost: one scan of the records. All newest records are loaded into memory, but without their large values if the
  /// engine is larger than `StoreConfiguration.wholeLoadBytes`.
  /// - Throws: `StoreError.corrupt` naming the record, or `engineFailed`.
  public init(engine: any Engine, configuration: StoreConfiguration = StoreConfiguration())
    throws(StoreError)
  {
    var loader = StoreLoader(configuration)
    let isSmall = engine.sizeOnDisk <= configuration.wholeLoadBytes
    try loader.load(
      engine, configuration.concurrently,
      leavingValuesFrom: isSmall ? .max : configuration.minEvictedValueBytes,
      chunksAtOnce: configuration.chunksAtOnce)
    loadStatistics = loader.statistics
    currentEngine = Mutex(engine)
    self.configuration = configuration
    let revision = loader.revision
    recent = RecentRecords(
      after: revision, maxBytes: configuration.recentRecordBytes, pause: configuration.pause)
    published = Atomic(revision.rawValue)
    complete = Atomic(revision.rawValue)
    let loaded = loader.finish()
    mayLackValues = Atomic(loaded.newest.withoutValue > 0)
    state = Mutex(loaded)
  }

  // MARK: State and statistics

  /// The revision of the last finished batch. Reads may see later revisions from the batch in progress.
  public var currentRevision: Revision { Revision(published.load(ordering: .acquiring)) }

  /// The revision of the last command that was applied, even if its batch is not finished.
  public var appliedRevision: Revision { state.withLock { $0.revision } }

  /// The compacted revision, below which reads are rejected. 0 before the first compaction.
  public var compactedRevision: Revision { Revision(max(0, state.withLock { $0.floor })) }

  /// The revision up to which compaction has removed history from memory and the engine. 0 before the first compaction.
  public var finishedCompactRevision: Revision {
    Revision(max(0, state.withLock { $0.finishedFloor }))
  }

  /// The last entry that is durable in the owner's log; unlimited unless the owner sets it.
  ///
  /// The engine gets no batch with a later entry, so that it is never ahead of the log after a crash.
  public var loggedIndex: LogIndex {
    get { LogIndex(logged.load(ordering: .acquiring)) }
    set { logged.store(newValue.rawValue, ordering: .releasing) }
  }

  /// The index of the last log entry in the last finished batch.
  public var appliedIndex: LogIndex { state.withLock { $0.appliedIndex } }

  /// The index of the last log entry that has been written to the engine.
  public var engineIndex: LogIndex { state.withLock { $0.engineIndex } }

  /// The size in bytes of all uncompacted versions, including their engine keys.
  public var logicalBytes: Int64 { state.withLock { $0.logicalBytes } }

  /// The part of `logicalBytes` that no compaction can drop: the current versions of existing keys.
  public var liveBytes: Int64 { state.withLock { $0.newest.liveBytes } }

  /// The approximate memory usage of keys and their current values.
  public var memoryBytes: Int { state.withLock { $0.memoryBytes } }

  /// `memoryBytes` plus the recently replaced values that are retained for watches.
  public var heldBytes: Int { memoryBytes + recent.replacedBytes }

  /// `memoryBytes` plus all recent changes, which share some of those records. When it falls, the heap has free space.
  package var cachedBytes: Int { memoryBytes + recent.byteCount }

  /// The size of the records not yet written to the engine. The owner applies backpressure when it grows.
  public var unwrittenBytes: Int { state.withLock { $0.unwrittenBytes } }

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

  /// Returns all leases, sorted by ID.
  public func leases() -> [Lease] { state.withLock { $0.leases.sorted } }

  public func lease(_ id: LeaseID) -> Lease? { state.withLock { $0.leases[id] } }

  /// Returns the sorted keys attached to a lease; empty if it does not exist. Releases the lock periodically.
  public func keys(of id: LeaseID) -> [Bytes] {
    var keys: [Bytes] = []
    forEachSlice(ofKeysOf: id) {
      keys += $0
      return true
    }
    return keys
  }

  /// Returns whether all keys attached to a lease satisfy a predicate. The predicate may run under the store lock, and
  /// sees the keys in no particular order.
  public func everyKey(of id: LeaseID, satisfies isTrue: (Bytes) -> Bool) -> Bool {
    let result = state.withLock { state -> Bool? in
      // Keys with pending tombstones are still attached to their lease.
      let hasAll = state.deletions.isEmpty
      var refused: [Bytes] = []
      let holds = state.leases.everyKey(of: id) { key in
        if isTrue(key) { return true }
        refused.append(key)
        return !hasAll
      }
      return holds.map { $0 && refused.allSatisfy { state.live($0) == nil } }
    }
    if let result { return result }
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

  /// Traps unless the store's structures are consistent. Cost: finishes all pending deletions, then visits every key.
  public func checkInvariants() {
    completeDeletions()
    state.withLock { $0.checkInvariants() }
  }

  // MARK: Writing

  /// Applies a command in memory. Reads see it immediately; the engine and watches see it when its batch is finished.
  ///
  /// Older versions and evicted values are prefetched from the engine without blocking readers. `engineFailed` and
  /// `corrupt` come from that step, before the command has any effect. A member that gets one must stop, because other
  /// members may have applied the command.
  ///
  /// - Parameter user: the owner of a lease that the command grants, or empty for none.
  /// - Parameter author: recorded with each revision that the command creates.
  public func apply(
    _ command: StoreCommand, at index: LogIndex, for user: Bytes = [],
    by author: ChangeAuthor? = nil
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
          state.author = author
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

  /// Bumps the revision to `revision` and compacts there, so that reads and watches from any earlier revision fail with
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
    case .deferCompaction(let revision): try deferCompaction(revision, &state)
    case .grantLease(let id, let seconds): try grant(id, seconds, to: user, &state)
    case .revokeLease(let id): try revoke(id, &state)
    case .checkpointLeases(let checkpoints): checkpoint(checkpoints, &state)
    }
  }

  /// Seals the commands applied since the last call, the applied index and `extra` into one atomic engine batch, and
  /// makes them visible to watches. Returns the revisions that the batch created, which may be none.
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
      if state.sealedFloor != state.floor {
        state.sealedFloor = state.floor
        state.sealedFloorIndex = appliedIndex
      }
      state.publishedRevision = state.revision
      complete.store(state.completeRevision.rawValue, ordering: .releasing)
      return revisions
    }
    published.store(revisions.upperBound.rawValue - 1, ordering: .releasing)
    return revisions
  }
}
