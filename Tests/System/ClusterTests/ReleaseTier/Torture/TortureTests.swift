import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

/// Random faults and operator changes against real members. CONTRIBUTING.md describes `make torture`.
@Suite("the fault campaign", .release, .serialized)
struct TortureTests {
  /// A campaign ends early after this many failed rounds, because each of them keeps its files.
  private static let failuresMax = 10

  @Test(
    "a round loses no write, and serves whenever a majority with its data is connected",
    .timeLimit(.minutes(15)), arguments: TestSettings.seeds(1, long: 2, first: 15))
  func round(seed: UInt64) async throws {
    _ = try await passes(seed)
  }

  @Test(
    "rounds with consecutive seeds pass for the requested duration",
    .enabled(if: TortureSettings.minutes != nil, "a long campaign: run `make torture`"))
  func campaign() async throws {
    let end = ContinuousClock.now + .seconds(60 * (TortureSettings.minutes ?? 0))
    var seed = TestSettings.seed ?? 1
    var failures = 0
    repeat {
      if try await !passes(seed) { failures += 1 }
      seed &+= 1
    } while ContinuousClock.now < end && failures < Self.failuresMax
  }

  private func passes(_ seed: UInt64) async throws -> Bool {
    let start = ContinuousClock.now
    let round = try await TortureRound(seed: seed)
    var failure: (any Error)?
    do { try await round.run() } catch { failure = error }
    let seconds = (ContinuousClock.now - start).components.seconds
    let result = failure == nil ? "passed" : "FAILED"
    TortureRound.show("seed \(seed) \(result) in \(seconds) s: \(round.summary)")
    guard let failure else { return true }
    Issue.record(
      """
      seed \(seed): \(failure)
      \(TortureSettings.replay(seed: seed))
      steps, logs and data directories: \(try round.keepFiles(failure: failure))
      the last steps:
      \(round.journal.suffix(25).joined(separator: "\n"))
      """)
    return false
  }
}

/// The environment variables that `make torture` sets.
enum TortureSettings {
  private static func variable(_ name: String) -> String? {
    ProcessInfo.processInfo.environment["KEELSON_TORTURE_" + name].flatMap { $0.isEmpty ? nil : $0 }
  }

  /// For how long new rounds start. With 0, one round runs, and prints its steps.
  static let minutes: Double? = variable("MINUTES").map { text in
    guard let minutes = Double(text) else { fatalError("MINUTES=\(text) is not a number") }
    return minutes
  }

  /// The folder of the programs under test, if they are not those of this build.
  static let programs = variable("PROGRAMS")

  /// The folder of an older release's programs, from which some rounds upgrade.
  static let previous = variable("PREVIOUS")

  static func replay(seed: UInt64) -> String {
    "replay with: make torture SEED=\(seed) MINUTES=0" + (programs.map { " PROGRAMS=\($0)" } ?? "")
      + (previous.map { " PREVIOUS=\($0)" } ?? "")
  }
}
