internal import Archive
internal import Environment
internal import MVCC
internal import Member
internal import Primitives
internal import Synchronization

extension ArchiveJob {
  /// Short, so that changes are read while they are still in memory.
  private static let pollInterval = Duration.milliseconds(200)

  /// Follows the leadership, collects changes, and passes them to the spool as sealed segments.
  @Sendable func runCollector() {
    var current: (timeline: TimelineID, collector: ChangeCollector)?
    while true {
      let (isLast, term) = (isStopping, leadingTerm)
      if term != state.withLock({ $0.term }) {
        // What has been collected is committed, and so belongs in the archive.
        if var ending = current.take() { _ = cut(&ending.collector, of: ending.timeline) }
        startTerm(term)
      }
      if let resumption = state.withLock({ $0.resumption.take() }) {
        current = (resumption.timeline, ChangeCollector(after: resumption.position))
      }
      if var next = current.take() {
        if advance(
          &next.collector, of: next.timeline, cutsNow: isLast || state.withLock({ $0.isFlushing }))
        {
          current = next
        } else {
          noteGap(after: next.collector.start)
        }
      }
      if isLast { return }
      signals.collector.wait(min(Self.pollInterval, settings.uploadInterval))
    }
  }

  private func startTerm(_ term: Term?) {
    state.withLock { state in
      var next = State(term: term, outcomeCount: state.outcomeCount)
      (next.status.isActive, next.status.restorableTime) = (term != nil, Self.now)
      next.status.counters = state.status.counters
      state = next
    }
    signals.uploader.signal()
  }

  /// Collects and cuts segments until it has caught up or the spool is full. Returns false at a gap.
  private func advance(_ collector: inout ChangeCollector, of timeline: TimelineID, cutsNow: Bool)
    -> Bool
  {
    while true {
      let now = Self.now
      guard collector.collect(from: member, now: now) else {
        _ = cut(&collector, of: timeline)
        return false
      }
      guard let since = collector.since else {
        if spool.isEmpty { state.withLock { $0.noteUploaded(collector.end.revision, now) } }
        return true
      }
      let isFull = collector.isFull
      guard isFull || cutsNow || ContinuousClock.now - since >= settings.uploadInterval else {
        return true
      }
      // While the spool is full, the store's own history holds the changes.
      guard cut(&collector, of: timeline) else {
        return !isFull || member.store.compactedRevision <= collector.end.revision.next
      }
      if !isFull || isStopping { return true }
    }
  }

  /// Seals the collected changes. Returns false if they must wait.
  private func cut(_ collector: inout ChangeCollector, of timeline: TimelineID) -> Bool {
    guard let segment = collector.segment else { return true }
    do {
      let seal = { [entries = collector.entries] in
        try self.archive().seal(segment, of: timeline, entries: entries.bytes)
      }
      guard try spool.add(segment, of: timeline, seal) else { return false }
    } catch {
      noteProblem("\(error)")
      return false
    }
    collector = ChangeCollector(after: segment.end)
    signals.uploader.signal()
    return true
  }

  private func noteGap(after position: ArchivePosition) {
    let message =
      "the changes after revision \(position.revision) were not archived, and this member no longer has them"
    let isCertain = state.withLock { state in
      // A newer position has arrived, or will when the target has been listed.
      guard state.resumption == nil, state.status.timeline != nil else { return false }
      state.isCollecting = false
      state.recordGap(message)
      return true
    }
    if isCertain { reportGap(message) }
  }

  func reportGap(_ reason: String) {
    report(.error, "the archive has a gap, which the next full backup ends", ["reason": reason])
    signals.tasks.signal()
  }
}
