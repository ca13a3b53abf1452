import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

/// Runs the scripts in `Tests/System/Python/manifests`, which start their own servers.
@Suite(
  "The workflow for manifests",
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct ManifestWorkflowTests {
  private func runSeeded(_ name: String, _ arguments: [String] = [], seed: UInt64) async throws {
    try await runPythonTests(
      "manifests/" + name, arguments,
      environment: ["SEED": "\(seed)", "ROUNDS": TestSettings.size("12", long: "100")],
      replay: TestSettings.replay(seed: seed, filter: "ManifestWorkflowTests"))
  }

  @Test("keelsonctl validates, compares, applies and rolls back")
  func commands() async throws { try await runPythonTests("manifests/commands") }

  @Test("an apply refuses harms through both APIs")
  func harms() async throws { try await runPythonTests("manifests/harms", ["Applies"]) }

  @Test("recoveries refuse harms, and other servers cause none", .release)
  func harmsElsewhere() async throws {
    try await runPythonTests("manifests/harms", ["Recoveries", "OtherServers"])
  }

  @Test("validate and check-access read whole repositories", .release)
  func repositories() async throws { try await runPythonTests("manifests/repositories") }

  @Test(
    "validate finds a mistake however its file is named", .release,
    arguments: TestSettings.seeds(1, long: 1))
  func repositoriesModel(seed: UInt64) async throws {
    try await runSeeded("repositories_model", seed: seed)
  }

  @Test(
    "validate agrees with flux build and a dry run at kube-apiserver", .release,
    arguments: TestSettings.seeds(1, long: 1))
  func fluxOracle(seed: UInt64) async throws { try await runSeeded("flux_oracle", seed: seed) }

  @Test("members follow a folder")
  func folder() async throws { try await runPythonTests("manifests/folder") }

  @Test("files get the values that kubectl gives them", .release)
  func reading() async throws { try await runPythonTests("manifests/reading") }

  @Test("sets and the folder live with kubectl, Helm and other users", .release)
  func otherWriters() async throws { try await runPythonTests("manifests/other_writers") }

  @Test(
    "kube-controller-manager deletes what a plan predicts, and nothing that is kept", .release,
    arguments: TestSettings.seeds(1, long: 1))
  func controllers(seed: UInt64) async throws { try await runSeeded("controllers", seed: seed) }

  @Test("an apply is planned for its result, and waits for it", .release)
  func results() async throws { try await runPythonTests("manifests/results") }

  @Test("a set goes through installation, upgrade, failure and deletion", .release)
  func releases() async throws { try await runPythonTests("manifests/releases") }

  @Test(
    "hooks, outcomes and CRDs follow a model", .release, arguments: TestSettings.seeds(1, long: 1))
  func releasesModel(seed: UInt64) async throws {
    try await runSeeded("releases_model", seed: seed)
  }

  @Test("a chart's hooks run as with Helm")
  func ownChart() async throws { try await runPythonTests("manifests/helm_oracle", ["OwnChart"]) }

  @Test(
    "public charts with hooks leave the same objects as with Helm", .release,
    .enabled(
      if: TestSettings.dataFolder("charts/hooks").map(FileManager.default.fileExists) == true,
      "\(TestSettings.dataReason)"))
  func publicCharts() async throws {
    let folder = try #require(TestSettings.dataFolder("charts/hooks"))
    let charts = try FileManager.default.contentsOfDirectory(atPath: folder).sorted()
    try #require(!charts.isEmpty)
    for chart in charts {
      try await runPythonTests(
        "manifests/helm_oracle", ["PublicChart"], environment: ["CHART": "\(folder)/\(chart)"])
    }
  }

  @Test("hooks survive their clients, time out, and run for the folder", .release)
  func hooks() async throws { try await runPythonTests("manifests/hooks", ["Hooks", "Folder"]) }

  @Test("a set is read back, with the field and the author of each drift")
  func readingBack() async throws { try await runPythonTests("manifests/hooks", ["ReadingBack"]) }

  @Test("the author of a version gains no right from a rollback", .release)
  func versions() async throws { try await runPythonTests("manifests/versions") }

  @Test(
    "the rules for single objects hold beside webhooks, quotas and other writers", .release,
    arguments: TestSettings.seeds(1, long: 1))
  func rules(seed: UInt64) async throws { try await runSeeded("rules_model", seed: seed) }

  @Test(
    "every object passes RBAC, admission and audit", .release,
    arguments: TestSettings.seeds(1, long: 1))
  func access(seed: UInt64) async throws { try await runSeeded("access", seed: seed) }

  @Test(
    "applies are all or nothing beside other writers and killed leaders", .release,
    arguments: TestSettings.seeds(1, long: 1))
  func model(seed: UInt64) async throws { try await runSeeded("model", ["Model"], seed: seed) }

  @Test("a restore to a time has no part of an apply", .release)
  func restores() async throws { try await runPythonTests("manifests/model", ["Restores"]) }

  @Test("2,000 objects and 16 MiB fit, and too much is refused whole", .release)
  func limits() async throws { try await runPythonTests("manifests/model", ["Limits"]) }
}
