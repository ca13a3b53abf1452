import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite(
  "upgrades of the Helm chart",
  .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
struct ChartUpgradeTests {
  @Test("a release keeps its certificates")
  func certificates() async throws { try await upgrade("Essentials") }

  @Test(
    "a release keeps its ports and its encryption key, and scales only if members can join",
    .release)
  func others() async throws { try await upgrade("Others") }

  private func upgrade(_ cases: String) async throws {
    // A member stands in for the Kubernetes cluster into which Helm installs.
    let flags = ["--listen-kube-urls", "https://127.0.0.1:\(LoopbackPorts.next())"]
    try await withServer(.keelson, flags: flags) { server in
      let support = Programs.packageRoot + "/Tests/System/"
      let result = try await run(
        try Programs.peer("python/bin/python3"),
        [
          support + "Python/charts/chart_upgrade.py", cases, support + "Charts/keelson-0.7.0.tgz",
          Chart.path,
        ],
        environment: [
          "KUBECONFIG": server.dataDirectory + "/kube/admin.kubeconfig",
          "HOME": server.folder.path, "PYTHONDONTWRITEBYTECODE": "1",
        ], seconds: 600)
      #expect(result.code == 0, "\(result.errors)")
    }
  }
}
