internal import KeelsonArchive
internal import KeelsonEnvironment
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import Synchronization

extension ArchiveJob {
  /// Short, so that changes are read while they are still in memory.
  private static let pollInterval = Duration.milliseconds(200)
  /// How long a new leader waits for the target before it spools without knowing where the archive ends.
  private static let listingWait = Duration.seconds(5)

  /// The state of the collector's thread.
  struct Collecting {
    fileprivate var current: (timeline: TimelineID, collector: ChangeCollector)?
    fileprivate var epoch = 0
    /// When the epoch started, until the collector has guessed its position.
    fileprivate var waitsSince: MonotonicTime?
  }

  @Sendable func runCollector() {
    var collecting = Collecting()
    while true {
      let isLast = isStopping
      collect(&collecting, isLast: isLast)
      if isLast { return }
      signals.collector.wait(min(Self.pollInterval, settings.uploadInterval))
    }
  }

  /// Follows the leadership, collects changes, and passes them to the spool as sealed segments.
  func collect(_ own: inout Collecting, isLast: Bool = false) {
    let (term, now) = (leadingTerm, now)
    let (epoch, resumption, isFlushing) = state.withLock { state in
      if state.term != term {
        state.reset(term: term, at: now)
        if environment.has(.forgottenAge) { state.status.restorableTime = now }
      }
      return (state.epoch, state.resumption.take(), state.isFlushing)
    }
    if epoch != own.epoch {
      // What has been collected is committed, and so belongs in the archive.
      if var ending = own.current.take() { _ = cut(&ending.collector, of: ending.timeline) }
      (own.epoch, own.waitsSince) = (epoch, term == nil ? nil : environment.now())
      signals.uploader.signal()
    }
    if let resumption {
      // The collector holds changes that may have been compacted since, so keep it if it leaves no gap.
      let continues = own.current.map {
        $0.timeline == resumption.timeline && resumption.position.covers($0.collector.start)
          && $0.collector.end.revision >= resumption.position.revision
      }
      if continues != true {
        own.current = (resumption.timeline, ChangeCollector(after: resumption.position))
      }
    }
    if own.current == nil, let since = own.waitsSince, session == nil,
      status.problem != nil || environment.now() - since >= Self.listingWait,
      !environment.has(.noSpoolBeforeListing), let timeline = spool.timeline
    {
      (own.current, own.waitsSince) = ((timeline, ChangeCollector(after: recentPosition)), nil)
    }
    guard var next = own.current.take() else { return }
    if advance(&next.collector, of: next.timeline, cutsNow: isLast || isFlushing) {
      own.current = next
    } else {
      noteGap(after: next.collector.start)
    }
  }

  /// A position that the last leader has most likely uploaded or spooled. Segments may overlap, so it errs early.
  private var recentPosition: ArchivePosition {
    let store = member.store
    let byTime = member.revision(at: now.earlier(by: settings.uploadInterval * 2 + .seconds(60)))
    // After a downtime, the last changes are older than any period.
    let byCount = Revision(max(1, store.currentRevision.rawValue - 1_000))
    let revision = max(min(byTime ?? byCount, byCount), store.compactedRevision, Revision(1))

    let journalStart = (0..<Int(store.appliedIndex.rawValue)).partitioningIndex {
      member.journal(after: LogIndex(UInt64($0)), limit: 1) != nil
    }
    return store.position(at: revision, index: LogIndex(UInt64(journalStart)))
  }

  /// Collects and cuts segments until it has caught up or the spool is full. Returns false at a gap.
  private func advance(_ collector: inout ChangeCollector, of timeline: TimelineID, cutsNow: Bool)
    -> Bool
  {
    while true {
      let now = self.now
      guard collector.collect(from: member, now: now) else {
        _ = cut(&collector, of: timeline)
        return false
      }
      if collector.since == nil, collector.entries.count > 0 { collector.since = environment.now() }
      guard let since = collector.since else {
        state.withLock { state in
          let isCurrent = spool.isEmpty && state.status.restorableRevision >= collector.end.revision
          if isCurrent, state.status.checkProblem == nil { state.status.restorableTime = now }
        }
        return true
      }
      let isFull = collector.isFull
      guard isFull || cutsNow || environment.now() - since >= settings.uploadInterval else {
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
    collector.startNextSegment()
    signals.uploader.signal()
    return true
  }

  private func noteGap(after position: ArchivePosition) {
    let message =
      "the changes after revision \(position.revision) were not archived, and this member no longer has them"
    let isCertain = state.withLock { state in
      // A newer position has arrived, or will when the target has been listed.
      guard state.resumption == nil, state.status.timeline != nil else { return false }
      state.collectsFrom = nil
      return true
    }
    if isCertain { session?.report([ArchiveProblem(gapAfter: position.revision, message)]) }
  }
}
