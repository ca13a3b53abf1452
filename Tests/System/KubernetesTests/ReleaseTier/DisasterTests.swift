import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite(
  "A cluster that has changed since its first day", .release,
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct DisasterTests {
  private static let previous = variable("KEELSON_PREVIOUS")
  private static let minutes = Double(variable("KEELSON_TORTURE_MINUTES"))

  @Test("comes back, or a command says what it lacks")
  func disasters() async throws { try await runPythonTests("backups/disasters") }

  @Test(
    "comes back after a random history",
    .enabled(
      if: TestSettings.isLong || TestSettings.seed != nil,
      Comment(rawValue: TestSettings.longReason)))
  func ageing() async throws {
    for seed in TestSettings.seeds(1, long: 2) {
      try await runPythonTests(
        "backups/ageing", environment: ["SEED": "\(seed)", "PREVIOUS": Self.previous],
        replay: TestSettings.replay(seed: seed, filter: "DisasterTests/ageing"))
    }
  }

  @Test(
    "comes back after histories with consecutive seeds, for the requested duration",
    .enabled(if: minutes != nil, "a long campaign: run `make torture`"))
  func campaign() async throws {
    var environment = [
      "PREVIOUS": Self.previous, "PROGRAMS": Self.variable("KEELSON_TORTURE_PROGRAMS"),
    ].filter { !$0.value.isEmpty }
    let end = ContinuousClock.now + .seconds(60 * (Self.minutes ?? 0))
    var seed = TestSettings.seed ?? 1
    repeat {
      environment["SEED"] = "\(seed)"
      let settings = environment.map { "\($0)=\($1)" }.sorted().joined(separator: " ")
      print("aged round: \(settings)")
      try await runPythonTests(
        "backups/ageing", environment: environment,
        replay: "replay with: make torture MINUTES=0 \(settings)")
      seed &+= 1
    } while ContinuousClock.now < end
  }

  private static func variable(_ name: String) -> String {
    ProcessInfo.processInfo.environment[name] ?? ""
  }
}
