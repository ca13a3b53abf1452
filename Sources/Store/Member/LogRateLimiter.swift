internal import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
internal import Synchronization

/// A rate limiter for log lines, so that clients cannot flood the log. It counts the suppressed lines.
package final class LogRateLimiter: Sendable {
  private struct State {
    /// The start of the current one-second window.
    var start = MonotonicTime(nanoseconds: 0)
    /// The number of lines logged in the current window.
    var count = 0
    /// The number of lines suppressed since the last logged one.
    var suppressed = 0
  }

  private let clock = LinuxClock()
  private let state = Mutex(State())

  /// The maximum number of log lines per second.
  private static let linesMax = 10

  package init() {}

  /// Requests permission to log one line.
  /// - Returns: the number of lines suppressed since the last logged one, or nil if this one is suppressed too.
  package func take() -> Int? {
    let now = clock.now()
    return state.withLock { state in
      if now - state.start >= .seconds(1) { (state.start, state.count) = (now, 0) }
      guard state.count < Self.linesMax else {
        state.suppressed += 1
        return nil
      }
      state.count += 1
      defer { state.suppressed = 0 }
      return state.suppressed
    }
  }
}
