import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

/// Each script runs in a network namespace of its own, so a member can reach only its listeners.
@Suite(
  "Members proxy to nodes and extensions",
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)),
  .enabled(if: Network.isAvailable, "needs network namespaces"))
struct ProxyingTests {
  private func runScript(_ name: String) async throws {
    try await runPythonTests("replacement/" + name, wrapper: ["/usr/bin/unshare", "--net"])
  }

  @Test(
    "with scripted backends", arguments: ["proxying"])
  func script(_ name: String) async throws { try await runScript(name) }

  @Test(
    "with older kubelets, extensions and a new cluster", .release,
    arguments: ["translation", "aggregation", "init_cluster"])
  func furtherScripts(_ name: String) async throws { try await runScript(name) }

  @Test(
    "kube-apiserver works as an extension, and gives the same errors", .release,
    .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
  func apiServer() async throws { try await runScript("proxying_peer") }
}
