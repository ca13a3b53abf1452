/// A thread-safe source of random numbers.
public protocol Entropy: AnyObject, Sendable {
  func next() -> UInt64
}

extension Entropy {
  /// Returns a uniformly distributed integer in `0..<bound`.
  ///
  /// Multiplies instead of dividing, and draws again in the rare biased case (Lemire, "Fast Random
  /// Integer Generation in an Interval", 2019).
  public func next(below bound: UInt64) -> UInt64 {
    guard bound > 0 else { return 0 }
    let biased = (0 &- bound) % bound
    while true {
      let (high, low) = next().multipliedFullWidth(by: bound)
      if low >= biased { return high }
    }
  }
}
