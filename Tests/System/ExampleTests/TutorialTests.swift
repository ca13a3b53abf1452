import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite("the guides", .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct TutorialTests {
  /// A block after "`NAME`:" is a file, an `sh` block keeps running in another terminal, and a `console` block is a session.
  @Test("work as they are written", arguments: [("tutorial", 2), ("import", 1), ("validate", 0)])
  func steps(of guide: String, servers: Int) async throws {
    let folder = try TemporaryDirectory()
    let python = URL(filePath: try Programs.peer("python/bin/python3")).deletingLastPathComponent()
      .path
    let environment = [
      "PATH": "\(try searchPath().replacing(":/usr/local/bin", with: ":\(python)"))",
      "HOME": folder.path,
      "TMPDIR": folder.path, "KUBECONFIG": folder.path + "/data/kube/admin.kubeconfig",
      "KEELSON_LISTEN_CLIENT_URLS": "http://127.0.0.1:\(LoopbackPorts.next())",
      "KEELSON_LISTEN_PEER_URLS": "http://127.0.0.1:\(LoopbackPorts.next())",
    ]
    let text = try Documents.text("docs/\(guide).md").replacing(
      ":6443", with: ":\(LoopbackPorts.next())")
    var running: [ChildProcess] = []
    defer { for child in running { child.kill() } }
    var commandCount = 0
    for block in text.matches(of: /(?s)(?:`([\w.]+)`:\n\n)?```(\w+)\n(.*?\n)```/) {
      let body = String(block.3)
      if let name = block.1 {
        try Data(body.utf8).write(to: URL(filePath: "\(folder.path)/\(name)"))
      } else if block.2 == "sh" {
        running.append(
          try ChildProcess(
            "/bin/bash", ["-c", "cd \(folder.path) && exec \(body)"], environment: environment,
            in: folder.path))
        try await running[0].waitUntilReady()
      } else {
        for (command, shown) in Documents.session(body) {
          let outcome = try await run(
            "/bin/bash", ["-c", "exec 2>&1; cd \(folder.path) && \(command)"],
            environment: environment,
            seconds: 120)
          let lines = outcome.output.split(separator: "\n").map(String.init)
          try #require(
            outcome.code == 0 && Documents.matches(shown, lines),
            "$ \(command)\n\(outcome.output)\(running.map(\.errors).joined())")
          commandCount += 1
        }
      }
    }
    #expect(running.count == servers && commandCount > 8)
  }
}
