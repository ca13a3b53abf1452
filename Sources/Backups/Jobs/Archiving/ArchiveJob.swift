package import KeelsonArchive
internal import KeelsonEnvironment
public import KeelsonMember
internal import KeelsonPrimitives
internal import Synchronization

/// Archives the store in a backup target while this member is the leader (ADR 19).
///
/// Four threads do the work, so that none waits for another. They collect changes into segments, upload them, check
/// and merge the target's objects, and run full backups, drills and pruning. The next leader continues from what it
/// finds in the target. No failure stops the member or delays a write.
public final class ArchiveJob: Sendable {
  let settings: ArchiveSettings
  let member: any ArchiveSource
  let environment: ArchiveEnvironment
  let target: any BackupTarget
  let spool: SegmentSpool
  let state = Mutex(State())
  let keyState = Mutex(KeyState())
  let markedPeriods = Mutex<MarkedPeriods?>(nil)
  /// Whether the target may have the mark of an unseen period without an end.
  let mayHaveOpenPeriod = Atomic<Bool>(false)
  /// Whether a segment has been uploaded since the end of the archive was last recorded.
  let hasUnrecordedEnd = Atomic<Bool>(false)
  /// Held during each check, merge and prune, so that none sees another half done.
  let inspector = Mutex<TargetInspector?>(nil)
  let signals = (
    collector: FutexSignal(), uploader: FutexSignal(), tasks: FutexSignal(), upkeep: FutexSignal()
  )
  let shutdown: Shutdown
  private let log: @Sendable (MemberNotice) -> Void
  private let isServerReady = Atomic(false)
  private let threads = Mutex<[MemberThread]>([])

  /// The phases of `stop`.
  final class Shutdown: Sendable {
    let hasBegun = Atomic(false)
    /// Set after the last upload, or when its time is up.
    let cancelsRequests = Atomic(false)
  }

  /// The number of requested tasks that may wait.
  static let requestsMax = 32
  /// How long `stop` waits for the last uploads.
  private static let flushTimeout = Duration.seconds(2)

  var now: WallTime { environment.wallTime() }

  /// - Throws: if the key file or the target's settings are invalid. It sends no request.
  public convenience init(
    _ settings: ArchiveSettings, of member: Member, log: @escaping @Sendable (MemberNotice) -> Void
  ) throws {
    try self.init(settings, of: member, in: ArchiveEnvironment(), log: log)
  }

  init(
    _ settings: ArchiveSettings, of member: any ArchiveSource, in environment: ArchiveEnvironment,
    log: @escaping @Sendable (MemberNotice) -> Void
  ) throws {
    let shutdown = Shutdown()
    self.environment = environment
    (self.settings, self.member, self.log, self.shutdown) = (settings, member, log, shutdown)
    _ = try ArchiveKeys(path: settings.keyFile)
    target = try settings.openTarget { shutdown.cancelsRequests.load(ordering: .relaxed) }
    spool = SegmentSpool(path: settings.directory + "/spool", bytesMax: settings.spoolBytes)
    let restorableTime = loadRestorableTime() ?? now
    state.withLock { $0.status.restorableTime = restorableTime }
  }

  public var status: ArchiveStatus { state.withLock { $0.status } }

  /// Starts the threads. Call it only once.
  public func start() throws(MemberError) {
    let bodies: [(String, @Sendable () -> Void)] = [
      ("keelson-archive", runCollector), ("keelson-upload", runUploader),
      ("keelson-backup", runTasks), ("keelson-merge", runUpkeep),
    ]
    for (name, body) in bodies {
      let thread = try MemberThread(name, body)
      threads.withLock { $0.append(thread) }
    }
  }

  /// Signals that the server has created the initial data of a new store, such as the CA. The job waits for this.
  public func noteServerReady() { isServerReady.store(true, ordering: .releasing) }

  /// Queues a task, unless one with the same origin is queued, running or done. If the queue is full, the caller must
  /// submit it again later.
  public func submit(_ task: ArchiveTask) {
    state.withLock { state in
      let known =
        state.requests + state.status.outcomes.map(\.task)
        + [state.status.running].compactMap(\.self)
      let isDone =
        task.kind == .backup && state.status.backups.contains { $0.origin == task.origin }
      if state.status.isListed, !known.contains(task), !isDone,
        state.requests.count < Self.requestsMax
      {
        state.requests.append(task)
      }
    }
    signals.tasks.signal()
  }

  /// Uploads or spools the last changes, cancels a running task, and joins the threads. Call it before the member stops.
  public func stop() {
    let threads = threads.withLock { $0 }
    shutdown.hasBegun.store(true, ordering: .releasing)
    signals.collector.signal()
    threads.first?.join()
    let deadline = ContinuousClock.now + Self.flushTimeout
    signals.uploader.signal()
    while !spool.isEmpty || hasUnrecordedEnd.load(ordering: .acquiring), status.problem == nil,
      ContinuousClock.now < deadline
    {
      signals.collector.wait(.milliseconds(10))
    }
    shutdown.cancelsRequests.store(true, ordering: .releasing)
    for signal in [signals.uploader, signals.tasks, signals.upkeep] { signal.signal() }
    for thread in threads { thread.join() }
    spool.save()
    inspector.withLock { $0 = nil }
  }

  var isStopping: Bool { shutdown.hasBegun.load(ordering: .acquiring) }

  /// The term in which this member is a leader with trustworthy data, or nil.
  var leadingTerm: Term? {
    guard isServerReady.load(ordering: .acquiring) else { return nil }
    guard let localTerm = settings.localTerm else { return member.leadingTerm }
    return localTerm()
  }

  /// The archive for listings, which need no key.
  package var keylessArchive: Archive { archive(with: ArchiveKeys()) }

  /// Returns the archive for reading objects, with a cache in the job's directory.
  package func readableArchive() throws -> Archive {
    var archive = archive(with: try ArchiveKeys(path: settings.keyFile))
    archive.cache = DownloadCache(directory: settings.directory)
    return archive
  }

  func archive(with keys: ArchiveKeys) -> Archive {
    var archive = Archive(target, keys: keys)
    archive.level = member.level
    if environment.isSingleThreaded { archive.parallelism = 1 }
    return archive
  }

  /// The job's own directory.
  var disk: FileTarget { FileTarget(path: settings.directory, mustExist: false) }

  func report(
    _ level: MemberNotice.Level, _ message: String,
    _ details: KeyValuePairs<String, any Sendable> = [:]
  ) {
    // A local archive is expected to have gaps, as after a follower was down.
    let level = settings.isLocal && level == .error ? .warning : level
    log(
      MemberNotice(
        level, message, [.init("target", "\(target)")] + details.map { .init($0, "\($1)") }))
  }
}

extension FutexSignal {
  func wait(_ duration: Duration) { wait(timeoutNanoseconds: duration.saturatingNanoseconds) }
}
