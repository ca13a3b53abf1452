internal import KeelsonEnvironment
internal import KeelsonPrimitives
internal import Synchronization

/// The disk operations of one sync of the log, which any thread may run.
///
/// It shares no mutable state with the log, so the log can be read meanwhile. The log takes in the
/// result with `finishWrite`.
///
/// `@unchecked Sendable`: `lock` guards `work` until `isDone`, and nothing changes it afterwards.
public final class LogWrite: @unchecked Sendable {
  /// A sealed batch of records.
  struct Batch {
    let records: RecordBuffer
    /// The header of a new segment, if the batch does not fit into the active one.
    let nextSegment: SegmentHeader?
  }

  /// A record of the synced position that must be durable before the write counts as done.
  struct Mark {
    let file: SyncMarkFile
    let number: UInt64
    /// The segments before the one that gets the batch.
    let earlierSegments: [Segment]
    #if DEBUG || PLANTED_BUGS
      /// Whether the mark is written before the sync, a deliberate bug that tests must detect.
      var isEarly = false
    #endif
  }

  struct Work {
    /// The log's directory and its last segment, which the write updates.
    var directory: SegmentDirectory
    var active: Segment
    /// The hard state that is durable after the write.
    let hardState: HardState
    var batch: Batch?
    var mark: Mark?
    /// The segments that the log has dropped, whose files are removed or recycled.
    var retired: [Segment] = []
    var removesSpares = false

    /// The synced position that the write has recorded, or has tried to on a full disk.
    var newMark: (mark: SyncMark, isDurable: Bool)?
    var failure: FileError?
  }

  /// Whether the write records the synced position itself.
  let hasMark: Bool
  private var work: Work
  private let lock = Mutex<Void>(())
  private let hasRun = Atomic<Bool>(false)

  init(_ work: consuming Work) {
    hasMark = work.mark != nil
    self.work = work
  }

  /// Whether the write has succeeded or failed, so that `finishWrite` will not block.
  public var isDone: Bool { hasRun.load(ordering: .acquiring) }

  /// Runs the write, blocking on disk I/O. If another thread has started it, waits for that one.
  public func run() {
    lock.withLock { _ in
      if isDone { return }
      do throws(FileError) {
        try work.perform()
      } catch {
        work.failure = error
      }
      hasRun.store(true, ordering: .releasing)
    }
  }

  /// Runs or awaits the write, and returns what it has done.
  func result() -> Work {
    if !isDone { run() }
    return work
  }
}

extension LogWrite.Work {
  fileprivate mutating func perform() throws(FileError) {
    if let batch { try write(batch) }
    if let mark { try write(mark) }

    // These follow the batch: until a truncation in it is durable, recovery needs the old segments.
    for segment in retired {
      try directory.retire(segment.header.sequence, capacity: segment.capacity)
    }
    if removesSpares { try directory.removeSpares() }
  }

  private mutating func write(_ batch: LogWrite.Batch) throws(FileError) {
    if let header = batch.nextSegment {
      active = try directory.makeSegment(header, batchBytes: batch.records.count)
    }
    try unsafe active.file.write(batch.records.bytes, at: Int64(active.end))
    active.end += batch.records.count
    active.batches += 1
    #if DEBUG || PLANTED_BUGS
      if let mark, mark.isEarly { try write(mark) }
    #endif
    try active.file.synchronizeData()
  }

  private mutating func write(_ mark: LogWrite.Mark) throws(FileError) {
    let position = SyncMark(
      number: mark.number, segments: mark.earlierSegments + [active], hardState: hardState)
    do throws(FileError) {
      try mark.file.write(position)
      newMark = (position, isDurable: true)
    } catch {
      // On a full disk the log continues in its preallocated space, and a later mark may succeed.
      guard case .noSpace = error else { throw error }
      newMark = (position, isDurable: false)
    }
  }
}
