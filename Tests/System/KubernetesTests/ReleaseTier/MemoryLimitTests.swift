import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite(
  "A member in a memory cgroup", .release, .serialized,
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)),
  .enabled(if: getuid() == 0, "only root can make a cgroup"))
struct MemoryLimitTests {
  @Test(
    "survives every kind of request at its limit, and then serves each",
    arguments: [256, 512], TestSettings.seeds(1, long: 5))
  func mix(mebibytes: Int, seed: UInt64) async throws {
    try await runPythonTests(
      "memory/limits", ["Limits.test_mix_in_\(mebibytes)_mebibytes"],
      environment: ["SEED": "\(seed)", "REQUESTS": TestSettings.size("100", long: "400")],
      replay: TestSettings.replay(seed: seed, filter: "MemoryLimitTests/mix"))
  }

  @Test(
    "survives",
    arguments: [
      "forty_paged_lists", "forty_watches_of_large_deletions", "clients_that_pause",
      "clients_that_stop_reading", "undo_of_a_busy_period",
    ])
  func survives(_ name: String) async throws {
    try await runPythonTests("memory/limits", ["Limits.test_" + name])
  }
}
