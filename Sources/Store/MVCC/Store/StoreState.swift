internal import DequeModule
internal import KeelsonEngine
internal import KeelsonPrimitives

/// Everything that the store's lock guards.
struct StoreState: ~Copyable {
  /// Changes that go to the engine together with their applied index.
  struct SealedBatch: Sendable {
    var records: [Record] = []
    var changes = EngineBatch()
    /// The large range deletions of this batch, whose tombstones are written with it.
    var deletions: [LazyRangeDeletion] = []
    /// The key indexes of revoked leases. They are slow to free, so the engine thread frees them.
    var released: [LeaseTable.Index] = []
    /// The applied index and revision at the end of this batch. Nil until it is sealed.
    var applied: (index: LogIndex, revision: Revision)?
    var byteCount = 0

    /// Whether all of the batch's tombstones have been created.
    var isComplete: Bool { deletions.allSatisfy(\.isComplete) }
    /// Returns whether the engine may get the batch, when the log is durable up to `logged`.
    func isWritable(logged: LogIndex) -> Bool { isComplete && applied?.index ?? .zero <= logged }
    /// The total size to write to the engine, including tombstones.
    var engineBytes: Int { deletions.reduce(byteCount) { $0 + $1.byteCount } }
    var recordCount: Int { deletions.reduce(records.count) { $0 + $1.records.count } }
  }

  /// A version that was superseded at revision `by`. Once that is compacted, the version is the oldest in `history`.
  struct Superseded: Sendable {
    let by: Int64
    let history: KeyHistory
  }

  var index = KeyIndex()
  var leases: LeaseTable
  /// The last write's revision.
  var revision = Revision(1)
  /// The compacted revision, below which reads are rejected. -1 before the first compaction.
  var floor: Int64 = -1
  /// The revision of the last deferred compaction, or 0. It rejects no read here.
  var deferredFloor = Revision.zero
  /// The compacted revision as of the last sealed batch. Background compaction may drop versions up to it.
  var sealedFloor: Int64 = -1
  /// The applied index of the batch that has set `sealedFloor`.
  var sealedFloorIndex = LogIndex.zero
  /// The revision up to which the running compaction drops versions.
  var targetFloor: Int64 = -1
  /// The reads that outlive a compaction.
  var retained: [RetainedVersions] = []
  /// The revision up to which compaction has finished.
  var finishedFloor: Int64 = -1
  /// The applied index as of the last sealed batch.
  var appliedIndex = LogIndex.zero
  /// The index of the last applied log entry, even if its batch is not finished.
  var lastCommand = LogIndex.zero
  /// The revision of the last sealed batch.
  var publishedRevision = Revision(1)
  /// The revision up to which all changes have been written to the engine.
  var engineRevision = Revision(1)
  /// The index of the last log entry that has been written to the engine.
  var engineIndex = LogIndex.zero
  /// The changes applied since the last batch was finished.
  var open = SealedBatch()
  /// The sealed batches that await writing to the engine, in order.
  var queue: [SealedBatch] = []
  /// The size of `open`, `queue` and the batches currently being written.
  var unwrittenBytes = 0
  /// Superseded versions, ordered by the revision that superseded them.
  var superseded = PlaceholderQueue<Superseded>()
  /// The tombstones that compaction has not dropped, in revision order.
  var tombstones = PlaceholderQueue<Record>()
  /// Versions that compaction has dropped and that the engine still holds.
  var dropped: CompactedVersions
  /// The range deletions whose tombstones are not yet written, in revision order.
  var deletions: [LazyRangeDeletion] = []
  var nextDeletion: UInt32 = 0
  /// The events of the current transaction, excluding those of deletions whose tombstones are written later.
  var events: [WatchEvent] = []
  /// The current transaction's large range deletions, each with the number of `events` that precede it.
  var started: [(position: Int, deletion: LazyRangeDeletion)] = []
  /// The records prefetched from the engine for the current command.
  var fetched: FetchedRecords = [:]
  /// The author of the current command.
  var author: ChangeAuthor?
  /// The newest revisions with an author, in order. They include all that the engine lacks.
  var recentAuthors = Deque<AuthoredRevision>()
  /// The number of changes in the current transaction, including deleted keys whose tombstones are written later.
  var changeCount: Int64 = 0
  var logicalBytes: Int64 = 0
  /// The memory usage of the records in the index.
  var newest = RecordMemoryUsage()
  var usage = UsageTable()
  var historyUsage = HistoryTable()
  var release = ValueEviction()
  var unusedSweep = UnusedValueSweep()
  var period = UsePeriod()
  var puts: Int64 = 0
  var deletes: Int64 = 0
  var transactions: Int64 = 0
  var compactedVersions: Int64 = 0
  /// The counters to notify of each change.
  var counters: [ChangeCounter] = []

  /// The revision that the current transaction reads at and reports.
  var effectiveRevision: Revision { changeCount == 0 ? revision : revision.next }

  /// Returns the newest record of a key, unless it is a tombstone.
  func live(_ key: Bytes) -> Record? {
    unsafe key.withUnsafeBytes { unsafe index.live($0) }
  }

  /// Writes a key in the current transaction, and returns its previous live record.
  @discardableResult
  mutating func put(key: Bytes, value: Bytes, lease: LeaseID) -> Record? {
    if !deletions.isEmpty { settle(key) }
    let newest = index.newest(key)
    let previous = newest.flatMap { $0.isTombstone ? nil : $0 }
    let revision = nextWrite()
    let record = Record.make(
      revision: revision, createRevision: previous?.createRevision ?? revision.main,
      version: (previous?.version ?? 0) + 1, lease: lease, key: key, value: value,
      previous: supersede(newest, by: revision.main))
    if let previous {
      // A watch with `prev_kv` reads the value that the next write replaces.
      record.use = previous.use
      record.use.note(in: period.number)
    }
    puts += 1
    note(record, previous: previous)
    let oldLease = previous?.lease ?? .none
    if oldLease != lease { leases.detach(key, from: oldLease) }
    if lease != .none { attach(record, isNew: oldLease != lease) }
    return previous
  }

  /// Attaches a key's newest record to its lease, and builds the lease's index if needed.
  mutating func attach(_ record: Record, isNew: Bool) {
    guard let keys = leases.attach(record, isNew: isNew) else { return }
    let leased = LeaseTable.Index()
    // Keys with pending tombstones are still attached to their lease.
    for key in keys { if let record = live(key) { leased.records.insert(record) } }
    leases.setIndex(leased, of: record.lease)
  }

  /// Deletes a live key in the current transaction.
  mutating func delete(_ previous: Record) {
    let revision = nextWrite()
    let key = previous.key
    let record = Record.makeTombstone(
      revision: revision, key: key, previous: supersede(previous, by: revision.main))
    leases.detach(key, from: previous.lease)
    deletes += 1
    tombstones.append(record)
    note(record, previous: previous)
  }

  private func nextWrite() -> SubRevision {
    SubRevision(main: revision.next, sub: changeCount)
  }

  private mutating func supersede(_ newest: Record?, by main: Revision) -> KeyHistory? {
    guard let newest else { return nil }
    let history = historyUsage.supersede(newest, usage)
    superseded.append(Superseded(by: main.rawValue, history: history))
    return history
  }

  private mutating func note(_ record: Record, previous: Record?) {
    let replaced = index.insert(record)
    newest.replace(replaced, by: record)
    usage.replace(replaced, by: record)
    logicalBytes += StoreLayout.byteCount(record.revision, stored: record.byteCount)
    events.append(WatchEvent(record: record, previous: previous))
    changeCount += 1
    for counter in counters { counter.note(record) }
  }

  /// Commits the current transaction: its writes become the next revision.
  mutating func commit(to recent: RecentRecords) {
    if changeCount == 0 { return }
    changeCount = 0
    revision = revision.next
    if let author { recordAuthor(author) }
    for event in events {
      open.records.append(event.record)
      let bytes = event.record.byteCount
      open.byteCount += bytes
      unwrittenBytes += bytes
    }
    if started.isEmpty { recent.append(events[...]) } else { reserveDeletionGaps(in: recent) }
    events.removeAll(keepingCapacity: true)
  }

  /// Traps unless the structures are consistent. Cost: visits every key.
  func checkInvariants() {
    index.checkInvariants()
    invariant(changeCount == 0, "\(changeCount) changes of a transaction that has ended")
    invariant(deletions.isEmpty, "\(deletions.count) deletions are still pending")
    invariant(floor <= revision.rawValue, "floor \(floor) is past revision \(revision)")
    invariant(sealedFloor <= floor, "sealed floor \(sealedFloor) is past floor \(floor)")
    invariant(
      finishedFloor <= sealedFloor, "finished \(finishedFloor) is past floor \(sealedFloor)")
    invariant(
      engineRevision <= publishedRevision && publishedRevision <= revision,
      "fed \(engineRevision), published \(publishedRevision), applied \(revision)")
    var live = 0
    var attached = 0
    var bytes: Int64 = 0
    var held = RecordMemoryUsage()
    index.forEach(from: [], to: nil) { record in
      record.previous?.checkInvariants(newest: record.revision)
      bytes += StoreLayout.byteCount(record.revision, stored: record.byteCount)
      bytes += record.previous?.logicalBytes ?? 0
      held.add(record)
      if record.isTombstone { return true }
      live += 1
      if leases.contains(record.lease) {
        attached += 1
        invariant(
          leases.holds(record.key, of: record.lease),
          "\(record.key) is missing on lease \(record.lease)")
      }
      return true
    }
    invariant(live == index.liveCount, "\(live) live keys, counted \(index.liveCount)")
    invariant(attached == leases.attachedKeys, "\(attached) keys on \(leases.attachedKeys) leases")
    invariant(held == newest, "\(held) of the newest versions, counted \(newest)")
    invariant(bytes == logicalBytes, "\(bytes) bytes of versions, counted \(logicalBytes)")
    dropped.checkInvariants()
    checkUsage()
  }
}
