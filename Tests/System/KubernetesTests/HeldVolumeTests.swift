import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite("Held volumes", .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct HeldVolumeTests {
  @Test("wait for their grace period or for release-volume, and status lists them")
  func commands() async throws { try await runPythonTests("volumes/holding") }

  @Test(
    "keep their data beside kube-controller-manager, on Keelson's API and behind kube-apiserver",
    .release,
    .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
  func data() async throws { try await runPythonTests("volumes/erasing") }
}
