import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite("The command undo", .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct UndoCommandTests {
  @Test("reverses the selected writes through both APIs, and from backups")
  func commands() async throws { try await runPythonTests("review/undoing") }

  @Test("reverses one of the operations that history lists")
  func operations() async throws { try await runPythonTests("review/operations") }

  @Test(
    "lets a team undo with its own rights",
    .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
  func team() async throws { try await runPythonTests("review/team_undo", ["Accidents"]) }

  @Test(
    "writes for a team what its requests could, and shows nothing that it may not read",
    arguments: TestSettings.seeds(1, long: 1))
  func teamModel(seed: UInt64) async throws {
    let environment = ["SEED": "\(seed)", "ROUNDS": TestSettings.isLong ? "40" : "5"]
    try await runPythonTests("review/team_undo", ["Model"], environment: environment)
  }

  @Test("continues into the backups, fails across a gap, and names an earlier timeline", .release)
  func past() async throws { try await runPythonTests("review/finding_the_past") }

  @Test(
    "puts Helm's accidents right beside kube-apiserver, on Keelson and on a mirrored etcd",
    .release,
    .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
  func helm() async throws { try await runPythonTests("backups/undo_helm") }

  @Test(
    "takes back deletions that kube-controller-manager is at, without its restart", .release,
    .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
  func live() async throws { try await runPythonTests("accidents/live_undo", ["Accidents"]) }

  @Test(
    "brings a namespace and its volumes back at any moment of its deletion", .release,
    .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)),
    arguments: TestSettings.seeds(1, long: 1))
  func moments(seed: UInt64) async throws {
    let environment = ["SEED": "\(seed)", "MOMENTS": TestSettings.isLong ? "10" : "3"]
    try await runPythonTests("accidents/live_undo", ["Moments"], environment: environment)
  }
}
