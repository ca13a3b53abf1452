internal import KeelsonArchive
internal import KeelsonEnvironment
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import Synchronization

extension ArchiveJob {
  private static let retryInterval = Duration.seconds(1)
  /// A versioned bucket keeps each record of the end, and MinIO rewrites all of them for the next.
  private static let endInterval = Duration.seconds(300)

  /// The state of the uploader's thread.
  struct Uploading {
    /// The epoch for which the target has been compared with the store.
    fileprivate var connected: (epoch: Int, timeline: TimelineID)?
    fileprivate var hasLoadedSpool = false
    /// The last uploaded revision, until the target has a record of it.
    fileprivate var unrecordedEnd: (revision: Revision, timeline: TimelineID)?
    fileprivate var nextEndRecord = MonotonicTime(nanoseconds: 0)
    fileprivate var hasWarnedOfEnd = false
  }

  @Sendable func runUploader() {
    var uploading = Uploading()
    while !shutdown.cancelsRequests.load(ordering: .acquiring) {
      if !upload(&uploading) { signals.uploader.wait(Self.retryInterval) }
    }
  }

  /// Finds where the archive ends, and uploads one segment. A former leader uploads what it has left.
  /// - Returns: whether there may be more to do at once.
  func upload(_ own: inout Uploading) -> Bool {
    let (epoch, term, isLeaving) = state.withLock { ($0.epoch, $0.term, $0.isLeaving) }
    if own.connected?.epoch != epoch { own.connected = nil }
    recordEndIfDue(&own)
    do {
      if own.connected == nil,
        term != nil || !spool.isEmpty || !own.hasLoadedSpool && spool.hasFiles,
        member.isReady, let timeline = try connect(epoch: epoch, term: term)
      {
        (own.connected, own.hasLoadedSpool) = ((epoch, timeline), true)
        if spool.isEmpty { noteProblem(nil) }
      }
      guard !isLeaving, let timeline = own.connected?.timeline else { return false }
      guard let item = spool.first() else {
        // A mirror that has stopped causes no upload. After a failure, the next call tries again.
        if term != nil {
          try? markUnseenPeriods(in: timeline)
        }
        return false
      }
      if item.bytes == nil {
        if environment.has(.blockingSpoolFile) { return false }
        report(
          .warning, "a spooled segment is lost, and its changes are collected again",
          ["segment": item.name])
        own.connected = nil
      }
      if try item.bytes.map(hasWrongKey) == true {
        repeat { spool.removeFirst() } while (try? spool.first()?.bytes.map(hasWrongKey)) == true
        report(.warning, "spooled segments have a wrong key, and their changes are collected again")
        own.connected = nil
        return true
      }
      // A segment of another timeline was cut just before a fork.
      if let bytes = item.bytes, item.timeline == timeline {
        try markUnseenPeriods(in: timeline)
        try target.put(item.name, bytes)
        state.withLock { state in
          state.status.counters.uploadedBytes += item.byteCount
          if state.epoch == epoch { state.noteUploaded(item.segment) }
        }
        noteProblem(nil)
        own.unrecordedEnd = (item.segment.end.revision, timeline)
        hasUnrecordedEnd.store(true, ordering: .releasing)
      }
      spool.removeFirst()
      return true
    } catch {
      state.withLock { $0.status.counters.uploadFailures += 1 }
      noteProblem("\(error)")
      return false
    }
  }

  /// A storage that forbids overwriting still has usable backups, so a failure stops nothing.
  private func recordEndIfDue(_ own: inout Uploading) {
    let isLastUpload = isStopping && spool.isEmpty
    guard isLastUpload || environment.now() >= own.nextEndRecord, let end = own.unrecordedEnd.take()
    else { return }
    own.nextEndRecord = environment.now() + Self.endInterval
    defer { hasUnrecordedEnd.store(false, ordering: .releasing) }

    do {
      try keylessArchive.recordEnd(end.revision, of: end.timeline)
      own.hasWarnedOfEnd = false
    } catch {
      if isStopping { return }
      // An idle store has no later upload that would make up for it.
      own.unrecordedEnd = end
      if own.hasWarnedOfEnd { return }
      own.hasWarnedOfEnd = true
      report(
        .warning, "the end of the archive cannot be recorded, so restores rely on its listing",
        ["error": "\(error)"])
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

  /// Returns the store's timeline in the target, or nil if no leader confirms it.
  func currentTimeline() throws -> TimelineID? {
    // After `--force-new-cluster`, the barrier waits for the new timeline.
    guard member.catchUp(unless: { isStopping }), let own = member.timeline else { return nil }
    let branch = try member.store.range(RangeOperation(KeyRange(ArchiveBranch.key))).records.first
    return ArchiveBranch.timeline(of: own, value: branch?.value)
  }

  /// Compares the target with the store, and tells a leader's collector where to continue.
  /// - Returns: the timeline in the target, or nil if this must be repeated.
  private func connect(epoch: Int, term: Term?) throws -> TimelineID? {
    guard let timeline = try currentTimeline() else { return nil }
    let session = term.map { Session(job: self, epoch: epoch, term: $0, timeline: timeline) }
    spool.load(timeline)
    // Keep spooling if the target is down.
    if status.problem == nil, let end = spool.segments(of: timeline).last?.end {
      session?.resume(after: end)
    }

    let catalog = try self.archive().recentCatalog(of: timeline)
    let archive = try self.archive(continuing: catalog)
    if archive.keys.ids.isEmpty, !settings.allowsUnencrypted, catalog.isEmpty {
      throw BackupFailure(
        description: "a new timeline needs --backup-key-file, or --allow-unencrypted-backups")
    }
    guard member.catchUp(unless: { isStopping }) else { return nil }
    if let divergence = Divergence(catalog, from: member.store) {
      spool.removeAll()
      guard let session else { return timeline }
      try session.leaveTimeline(divergence, wasArchiving: false)
      return nil
    }
    guard let session else { return timeline }
    if let warning = archive.clockWarning { report(.warning, warning) }
    if catalog.unseenPeriods.contains(where: { $0.end == nil }) {
      mayHaveOpenPeriod.store(true, ordering: .relaxed)
    }

    let range = catalog.ranges.last
    let end = range.map {
      spool.segments(of: timeline).reduce($0.end) { $0.advanced(by: $1) ?? $0 }
    }
    session.update { state in
      (state.resumption, state.collectsFrom) = (end.map { (timeline, $0) }, range?.end.revision)
      // After a lost spool file, the session goes on.
      guard state.status.timeline == nil else { return }
      (state.status.timeline, state.status.lastDrill) = (timeline, catalog.drills.last)
      if let range {
        (state.restorable, state.status.restorableTime) = (range.end, range.endTime)
        state.sentRevision = range.end.revision
      } else {
        state.baseRequests.made += 1
      }
    }
    report(.information, "this member archives the store", ["timeline": timeline])
    for signal in [signals.collector, signals.upkeep] { signal.signal() }
    return timeline
  }
}

extension ArchiveJob.Session {
  /// Starts the collector at a position, unless it is running.
  func resume(after position: ArchivePosition) {
    update { state in
      guard state.collectsFrom == nil else { return }
      (state.resumption, state.collectsFrom) = ((timeline, position), position.revision)
    }
  }
}
