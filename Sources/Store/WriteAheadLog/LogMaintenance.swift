internal import KeelsonEnvironment

/// A background task for a log. It may run on any thread, once.
public enum LogMaintenance: Sendable {
  /// Preallocates the next segment.
  case segment(SegmentPreallocation)
  /// Records how far the log is synced, in the file `sync.mark`.
  case mark(SyncMarkWrite)

  /// Runs the task, blocking on disk I/O.
  public func run() {
    switch self {
    case .segment(let preparation): preparation.run()
    case .mark(let writing): writing.run()
    }
  }
}

/// A pending write of the file that records how far the log is synced.
public struct SyncMarkWrite: Sendable {
  let mark: SyncMark
  let file: SyncMarkFile

  /// Writes the synced position, unless the log has written a later one in the meantime.
  ///
  /// Failures are ignored: the log itself is intact, and any earlier position remains valid.
  public func run() { try? file.write(mark) }
}
