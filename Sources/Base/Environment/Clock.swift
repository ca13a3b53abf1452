/// A time on a monotonic clock, in nanoseconds since an arbitrary start.
///
/// Times from different processes are not comparable.
public struct MonotonicTime: Hashable, Comparable, Sendable {
  public var nanoseconds: UInt64

  @inlinable
  public init(nanoseconds: UInt64) { self.nanoseconds = nanoseconds }

  @inlinable
  public static func < (left: MonotonicTime, right: MonotonicTime) -> Bool {
    left.nanoseconds < right.nanoseconds
  }

  /// Adds a duration, which may be negative. Saturates at both ends of the clock's range.
  @inlinable
  public static func + (time: MonotonicTime, duration: Duration) -> MonotonicTime {
    let step = duration.saturatingNanoseconds
    if step >= 0 {
      let (sum, overflow) = time.nanoseconds.addingReportingOverflow(UInt64(step))
      return MonotonicTime(nanoseconds: overflow ? .max : sum)
    }
    let back = step.magnitude
    return MonotonicTime(nanoseconds: time.nanoseconds < back ? 0 : time.nanoseconds - back)
  }

  /// Adds seconds, treating a negative number as 0. Saturates at the end of the clock's range.
  @inlinable
  public func later(bySeconds seconds: Int64) -> MonotonicTime {
    let (step, isTooFar) = UInt64(max(0, seconds)).multipliedReportingOverflow(by: 1_000_000_000)
    let (sum, overflow) = nanoseconds.addingReportingOverflow(step)
    return MonotonicTime(nanoseconds: isTooFar || overflow ? .max : sum)
  }

  /// Returns the duration between two times, which is negative if `right` is later.
  @inlinable
  public static func - (left: MonotonicTime, right: MonotonicTime) -> Duration {
    let magnitude =
      left > right
      ? left.nanoseconds - right.nanoseconds
      : right.nanoseconds - left.nanoseconds
    let distance = Int64(clamping: magnitude)
    return .nanoseconds(left < right ? -distance : distance)
  }
}

/// A wall clock time, in nanoseconds since the Unix epoch. The wall clock may jump in either direction.
public struct WallTime: Hashable, Comparable, Sendable {
  public var nanoseconds: Int64

  @inlinable
  public init(nanoseconds: Int64) { self.nanoseconds = nanoseconds }

  /// Seconds since the Unix epoch, rounded down.
  @inlinable
  public var seconds: Int64 {
    let (quotient, remainder) = nanoseconds.quotientAndRemainder(dividingBy: 1_000_000_000)
    return remainder < 0 ? quotient - 1 : quotient
  }

  /// Subtracts a duration. Saturates at both ends of the range.
  public func earlier(by duration: Duration) -> WallTime {
    let difference = Int128(nanoseconds) - Int128(duration.saturatingNanoseconds)
    return WallTime(nanoseconds: Int64(clamping: difference))
  }

  @inlinable
  public static func < (left: WallTime, right: WallTime) -> Bool {
    left.nanoseconds < right.nanoseconds
  }
}

/// A thread-safe source of time.
public protocol Clock: AnyObject, Sendable {
  /// Returns the monotonic time, for measurements and timeouts.
  func now() -> MonotonicTime
  /// Returns the wall clock time. Correctness must never depend on it.
  func wallTime() -> WallTime
}

extension Duration {
  /// The duration in nanoseconds, at most about 292 years either way.
  @inlinable
  public var saturatingNanoseconds: Int64 {
    let (seconds, attoseconds) = components
    let (whole, overflow) = seconds.multipliedReportingOverflow(by: 1_000_000_000)
    if overflow { return seconds < 0 ? .min : .max }
    let (sum, carry) = whole.addingReportingOverflow(attoseconds / 1_000_000_000)
    return carry ? (seconds < 0 ? .min : .max) : sum
  }
}
