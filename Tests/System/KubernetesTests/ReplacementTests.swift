import Foundation
import ProcessHarness
import TestSupport
import Testing

/// Runs the scripts in `Tests/Support/Scripts/replacement`, which start their own servers.
@Suite(
  "Keelson replaces a kube-apiserver",
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct ReplacementTests {
  private static let portCount = 64

  private func runScript(_ name: String, wrapper: [String] = []) async throws {
    let python = try Programs.peer("python/bin/python3")
    let command =
      wrapper + [python, Programs.packageRoot + "/Tests/Support/Scripts/replacement/\(name).py"]
    let folder = try TemporaryDirectory()
    let outcome = try await run(
      command[0], Array(command.dropFirst()),
      environment: [
        "PROGRAMS": URL(filePath: try Programs.ours("keelson")).deletingLastPathComponent().path,
        "PEERS": String(python.dropLast("/python/bin/python3".count)),
        "FIRST_PORT": "\(LoopbackPorts.next(consecutive: Self.portCount))", "TMPDIR": folder.path,
        "HOME": folder.path,
        "PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "PYTHONDONTWRITEBYTECODE": "1",
      ], seconds: 420)
    #expect(outcome.code == 0, "\(outcome.output)\(outcome.errors)")
    withExtendedLifetime(folder) {}
  }

  @Test(
    "with a member, or under the name kube-apiserver",
    arguments: ["credentials", "settings", "clients", "problems", "standalone", "export"])
  func script(_ name: String) async throws { try await runScript(name) }

  @Test(
    "the Service kubernetes lists the ready members",
    .enabled(if: Network.isAvailable, "needs network namespaces"))
  func endpoints() async throws {
    try await runScript("endpoints", wrapper: ["/usr/bin/unshare", "--net"])
  }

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
}
