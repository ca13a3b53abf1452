import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

/// Runs the scripts in `Tests/System/Python/guides`.
@Suite(
  "The manual", .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
struct ManualTests {
  private static let rewrite = ProcessInfo.processInfo.environment.filter {
    $0.key == "KEELSON_REWRITE"
  }

  @Test(
    "each guide works as it is written, and prints what it shows",
    .enabled(if: Network.isAvailable, "needs network namespaces"),
    .enabled(if: (try? Programs.peer("minio/bin/minio")) != nil, "there is no MinIO"),
    arguments: ["start", "manifests", "control_plane", "access", "operate", "develop", "errors"])
  func guides(_ name: String) async throws {
    try await runPythonTests("guides/" + name, environment: Self.rewrite)
  }

  @Test("every guide has a test, and the generated pages match the code")
  func contents() async throws {
    try await runPythonTests("guides/contents", environment: Self.rewrite)
  }
}
