import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite(
  "The rescue of a dead etcd",
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct RescueTests {
  @Test("keeps etcd's refusals, leaves its input alone, and is named where others meet damage")
  func command() async throws {
    try await runPythonTests("backups/rescuing", ["Command"], environment: ["SEED": "0"])
  }

  @Test(
    "reports each object that random damage has cost, and three members make up for it", .release,
    .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)),
    arguments: ["Damages", "ThreeMembers"], TestSettings.seeds(1, long: 2))
  func damage(_ name: String, seed: UInt64) async throws {
    let environment = [
      "SEED": "\(seed)", "DAMAGES": name == "Damages" ? "100" : "20", "STARTS": "25",
    ]
    try await runPythonTests("backups/rescuing", [name], environment: environment)
  }
}
