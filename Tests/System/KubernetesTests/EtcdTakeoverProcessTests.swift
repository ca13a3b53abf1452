import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite(
  "taking over etcd's data directory",
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct EtcdTakeoverProcessTests {
  @Test("three members wait for each other, keep every write, and fence etcd out")
  func basics() async throws { try await runPythonTests("backups/etcd_takeover", ["Basics"]) }

  @Test("a sole member, restores, and the fence of other directories", .release)
  func directories() async throws {
    try await runPythonTests("backups/etcd_takeover", ["Directories"])
  }

  @Test("dead members, learners, and members that join", .release)
  func members() async throws { try await runPythonTests("backups/etcd_takeover", ["Members"]) }

  @Test("kills at seeded moments lose no acknowledged write", .release, arguments: [1, 3])
  func kills(voters: Int) async throws {
    // Each run of the script has a time limit.
    for seed in TestSettings.seeds(1, long: 3) {
      try await runPythonTests(
        "backups/etcd_takeover", ["Kills"],
        environment: [
          "VOTERS": "\(voters)", "KILLS": "\(TestSettings.size(5, long: 10))", "SEED": "\(seed)",
        ],
        replay: TestSettings.replay(seed: seed, filter: "EtcdTakeoverProcessTests/kills"))
    }
  }
}
