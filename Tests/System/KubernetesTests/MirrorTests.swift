import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite(
  "keelson mirror", .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct MirrorTests {
  @Test("offers only what it has seen, and nothing acts on its copy")
  func basics() async throws { try await runPythonTests("backups/mirroring", ["Basics", "Copy"]) }

  @Test("shares syncs, catches up in rounds, bounds its pages, and logs in again", .release)
  func feed() async throws { try await runPythonTests("backups/mirror_feed", ["Feed"]) }

  @Test("follows renewed certificates, and explains wrong settings")
  func oneProcess() async throws { try await runPythonTests("backups/mirror_feed", ["OneProcess"]) }

  @Test(
    "its chart renders",
    .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
  func chart() async throws { try await runPythonTests("backups/mirror_chart") }

  @Test("the history of an old etcd is complete", .release)
  func oldEtcd() async throws { try await runPythonTests("backups/mirroring", ["OldEtcd"]) }

  @Test("makes the copy equal again after faults of either store", .release)
  func faults() async throws { try await runPythonTests("backups/mirroring", ["Faults"]) }

  @Test(
    "its guide works beside etcd, kube-apiserver and kube-controller-manager", .release,
    .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
  func guide() async throws {
    try await runPythonTests(
      "backups/mirror_guide", environment: TestSettings.isLong ? ["KEELSON_TEST_LONG": "1"] : [:])
  }
}
