import Glibc
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite(
  "Commands for backups, recoveries and keys",
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct BackupReportTests {
  @Test("report only what they have checked", .release)
  func reports() async throws { try await runPythonTests("backups/reports") }

  @Test(
    "have backups by default, and refuse to lose or expose them",
    arguments: ["LocalArchive", "Refusals"])
  func defaults(suite: String) async throws {
    try await runPythonTests("backups/defaults", [suite])
  }

  @Test(
    "give up local backups when the disk fills, and no write", .release,
    .enabled(if: getuid() == 0 && access("/usr/bin/nsenter", X_OK) == 0, "mounting needs root"))
  func fullDisk() async throws { try await runPythonTests("backups/defaults", ["FullDisk"]) }

  @Test("say how far back a history reaches, and why", .release)
  func reach() async throws { try await runPythonTests("backups/reach", ["Sources"]) }

  @Test(
    "keep their history behind a kube-apiserver that compacts", .release,
    .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
  func behindAPIServer() async throws {
    try await runPythonTests("backups/reach", ["BehindAPIServer"])
  }

  @Test("recover the dependents of owners that are overwritten", .release)
  func replacedOwners() async throws { try await runPythonTests("backups/replaced_owners") }

  @Test(
    "recover what a model of the history selects", .release,
    arguments: TestSettings.seeds(1, long: 2))
  func recoveries(seed: UInt64) async throws {
    try await runPythonTests(
      "backups/recovery_model",
      environment: ["SEED": "\(seed)", "ROUNDS": TestSettings.size("8", long: "12")],
      replay: TestSettings.replay(seed: seed, filter: "BackupReportTests/recoveries"))
  }
}
