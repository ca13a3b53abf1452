internal import Archive
internal import Environment
internal import Glibc
internal import MVCC
internal import Member
internal import Primitives
internal import SnapshotFile
internal import Synchronization

extension ArchiveJob {
  /// How often the leader looks for backups that `keelsonctl backup` has added or deleted.
  private static let refreshInterval = Duration.seconds(60)
  /// How often it looks for lost segments, which takes a request for each thousand since the last full backup.
  private static let chainCheckInterval = Duration.seconds(600)
  private static let flushWait = Duration.seconds(10)
  /// The longest pause after a failed backup. Each attempt reads the whole store.
  private static let pauseSecondsMax: Int64 = 300

  /// The leadership in which a task runs. It is cancelled when that ends, so tasks of two leaders do not overlap.
  struct Session: Sendable {
    let job: ArchiveJob
    let term: Term
    let timeline: TimelineID

    var isOver: Bool { job.isStopping || job.leadingTerm != term }

    func checkCancelled() throws { if isOver { throw CancellationError() } }

    func update(_ body: (inout State) -> Void) {
      job.state.withLock { if $0.term == term { body(&$0) } }
    }
  }

  /// Runs the full backups that are due or requested, with their drills and pruning.
  @Sendable func runTasks() {
    RestoreDrill.removeScratch(in: settings.directory)
    var (failures, notBefore, refreshed) = (0, ContinuousClock.now, ContinuousClock.now)
    var chainChecked = ContinuousClock.now
    while !isStopping {
      signals.tasks.wait(.seconds(1))
      let current = state.withLock { $0 }
      guard let term = current.term, let timeline = current.status.timeline else { continue }
      let session = Session(job: self, term: term, timeline: timeline)
      let schedule = ContinuousClock.now >= notBefore ? dueSchedule(current) : nil
      if schedule != nil || ContinuousClock.now - refreshed >= Self.refreshInterval {
        refreshed = .now
        // During an outage this fails before a backup has read the store.
        do { _ = try refresh(session) } catch {
          if schedule != nil { noteProblem("\(error)") }
          continue
        }
        if spool.isEmpty { noteProblem(nil) }
      }
      if ContinuousClock.now - chainChecked >= Self.chainCheckInterval {
        chainChecked = .now
        do { _ = try uploadedChain(session) } catch { noteLoss(error, session) }
      }
      if let schedule {
        failures = run(schedule, session) ? 0 : failures + 1
        notBefore =
          .now + .seconds(failures == 0 ? 0 : min(Self.pauseSecondsMax, 1 << min(failures, 10)))
      }
      if let task = state.withLock({ $0.requests.first }) {
        _ = run(task, session)
        signals.tasks.signal()
      }
    }
  }

  /// Returns the schedule that needs a backup now. A new key needs one too, so that the old key can be retired.
  private func dueSchedule(_ current: State) -> ArchiveSchedule? {
    let (schedules, backups, now) = (
      settings.schedules(member.store), current.status.backups, Self.now.seconds
    )
    let keyID = try? ArchiveKeys(path: settings.keyFile).writingKeyID
    let hasNewKey = keyID != nil && keyID != backups.last { !$0.origin.schedule.isEmpty }?.keyID
    if current.needsBase || hasNewKey {
      return schedules.first { $0.name == ArchiveSchedule.defaultName }
    }
    return schedules.first { $0.due(after: backups, now: now).map { $0 <= now } ?? false }
  }

  func refresh(_ session: Session, segments: Archive.SegmentSelection = .none) throws
    -> TimelineCatalog
  {
    let catalog = try archive().catalog(
      of: session.timeline, segments: segments, known: status.backups)
    session.update { state in
      state.status.backups = catalog.backups
      // The backups have been deleted from outside.
      if catalog.backups.isEmpty, !state.needsBase { state.baseRequests.made += 1 }
    }
    return catalog
  }

  /// Returns the plan for the newest state, from a new listing. Throws `notFound` if it lacks uploaded changes.
  func uploadedChain(_ session: Session) throws -> RestorePlan {
    let uploaded = status.restorableRevision
    let catalog = try archive().catalog(of: session.timeline, segments: .newest)
    if let plan = catalog.newestChain, plan.end.revision >= uploaded { return plan }
    throw BackupFailure(
      description: catalog.problems.last
        ?? "the archive ends before revision \(uploaded), which has been uploaded", kind: .notFound)
  }

  /// Treats a missing or damaged object as a gap.
  private func noteLoss(_ error: any Error, _ session: Session) {
    guard let failure = error as? BackupFailure, failure.kind != .other,
      !state.withLock({ $0.needsBase })
    else { return }
    session.update { state in
      state.recordGap(failure.description)
      guard let base = state.status.backups.last else { return }
      (state.status.restorableRevision, state.status.restorableTime) = (
        base.position.revision, base.time
      )
    }
    reportGap(failure.description)
  }

  /// Takes a scheduled backup, and prunes unless its drill fails. Returns whether the backup succeeded.
  private func run(_ schedule: ArchiveSchedule, _ session: Session) -> Bool {
    let origin = BackupManifest.Origin(schedule: schedule.name)
    guard run(ArchiveTask(.backup, origin), session) else { return false }
    if !schedule.drills || run(ArchiveTask(.drill, origin), session) { prune(session) }
    return true
  }

  /// Runs a task, and records its outcome. Returns false if it failed or was cancelled.
  private func run(_ task: ArchiveTask, _ session: Session) -> Bool {
    let start = Self.now
    session.update { state in
      state.status.running = task
      state.requests.removeAll { $0 == task }
    }
    let result: ArchiveOutcome.Result
    do { result = try task.kind == .backup ? backUp(task.origin, session) : drill(session) } catch {
      result = .failed("\(error)")
    }
    // The next leader runs the task again.
    if case .failed = result, session.isOver { return false }
    session.update { state in
      state.status.running = nil
      state.record(task, result, start: start)
    }
    let seconds = (Self.now.nanoseconds - start.nanoseconds) / 1_000_000_000
    switch result {
    case .backedUp(let backup):
      report(
        .information, "a full backup is complete",
        [
          "id": backup.id, "revision": backup.position.revision, "bytes": backup.storedBytes,
          "seconds": seconds,
        ])
    case .drilled(let drill):
      report(
        .information, "a restore drill passed",
        ["revision": drill.revision, "keys": drill.keyCount, "seconds": seconds])
    case .skipped(let reason): report(.warning, "a restore drill was skipped", ["reason": reason])
    case .failed(let reason), .gap(let reason):
      if task.kind == .backup { state.withLock { $0.status.counters.backupFailures += 1 } }
      report(
        .error, task.kind == .backup ? "a full backup failed" : "a restore drill failed",
        ["error": reason])
      return false
    }
    return true
  }

  private func backUp(_ origin: BackupManifest.Origin, _ session: Session) throws
    -> ArchiveOutcome.Result
  {
    let archive = try archive()
    let served = state.withLock { $0.baseRequests.made }
    // Pin at normal priority, because that takes the store's lock.
    nonisolated(unsafe) let pinned = try member.pinState()
    let (revision, time) = unsafe (pinned.revision, Self.now)
    let position = member.store.position(at: revision, index: unsafe pinned.state.consistentIndex)
    resume(session.timeline, after: position, in: session.term)
    flush(through: revision, session)
    let manifest = try Self.inBackground {
      try archive.writeFullBackup(
        of: session.timeline, at: revision, time: time, origin: origin, state: unsafe pinned.state,
        checkCancelled: session.checkCancelled
      ) { body in
        let next = unsafe pinned.records()
        while let record = try next() { try body(record) }
      }
    }
    session.update { state in
      state.status.backups.append(manifest)
      state.status.counters.uploadedBytes += manifest.storedBytes
      state.baseRequests.served = served
      state.noteUploaded(revision, max(time, state.status.restorableTime))
    }
    return .backedUp(manifest)
  }

  /// Waits a little until the changes up to a revision are uploaded. A new leader continues after the newest full
  /// backup, so changes that a backup has overtaken would be lost with this member.
  private func flush(through revision: Revision, _ session: Session) {
    session.update { $0.isFlushing = true }
    defer { session.update { $0.isFlushing = false } }
    signals.collector.signal()
    let deadline = ContinuousClock.now + Self.flushWait
    while state.withLock({ !$0.needsBase && $0.status.restorableRevision < revision }),
      !session.isOver, ContinuousClock.now < deadline
    {
      signals.tasks.wait(.milliseconds(10))
    }
  }

  private func drill(_ session: Session) throws -> ArchiveOutcome.Result {
    let result: ArchiveOutcome.Result
    do { result = try RestoreDrill(session: session).run() } catch {
      try session.checkCancelled()
      result = .failed("\(error)")
      // Only once, so that a target that loses everything does not get one full backup after another.
      if status.lastDrill?.hasPassed != false { noteLoss(error, session) }
    }
    if case .skipped = result { return result }
    let record = DrillRecord(
      at: Self.now, hasPassed: { if case .drilled = result { true } else { false } }())
    session.update { $0.status.lastDrill = record }
    // The record only informs the next leader and `keelsonctl backup list`.
    try? archive().record(record, in: refresh(session))
    return result
  }

  private func prune(_ session: Session) {
    var problem: String?
    do {
      let (archive, catalog) = (try archive(), try refresh(session, segments: .all))
      let policies = Dictionary(settings.schedules(member.store).map { ($0.name, $0.retention) }) {
        first, _ in first
      }
      if let warning = archive.clockWarning { throw BackupFailure(description: warning) }
      try session.checkCancelled()
      let plan = PrunePlan(
        catalog, policies: policies, fallback: ArchiveSchedule.defaultName, isGradual: true)
      try archive.delete(plan)
      session.update { $0.status.backups.removeAll(where: plan.backups.contains) }
      try archive.deleteAbandoned(in: catalog, now: Self.now)
      if !plan.backups.isEmpty {
        report(
          .information, "expired backups were deleted",
          ["full-backups": plan.backups.count, "segments": plan.segments.count])
      }
    } catch {
      if session.isOver { return }
      problem = "\(error)"
      report(.warning, "expired backups stay until the next full backup", ["reason": "\(error)"])
    }
    session.update { $0.status.retentionProblem = problem }
  }

  /// Runs `body` on a new thread with the lowest priority, which a thread cannot raise again, and waits for it.
  static func inBackground<Output: Sendable>(_ body: @escaping @Sendable () throws -> Output) throws
    -> Output
  {
    let outcome = Mutex<Result<Output, any Error>>(.failure(CancellationError()))
    try MemberThread("keelson-backup") {
      _ = setpriority(Int32(PRIO_PROCESS.rawValue), 0, 19)
      let result = Result(catching: body)
      outcome.withLock { $0 = result }
    }.join()
    return try outcome.withLock { try $0.get() }
  }
}
