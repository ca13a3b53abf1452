import Foundation
import KeelsonProcessHarness
import Testing

@Suite(
  "the sessions in the documents",
  .serialized, .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct SessionTests {
  /// Masks ages, hashes, sizes and addresses, and the widths that they have in a table.
  private static func masked(_ line: String) -> String {
    line.replacing(/\b\d+s$/, with: "AGE")
      .replacing(/\| [0-9a-f]{6,8} \|/, with: "| HASH |")
      .replacing(/\b10\.\d+\.\d+\.\d+\b/, with: "ADDRESS")
      .replacing(/\d+(\.\d+)? [kM]?B/, with: "SIZE")
      .replacing(/-{2,}/, with: "--").replacing(/\ {2,}/, with: " ")
      // etcdutl's key count includes the metadata that a release stores about itself.
      .replacing(/\| (\d+) \| \d+ \| SIZE/) { "| \($0.1) | KEYS | SIZE" }
  }

  private static let kubernetes = "--listen-kube-urls"
  private static let released = "Tests/System/ExampleTests/Released/sessions-0.3.0.txt"

  @Test(
    "a session of 0.3.0's manual produces the output that it showed",
    arguments: [
      ("## README", [kubernetes, "https://127.0.0.1:\(LoopbackPorts.next())"]),
      ("## Snapshots", []),
    ])
  func session(_ heading: String, _ flags: [String]) async throws {
    let steps = Documents.session(try Documents.block(of: Self.released, under: heading))
    #expect(steps.count > 3)
    try await withServer(.keelson, flags: flags) { server in
      try FileManager.default.createSymbolicLink(
        atPath: server.folder.path + "/examples",
        withDestinationPath: Documents.root + "/examples")
      if flags.first == Self.kubernetes {
        // As `make run` does it.
        let stored = try await server.control(
          ["apply", "-f", Documents.root + "/examples/manifests"],
          program: try Programs.ours("keelsonctl"))
        #expect(stored.code == 0, "\(stored.errors)")
      }
      let closed = "127.0.0.1:\(LoopbackPorts.next())"
      for (command, shown) in steps {
        // kubectl and the plugin must work without the etcd port.
        let endpoint = command.hasPrefix("kubectl ") ? closed : server.endpoint
        let response = try await run(
          "/bin/bash", ["-c", "cd \(server.folder.path) && \(command)"],
          environment: [
            "PATH": try searchPath(), "KEELSONCTL_ENDPOINTS": endpoint,
            "ETCDCTL_ENDPOINTS": endpoint, "ETCDCTL_API": "3",
            "KUBECONFIG": server.dataDirectory + "/kube/admin.kubeconfig",
            "HOME": server.folder.path,
          ])
        let got = (response.output + response.errors).split(
          separator: "\n", omittingEmptySubsequences: false
        ).map { Self.masked(String($0)) }
        let lines = Array(got.reversed().drop { $0.isEmpty }.reversed())
        #expect(
          Documents.matches(shown.map(Self.masked), lines),
          "$ \(command)\n\(lines.joined(separator: "\n"))")
      }
    }
  }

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
