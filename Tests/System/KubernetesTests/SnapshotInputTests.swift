import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite(
  "snapshots of clusters with a past",
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct SnapshotInputTests {
  @Test("all commands accept the same inputs, and name the same causes", .release)
  func inputs() async throws { try await runPythonTests("backups/snapshot_inputs", ["Inputs"]) }

  @Test("a bucket's short listing does not pass for the newest state")
  func listings() async throws { try await runPythonTests("backups/snapshot_inputs", ["Listings"]) }

  @Test(
    "objects in retired versions are served as kube-apiserver serves them", .release,
    .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
  func retiredVersions() async throws { try await runPythonTests("backups/retired_versions") }
}
