import Primitives
import TestSupport

/// Random numbers that a seed repeats.
public struct SeededGenerator: RandomNumberGenerator, Sendable {
  /// What the numbers follow from.
  public let seed: UInt64
  private var numbers: SplitMix64

  /// Begins at a seed.
  public init(seed: UInt64) {
    self.seed = seed
    numbers = SplitMix64(seed: seed)
  }

  /// Starts at the seed in `KEELSON_TEST_SEED`, or else at the fixed `seed`.
  public static func fromEnvironment(else seed: UInt64 = 1) -> SeededGenerator {
    SeededGenerator(seed: TestSettings.seed ?? seed)
  }

  /// How to run a test again with these numbers.
  public func replay(_ filter: String) -> String {
    TestSettings.replay(seed: seed, filter: filter)
  }

  /// The next number.
  public mutating func next() -> UInt64 { numbers.next() }
}
