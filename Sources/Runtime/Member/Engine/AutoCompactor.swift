internal import Environment
internal import MVCC
internal import Primitives

/// Decides when the leader compacts, and up to which revision.
///
/// The times of revisions are replicated, so restarts and leader changes do not postpone a compaction by age.
struct AutoCompactor {
  /// How long to wait for a size-triggered compaction to be applied before proposing it again.
  private static let retryInterval = Duration.seconds(1)

  private let mode: AutoCompaction
  private let quotaBytes: Int64
  /// The earliest time for the next compaction by age or by revision count.
  private var nextScheduled = MonotonicTime(nanoseconds: 0)
  private var proposedBySize: (revision: Revision, retry: MonotonicTime)?
  private var lastPolicy: AutoCompaction?

  init(_ mode: AutoCompaction, quotaBytes: Int64) {
    self.mode = mode
    self.quotaBytes = quotaBytes
  }

  /// Returns the revision to compact now, or nil.
  ///
  /// - Parameter policy: replaces the mode's age or revision count, but not its limit on the size of history.
  /// - Parameter revisionOlderThan: returns the newest revision that is at least the given age.
  mutating func due(
    now: MonotonicTime, store: Store, policy: AutoCompaction? = nil,
    revisionOlderThan: (Duration) -> Revision?
  ) -> Revision? {
    if policy != lastPolicy { (lastPolicy, nextScheduled) = (policy, now) }
    let interval: Int64
    let revision: Revision?
    switch policy ?? mode {
    case .off: (interval, revision) = (0, nil)
    case .revision(let kept):
      (interval, revision) = (300, Revision(store.currentRevision.rawValue - kept))
    case .periodic(let seconds), .adaptive(let seconds):
      interval = min(seconds, (policy ?? mode).quotaCountsHistory ? 3_600 : 300)
      revision = revisionOlderThan(.seconds(seconds))
    }
    if now >= nextScheduled, let revision, revision > max(store.compactedRevision, Revision(1)) {
      nextScheduled = now + .seconds(interval)
      return revision
    }
    return mode.quotaCountsHistory ? nil : dueBySize(now: now, store: store)
  }

  /// Returns the revision to compact if old versions exceed their size limit: the quota that live data leaves unused,
  /// but at most a quarter of the quota. The limit is at least a sixteenth, because watches and paginated lists fail
  /// without history.
  private mutating func dueBySize(now: MonotonicTime, store: Store) -> Revision? {
    let floor = store.compactedRevision
    // The sizes are out of date until the last compaction has finished.
    if store.finishedCompactRevision < floor { return nil }
    if let last = proposedBySize, last.revision > floor, now < last.retry { return nil }
    let live = store.liveBytes
    let budget = min(quotaBytes / 4, max(quotaBytes / 16, quotaBytes - live))
    guard store.logicalBytes - live > budget,
      let revision = store.compactionRevision(keepingHistoryBytes: budget / 4 * 3), revision > floor
    else { return nil }
    proposedBySize = (revision, now + Self.retryInterval)
    return revision
  }
}
