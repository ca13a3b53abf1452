internal import Environment
internal import Primitives

/// Sync marks, which let startup distinguish bit rot in the last batch from a torn write.
extension WriteAheadLog {
  /// Whether any synced data is not yet covered by a mark.
  public var hasUnmarkedSync: Bool { !isMarked && keepsMarks }

  /// Returns a task that writes a mark for all synced data, to run on any thread. Nil if that mark is written or
  /// pending.
  ///
  /// `sync` itself marks only changes of term or vote. Call this only occasionally, because it costs an extra fsync.
  public func beginMark() -> SyncMarkWrite? {
    if failure != nil || !hasUnmarkedSync { return nil }
    return SyncMarkWrite(mark: takeMark(), file: markFile)
  }

  /// An unsalted segment of an earlier release cannot be told apart from another log's, so marks start with the next
  /// segment.
  private var keepsMarks: Bool {
    directory.configuration.keepsMarks && segments[segments.count - 1].header.salt != 0
  }

  private func takeMark() -> SyncMark {
    let mark = SyncMark(
      number: (lastMark?.number ?? 0) + 1, segments: segments, hardState: durable.hardState)
    lastMark = mark
    isMarked = true
    return mark
  }

  #if DEBUG || PLANTED_BUGS
    /// The planted bug `earlyMark`: marks the buffered batch before it is synced.
    func markEarly(_ state: HardState) throws(FileError) {
      var ahead = segments
      ahead[ahead.count - 1].end += buffer.count
      ahead[ahead.count - 1].batches += 1
      let mark = SyncMark(number: (lastMark?.number ?? 0) + 1, segments: ahead, hardState: state)
      try markFile.write(mark)
      lastMark = mark
    }
  #endif

  /// Updates the mark state after a sync. A new term or vote is marked immediately, because they are rare and a lost
  /// vote could elect two leaders.
  func noteSync() throws(FileError) {
    isMarked = false
    let state = durable.hardState
    let known = lastMark?.hardState ?? HardState()
    guard known.term != state.term || known.votedFor != state.votedFor, keepsMarks else { return }
    do throws(FileError) {
      try markFile.write(takeMark())
    } catch {
      // On a full disk the log continues in its preallocated space, and a later mark may succeed.
      guard case .noSpace = error else { throw error }
      isMarked = false
    }
  }
}
