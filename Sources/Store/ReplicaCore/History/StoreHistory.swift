internal import KeelsonEngine
public import KeelsonEnvironment
public import KeelsonPrimitives
internal import Synchronization

/// The ID of the store's history and the write times of its revisions. The replica writes them; any thread may read.
public final class StoreHistory: Sendable {
  let id = Mutex<TimelineID?>(nil)
  let times = Mutex(RevisionTimes())
  /// When this process applied revisions, by its monotonic clock. Revisions from before its start have the time zero.
  let appliedTimes = Mutex(RevisionTimes())
  /// The times of compacted revisions, whose events may still be in memory and wait to be archived.
  private let compactedTimes = Mutex(RevisionTimes())
  let journal = Mutex<StateJournal?>(nil)
  let compaction = Mutex<Compaction?>(nil)

  package var lastCompaction: Compaction? { compaction.withLock { $0 } }

  /// The random ID of the store's history. Nil until the cluster has reached feature level `timelines`.
  public var timeline: TimelineID? { id.withLock { $0 } }

  /// Returns the newest revision known to be written by `time`. See `RevisionTimes.revision(at:current:)`.
  public func revision(at time: WallTime, current: Revision) -> Revision? {
    times.withLock { $0.revision(at: time, current: current) }
  }

  /// Returns the newest revision that is at least `age` old, or nil if there is none.
  ///
  /// A wrong wall clock, here or on a leader, can make revisions look old. So revisions that this process has applied
  /// must be old by its monotonic clock too.
  public func revision(
    olderThan age: Duration, wallTime: WallTime, now: MonotonicTime, current: Revision
  ) -> Revision? {
    guard let byClock = revision(at: wallTime.earlier(by: age), current: current) else {
      return nil
    }
    let limit = WallTime(sinceClockStart: now + (.zero - age))
    return appliedTimes.withLock {
      $0.spans.isEmpty ? byClock : $0.revision(at: limit, current: byClock)
    }
  }

  /// Returns when a revision was written. See `RevisionTimes.time(of:)`.
  public func time(of revision: Revision) -> WallTime? { times.withLock { $0.time(of: revision) } }

  /// Returns a revision's time, and the last revision before the next time mark, if there is one.
  package func span(of revision: Revision) -> (time: WallTime?, last: Revision?) {
    let span = times.withLock { $0.span(of: revision) }
    guard span.time == nil, let lastCompacted = span.last else { return span }
    let compacted = compactedTimes.withLock { $0.span(of: revision) }
    return (compacted.time, compacted.last ?? lastCompacted)
  }

  /// Drops the times before a revision, and returns the changes for the engine.
  func compactTimes(_ floor: Revision, isArchived: Bool) -> EngineBatch {
    var deletions = EngineBatch()
    var unused = EngineBatch()
    appliedTimes.withLock { $0.compact(floor, into: &unused) }
    if isArchived {
      let current = times.withLock { $0 }
      compactedTimes.withLock { $0.copy(from: current, through: floor) }
    }
    times.withLock { $0.compact(floor, into: &deletions) }
    return deletions
  }

  /// Returns up to `limit` changes of leases, users and roles after a log index, or nil if they are not all known.
  public func journal(after index: LogIndex, limit: Int) -> [JournalEntry]? {
    journal.withLock { $0?.entries(after: index, limit: limit) }
  }
}

extension WallTime {
  /// Converts a monotonic time, so that `RevisionTimes` can store it.
  init(sinceClockStart time: MonotonicTime) {
    self.init(nanoseconds: Int64(clamping: time.nanoseconds))
  }
}
