package import KeelsonEnvironment
package import KeelsonPrimitives
internal import KeelsonReplicaCore
package import KeelsonSnapshotFile

extension Archive {
  /// The uncompressed size after which a merged segment takes no further source.
  private static let mergedContentBytes = ArchiveLimits.segmentBytesMax / 4

  /// Writes one segment with the changes of a run of a `MergePlan`. It deletes nothing.
  /// - Returns: the stored size.
  package func merge(
    _ run: [ArchiveSegment], of timeline: TimelineID, isFinal: Bool = false,
    checkCancelled: () throws -> Void
  ) throws -> Int64 {
    var position = run[0].start
    let level = min((run.map(\.level).max() ?? 0) + 1, ArchiveSegment.finalLevel - 1)
    let name = ArchiveSegment(
      from: position, to: run.reduce(position) { $0.advanced(by: $1) ?? $0 },
      time: run.map(\.time).max() ?? run[0].time, level: isFinal ? ArchiveSegment.finalLevel : level
    ).name(in: timeline)

    var writer = try ArchiveObjectWriter(name, in: self, to: target.upload(name))
    var (sources, count) = (SegmentQueue(run, of: timeline, in: self), 0)
    while let (segment, object) = try sources.next() {
      try checkCancelled()
      count += 1
      guard let next = position.advanced(by: segment) else { continue }
      try Self.scan(object, from: position, to: next) { try writer.append($0) }
      position = next
      // Names do not show the uncompressed size, and an object's name must be known before it is written.
      if !isFinal, writer.contentBytes > Self.mergedContentBytes {
        return try merge(
          Array(run[..<count]), of: timeline, isFinal: true, checkCancelled: checkCancelled)
      }
    }
    try writer.finish()
    return writer.storedBytes
  }

  /// Reads each segment on its own, and passes it to `body` with its error, if any.
  package func check(
    _ segments: [ArchiveSegment], of timeline: TimelineID,
    _ body: (ArchiveSegment, BackupFailure?) throws -> Void
  ) throws {
    var queue = SegmentQueue(segments, of: timeline, in: self)
    for segment in segments {
      var failure: BackupFailure?
      do {
        if let object = try queue.next()?.object {
          try Self.scan(object, from: segment.start, to: segment.end) { _ in }
        }
      } catch let error as BackupFailure { failure = error }
      try body(segment, failure)
    }
  }

  /// Passes a segment's records to `body` in order, each with the time by which it was written.
  package func forEachRecord(
    in segment: ArchiveSegment, of timeline: TimelineID,
    _ body: (SnapshotRecord, WallTime) throws -> Void
  ) throws {
    var (queue, time) = (SegmentQueue([segment], of: timeline, in: self), segment.time)
    guard let object = try queue.next()?.object else { return }
    try Self.scan(object, from: segment.start, to: segment.end) { entry in
      if case .time(let next) = entry { time = next }
      if case .record(let record) = entry { try body(record, time) }
    }
  }

  /// Passes a segment's entries after a position to `body`, and checks that no revision is missing.
  private static func scan(
    _ object: ArchiveObjectReader, from start: ArchivePosition, to end: ArchivePosition,
    _ body: (ArchiveEntry) throws -> Void
  ) throws {
    func damaged(_ reason: String) -> BackupFailure { .damaged(object.name, reason) }
    var (revision, overlap) = (start.revision, start)
    while let entry = try object.next() {
      switch entry {
      case .begin: throw damaged("it holds a full backup")
      case .journal(let change) where change.index <= start.index: continue
      case .record(let record) where record.revision.main <= start.revision:
        overlap.digest = ArchivePosition.digest(of: record.stored)
        continue
      case .record(let record):
        guard (revision...revision.next).contains(record.revision.main) else {
          throw damaged("revision \(record.revision.main) follows \(revision)")
        }
        revision = record.revision.main
      case .journal, .time: break
      }
      try body(entry)
    }
    guard revision == end.revision else { throw damaged("it ends at revision \(revision)") }
    if revision > start.revision, overlap.contradicts(start) {
      throw damaged("it belongs to another history")
    }
  }
}
