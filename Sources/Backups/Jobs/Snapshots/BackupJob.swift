internal import Glibc
internal import KeelsonArchive
internal import KeelsonMVCC
public import KeelsonMember
internal import KeelsonPrimitives
internal import Synchronization

/// Writes full snapshots of a running member on a schedule, one at a time, on background threads.
///
/// Each member writes its own backups. A failed backup is logged, counted and retried, and never stops the member.
public final class BackupJob: Sendable {
  public let record: BackupStatus
  private let settings: BackupSettings?
  private let member: Member
  private let log: @Sendable (MemberNotice) -> Void
  private let wake = FutexSignal()
  private let isStopping = Atomic<Bool>(false)
  private let isServerReady = Atomic<Bool>(false)
  /// How long a member with data waits for readiness before it takes a backup anyway.
  private static let startTimeout = Duration.seconds(10)
  private let thread = Mutex<MemberThread?>(nil)
  /// The error of the last backup, if it failed.
  private let failure = Mutex<BackupFailure?>(nil)

  /// Creates the job. With nil `settings` it takes no backups, and only exports the metrics.
  public init(
    _ settings: BackupSettings?, of member: Member, log: @escaping @Sendable (MemberNotice) -> Void
  ) {
    self.settings = settings
    self.member = member
    self.log = log
    record = BackupStatus(intervalSeconds: settings?.intervalSeconds ?? 0)
  }

  /// Starts the backup thread. Call it only once.
  public func start() throws(MemberError) {
    guard let settings else { return }
    let isEmpty = member.store.currentRevision <= Revision(1)
    let started = try MemberThread("keelson-backup") { [self] in
      awaitServer(isEmpty: isEmpty)
      run(settings)
    }
    thread.withLock { $0 = started }
  }

  /// Signals that the server has created the initial data of a new store, such as the CA. The first backup waits for
  /// this.
  public func noteServerReady() { isServerReady.store(true, ordering: .releasing) }

  /// Waits until the server is ready. A store with data is backed up after a timeout, even without a leader or a
  /// timeline.
  private func awaitServer(isEmpty: Bool) {
    let deadline = ContinuousClock.now + Self.startTimeout
    while !isStopped() {
      let isReady = isServerReady.load(ordering: .acquiring)
      if isReady, member.timeline != nil { return }
      if isReady || !isEmpty, ContinuousClock.now >= deadline { return }
      wake.wait(timeoutNanoseconds: 50_000_000)
    }
  }

  /// Cancels a running backup, and joins the thread. Call it before the member stops.
  public func stop() {
    isStopping.store(true, ordering: .releasing)
    wake.signal()
    thread.withLock { $0.take() }?.join()
  }

  private func run(_ settings: BackupSettings) {
    var schedule = BackupSchedule(
      interval: settings.intervalSeconds, last: noteNewest(in: settings.backupFolder)?.time)
    while !isStopping.load(ordering: .acquiring) {
      let wait = schedule.secondsUntilDue(now: Self.now())
      if wait > 0 {
        // Wake up at least once a minute, to notice changes of the wall clock.
        wake.wait(timeoutNanoseconds: min(wait, 60) * 1_000_000_000)
        continue
      }
      let begin = Self.now()
      do throws(BackupFailure) {
        try execute(settings, at: begin)
        schedule.noteSuccess(at: begin)
      } catch {
        if isStopping.load(ordering: .acquiring) { return }
        record.update { $0.failures += 1 }
        schedule.noteFailure(at: Self.now())
        log(
          MemberNotice(
            .error, "a backup failed, and will be retried",
            [.init("folder", settings.folder), .init("error", "\(error)")]))
      }
    }
  }

  /// Runs one backup on a new thread, and waits for it.
  private func execute(_ settings: BackupSettings, at begin: Int64) throws(BackupFailure) {
    let thread: MemberThread
    do throws(MemberError) {
      thread = try MemberThread("keelson-backup") { [self] in
        do throws(BackupFailure) {
          try BackupRun(settings: settings, member: member, isStopping: isStopped, log: log)
            .execute(at: begin, noting: record)
        } catch {
          failure.withLock { $0 = error }
        }
      }
    } catch { throw BackupFailure(description: "\(error)") }
    thread.join()
    if let failure = failure.withLock({ $0.take() }) { throw failure }
  }

  private func isStopped() -> Bool { isStopping.load(ordering: .acquiring) }

  /// Finds the newest existing backup and records it in the status, so that a restart does not cause an extra backup.
  private func noteNewest(in folder: BackupFolder) -> BackupName? {
    let (timeline, now) = (member.timeline, Self.now())
    let own = try? folder.backups().filter { $0.timeline == timeline && $0.time <= now }
    guard let newest = own?.max(by: { ($0.revision, $0.time) < ($1.revision, $1.time) }) else {
      return nil
    }
    var status = stat()
    guard unsafe stat(folder.path(of: newest), &status) == 0 else { return nil }
    let bytes = Int64(status.st_size)
    record.update {
      $0.lastTime = newest.time
      $0.lastRevision = newest.revision.rawValue
      $0.lastBytes = bytes
    }
    return newest
  }

  static func now() -> Int64 { Int64(time(nil)) }
}
