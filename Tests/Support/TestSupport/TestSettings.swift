import Foundation

/// The environment variables that all tests share. CONTRIBUTING.md describes them.
public enum TestSettings {
  private static func variable(_ name: String) -> String? {
    ProcessInfo.processInfo.environment[name].flatMap { $0.isEmpty ? nil : $0 }
  }

  /// Whether `KEELSON_TEST_LONG` asks for the long campaigns of `make test-long`.
  public static let isLong = variable("KEELSON_TEST_LONG") != nil

  /// The value of `KEELSON_TEST_LONG`, which multiplies the number of seeds in a long run.
  public static let scale: Int =
    variable("KEELSON_TEST_LONG").map { text in
      guard let scale = Int(text), scale > 0 else {
        fatalError("KEELSON_TEST_LONG=\(text) is not a positive number")
      }
      return scale
    } ?? 1

  /// Why a long campaign is skipped.
  public static let longReason = "a long campaign: run `make test-long`"

  /// Chooses a number of rounds, objects or seconds by the level of the run.
  public static func size<Size>(_ quick: Size, long: Size) -> Size { isLong ? long : quick }

  /// The seed in `KEELSON_TEST_SEED`. Without one, every test uses its own fixed seeds.
  public static let seed: UInt64? = variable("KEELSON_TEST_SEED").map { text in
    guard let seed = UInt64(text) else { fatalError("KEELSON_TEST_SEED=\(text) is not a number") }
    return seed
  }

  /// Consecutive seeds from `KEELSON_TEST_SEED` on, or else from `first`.
  public static func seeds(_ quick: Int, long: Int, first: UInt64 = 1) -> [UInt64] {
    (0..<size(quick, long: long * scale)).map { (seed ?? first) &+ UInt64($0) }
  }

  /// The command that runs the tests matching `filter` again, starting at `seed`.
  public static func replay(seed: UInt64, filter: String) -> String {
    "replay with: make \(isLong ? "test-long" : "check") SEED=\(seed) FILTER='\(filter)'"
  }

  /// A folder below `KEELSON_TEST_DATA`, the external test data; nil if that variable is not set.
  public static func dataFolder(_ name: String) -> String? {
    variable("KEELSON_TEST_DATA").map { $0 + "/" + name }
  }

  /// The Python tests that `FILTER` has selected, as `SCRIPT:Class.test_name`; nil if it selects Swift tests.
  private static let pythonTests = variable("KEELSON_TEST_PYTHON")?.split(separator: " ")

  /// Whether `FILTER` has selected Python tests.
  public static var selectsPythonTests: Bool { pythonTests != nil }

  /// Returns the arguments of `unittest` that limit a script to the tests that `FILTER` has selected in it.
  public static func pythonSelection(in script: String) -> [String] {
    (pythonTests ?? []).filter { $0.hasPrefix(script + ":") }.flatMap {
      ["-k", "*." + $0.dropFirst(script.count + 1)]
    }
  }

  /// Why a test that needs external data is skipped.
  public static let dataReason = "KEELSON_TEST_DATA names no folder of external test data"
}
