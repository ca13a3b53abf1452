internal import Archive
internal import Environment
internal import MVCC
internal import Member
internal import Primitives
internal import ReplicaCore
internal import Synchronization

extension ArchiveJob {
  private static let retryInterval = Duration.seconds(1)

  /// Finds where the archive ends, and uploads the spool. A former leader uploads what it has left.
  @Sendable func runUploader() {
    // The term, nil on a follower, for which the target has been compared with the store.
    var checked: (term: Term?, timeline: TimelineID)?
    var hasFiles = spool.hasFiles
    while !shutdown.cancelsRequests.load(ordering: .acquiring) {
      let term = state.withLock { $0.term }
      if checked?.term != term { checked = nil }
      do {
        if checked == nil, term != nil || hasFiles || !spool.isEmpty, member.isReady,
          let timeline = try connect(in: term)
        {
          (checked, hasFiles) = ((term, timeline), false)
          noteProblem(nil)
        }
        if let checked, !spool.isEmpty {
          // A segment of another timeline was cut just before a fork.
          try spool.uploadFirst { if $0.timeline == checked.timeline { try upload($0, $1) } }
          noteProblem(nil)
          continue
        }
      } catch {
        state.withLock { $0.status.counters.uploadFailures += 1 }
        noteProblem("\(error)")
      }
      signals.uploader.wait(Self.retryInterval)
    }
  }

  private func upload(_ item: SegmentSpool.Item, _ bytes: Bytes) throws {
    try target.put(item.name, bytes)
    state.withLock { state in
      state.status.counters.uploadedBytes += item.byteCount
      state.noteUploaded(
        item.segment.end.revision, max(state.status.restorableTime, item.segment.time))
    }
  }

  /// Logs the start and the end of a period in which changes do not reach the target.
  func noteProblem(_ problem: String?) {
    let old = state.withLock { state in
      defer { state.status.problem = problem }
      return state.status.problem
    }
    if let problem, old == nil, !isStopping {
      report(.error, "changes cannot be archived, and will be retried", ["error": problem])
    } else if problem == nil, old != nil {
      report(.information, "changes are archived again")
    }
  }

  /// Compares the target with the store, and tells a leader's collector where to continue.
  /// - Returns: the timeline in the target, or nil if this must be repeated.
  private func connect(in term: Term?) throws -> TimelineID? {
    // After `--force-new-cluster`, the barrier waits for the new timeline.
    guard member.catchUp(unless: { isStopping }), let own = member.timeline else { return nil }
    let branch = try member.store.range(RangeOperation(KeyRange(ArchiveBranch.key))).records.first?
      .value
    let timeline = ArchiveBranch.timeline(of: own, value: branch)
    try spool.load(timeline)
    // Keep spooling if the target is down.
    if let end = spool.segments.last?.end { resume(timeline, after: end, in: term) }

    let archive = try archive()
    let catalog = try archive.catalog(of: timeline, segments: .newest)
    guard member.catchUp(unless: { isStopping }) else { return nil }
    if let furthest = catalog.furthest, !isInHistory(furthest) {
      spool.removeAll()
      guard term != nil else { return timeline }
      fork(own, from: timeline, at: furthest)
      return nil
    }
    guard term != nil else { return timeline }
    if let warning = archive.clockWarning { report(.warning, warning) }
    for manifest in catalog.damaged {
      report(.warning, "a backup cannot be used", ["error": manifest.failure])
    }
    let chain = catalog.newestChain
    let end = chain.map { spool.segments.reduce($0.end) { $0.advanced(by: $1) ?? $0 } }
    state.withLock { state in
      guard state.term == term else { return }
      (state.status.timeline, state.status.backups, state.status.lastDrill) = (
        timeline, catalog.backups, catalog.drills.last
      )
      (state.resumption, state.isCollecting) = (end.map { (timeline, $0) }, end != nil)
      if let chain {
        state.noteUploaded(chain.end.revision, chain.endTime)
      } else {
        state.baseRequests.made += 1
      }
    }
    report(
      .information, "this member archives the store",
      ["timeline": timeline, "full-backups": catalog.backups.count])
    for signal in [signals.collector, signals.tasks] { signal.signal() }
    return timeline
  }

  /// Starts the collector at a position, unless it is running.
  func resume(_ timeline: TimelineID, after position: ArchivePosition, in term: Term?) {
    state.withLock { state in
      guard term != nil, state.term == term, !state.isCollecting else { return }
      (state.resumption, state.isCollecting) = ((timeline, position), true)
    }
  }

  /// Returns whether the store has been at a position, as far as its history tells.
  private func isInHistory(_ position: ArchivePosition) -> Bool {
    let store = member.store
    return position.revision <= store.currentRevision && position.index <= store.appliedIndex
      && !store.position(at: position.revision, index: position.index).contradicts(position)
  }

  /// Moves the store to a new timeline in the archive, because the old one continues with another history.
  private func fork(_ own: TimelineID, from timeline: TimelineID, at furthest: ArchivePosition) {
    var write = TransactionOperation()
    write.success = [.put(PutOperation(key: ArchiveBranch.key, value: ArchiveBranch.fork(of: own)))]
    // A cleanup is accepted even if the store is full.
    guard member.commit(.cleanup(write), unless: { isStopping }) else { return }
    state.withLock { $0.isCollecting = false }
    report(
      .warning,
      "the archive has changes that this store lacks, as after a start from an old disk image: it gets a new timeline",
      ["old-timeline": timeline, "archived-revision": furthest.revision])
  }
}
