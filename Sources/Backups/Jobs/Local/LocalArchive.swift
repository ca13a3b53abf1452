package import KeelsonArchive
package import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
internal import KeelsonMVCC
package import KeelsonMember
internal import KeelsonPrimitives
package import KeelsonTelemetry
internal import Synchronization

/// The archive that a member without a backup target keeps in its data directory (ADR 19).
///
/// An ordinary `ArchiveJob` writes it, on followers too, once the store holds Kubernetes objects.
/// One more thread keeps it within its share of the disk.
package final class LocalArchive: Sendable {
  /// The directory in the data directory.
  package static let directoryName = "local-archive"
  /// The default of `--backup-retention` without a target.
  package static let retentionSeconds: Int64 = 7 * 86_400
  static let noRoom = "the disk has too little free space for a local archive of this store"

  private static let pollInterval = Duration.milliseconds(250)
  private static let idleInterval = Duration.seconds(1)
  private static let reviewInterval = Duration.seconds(600)

  private let member: Member
  private let schedule: ArchiveSchedule?
  private let space: ArchiveSpace
  private let job: ArchiveJob?
  private let clock = LinuxClock()
  private let hasSeenObjects = Atomic(false)
  private let isStopping = Atomic(false)
  private let wake = FutexSignal()
  private let thread = Mutex<MemberThread?>(nil)

  /// Makes room at once, because the member may have stopped on a full disk.
  /// - Parameter schedule: nil if the member keeps no local archive. What an earlier process has
  ///   written then still yields to the store, and expires.
  package init(
    of member: Member, schedule: ArchiveSchedule?, uploadInterval: Duration, hasNewStoreFlag: Bool,
    log: @escaping @Sendable (MemberNotice) -> Void
  ) throws {
    let directory = member.configuration.dataDirectory
    let space = ArchiveSpace(path: Self.path(in: directory), now: { LinuxClock().now() }) {
      DiskSpace(at: directory, storeBytes: member.store.logicalBytes)
    }
    space.makeRoom()
    self.member = member
    self.schedule = schedule
    self.space = space

    job = try schedule.map { schedule in
      var settings = ArchiveSettings(
        directory: Self.path(in: directory) + "/job", schedules: { _ in [schedule] },
        openTarget: { _ in BoundedTarget(space: space) })
      settings.uploadInterval = uploadInterval
      settings.hasNewStoreFlag = hasNewStoreFlag
      // A spool on the same disk would help with nothing.
      settings.spoolBytes = 0
      settings.localTerm = { Self.term(of: member, space.summary) }
      return try ArchiveJob(settings, of: member, log: log)
    }
  }

  package static func path(in dataDirectory: String) -> String {
    dataDirectory + "/" + directoryName
  }

  /// Frees the space of a member that has failed to start on a full disk. Returns whether it has.
  package static func yield(in dataDirectory: String) -> Bool {
    guard let free = LinuxFileSystem.freeBytes(at: dataDirectory), free < FileTarget.reserveBytes
    else { return false }
    let space = ArchiveSpace(path: path(in: dataDirectory), now: { LinuxClock().now() }) {
      DiskSpace(at: dataDirectory, storeBytes: 0)
    }
    let hasBackups = space.summary.usedBytes > 0
    space.makeRoom()
    return hasBackups
  }

  /// Stands in for a leader's term. It changes whenever the job must look at the archive anew.
  private static func term(of member: Member, _ space: ArchiveSpace.Summary) -> Term? {
    guard member.hasData, !member.isQuarantined, !space.isPaused, let timeline = member.timeline
    else { return nil }
    let branch = member.store.residentRecord(ArchiveBranch.key)?.revision.main.rawValue ?? 0
    return Term(timeline.rawValue &+ UInt64(clamping: branch) &+ space.generation)
  }

  /// Whether this member writes a local archive. Deleting all objects does not end that.
  package var isKept: Bool {
    if hasSeenObjects.load(ordering: .relaxed) { return true }
    guard job != nil, member.store.holdsObjects, !member.store.isMirrorCopy else { return false }
    hasSeenObjects.store(true, ordering: .relaxed)
    return true
  }

  /// The archive for reading, if the member keeps one.
  package var archive: Archive? { isKept ? space.archive : nil }

  /// The time since which every moment can be restored.
  package var oldestTime: WallTime? { job?.status.oldestTime }

  /// Why changes are not being archived, if they are not.
  package var problem: String? {
    guard isKept, let status = job?.status else { return nil }
    if space.summary.isPaused { return Self.noRoom }
    if case .failed(let reason)? = status.outcomes.last?.result { return reason }
    return status.problem ?? status.checkProblem
  }

  package func register(in registry: MetricRegistry) {
    registry.computed("keelson_local_archive_bytes", help: "Disk space of the local archive.") {
      Double(self.space.summary.usedBytes)
    }
    registry.computed(
      "keelson_local_archive_restorable_since_timestamp_seconds",
      help: "Unix time since which the local archive has every moment; 0 without one."
    ) { Double(self.oldestTime?.seconds ?? 0) }
  }

  /// Call it only once.
  package func start() throws(MemberError) {
    let started = try MemberThread("keelson-local") { [self] in run() }
    thread.withLock { $0 = started }
  }

  package func noteServerReady() {
    job?.noteServerReady()
    wake.signal()
  }

  /// Archives the last changes, and joins the threads. Call it before the member stops.
  package func stop() {
    isStopping.store(true, ordering: .releasing)
    wake.signal()
    thread.withLock { $0.take() }?.join()
    job?.stop()
  }

  private func run() {
    var hasStarted = false
    var nextReview = clock.now()
    while !isStopping.load(ordering: .acquiring) {
      // A store without objects pays for no further threads.
      if !hasStarted, isKept {
        hasStarted = true
        do { try job?.start() } catch { job?.noteProblem("\(error)") }
      }
      guard hasStarted || space.summary.usedBytes > 0 else {
        wake.wait(Self.idleInterval)
        continue
      }

      let before = space.summary.usedBytes
      if let timeline = job?.status.timeline { space.current.withLock { $0 = timeline } }
      space.makeRoom()
      let summary = space.summary
      let hasChanged = summary.usedBytes < before || space.unscannedBytes > summary.allowance / 16
      if hasChanged && !summary.isPaused || clock.now() >= nextReview {
        review()
        nextReview = clock.now() + Self.reviewInterval
      }
      wake.wait(Self.pollInterval)
    }
  }

  /// Expires other timelines, and asks for a full backup early if the changes since the last one
  /// are large. Changes can only be deleted once a full backup follows them.
  private func review() {
    defer { space.rescan() }
    guard let catalogs = try? space.archive.catalogs() else { return }
    let retention = schedule?.retention ?? RetentionPolicy()
    if schedule == nil || !retention.keepsAll {
      let seconds = retention.seconds > 0 ? retention.seconds : Self.retentionSeconds
      let limit = clock.wallTime().earlier(by: .seconds(seconds))
      space.expire(catalogs, before: limit, isWritten: job != nil)
    }

    guard let session = job?.session,
      let catalog = catalogs.first(where: { $0.timeline == session.timeline }),
      let newest = catalog.backups.last
    else { return }
    let changeBytes = catalog.segments.reduce(0 as Int64) {
      $1.end.revision > newest.position.revision ? $0 + $1.byteCount : $0
    }
    let isDue = changeBytes > space.summary.allowance / 4
    let oldest = catalog.ranges.last?.base.time
    session.update { state in
      state.status.oldestTime = oldest
      let isIdle = !state.needsBase && state.status.running == nil
      guard isDue, isIdle, state.status.backups.last == newest else { return }
      state.baseRequests.made += 1
    }
    job?.signals.tasks.signal()
  }
}
