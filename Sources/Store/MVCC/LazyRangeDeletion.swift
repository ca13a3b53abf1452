internal import KeelsonPrimitives

/// A large deletion that has taken effect, but whose tombstones are still being written.
///
/// The keys are invisible from the deletion's revision on. History, watches and the engine still need a tombstone for
/// each key, in key order, and a million tombstones take seconds. They are created one index leaf at a time, to bound
/// lock hold times. Watches and the engine receive later writes only after these tombstones.
///
/// `@unchecked`: guarded by the store lock until complete, and immutable afterwards.
final class LazyRangeDeletion: @unchecked Sendable {
  /// The keys deleted in one leaf.
  struct Part {
    let keys: KeyIndex.DeletedKeys
    /// The sub-revision of the first key's tombstone.
    let firstSubRevision: Int64
    /// The watch events of these tombstones. Nil before they are created, and after they are enqueued.
    var changes: [WatchEvent]?
  }

  /// The positions reserved for this deletion's tombstones in the queues that compaction consumes.
  struct Gaps {
    let superseded: PlaceholderQueue<StoreState.Superseded>.Gap
    let tombstones: PlaceholderQueue<Record>.Gap
  }

  /// The revision of the transaction that deleted the keys.
  let revision: Revision
  /// The ID by which index leaves refer to this deletion.
  let number: UInt32
  let gaps: Gaps
  /// The key index of the revoked lease, if any. Freeing it is slow, so it is deferred until this object is released.
  let leased: LeaseTable.Index?
  /// The position reserved for this deletion's watch events in `RecentRecords`, set when the transaction commits.
  fileprivate(set) var recentGap: RecentRecords.Gap?
  fileprivate(set) var parts: [Part]
  /// The index of the first leaf whose tombstones are not yet enqueued.
  fileprivate(set) var next = 0
  /// The enqueued tombstones, for the engine. A chunked queue grows without copying its elements.
  fileprivate(set) var records = ChunkedQueue<Record>()
  /// The stored size of `records`.
  fileprivate(set) var byteCount = 0
  /// Whether all tombstones are enqueued.
  fileprivate(set) var isComplete = false

  fileprivate init(
    of keys: [KeyIndex.DeletedKeys], at revision: Revision, number: UInt32, from position: Int64,
    _ gaps: Gaps, leased: LeaseTable.Index?
  ) {
    self.revision = revision
    self.number = number
    self.gaps = gaps
    self.leased = leased
    var next = position
    parts = keys.map { keys in
      defer { next += Int64(keys.slots.nonzeroBitCount) }
      return Part(keys: keys, firstSubRevision: next)
    }
  }
}

extension StoreState {
  // MARK: Deleting

  /// Deletes all live keys of a range in the current transaction, and returns their number.
  mutating func deleteMany(_ keys: KeyRange) -> Int {
    let number = nextDeletion
    return begin(index.delete(from: keys.key, to: keys.upperBound, by: number))
  }

  /// Deletes all keys of a revoked lease in the current transaction.
  mutating func deleteMany(_ leased: LeaseTable.Index) {
    let number = nextDeletion
    let count = begin(index.delete(leased.records, by: number), leased: leased)
    if count == 0 { open.released.append(leased) }
  }

  private mutating func begin(_ keys: [KeyIndex.DeletedKeys], leased: LeaseTable.Index? = nil)
    -> Int
  {
    if keys.isEmpty { return 0 }
    let deletion = LazyRangeDeletion(
      of: keys, at: revision.next, number: nextDeletion, from: changeCount,
      LazyRangeDeletion.Gaps(superseded: superseded.openGap(), tombstones: tombstones.openGap()),
      leased: leased)
    nextDeletion &+= 1
    deletions.append(deletion)
    started.append((events.count, deletion))
    let count = keys.reduce(0) { $0 + $1.slots.nonzeroBitCount }
    changeCount += Int64(count)
    deletes += Int64(count)
    for counter in counters { counter.add() }
    return count
  }

  /// Appends the committing transaction's events to `recent`, with placeholders for its pending tombstones.
  mutating func reserveDeletionGaps(in recent: RecentRecords) {
    var start = 0
    for (position, deletion) in started {
      recent.append(events[start..<position])
      deletion.recentGap = recent.openGap(at: revision)
      open.deletions.append(deletion)
      start = position
    }
    recent.append(events[start...])
    started.removeAll()
  }

  // MARK: Writing tombstones

  /// Writes any pending tombstones in the leaf of `key`. Must precede a write to the key. Cost: up to one leaf.
  mutating func settle(_ key: Bytes) {
    if let leaf = index.leafWithDeferredTombstones(of: key) { writeTombstones(of: leaf) }
  }

  /// Returns the unfinished range deletion with the ID that an index leaf stores.
  private func deletion(_ deletionPart: KeyIndex.Node.DeletionPart) -> LazyRangeDeletion {
    guard let deletion = deletions.first(where: { $0.number == deletionPart.number }) else {
      fatalError(
        "invariant violated: a leaf refers to the finished deletion \(deletionPart.number)"
      )
    }
    return deletion
  }

  /// Returns whether a record with a pending tombstone was already deleted at revision `pin`.
  func isDeleted(_ slot: Int, in leaf: KeyIndex.Node, by pin: Revision) -> Bool {
    if let last = deletions.last, last.revision <= pin { return true }
    var next: KeyIndex.Node.DeletionPart? = leaf.deletion
    while let deletionPart = next {
      let deletion = deletion(deletionPart)
      let keys = deletion.parts[Int(deletionPart.part)].keys
      if (keys.slots >> UInt64(slot)) & 1 == 1 { return deletion.revision <= pin }
      next = keys.earlier
    }
    fatalError("invariant violated: a deleted version belongs to no pending deletion")
  }

  /// Creates all pending tombstones of a leaf.
  private mutating func writeTombstones(of leaf: KeyIndex.Node) {
    var next: KeyIndex.Node.DeletionPart? = leaf.deletion
    while let deletionPart = next {
      let deletion = deletion(deletionPart)
      writeTombstones(of: deletion, part: Int(deletionPart.part))
      next = deletion.parts[Int(deletionPart.part)].keys.earlier
    }
  }

  private mutating func writeTombstones(of deletion: LazyRangeDeletion, part: Int) {
    let leaf = deletion.parts[part].keys.leaf
    var slots = deletion.parts[part].keys.slots
    var position = deletion.parts[part].firstSubRevision
    var changes: [WatchEvent] = []
    changes.reserveCapacity(slots.nonzeroBitCount)
    while slots != 0 {
      let slot = slots.trailingZeroBitCount
      slots &= slots - 1
      let previous = leaf.record(at: slot)
      let history = historyUsage.supersede(previous, usage)
      let record = Record.makeTombstone(
        of: previous, at: SubRevision(main: deletion.revision, sub: position), previous: history)
      leaf.write(record, at: slot)
      newest.replace(previous, by: record)
      usage.replace(previous, by: record)
      if leases.contains(previous.lease) { leases.detach(previous.key, from: previous.lease) }
      logicalBytes += StoreLayout.byteCount(record.revision, stored: record.byteCount)
      changes.append(WatchEvent(record: record, previous: previous))
      position += 1
    }
    deletion.parts[part].changes = changes
  }

  /// Creates and enqueues about `count` tombstones of the oldest pending deletion. Returns whether more work may
  /// remain.
  mutating func enqueueTombstones(_ count: Int, in recent: RecentRecords) -> Bool {
    guard let deletion = deletions.first, let recentGap = deletion.recentGap else {
      return false
    }
    var left = count
    while left > 0, deletion.next < deletion.parts.count {
      let part = deletion.next
      if deletion.parts[part].changes == nil {
        writeTombstones(of: deletion.parts[part].keys.leaf)
      }
      let changes = deletion.parts[part].changes.take() ?? []
      enqueue(changes, of: deletion)
      recent.append(changes, in: recentGap)
      deletion.next += 1
      left -= changes.count
    }
    if deletion.next == deletion.parts.count {
      superseded.close(deletion.gaps.superseded)
      tombstones.close(deletion.gaps.tombstones)
      recent.close(recentGap, at: deletion.revision)
      deletion.parts = []
      deletion.isComplete = true
      deletions.removeFirst()
    }
    return !deletions.isEmpty
  }

  private mutating func enqueue(_ changes: [WatchEvent], of deletion: LazyRangeDeletion) {
    var bytes = 0
    for change in changes {
      guard let history = change.record.previous else { continue }
      let version = Superseded(by: deletion.revision.rawValue, history: history)
      superseded.append(version, in: deletion.gaps.superseded)
      tombstones.append(change.record, in: deletion.gaps.tombstones)
      deletion.records.append(change.record)
      bytes += change.record.byteCount
    }
    deletion.byteCount += bytes
    unwrittenBytes += bytes
  }
}
