import KeelsonPrimitives
import KeelsonTestSupport

/// A reproducible random number generator.
public struct SeededGenerator: RandomNumberGenerator, Sendable {
  public let seed: UInt64
  private var numbers: SplitMix64

  public init(seed: UInt64) {
    self.seed = seed
    numbers = SplitMix64(seed: seed)
  }

  /// Starts at the seed in `KEELSON_TEST_SEED`, or else at the fixed `seed`.
  public static func fromEnvironment(else seed: UInt64 = 1) -> SeededGenerator {
    SeededGenerator(seed: TestSettings.seed ?? seed)
  }

  /// Returns the command that repeats a test with this seed.
  public func replay(_ filter: String) -> String {
    TestSettings.replay(seed: seed, filter: filter)
  }

  public mutating func next() -> UInt64 { numbers.next() }
}
