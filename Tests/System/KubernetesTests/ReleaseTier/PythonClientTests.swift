import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

/// The package `kubernetes` of PyPI against a member.
@Suite(
  "Python's client works with the Kubernetes API", .release,
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct PythonClientTests {
  @Test(
    "objects are created, read, updated, listed in pages, watched and deleted",
    arguments: ["libraries/kubernetes_objects.py", "libraries/kubernetes_dynamic.py"])
  func objects(_ script: String) async throws {
    let cluster = try await KubernetesCluster()
    let outcome = try await cluster.python(script)
    #expect(outcome.code == 0, "\(outcome.errors)")
  }

  @Test(
    "an informer misses nothing while the server stops, crashes and compacts its history")
  func informer() async throws {
    let cluster = try await KubernetesCluster()
    let informer = try cluster.startPython("libraries/kubernetes_informer.py")
    defer { informer.kill() }
    /// Waits until the program has written more.
    func goOn() async throws {
      let count = informer.output.count
      #expect(try await informer.wait(seconds: 60) { $0.output.count > count })
    }

    try await goOn()
    for signal in [SIGTERM, SIGKILL] {
      try await cluster.restart(by: signal)
      try await goOn()
    }
    informer.signal(SIGUSR1)
    let wasTold = try await informer.wait(seconds: 60) { $0.output.hasSuffix("everything\n") }
    #expect(wasTold, "\(informer.errors)")

    // The changes made while the program is paused have been compacted when it resumes.
    informer.signal(SIGSTOP)
    try await cluster.restart(by: SIGKILL)
    let names = (0..<7).map { "n\($0)" }
    let deletion = ["delete", "configmap", "--ignore-not-found"] + names
    #expect(try await cluster.kubectl(deletion).code == 0)
    let creation = ["create", "configmap", "late", "-o", "jsonpath={.metadata.resourceVersion}"]
    let revision = try await cluster.kubectl(creation).output
    #expect(try await cluster.control("etcdctl", ["compact", revision]).code == 0)
    informer.signal(SIGCONT)
    informer.signal(SIGUSR1)
    #expect(try await informer.wait(seconds: 60) == 0, "\(informer.errors)")
    #expect(informer.output.hasSuffix("began anew\n"), "\(informer.output)")
  }
}
