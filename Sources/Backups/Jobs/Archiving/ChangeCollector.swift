internal import KeelsonArchive
internal import KeelsonEnvironment
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import KeelsonSnapshotFile

/// Reads a member's changes after a position, and encodes them as the content of the next segment.
struct ChangeCollector {
  private(set) var start: ArchivePosition
  private(set) var end: ArchivePosition
  private(set) var entries = ByteWriter()
  /// When the oldest of `entries` was collected.
  var since: MonotonicTime?
  private var recordTime: WallTime?
  private var journalTime: WallTime?

  private static let eventsAtOnce = 256
  /// The size at which a segment ends even between two time marks, to bound its memory (ADR 24).
  private static let spanBytesMax = 8 * BatchLimits.bytesMax

  init(after position: ArchivePosition) { (start, end) = (position, position) }

  var isFull: Bool { entries.count >= ArchiveLimits.segmentBytes }

  /// The segment that `entries` make, or nil if there are none.
  var segment: ArchiveSegment? {
    (recordTime ?? journalTime).map { ArchiveSegment(from: start, to: end, time: $0) }
  }

  /// Begins the next segment. After a full one it keeps the buffer, because faulting in fresh pages
  /// would cost a busy store more than the compression does.
  mutating func startNextSegment() {
    let keepsBuffer = isFull && entries.count < 4 * ArchiveLimits.segmentBytes
    var buffer = keepsBuffer ? entries.bytes : []
    self = ChangeCollector(after: end)
    buffer.removeAll(keepingCapacity: true)
    entries = ByteWriter(appendingTo: buffer)
  }

  /// Collects new changes until the segment is full. Returns false if the member no longer has the next ones.
  mutating func collect(from member: any ArchiveSource, now: WallTime) -> Bool {
    let store = member.store
    // In this order, the journal has every entry up to `last`, and `applied` is not older than `index`.
    let (index, applied, last) = (store.appliedIndex, store.appliedRevision, store.completeRevision)
    guard var journal = member.journal(after: end.index, limit: .max)?[...] else { return false }
    while end.revision < last, !isFull {
      // Records do not show where a batch ends, but neither a time mark nor `last` is inside one.
      let span = member.timeSpan(of: end.revision.next)
      // A guessed time would hide this revision, and later ones, from a restore to a time.
      if span.time == nil, span.last != nil { return false }
      let through = min(span.last ?? last, last)
      guard append(from: store, through: through, at: span.time ?? now, &journal, now: now) else {
        return false
      }
    }
    guard end.revision == last else { return true }
    append(&journal, now: now) { $0.revision <= last.next && $0.time != nil }
    // A recent index lets a member continue whose journal starts later than the last entry.
    if last >= applied { end.index = max(end.index, index) }
    return true
  }

  /// Appends the revisions up to `last` with one time. If some are gone, it appends none.
  private mutating func append(
    from store: Store, through last: Revision, at time: WallTime,
    _ journal: inout ArraySlice<JournalEntry>, now: WallTime
  ) -> Bool {
    let (count, before) = (entries.count, (end, recordTime, journalTime))
    while end.revision < last, entries.count < Self.spanBytesMax {
      guard
        let events = store.events(
          from: end.revision.next, through: last, maxEvents: Self.eventsAtOnce),
        events.first?.revision.main == end.revision.next,
        let authors = try? store.authors(
          in: end.revision.next...events[events.count - 1].revision.main)
      else {
        let kept = Bytes(entries.bytes[..<count])
        entries = ByteWriter()
        entries.append(kept)
        (end, recordTime, journalTime) = before
        return false
      }
      for event in events {
        let revision = event.revision.main
        if revision != end.revision {
          append(&journal, now: now) { $0.revision <= revision }
          if time != recordTime { ArchiveEntry.time(time).append(to: &entries) }
          (end.revision, recordTime) = (revision, time)
        }
        ArchiveEntry.append(event.record, by: authors.author(of: revision), to: &entries)
      }
      end.digest = ArchivePosition.digest(of: events[events.count - 1].record.stored)
    }
    return true
  }

  private mutating func append(
    _ journal: inout ArraySlice<JournalEntry>, now: WallTime, while isDue: (JournalEntry) -> Bool
  ) {
    while let entry = journal.first, isDue(entry) {
      ArchiveEntry.journal(journal.removeFirst()).append(to: &entries)
      (end.index, journalTime) = (entry.index, entry.time ?? now)
    }
  }
}

extension Store {
  /// Returns the events of whole transactions, or nil if they are gone.
  ///
  /// Recent events outlive a compaction in memory, so compacting the current revision leaves no gap in the archive.
  fileprivate func events(from: Revision, through: Revision, maxEvents: Int) -> [WatchEvent]? {
    let recent = recentEvents(from: from, through: through, maxEvents: maxEvents)
    return (recent ?? (try? historyEvents(from: from, through: through, maxEvents: maxEvents)))?
      .events
  }

  /// Returns the position of a revision in this store's history. Its digest is 0 if the revision is compacted.
  func position(at revision: Revision, index: LogIndex) -> ArchivePosition {
    let record = events(from: revision, through: revision, maxEvents: 1)?.last?.record
    return ArchivePosition(
      revision: revision, index: index,
      digest: record.map { ArchivePosition.digest(of: $0.stored) } ?? 0)
  }
}
