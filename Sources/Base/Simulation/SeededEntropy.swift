public import KeelsonEnvironment
internal import KeelsonPrimitives
internal import Synchronization

/// A thread-safe seeded pseudorandom generator. Not cryptographically secure.
public final class SeededEntropy: Entropy {
  private let numbers: Mutex<SplitMix64>

  public init(seed: UInt64) { numbers = Mutex(SplitMix64(seed: seed)) }

  public func next() -> UInt64 { numbers.withLock { $0.next() } }
}
