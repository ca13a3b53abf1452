import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

/// Runs the scripts in `Tests/System/Python/review`, which start their own servers.
@Suite(
  "Access review, sign-in and the console",
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct AccessReviewTests {
  @Test(
    "who-can lists exactly the subjects whose requests succeed", .release,
    arguments: TestSettings.seeds(1, long: 1))
  func whoCan(seed: UInt64) async throws {
    try await runPythonTests(
      "review/who_can",
      environment: ["SEED": "\(seed)", "ROUNDS": TestSettings.size("2", long: "10")],
      replay: TestSettings.replay(seed: seed, filter: "AccessReviewTests/whoCan"))
  }

  @Test(
    "check-access reports exactly the subjects that real requests make cluster-admin", .release,
    arguments: TestSettings.seeds(1, long: 1))
  func closure(seed: UInt64) async throws {
    try await runPythonTests(
      "review/closure",
      environment: ["SEED": "\(seed)", "ROUNDS": "6"],
      replay: TestSettings.replay(seed: seed, filter: "AccessReviewTests/closure"))
  }

  @Test(
    "on a member of its own",
    arguments: ["escalation", "history", "sign_in"])
  func script(_ name: String) async throws { try await runPythonTests("review/" + name) }

  @Test(
    "in further scenarios", .release,
    arguments: [
      "reports", "paths", "hardening", "formats", "admission", "custom_resources", "console_data",
      "authorizers", "revoking", "tenants",
    ])
  func furtherScripts(_ name: String) async throws { try await runPythonTests("review/" + name) }

  @Test("every shown author is right", .release, arguments: TestSettings.seeds(1, long: 1))
  func authors(seed: UInt64) async throws {
    try await runPythonTests(
      "review/authors",
      environment: ["SEED": "\(seed)", "ROUNDS": TestSettings.size("2", long: "10")],
      replay: TestSettings.replay(seed: seed, filter: "AccessReviewTests/authors"))
  }

  @Test("the history shows what people did, from every source", .release)
  func people() async throws { try await runPythonTests("review/people", ["Sources"]) }

  @Test(
    "the history tells Helm from kube-controller-manager", .release,
    .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
  func peopleBesideControllers() async throws {
    try await runPythonTests("review/people", ["RealCluster"])
  }

  @Test("the audit log sees each resource of a request")
  func auditing() async throws { try await runPythonTests("review/auditing") }

  @Test("the tutorial's controller needs exactly its suggested role", .release)
  func suggestedRole() async throws { try await runPythonTests("review/suggestion") }

  @Test(
    "a kube-apiserver finds the same users, and asks its webhooks the same", .release, .long,
    .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
  func sameSignIn() async throws {
    try await runPythonTests("review/sign_in", environment: ["COMPARE": "1"])
    try await runPythonTests("review/hardening", environment: ["COMPARE": "1"])
  }

  @Test(
    "a kube-apiserver's authorizers decide the same", .release,
    .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)),
    arguments: TestSettings.seeds(1, long: 1))
  func sameAuthorizers(seed: UInt64) async throws {
    try await runPythonTests(
      "review/authorizers", environment: ["COMPARE": "1", "SEED": "\(seed)"],
      replay: TestSettings.replay(seed: seed, filter: "AccessReviewTests/sameAuthorizers"))
  }

  private static let needsChromium = ConditionTrait.enabled(
    if: FileManager.default.isExecutableFile(atPath: "/usr/bin/chromedriver"),
    "there is no chromedriver: run `make test-release` on Debian")

  @Test("the console in Chromium", .release, needsChromium)
  func console() async throws { try await runPythonTests("review/console", ["Console", "Keys"]) }

  private static let hasCharts =
    TestSettings.dataFolder("charts").map(FileManager.default.fileExists(atPath:)) == true

  @Test(
    "the console in Chromium, with public charts installed", .release, needsChromium,
    .enabled(if: hasCharts, "KEELSON_TEST_DATA has no folder charts"))
  func consoleWithCharts() async throws {
    let folder = try #require(TestSettings.dataFolder("charts"))
    try await runPythonTests("review/console", ["Charts"], environment: ["CHARTS": folder])
  }
}
