internal import KeelsonEnvironment
internal import KeelsonTelemetry
internal import Synchronization

/// The durations of log syncs, measured from the first write of each batch, because direct I/O writes also wait for the
/// disk.
final class SyncDurations: Sendable {
  let histogram = Histogram(firstBoundMicroseconds: 1_000)
  let nanoseconds = Atomic<Int64>(0)
  /// The start of the sync in progress, or 0.
  private let begin = Atomic<UInt64>(0)
  private let end = Atomic<UInt64>(0)
  /// The total duration of the slow syncs since the last fast one.
  private let slowRunNanoseconds = Atomic<Int64>(0)
  /// The most recent slow syncs, ordered by end time.
  private let long = Mutex<[Range<MonotonicTime>]>([])
  private let slowNanoseconds: Int64
  private let log: @Sendable (MemberNotice) -> Void
  private let allowance = LogRateLimiter()

  /// The duration from which a sync is recorded individually.
  private static let longNanoseconds: Int64 = 5_000_000
  /// The maximum number of recorded slow syncs. At 5 ms or more each, a full list covers at least half a second.
  private static let longMax = 128
  /// The duration from which a sync counts towards a slow disk, as for the alert `KeelsonSlowDisk`.
  private static let slowSyncNanosecondsMin: Int64 = 100_000_000
  /// The disk counts as slow once such syncs have taken this long, without a fast one in between.
  private static let slowRunNanosecondsMin: Int64 = 1_000_000_000

  /// - Parameter slowNanoseconds: syncs that take longer are logged.
  init(
    slowNanoseconds: Int64 = .max, _ log: @escaping @Sendable (MemberNotice) -> Void = { _ in }
  ) {
    self.slowNanoseconds = slowNanoseconds
    self.log = log
  }

  var lastEnd: MonotonicTime { MonotonicTime(nanoseconds: end.load(ordering: .relaxed)) }

  /// Records that a batch is being written, unless an earlier write of it has done so. Returns when it began.
  @discardableResult
  func noteBegin(by clock: any Clock) -> MonotonicTime {
    let earlier = begin.load(ordering: .relaxed)
    if earlier > 0 { return MonotonicTime(nanoseconds: earlier) }
    let now = clock.now()
    begin.store(now.nanoseconds, ordering: .relaxed)
    return now
  }

  /// Returns whether the disk counts as slow, by the last syncs and the one in progress.
  func isSlow(at now: MonotonicTime) -> Bool {
    let began = begin.load(ordering: .relaxed)
    let running = began > 0 ? (now - MonotonicTime(nanoseconds: began)).saturatingNanoseconds : 0
    return slowRunNanoseconds.load(ordering: .relaxed) + running >= Self.slowRunNanosecondsMin
  }

  func observe(from begin: MonotonicTime, to end: MonotonicTime) {
    let duration = (end - begin).saturatingNanoseconds
    let earlierRun = slowRunNanoseconds.load(ordering: .relaxed)
    slowRunNanoseconds.store(
      duration > Self.slowSyncNanosecondsMin ? earlierRun + duration : 0, ordering: .relaxed)
    self.begin.store(0, ordering: .relaxed)

    histogram.observe(nanoseconds: duration)
    nanoseconds.wrappingAdd(duration, ordering: .relaxed)
    self.end.store(end.nanoseconds, ordering: .relaxed)
    if duration > slowNanoseconds { logSlowSync(duration) }
    if duration < Self.longNanoseconds { return }
    long.withLock { long in
      if long.count == Self.longMax { long.removeFirst() }
      long.append(begin..<end)
    }
  }

  private func logSlowSync(_ nanoseconds: Int64) {
    guard let suppressed = allowance.take() else { return }
    var details = [MemberNotice.Detail("took-ms", "\(nanoseconds / 1_000_000)")]
    if suppressed > 0 { details.append(.init("others", "\(suppressed)")) }
    log(MemberNotice(.warning, "a sync of the log took long", details))
  }

  /// Returns how much of `time` was spent in the recorded slow syncs. Cost: a lock.
  func longSyncs(during time: Range<MonotonicTime>) -> Duration {
    long.withLock { long in
      long.reduce(.zero) { sum, sync in
        let shared = sync.clamped(to: time)
        return shared.isEmpty ? sum : sum + (shared.upperBound - shared.lowerBound)
      }
    }
  }
}

/// The file system of the write-ahead log. It times the syncs, or skips them with `--unsafe-no-fsync`.
final class TimedLogFileSystem: FileSystem {
  private let base: any FileSystem
  private let clock: any Clock
  private let durations: SyncDurations
  private let syncs: Bool

  init(_ base: any FileSystem, clock: any Clock, durations: SyncDurations, syncs: Bool) {
    self.base = base
    self.clock = clock
    self.durations = durations
    self.syncs = syncs
  }

  func open(_ path: String, _ access: FileAccess) throws(FileError) -> any File {
    LogFile(try base.open(path, access), clock: clock, durations: durations, syncs: syncs)
  }

  func rename(_ path: String, to newPath: String) throws(FileError) {
    try base.rename(path, to: newPath)
  }

  func remove(_ path: String) throws(FileError) { try base.remove(path) }

  func list(_ directory: String) throws(FileError) -> [String] { try base.list(directory) }

  func size(of path: String) throws(FileError) -> Int64 { try base.size(of: path) }

  func createDirectory(_ path: String) throws(FileError) { try base.createDirectory(path) }

  func removeDirectory(_ path: String) throws(FileError) { try base.removeDirectory(path) }

  func synchronizeDirectory(_ path: String) throws(FileError) {
    if syncs { try base.synchronizeDirectory(path) }
  }

  func lock(directory path: String) throws(FileError) -> any DirectoryLock {
    try base.lock(directory: path)
  }
}

/// A file in the log's directory. Only the syncs of batches are timed.
final class LogFile: File {
  private let base: any File
  private let clock: any Clock
  private let durations: SyncDurations
  private let syncs: Bool
  /// Whether this is an active log segment. Clients do not wait for syncs of the directory's other files.
  private let isSegment: Bool

  init(_ base: any File, clock: any Clock, durations: SyncDurations, syncs: Bool) {
    self.base = base
    self.clock = clock
    self.durations = durations
    self.syncs = syncs
    isSegment = base.path.hasSuffix(".wal")
  }

  var path: String { base.path }

  func read(
    into buffer: UnsafeMutableRawBufferPointer, at offset: Int64
  ) throws(FileError) -> Int { unsafe try base.read(into: buffer, at: offset) }

  func write(_ bytes: UnsafeRawBufferPointer, at offset: Int64) throws(FileError) {
    if isSegment, syncs { durations.noteBegin(by: clock) }
    unsafe try base.write(bytes, at: offset)
  }

  func preallocate(_ size: Int64) throws(FileError) { try base.preallocate(size) }

  func truncate(to size: Int64) throws(FileError) { try base.truncate(to: size) }

  func size() throws(FileError) -> Int64 { try base.size() }

  func synchronizeData() throws(FileError) {
    guard syncs else { return }
    guard isSegment else { return try base.synchronizeData() }
    let begin = durations.noteBegin(by: clock)
    try base.synchronizeData()
    durations.observe(from: begin, to: clock.now())
  }
}
