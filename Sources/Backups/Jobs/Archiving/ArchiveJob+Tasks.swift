internal import Glibc
internal import KeelsonArchive
internal import KeelsonEnvironment
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonSnapshotFile
internal import Synchronization

extension ArchiveJob {
  private static let flushWait = Duration.seconds(10)
  /// The longest pause after a failed backup. Each attempt reads the whole store.
  private static let backoff = Backoff(from: .seconds(1), to: .seconds(300))

  /// The state of the task thread.
  struct Tasks {
    /// The consecutive backups that failed, or were followed by a loss at once.
    fileprivate var failures = 0
    fileprivate var notBefore = MonotonicTime(nanoseconds: 0)
  }

  @Sendable func runTasks() {
    RestoreDrill.removeScratch(in: settings.directory)
    var tasks = Tasks()
    while !isStopping {
      runDueTasks(&tasks)
      signals.tasks.wait(.seconds(1))
    }
  }

  /// Runs the full backups that are due or requested, with their drills and pruning.
  func runDueTasks(_ own: inout Tasks) {
    guard let session, status.isListed else { return }
    // During an outage, the check fails before a backup has read the store.
    if environment.now() >= own.notBefore, let schedule = dueSchedule(state.withLock { $0 }),
      (try? inspect(session) { _, _, _ in }) != nil
    {
      let origin = BackupManifest.Origin(schedule: schedule.name)
      let isTaken = run(ArchiveTask(.backup, origin), session)
      if isTaken, schedule.drills { _ = run(ArchiveTask(.drill, origin), session) }
      if isTaken { prune(session) }
      own.failures = isTaken && !state.withLock({ $0.needsBase }) ? 0 : own.failures + 1
      let pause = own.failures == 0 ? .zero : Self.backoff.delay(own.failures)
      own.notBefore = environment.now() + pause
    }
    if !session.isOver, let task = state.withLock({ $0.requests.first }) {
      _ = run(task, session)
      signals.tasks.signal()
    }
  }

  /// Returns the schedule that needs a backup now. A new key needs one too, so that the old key can be retired.
  private func dueSchedule(_ current: State) -> ArchiveSchedule? {
    let (schedules, backups, now) = (
      settings.schedules(member.store), current.status.backups, self.now.seconds
    )
    // A backup and a drill of a mirror's copy prove something only once it has the source's keys.
    let mirror = try? member.store.mirrorState()
    if mirror?.awaitsFirstCopy == true { return nil }
    let hasOnlyEmptyCopy =
      mirror != nil && backups.allSatisfy { $0.position.revision < MirrorKeys.firstRevision }

    let keyID = try? ArchiveKeys(path: settings.keyFile).writingKeyID
    let hasNewKey = keyID != nil && keyID != backups.last { !$0.origin.schedule.isEmpty }?.keyID
    if current.needsBase || hasNewKey || hasOnlyEmptyCopy {
      return schedules.first { $0.name == ArchiveSchedule.defaultName }
    }
    return schedules.first { $0.due(after: backups, now: now).map { $0 <= now } ?? false }
  }

  /// Runs a task, and records its outcome. Returns false if it failed or was cancelled.
  private func run(_ task: ArchiveTask, _ session: Session) -> Bool {
    let start = self.now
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
      state.record(task, result, start: start, end: now)
    }
    let seconds = (self.now.nanoseconds - start.nanoseconds) / 1_000_000_000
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
        [
          "revision": drill.revision, "replayed-from": drill.replayedFrom ?? "none",
          "keys": drill.keyCount, "seconds": seconds,
        ])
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
    nonisolated(unsafe) let pinned = try member.pinRecords()
    let (revision, time) = unsafe (pinned.revision, self.now)
    let position = member.store.position(at: revision, index: unsafe pinned.state.consistentIndex)
    session.resume(after: position)
    flush(through: revision, session)
    try markUnseenPeriods(in: session.timeline, always: true)
    let manifest = try inBackground {
      try archive.writeFullBackup(
        of: session.timeline, at: revision, time: time, origin: origin, state: unsafe pinned.state,
        checkCancelled: session.checkCancelled
      ) { body in
        let next = unsafe pinned.nextRecord
        while let record = try next() { try body(record) }
      }
    }
    if !origin.schedule.isEmpty {
      keyState.withLock { $0.timelineKey = manifest.keyID }
      reportRotation(endedBy: manifest)
    }
    session.update { state in
      if !state.status.backups.contains(manifest) { state.status.backups.append(manifest) }
      state.status.counters.uploadedBytes += manifest.storedBytes
      state.baseRequests.served = served
      state.noteRestorable(manifest.position, time)
    }
    return .backedUp(manifest)
  }

  /// Waits a little until the changes up to a revision are uploaded. A new leader continues after the newest full
  /// backup, so changes that a backup has overtaken would be lost with this member.
  private func flush(through revision: Revision, _ session: Session) {
    session.update { $0.isFlushing = true }
    defer { session.update { $0.isFlushing = false } }
    signals.collector.signal()
    let deadline = environment.now() + Self.flushWait
    while state.withLock({ $0.isUploading(through: revision) }),
      !session.isOver, environment.now() < deadline
    {
      environment.pause()
    }
  }

  private func drill(_ session: Session) throws -> ArchiveOutcome.Result {
    let result: ArchiveOutcome.Result
    do { result = try RestoreDrill(session: session).run() } catch {
      try session.checkCancelled()
      result = .failed("\(error)")
    }
    if case .skipped = result { return result }
    let record = DrillRecord(
      at: self.now, hasPassed: { if case .drilled = result { true } else { false } }())
    session.update { $0.status.lastDrill = record }
    // The record only informs the next leader and `keelsonctl backup list`.
    try? archive().record(record, in: archive().catalog(of: session.timeline, .newest(0)))
    return result
  }

  /// Runs `body` on a new thread with a low priority, which a thread cannot raise again, and waits for it.
  ///
  /// Beside a busy thread it gets a tenth of a processor. At the lowest priority it would get a seventieth.
  func inBackground<Output: Sendable>(_ body: @escaping @Sendable () throws -> Output) throws
    -> Output
  {
    if environment.isSingleThreaded { return try body() }
    let outcome = Mutex<Result<Output, any Error>>(.failure(CancellationError()))
    try MemberThread("keelson-backup") {
      _ = setpriority(Int32(PRIO_PROCESS.rawValue), 0, 10)
      let result = Result(catching: body)
      outcome.withLock { $0 = result }
    }.join()
    return try outcome.withLock { try $0.get() }
  }
}
