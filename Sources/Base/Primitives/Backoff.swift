/// The delays between retries, which double up to a limit.
package struct Backoff: Sendable {
  private let first: Duration
  private let longest: Duration
  private let hasJitter: Bool
  private var doublings = 0

  /// More would overflow, and no limit is this far from its first delay.
  private static let doublingsMax = 32

  /// - Parameter hasJitter: whether each delay is reduced by up to half at random, so that clients
  ///   do not retry in lockstep. Deterministic modules must not set it.
  package init(from first: Duration, to longest: Duration, hasJitter: Bool = false) {
    self.first = first
    self.longest = longest
    self.hasJitter = hasJitter
  }

  /// Returns a delay, for a caller that counts its attempts itself. Zero gives the first.
  package func delay(_ doublings: Int) -> Duration {
    let delay = min(first * (1 << min(doublings, Self.doublingsMax)), longest)
    return hasJitter ? delay * Double.random(in: 0.5...1) : delay
  }

  package mutating func next() -> Duration {
    defer { doublings += 1 }
    return delay(doublings)
  }

  package mutating func reset() { doublings = 0 }

  /// Jumps to the longest delay, for errors that will not resolve soon.
  package mutating func exhaust() { doublings = Self.doublingsMax }
}
