internal import KeelsonArchive
internal import KeelsonEnvironment
internal import KeelsonMember
internal import KeelsonPrimitives
internal import Synchronization

extension ArchiveJob {
  /// The pause while work is left, or until the first check of a session has succeeded.
  static let backlogInterval = Duration.seconds(5)

  /// The state of the upkeep thread.
  struct Upkeep {
    fileprivate var next: (epoch: Int, time: MonotonicTime)?
    fileprivate var hasWarnedOfVersions = false
    fileprivate var standby = Standby()
    /// The list that the target was last seen to have.
    fileprivate var voters: SavedVoters?
  }

  @Sendable func runUpkeep() {
    var upkeep = Upkeep()
    while !isStopping {
      keepUp(&upkeep)
      signals.upkeep.wait(.seconds(1))
    }
  }

  /// Checks the target and merges its segments, if that is due.
  func keepUp(_ own: inout Upkeep) {
    if !settings.isLocal { standBy(&own.standby) }
    guard let session else { return }
    let isDue = own.next.map { $0.epoch != session.epoch || environment.now() >= $0.time } ?? true
    if isDue || own.voters != member.voters { publishVoters(&own, session) }
    guard isDue else { return }

    let pause = try? inspect(session) { inspector, catalog, _ -> Duration in
      // The next check tries again.
      try? keylessArchive.setNewStoreMark(settings.hasNewStoreFlag, in: catalog)
      var problem: String?
      do { try inspector.merge() } catch { problem = "\(error)" }
      note(problem, as: \.mergeProblem, "segments cannot be merged", session)
      // A listing takes a request for each thousand objects.
      return inspector.hasBacklog
        ? Self.backlogInterval
        : settings.upkeepInterval * min(5, 1 + catalog.segments.count / 10_000)
    }
    own.next = (session.epoch, environment.now() + (pause ?? Self.backlogInterval))
    signals.tasks.signal()
    if !own.hasWarnedOfVersions, let warning = keylessArchive.versioningWarning {
      own.hasWarnedOfVersions = true
      report(.warning, warning)
    }
  }

  private func publishVoters(_ own: inout Upkeep, _ session: Session) {
    let voters = member.voters
    guard !voters.list.members.isEmpty, !session.isOver else { return }
    do {
      try keylessArchive.publish(voters, in: session.timeline)
      own.voters = voters
    } catch {
      // The checks and the uploads report a target that fails.
      own.voters = nil
    }
  }

  /// Checks the target, and passes the catalog and the new losses to `body`. No other check runs meanwhile.
  /// - Parameter suspect: the file name of an object to read again.
  func inspect<Output: Sendable>(
    _ session: Session, suspect: String? = nil,
    _ body: (inout TargetInspector, TimelineCatalog, [ArchiveProblem]) throws -> Output
  ) throws -> Output {
    try inspector.withLock { stored in
      try session.checkCancelled()
      var current =
        stored.take().flatMap { $0.session.epoch == session.epoch ? $0 : nil }
        ?? TargetInspector(session)
      defer { stored = current }
      if let suspect { current.suspects.insert(suspect) }
      let result = Result { try current.check() }
      var problem: String?
      if case .failure(let error) = result {
        problem = error is CancellationError ? status.checkProblem : "\(error)"
      }
      note(problem, as: \.checkProblem, "the backup target cannot be checked", session)
      let (catalog, losses) = try result.get()
      return try body(&current, catalog, losses)
    }
  }

  /// Sets a problem in the status, and logs its start.
  private func note(
    _ problem: String?, as field: WritableKeyPath<ArchiveStatus, String?>, _ message: String,
    _ session: Session
  ) {
    if session.isOver { return }
    if let problem, status[keyPath: field] == nil { report(.error, message, ["error": problem]) }
    session.update { $0.status[keyPath: field] = problem }
  }

  /// Deletes what retention no longer needs, after a check has found no other writer and no new loss.
  func prune(_ session: Session) {
    do {
      try inspect(session) { _, catalog, _ in
        let (archive, schedules) = (try archive(), settings.schedules(member.store))
        let (drill, needsBase) = state.withLock { ($0.status.lastDrill, $0.needsBase) }
        if let warning = archive.clockWarning { throw BackupFailure(description: warning) }
        if needsBase { throw BackupFailure(description: "the archive has just lost an object") }
        if drill?.hasPassed == false, schedules.contains(where: \.drills) {
          throw BackupFailure(description: "the last restore drill failed")
        }

        var (policies, problem) = ([String: RetentionPolicy](), String?.none)
        for schedule in schedules {
          let newest = catalog.backups.last { $0.origin.schedule == schedule.name }
          let lacksDrill =
            schedule.drills && newest?.time.seconds ?? 0 > drill?.seconds ?? 0
            && !environment.has(.skippedDrillPasses)
          policies[schedule.name] = lacksDrill ? RetentionPolicy() : schedule.retention
          if let reason = schedule.problem
            ?? (lacksDrill ? "no restore drill has passed since its last backup" : nil)
          {
            problem = "the schedule \(schedule.name): \(reason)"
          }
        }
        let plan = PrunePlan(
          catalog, policies: policies, fallback: ArchiveSchedule.defaultName, isGradual: true)
        try checkKeys(before: plan, of: catalog, in: archive)
        try archive.delete(plan)
        session.update { $0.status.backups.removeAll(where: plan.backups.contains) }
        try archive.deleteAbandoned(in: catalog, now: now)
        if !plan.backups.isEmpty {
          report(
            .information, "expired backups were deleted",
            ["full-backups": plan.backups.count, "segments": plan.segments.count])
        }
        if let problem { throw BackupFailure(description: problem) }
      }
      session.update { $0.status.retentionProblem = nil }
    } catch {
      if session.isOver { return }
      session.update { $0.status.retentionProblem = "\(error)" }
      report(.warning, "expired backups stay until the next full backup", ["reason": "\(error)"])
    }
  }
}
