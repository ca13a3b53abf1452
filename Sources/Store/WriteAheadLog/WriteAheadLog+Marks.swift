internal import KeelsonPrimitives

/// Recording how far the log is synced, so that startup can tell bit rot in the last batch from a torn write.
extension WriteAheadLog {
  /// Whether the log has been synced beyond the position last recorded for the `sync.mark` file.
  public var hasUnmarkedSync: Bool {
    !isMarked && keepsMarks(in: segments[segments.count - 1].header)
  }

  /// Returns a task that records the synced position, to run on any thread. Nil if that is up to date or pending.
  ///
  /// `sync` itself records it only for a new term or vote. Call this only occasionally, because it costs an extra
  /// fsync.
  public func beginMark() -> SyncMarkWrite? {
    // An older position must not get a higher number than the mark that the current write records.
    if failure != nil || !hasUnmarkedSync || currentWrite?.hasMark == true { return nil }
    let mark = SyncMark(number: nextMarkNumber, segments: segments, hardState: durable.hardState)
    lastMark = mark
    isMarked = true
    return SyncMarkWrite(mark: mark, file: markFile)
  }

  /// Returns the mark that a write must record itself. That is so after a new term or vote, because
  /// those are rare and a lost vote could elect two leaders.
  func mark(for state: HardState, nextSegment: SegmentHeader?) -> LogWrite.Mark? {
    let known = lastMark?.hardState ?? HardState()
    var isDue = known.term != state.term || known.votedFor != state.votedFor
    #if DEBUG || PLANTED_BUGS
      if plantedBug == .earlyMark { isDue = true }
    #endif
    guard isDue, keepsMarks(in: nextSegment ?? segments[segments.count - 1].header) else {
      return nil
    }

    let earlier = nextSegment == nil ? segments.dropLast() : segments
    #if DEBUG || PLANTED_BUGS
      if plantedBug == .earlyMark {
        return LogWrite.Mark(
          file: markFile, number: nextMarkNumber, earlierSegments: earlier, isEarly: true)
      }
    #endif
    return LogWrite.Mark(file: markFile, number: nextMarkNumber, earlierSegments: earlier)
  }

  private var nextMarkNumber: UInt64 { (lastMark?.number ?? 0) + 1 }

  /// Returns whether the synced position is recorded. That starts with the first salted segment, because an unsalted
  /// one of an earlier release cannot be distinguished from another log's.
  private func keepsMarks(in segment: SegmentHeader) -> Bool {
    directory.configuration.keepsMarks && segment.salt != 0
  }
}
