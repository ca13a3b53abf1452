internal import KeelsonEnvironment
internal import KeelsonPrimitives

/// Recording how far the log is synced, so that startup can tell bit rot in the last batch from a torn write.
extension WriteAheadLog {
  /// Whether the log has been synced beyond the position last recorded for the `sync.mark` file.
  public var hasUnmarkedSync: Bool { !isMarked && keepsMarks }

  /// Returns a task that records the synced position, to run on any thread. Nil if that is up to date or pending.
  ///
  /// `sync` itself records it only for a new term or vote. Call this only occasionally, because it costs an extra
  /// fsync.
  public func beginMark() -> SyncMarkWrite? {
    if failure != nil || !hasUnmarkedSync { return nil }
    return SyncMarkWrite(mark: takeMark(), file: markFile)
  }

  /// Whether the synced position is recorded. That starts with the first salted segment, because an unsalted one of an
  /// earlier release cannot be distinguished from another log's.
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
    /// Implements a deliberate bug for tests (`earlyMark`): records a batch as synced before it is.
    func markEarly(_ state: HardState) throws(FileError) {
      var ahead = segments
      ahead[ahead.count - 1].end += buffer.count
      ahead[ahead.count - 1].batches += 1
      let mark = SyncMark(number: (lastMark?.number ?? 0) + 1, segments: ahead, hardState: state)
      try markFile.write(mark)
      lastMark = mark
    }
  #endif

  /// Handles a completed sync. After a new term or vote, the synced position is recorded immediately, because those are
  /// rare and a lost vote could elect two leaders.
  func noteSync() throws(FileError) {
    isMarked = false
    let state = durable.hardState
    let known = lastMark?.hardState ?? HardState()
    guard known.term != state.term || known.votedFor != state.votedFor, keepsMarks else { return }
    do throws(FileError) {
      try markFile.write(takeMark())
    } catch {
      // On a full disk the log continues in its preallocated space, and a later write of `sync.mark` may succeed.
      guard case .noSpace = error else { throw error }
      isMarked = false
    }
  }
}
