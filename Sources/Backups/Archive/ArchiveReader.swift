internal import KeelsonMember
public import KeelsonEnvironment
public import KeelsonPrimitives
internal import KeelsonReplicaCore
public import KeelsonSnapshotFile

/// Reads the records of a restore plan in revision order, up to its point, and checks that none is missing.
public final class ArchiveReader {
  /// The revision of the state so far.
  public private(set) var revision: Revision
  /// The time by which that revision was written.
  public private(set) var time: WallTime
  /// The size of the records that `next` has returned.
  package private(set) var recordBytes: Int64 = 0
  /// Called every few thousand records or megabytes, with the stored bytes that have been read. It may throw to cancel.
  public var progress: (Int64) throws -> Void = { _ in }
  /// Whether a mirror's copy is read as its source was: without the mirror's keys, and with leases
  /// that expire.
  package var detachesCopy = false

  private var mirror = MirrorRecords()
  private let archive: Archive
  private let plan: RestorePlan
  private var object: ArchiveObjectReader
  /// The segment that `object` holds, or nil for the full backup.
  private var segment: ArchiveSegment?
  private var unread: SegmentQueue
  /// The position at the start of `object`, whose content up to there is a duplicate.
  private var position: ArchivePosition
  private var state = ArchivedState()
  /// Changes after the point's time, which count only if a record before that time follows.
  private var pending: (entries: [JournalEntry], bytes: Int) = ([], 0)
  private var compacted: Revision?
  private var last: SnapshotRecord?
  private var nextTime: WallTime?
  private var (entryCount, recordCount, finishedBytes): (Int, Int64, Int64) = (0, 0, 0)
  private var isAtEnd = false
  /// The value of `recordBytes` at the last call of `progress` from `next`.
  private var reportedBytes: Int64 = 0

  private static let progressBytes: Int64 = 4 << 20

  public init(_ plan: RestorePlan, in archive: Archive) {
    (self.plan, self.archive) = (plan, archive)
    unread = SegmentQueue(plan.segments, of: plan.base.timeline, in: archive)
    let base = plan.base
    (position, revision, time) = (base.position, base.position.revision, base.time)
    object = ArchiveObjectReader(
      base.dataName, byteCount: base.storedBytes, contentBytesMax: base.contentBytes, in: archive)
  }

  /// The leases, users and roles so far. They are final once `next` has returned nil.
  public var snapshotState: SnapshotState {
    var result = state.snapshotState(compacted: compacted ?? .zero, index: position.index)
    if detachesCopy, mirror.state != nil {
      result.leases = result.leases.map(MirrorLeases.original)
    }
    return result
  }

  /// The mirror's state so far, if the store is a copy.
  package var mirrorState: MirrorState? { mirror.state }

  /// Returns the next record, or nil at the end.
  public func next() throws -> SnapshotRecord? {
    while !isAtEnd {
      guard let entry = try object.next() else {
        try finishObject()
        continue
      }
      entryCount += 1
      if entryCount % 4_096 == 0 || recordBytes - reportedBytes >= Self.progressBytes {
        reportedBytes = recordBytes
        try progress(finishedBytes + object.readBytes)
      }
      guard let record = try segment == nil ? takeFromBackup(entry) : takeFromSegment(entry) else {
        continue
      }
      last = record
      recordBytes += Int64(record.stored.count)
      if mirror.note(record), detachesCopy { continue }
      return record
    }

    // Anyone with access to the target can delete a mark, but the state is among the records.
    if plan.isRequested {
      try mirror.state?.checkIsComplete()
    }
    return detachesCopy ? mirror.finalDeletion.take() : nil
  }

  private func takeFromBackup(_ entry: ArchiveEntry) throws -> SnapshotRecord? {
    switch entry {
    case .begin(position.revision, position.index, let floor)
    where compacted == nil && floor <= position.revision:
      compacted = floor
    case .journal(let entry) where compacted != nil: try apply(entry)
    case .record(let record) where compacted != nil && record.revision.main <= revision:
      guard last.map({ $0.revision < record.revision }) ?? true else {
        throw damaged("its records are out of order")
      }
      recordCount += 1
      return record
    default: throw damaged("it does not match its manifest")
    }
    return nil
  }

  private func takeFromSegment(_ entry: ArchiveEntry) throws -> SnapshotRecord? {
    switch entry {
    case .begin: throw damaged("it holds a full backup")
    case .time(let time): nextTime = time
    case .journal(let entry) where entry.index > position.index:
      switch plan.point {
      case .revision(let last) where entry.revision > last: isAtEnd = true
      case .time(let limit) where !pending.entries.isEmpty || entry.time.map { $0 > limit } ?? true:
        pending.entries.append(entry)
        pending.bytes += 64 + entry.encoded.count
        if pending.bytes > ArchiveLimits.segmentBytesMax {
          throw damaged("it has too many changes")
        }
      default: try apply(entry)
      }
    case .journal: break
    case .record(let record) where record.revision.main <= position.revision:
      if let last, last.revision == record.revision, last.stored != record.stored {
        throw damaged("it belongs to another history")
      }
    case .record(let record):
      if record.revision.main == revision, let last, last.revision < record.revision {
        return record
      }
      guard record.revision.main == revision.next, let nextTime else {
        throw damaged("revision \(record.revision.main) follows \(revision)")
      }
      switch plan.point {
      case .revision(let last) where revision >= last: isAtEnd = true
      case .time(let limit) where nextTime > limit: isAtEnd = true
      default:
        for entry in pending.entries { try apply(entry) }
        (pending, revision, time) = (([], 0), record.revision.main, nextTime)
        return record
      }
    }
    return nil
  }

  private func apply(_ entry: JournalEntry) throws {
    state.apply(entry)
    if state.byteCount > ArchiveLimits.segmentBytesMax {
      throw damaged("it has too many leases, users or roles")
    }
  }

  private func finishObject() throws {
    if let segment {
      guard revision >= segment.end.revision else {
        throw damaged("it ends at revision \(revision)")
      }
      position = position.advanced(by: segment) ?? position
    } else if compacted == nil || recordCount != plan.base.recordCount {
      throw damaged("it has \(recordCount) records, and its manifest says \(plan.base.recordCount)")
    }
    finishedBytes += object.readBytes
    try progress(finishedBytes)
    if let next = try nextSegment() {
      (segment, object) = (next.segment, next.object)
    } else {
      isAtEnd = true
    }
  }

  private func nextSegment() throws -> (segment: ArchiveSegment, object: ArchiveObjectReader)? {
    do { return try unread.next() } catch let failure as BackupFailure
      where failure.kind == .notFound
    {
      // The leader may have merged the segment since the plan was made.
      let timeline = plan.base.timeline
      var (end, rest) = (position, [ArchiveSegment]())
      for segment in try archive.catalog(of: timeline, .backup(plan.base.id)).segments
      where !end.covers(plan.end) {
        guard let next = end.advanced(by: segment) else { continue }
        rest.append(segment)
        end = next
      }
      guard end.covers(plan.end) else { throw failure }
      unread = SegmentQueue(rest, of: timeline, in: archive)
      return try unread.next()
    }
  }

  /// The file name of the object that is being read.
  package var fileName: String { unread.current?.fileName ?? plan.base.dataFileName }

  private func damaged(_ reason: String) -> BackupFailure { .damaged(object.name, reason) }
}
