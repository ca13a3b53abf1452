import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

/// Runs the scripts in `Tests/System/Python/sharing`, which start their own servers.
@Suite(
  "Teams that share a store",
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct SharingTests {
  @Test("on a member of its own", arguments: ["budgets"])
  func script(_ name: String) async throws { try await runPythonTests("sharing/" + name) }

  @Test("with filtered lists", .release, arguments: ["partial", "visible"])
  func furtherScripts(_ name: String) async throws { try await runPythonTests("sharing/" + name) }

  @Test("at a limit, a write passes by its purpose", .release)
  func limits() async throws {
    try await runPythonTests("sharing/limits", ["Purposes", "Applies", "History"])
  }

  @Test(
    "at a limit, the purpose of a kube-apiserver's write is recognized", .release,
    .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
  func limitsBehindAPIServer() async throws {
    try await runPythonTests("sharing/limits", ["BehindAPIServer"])
  }

  @Test(
    "an informer follows grants and revocations, and gets no hidden byte", .release,
    arguments: TestSettings.seeds(1, long: 2))
  func informer(seed: UInt64) async throws {
    try await runPythonTests(
      "sharing/informer",
      environment: ["SEED": "\(seed)", "ROUNDS": TestSettings.size("12", long: "100")],
      replay: TestSettings.replay(seed: seed, filter: "SharingTests/informer"))
  }

  @Test(
    "whatever one team does, it harms no other team and borrows no right", .release,
    arguments: TestSettings.seeds(1, long: 1),
    TestSettings.size(["adaptive"], long: ["adaptive", "fixed_retention"]))
  func isolation(seed: UInt64, compaction: String) async throws {
    try await runPythonTests(
      "sharing/isolation", ["-k", compaction],
      environment: ["SEED": "\(seed)", "ROUNDS": TestSettings.size("1", long: "4")],
      replay: TestSettings.replay(seed: seed, filter: "SharingTests/isolation"))
  }

  @Test(
    "no writer stops 1,000 nodes or another team, also behind a kube-apiserver", .release,
    .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
  func flood() async throws {
    try await runPythonTests(
      "sharing/flood", TestSettings.size(["Flood.test_member"], long: []),
      environment: ["FACTOR": TestSettings.size("2", long: "10")])
  }
}
