internal import Archive
internal import Environment
internal import LinuxEnvironment
public import Member
internal import Primitives
internal import Synchronization

/// Archives the store in a backup target while this member is the leader (ADR 19).
///
/// Three threads do the work, so that none waits for another: one collects changes into segments, one uploads them, and
/// one runs full backups, drills and pruning. The target is the only lasting state, so the next leader continues from
/// what it finds there. No failure stops the member or delays a write.
public final class ArchiveJob: Sendable {
  /// The state that the threads share. It is reset when the leadership changes.
  struct State {
    var status = ArchiveStatus()
    /// The term in which this member is the leader.
    var term: Term?
    /// Where the collector is to continue.
    var resumption: (timeline: TimelineID, position: ArchivePosition)?
    var isCollecting = false
    /// Whether the collector cuts segments without waiting for the upload interval.
    var isFlushing = false
    /// Counts the reasons for a full backup: an empty archive, or a gap. Segments are restorable only when the
    /// last backup has seen them all.
    var baseRequests = (made: 0, served: 0)
    var requests: [ArchiveTask] = []
    var outcomeCount = 0

    var needsBase: Bool { baseRequests.made > baseRequests.served }

    /// Records that everything up to a revision and a time has been uploaded.
    mutating func noteUploaded(_ revision: Revision, _ time: WallTime) {
      guard status.timeline != nil, !needsBase else { return }
      status.restorableRevision = max(status.restorableRevision, revision)
      status.restorableTime = time
    }

    /// Requests a full backup, because newer changes cannot be restored without one.
    mutating func recordGap(_ reason: String) {
      baseRequests.made += 1
      status.counters.gaps += 1
      record(
        ArchiveTask(.backup, .init(schedule: ArchiveSchedule.defaultName)), .gap(reason),
        start: ArchiveJob.now)
    }

    mutating func record(_ task: ArchiveTask, _ result: ArchiveOutcome.Result, start: WallTime) {
      outcomeCount += 1
      status.outcomes =
        status.outcomes.suffix(ArchiveJob.requestsMax) + [
          ArchiveOutcome(
            number: outcomeCount, task: task, result: result, start: start, end: ArchiveJob.now)
        ]
    }
  }

  let settings: ArchiveSettings
  let member: Member
  let target: any BackupTarget
  let spool: SegmentSpool
  let state = Mutex(State())
  let signals = (collector: FutexSignal(), uploader: FutexSignal(), tasks: FutexSignal())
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

  static var now: WallTime { LinuxClock().wallTime() }

  /// - Throws: if the key file or the target's settings are invalid. It sends no request.
  public init(
    _ settings: ArchiveSettings, of member: Member, log: @escaping @Sendable (MemberNotice) -> Void
  ) throws {
    let shutdown = Shutdown()
    (self.settings, self.member, self.log, self.shutdown) = (settings, member, log, shutdown)
    _ = try ArchiveKeys(path: settings.keyFile)
    target = try settings.openTarget { shutdown.cancelsRequests.load(ordering: .relaxed) }
    spool = SegmentSpool(path: settings.directory + "/spool", bytesMax: settings.spoolBytes)
  }

  public var status: ArchiveStatus { state.withLock { $0.status } }

  /// Starts the threads. Call it only once.
  public func start() throws(MemberError) {
    let bodies: [(String, @Sendable () -> Void)] = [
      ("keelson-archive", runCollector), ("keelson-upload", runUploader),
      ("keelson-backup", runTasks),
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
      if state.status.timeline != nil, !known.contains(task), !isDone,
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
    while !spool.isEmpty, status.problem == nil, ContinuousClock.now < deadline {
      signals.collector.wait(.milliseconds(10))
    }
    shutdown.cancelsRequests.store(true, ordering: .releasing)
    for signal in [signals.uploader, signals.tasks] { signal.signal() }
    for thread in threads { thread.join() }
    spool.save()
  }

  var isStopping: Bool { shutdown.hasBegun.load(ordering: .acquiring) }

  /// The term in which this member is a leader with trustworthy data, or nil.
  var leadingTerm: Term? {
    let isReady =
      isServerReady.load(ordering: .acquiring) && member.isReady && !member.isQuarantined
    return isReady && member.isServingLeader ? member.term : nil
  }

  /// Returns the archive with the current contents of the key file.
  func archive() throws -> Archive {
    Archive(target, keys: try ArchiveKeys(path: settings.keyFile))
  }

  func report(
    _ level: MemberNotice.Level, _ message: String,
    _ details: KeyValuePairs<String, any Sendable> = [:]
  ) {
    log(
      MemberNotice(
        level, message, [.init("target", "\(target)")] + details.map { .init($0, "\($1)") }))
  }
}

extension FutexSignal {
  func wait(_ duration: Duration) { wait(timeoutNanoseconds: duration.saturatingNanoseconds) }
}
