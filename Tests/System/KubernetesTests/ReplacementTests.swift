import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

/// Runs the scripts in `Tests/System/Python/replacement`, which start their own servers.
@Suite(
  "Keelson replaces a kube-apiserver",
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct ReplacementTests {
  private func runScript(_ name: String, wrapper: [String] = []) async throws {
    try await runPythonTests("replacement/" + name, wrapper: wrapper)
  }

  @Test(
    "with a member, or under the name kube-apiserver",
    arguments: ["standalone", "export"])
  func script(_ name: String) async throws { try await runScript(name) }

  @Test(
    "with further clients and settings", .release,
    arguments: [
      "credentials", "settings", "clients", "problems", "shortcuts", "operators", "signer",
    ])
  func furtherScripts(_ name: String) async throws { try await runScript(name) }

  @Test(
    "the Service kubernetes lists the ready members", .release,
    .enabled(if: Network.isAvailable, "needs network namespaces"))
  func endpoints() async throws {
    try await runScript("endpoints", wrapper: ["/usr/bin/unshare", "--net"])
  }

  @Test(
    "a member inherits objects without defaults, a retired role, and kube-apiserver's flags",
    .release)
  func inheritance() async throws { try await runScript("inheritance") }

  @Test(
    "a cluster moves from etcd and kube-apiserver to Keelson, and back", .release,
    .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
  func takeover() async throws { try await runScript("takeover") }

  @Test(
    "keelsonctl works behind a kube-apiserver that encrypts, and has another prefix", .release,
    .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
  func prefix() async throws { try await runScript("prefix") }

  @Test(
    "CSRs have one signer, and a CA rotation waits for the pods' bundles", .release,
    .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
  func signing() async throws { try await runScript("signing") }

  @Test(
    "pod certificate requests and migrations get the verdicts of their alpha versions", .release,
    .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
  func alphaKinds() async throws { try await runScript("alpha_kinds") }
}
