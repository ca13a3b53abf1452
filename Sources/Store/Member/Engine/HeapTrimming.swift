internal import CKeelsonFutex
internal import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
internal import Synchronization

/// Returns freed heap memory to the operating system, because glibc keeps free pages between allocated blocks.
///
/// A trim blocks all allocation: about 5 to 20 ms for 32 MiB, and longer the more was trimmed before. So a shrinking
/// store is trimmed in portions, with long pauses.
final class HeapTrimming: Sendable {
  private let clock: any Clock
  private let schedule: Mutex<TrimmingSchedule>

  init(_ clock: any Clock) {
    self.clock = clock
    schedule = Mutex(TrimmingSchedule(now: clock.now()))
  }

  /// Trims the heap if that is due. Call it with the store's size in memory whenever the store may have shrunk.
  /// - Returns: false if a trim is needed but the last one was too recent. The store then pauses freeing old values, so
  ///   that the next trim stays short.
  @discardableResult
  func look(_ bytes: Int) -> Bool {
    let begin = clock.now()
    let decision = schedule.withLock {
      $0.decide(bytes, now: begin, isMemoryShort: Self.isMemoryShort)
    }
    guard decision == .trim else { return decision == .nothing }
    let before = ResourceLimits.residentBytes
    keelson_heap_trim()
    let end = clock.now()
    let freed = before - ResourceLimits.residentBytes
    schedule.withLock { $0.note(end - begin, freedBytes: freed, at: end) }
    return true
  }

  /// Whether the resident size exceeds three quarters of the memory budget.
  private static var isMemoryShort: Bool {
    ResourceLimits.residentBytes > ResourceLimits.present.budgetBytes / 4 * 3
  }
}

struct TrimmingSchedule {
  enum Decision {
    case nothing
    /// There is memory to trim, but the last trim was too recent.
    case wait
    case trim
  }

  /// The minimum number of freed bytes that is worth a heap trim.
  private static let portionBytes = 16 << 20
  /// The minimum pause between trims, absolute and as a multiple of the last trim's duration.
  private static let pause = Duration.milliseconds(500)
  private static let pausePerDuration: Int64 = 40
  /// The store size above which startup leaves enough freed memory to be worth a heap trim.
  private static let loadedBytes = 128 << 20
  /// The delay between startup and the first heap trim.
  private static let afterStart = Duration.seconds(10)
  /// The interval between checks for memory pressure, because requests can leave free memory behind even if the store
  /// does not shrink. The interval grows if a trim was slow or freed little.
  private static let interval = Duration.seconds(1)
  private static let intervalPerDuration: Int64 = 50
  private static let longestInterval = Duration.seconds(16)

  /// The store's peak size since the last trim.
  private var peakBytes = 0
  private var nextPortion: MonotonicTime
  private var nextCheck: MonotonicTime
  /// When the trim after startup is due. Nil once it is done.
  private var startupTrimTime: MonotonicTime?
  /// The backoff before the next check, after a trim freed less than `portionBytes`.
  private var backoff = Duration.zero

  init(now: MonotonicTime) {
    nextPortion = now
    nextCheck = now + Self.interval
    startupTrimTime = now + Self.afterStart
  }

  mutating func decide(
    _ bytes: Int, now: MonotonicTime, isMemoryShort: @autoclosure () -> Bool = false
  ) -> Decision {
    peakBytes = max(peakBytes, bytes)
    let hasShrunk = peakBytes - bytes >= Self.portionBytes
    var isDue = hasShrunk && now >= nextPortion
    if !isDue, now >= nextCheck {
      if let time = startupTrimTime, now >= time {
        isDue = bytes > Self.loadedBytes
        startupTrimTime = nil
      }
      if !isDue { isDue = isMemoryShort() }
      nextCheck = now + Self.interval
    }
    if !isDue, hasShrunk { isDue = isMemoryShort() }
    if !isDue { return hasShrunk ? .wait : .nothing }
    peakBytes = bytes
    return .trim
  }

  /// Records the duration of a trim and the memory that it freed.
  mutating func note(_ duration: Duration, freedBytes: Int, at end: MonotonicTime) {
    backoff =
      freedBytes >= Self.portionBytes
      ? .zero : min(max(backoff, Self.interval) * 2, Self.longestInterval)
    nextPortion = end + max(Self.pause, duration * Self.pausePerDuration)
    nextCheck = max(nextCheck, end + max(backoff, duration * Self.intervalPerDuration))
  }
}
