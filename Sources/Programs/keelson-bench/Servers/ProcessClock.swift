internal import Glibc
internal import KeelsonPrimitives

/// The CPU time of all threads of a process, including those that have exited.
///
/// Read from the process's CPU clock, `clock_getcpuclockid(3)`: nanoseconds, where /proc/PID/stat
/// counts ticks of 10 ms.
struct ProcessClock: Sendable {
  private let clock: clockid_t

  static let own = ProcessClock(clock: CLOCK_PROCESS_CPUTIME_ID)

  private init(clock: clockid_t) { self.clock = clock }

  /// Opens a process's CPU clock; nil if the process does not exist or its clock is not accessible.
  init?(pid: pid_t) {
    var clock = clockid_t()
    var time = timespec()
    guard pid > 0, unsafe clock_getcpuclockid(pid, &clock) == 0,
      unsafe clock_gettime(clock, &time) == 0
    else { return nil }
    self.clock = clock
  }

  /// The CPU time so far; nil if the process has exited.
  var seconds: Double? { Self.read(clock) }

  /// Seconds of the monotonic clock.
  static var now: Double {
    guard let seconds = read(CLOCK_MONOTONIC) else { fatalError("there is no monotonic clock") }
    return seconds
  }

  private static func read(_ clock: clockid_t) -> Double? {
    var time = timespec()
    guard unsafe clock_gettime(clock, &time) == 0 else { return nil }
    return Double(time.tv_sec) + Double(time.tv_nsec) / 1e9
  }
}
