import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite(
  "Helm works with the Kubernetes API", .release,
  .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
struct HelmTests {
  @Test("a chart is installed, upgraded, rolled back and uninstalled")
  func releases() async throws {
    let cluster = try await KubernetesCluster()
    let chart = Programs.packageRoot + "/Tests/System/Charts/shop"
    let outcome = try await cluster.python("charts/helm_release.py", [chart])
    #expect(outcome.code == 0, "\(outcome.errors)")
  }
}
