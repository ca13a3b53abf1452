import Foundation
import KeelsonProcessHarness
import Testing

@Suite(
  "the sessions in the documents",
  .serialized, .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct SessionTests {
  @Test(
    "`make run` stores the samples, prints how to connect to the member, and stops on request")
  func samples() async throws {
    let folder = try TemporaryDirectory()
    let programs = URL(filePath: try Programs.ours("keelson")).deletingLastPathComponent().path
    let endpoint = "unix://\(folder.path)/data/keelson/etcd.sock"
    let kube = "127.0.0.1:\(LoopbackPorts.next())"
    for isFirst in [true, false] {
      let child = try ChildProcess(
        Documents.root + "/scripts/build/run-with-samples", [programs, folder.path + "/data"],
        environment: [
          "KEELSON_KUBE_ENDPOINT": kube,
          "ETCDCTL_ENDPOINTS": "127.0.0.1:1",
          "ETCDCTL_CACERT": "/nowhere", "ETCD_INITIAL_CLUSTER": "other=http://127.0.0.1:1",
        ], in: folder.path)
      defer { child.signal(SIGTERM) }
      let isServing = try await child.wait(seconds: 60) { $0.output.contains("Press Ctrl-C") }
      #expect(isServing, "\(child.output)\(child.errors)")
      #expect(child.output.contains(" created, 0 configured") == isFirst, "\(child.output)")
      #expect(child.output.contains("Keelson serves the Kubernetes API on \(kube)."))
      #expect(child.output.contains("export KEELSONCTL_ENDPOINTS=\(endpoint)\n"))
      let printed = try #require(
        child.output.firstMatch(of: /export PATH=.*\n  export KUBECONFIG=.*\n.*\n.* history .*/))
      let shown = try await run(
        "/bin/bash", ["-ec", String(printed.0)],
        environment: ["PATH": try searchPath(), "HOME": folder.path])
      #expect(shown.code == 0 && shown.output.contains("\nshop "), "\(printed.0)\n\(shown.errors)")
      let etcdctl = try #require(child.output.firstMatch(of: /etcdctl --endpoints .*/))
      let keys = try await run(
        "/bin/bash", ["-c", String(etcdctl.0)], environment: ["PATH": try searchPath()])
      #expect(keys.output.contains("/registry/namespaces/shop\n"), "\(keys)")
      child.signal(SIGTERM)
      #expect(try await child.wait(seconds: 30) == 0)
    }
  }
}
