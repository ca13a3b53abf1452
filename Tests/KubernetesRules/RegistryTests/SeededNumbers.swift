import KeelsonPrimitives
import Synchronization

/// A fixed sequence of random numbers. Copies of a test server share it, so they never repeat a UID.
final class SeededNumbers: Sendable {
  private let generator: Mutex<SplitMix64>

  init(seed: UInt64) { generator = Mutex(SplitMix64(seed: seed)) }

  func next() -> UInt128 { generator.withLock { .random(in: 0 ... .max, using: &$0) } }
}
