public import KeelsonEnvironment
internal import Synchronization

/// A clock that advances only manually.
public final class SimulatedClock: Clock {
  private struct Times: Sendable {
    var monotonic: MonotonicTime
    var wall: WallTime
  }

  private let times: Mutex<Times>

  /// Creates a clock whose monotonic time is one second and whose wall clock is at 2026-01-01, by default.
  public init(
    now: MonotonicTime = MonotonicTime(nanoseconds: 1_000_000_000),
    wallTime: WallTime = WallTime(nanoseconds: 1_767_225_600_000_000_000)
  ) {
    times = Mutex(Times(monotonic: now, wall: wallTime))
  }

  public func now() -> MonotonicTime { times.withLock { $0.monotonic } }

  public func wallTime() -> WallTime { times.withLock { $0.wall } }

  /// Advances both clocks. `duration` must not be negative.
  public func advance(by duration: Duration) {
    let step = duration.saturatingNanoseconds
    precondition(step >= 0, "time does not go back")
    times.withLock {
      $0.monotonic = $0.monotonic + duration
      $0.wall.nanoseconds &+= step
    }
  }

  /// Steps the wall clock forwards or backwards, without changing the monotonic clock.
  public func jump(by duration: Duration) {
    times.withLock { $0.wall.nanoseconds &+= duration.saturatingNanoseconds }
  }
}
