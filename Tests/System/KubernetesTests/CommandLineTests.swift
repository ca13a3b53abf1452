import ProcessHarness
import TestSupport
import Testing

/// Runs the scripts in `Tests/Support/Scripts/commands`, which start their own servers.
@Suite(
  "The commands for objects, and the kubectl plugin",
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct CommandLineTests {
  @Test("each reading command prints the same from each source", .release)
  func sources() async throws { try await runPythonTests("commands/sources") }

  @Test("the plugin follows kubectl, and needs only RBAC")
  func plugin() async throws {
    try await runPythonTests("commands/plugin", ["Conventions", "Rights"])
  }

  @Test(
    "at a kube-apiserver, each command of the plugin works or says why not", .release,
    .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
  func otherServer() async throws { try await runPythonTests("commands/plugin", ["OtherServer"]) }

  @Test("the first hour", .enabled(if: Network.isAvailable, "needs network namespaces"))
  func firstHour() async throws {
    try await runPythonTests("commands/first_hour", wrapper: ["/usr/bin/unshare", "--net"])
  }
}
