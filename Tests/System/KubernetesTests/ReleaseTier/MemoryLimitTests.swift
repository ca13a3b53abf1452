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
    arguments: [256, 512], TestSettings.seeds(1, long: 1))
  func mix(mebibytes: Int, seed: UInt64) async throws {
    try await runPythonTests(
      "memory/limits", ["Limits.test_mix_in_\(mebibytes)_mebibytes"],
      environment: ["SEED": "\(seed)", "REQUESTS": TestSettings.size("100", long: "200")],
      replay: TestSettings.replay(seed: seed, filter: "MemoryLimitTests/mix"))
  }

  @Test("takes small writes during that mix, although values fill its store")
  func fullStore() async throws {
    try await runPythonTests(
      "memory/limits", ["Limits.test_mix_beside_a_full_store"], environment: ["REQUESTS": "60"])
  }

  @Test(
    "serves values from disk",
    arguments: [
      "concurrent_reads_wait_for_memory", "requests_that_can_never_fit",
      "deletion_returns_values_that_fit_the_budget", "twenty_watches_of_a_deletion",
      "four_watches_of_a_huge_deletion", "gateway_watches_of_a_deletion",
    ])
  func valuesOnDisk(_ name: String) async throws {
    try await runPythonTests("memory/limits", ["ValuesOnDisk.test_" + name])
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
