internal import Glibc
public import KeelsonAudit
internal import KeelsonKubernetesRuntime
public import KeelsonMember
internal import KeelsonPrimitives
public import KeelsonTelemetry
internal import Synchronization

/// The audit log of a member.
///
/// A dedicated thread writes it. If the queue is full, events are dropped and counted, so that requests never wait.
/// In blocking mode, a request writes its first event itself, and is rejected if that fails.
public final class AuditLog: Sendable {
  private struct Event: Sendable {
    var record: AuditRecord
    var stage: AuditStage
    var time: Int64
    var byteCount: Int
  }

  private struct State {
    var events: [Event] = []
    /// The approximate size in bytes of the queued events and of the batch that is being written.
    var byteCount = 0
    var isClosed = false
  }

  let policy: AuditPolicy
  private let file: LogFile
  let isBlocking: Bool
  private let log: @Sendable (MemberNotice) -> Void
  private let state = Mutex(State())
  private let wake = FutexSignal()
  private let written = Counter()
  private let lost = Counter()
  private let thread = Mutex<MemberThread?>(nil)
  private let hasEnded = Atomic<Bool>(false)

  /// The approximate size in bytes of one write to the log file.
  private static let batchBytes = 262_144
  /// How long events accumulate before a write, so that a busy server writes rarely.
  private static let batchMicroseconds: UInt32 = 10_000
  /// The minimum interval between warnings about dropped events.
  private static let noticeSeconds = 60
  /// How long shutdown waits for a stalled disk.
  private static let stopTimeoutMilliseconds = 2_000

  /// Creates an audit log. `log` receives warnings about dropped events.
  public init(
    _ policy: AuditPolicy, to file: LogFile, isBlocking: Bool = false,
    log: @escaping @Sendable (MemberNotice) -> Void
  ) {
    self.policy = policy
    self.file = file
    self.isBlocking = isBlocking
    self.log = log
  }

  /// Starts the writer thread. Call it once.
  public func start() throws(MemberError) {
    let started = try MemberThread("keelson-audit") { [self] in run() }
    thread.withLock { $0 = started }
  }

  /// Flushes the queue and drops later events. Call it after the last request has completed.
  public func stop() {
    state.withLock { $0.isClosed = true }
    wake.signal()
    guard let thread = thread.withLock({ $0.take() }) else { return }
    for _ in 0..<Self.stopTimeoutMilliseconds where !hasEnded.load(ordering: .acquiring) {
      usleep(1_000)
    }
    if hasEnded.load(ordering: .acquiring) { thread.join() }
  }

  /// Registers the audit metrics, which stay zero if `log` is nil.
  public static func register(_ log: AuditLog?, in registry: MetricRegistry) {
    registry.computed(
      "apiserver_audit_event_total", help: "Events written to the audit log.", isCounter: true
    ) { Double(log?.written.value ?? 0) }
    registry.computed(
      "apiserver_audit_error_total",
      help:
        "Events that are missing in the audit log, because it was too slow or its disk was full.",
      labels: [("plugin", "log")], isCounter: true
    ) { Double(log?.lost.value ?? 0) }
  }

  /// The current time, in microseconds since 1970.
  static var now: Int64 {
    var stamp = timespec()
    unsafe clock_gettime(CLOCK_REALTIME, &stamp)
    return Int64(stamp.tv_sec) * 1_000_000 + Int64(stamp.tv_nsec) / 1_000
  }

  /// Logs an event that must precede an effect. In blocking mode it is written before this returns, even if the policy omits its stage.
  /// - Returns: false if the request must be rejected.
  func addAhead(_ record: AuditRecord, _ stage: AuditStage = .requestReceived, at time: Int64 = now)
    -> Bool
  {
    guard isBlocking else {
      add(record, stage, at: time)
      return true
    }
    var line: Bytes = []
    record.append(stage, at: time, to: &line)
    let isWritten = file.write(line)
    (isWritten ? written : lost).add()
    if !isWritten { wake.signal() }
    return isWritten
  }

  /// Queues the event for one stage of a request, unless the policy omits that stage. Thread-safe.
  func add(_ record: AuditRecord, _ stage: AuditStage, at time: Int64 = now) {
    if !record.logs(stage) { return }
    let event = Event(record: record, stage: stage, time: time, byteCount: record.byteCount)
    let isAccepted = state.withLock { state in
      if state.isClosed || state.byteCount + event.byteCount > KubernetesLimits.auditQueueBytes {
        return false
      }
      state.byteCount += event.byteCount
      state.events.append(event)
      return true
    }
    if isAccepted { wake.signal() } else { lost.add() }
  }

  /// Waits until half of the queue is free, so that a burst of events makes none get dropped.
  func waitForRoom(until deadline: ContinuousClock.Instant) async {
    while state.withLock({ $0.byteCount }) > KubernetesLimits.auditQueueBytes / 2, .now < deadline {
      try? await Task.sleep(for: .microseconds(Self.batchMicroseconds))
    }
  }

  // MARK: Writing

  private func run() {
    var reported = 0 as Int64
    var reportedAt = nil as ContinuousClock.Instant?
    var isClosed = false
    while !isClosed {
      wake.wait(timeoutNanoseconds: Int64(Self.noticeSeconds) * 1_000_000_000)
      usleep(Self.batchMicroseconds)
      let events: [Event]
      (events, isClosed) = state.withLock { state in
        defer { state.events = [] }
        return (state.events, state.isClosed)
      }
      write(events)
      let (count, now) = (lost.value, ContinuousClock.now)
      if count > reported, reportedAt.map({ now >= $0 + .seconds(Self.noticeSeconds) }) ?? true {
        log(
          MemberNotice(
            .warning, "audit events were dropped: the queue was full, or a write failed",
            [.init("events", "\(count - reported)")]))
        (reported, reportedAt) = (count, now)
      }
    }
    hasEnded.store(true, ordering: .releasing)
  }

  private func write(_ events: [Event]) {
    var lines: Bytes = []
    var (count, byteCount) = (0, 0)
    for (index, event) in events.enumerated() {
      event.record.append(event.stage, at: event.time, to: &lines)
      count += 1
      byteCount += event.byteCount
      if lines.count < Self.batchBytes, index + 1 < events.count { continue }
      (file.write(lines) ? written : lost).add(count)
      state.withLock { $0.byteCount -= byteCount }
      lines.removeAll(keepingCapacity: true)
      (count, byteCount) = (0, 0)
    }
  }
}
