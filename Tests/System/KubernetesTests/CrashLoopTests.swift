import Foundation
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite(
  "an object that crashes a member",
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)),
  .enabled(if: PlantedBug.isPossible, "release programs have no planted bugs"), .testHooks)
struct CrashLoopTests {
  private static let key = "/registry/serviceaccounts/default/default"

  @Test("while it is loaded is skipped, and lets no request bypass admission or RBAC", .release)
  func loading() async throws { try await runPythonTests("replacement/crashes") }

  @Test("is skipped after a trap and a stack overflow, until the record is removed")
  func skipping() async throws {
    let server = try ServerProcess(
      .keelson, flags: ["--listen-kube-urls", "https://127.0.0.1:\(LoopbackPorts.next())"])
    defer { server.kill() }
    func planting(_ bug: String) -> [String] {
      ["/usr/bin/env", "SWIFT_BACKTRACE=enable=no", "TEST_\(bug)_KEY=\(Self.key)"]
    }
    func kubectl(_ words: String) async throws -> Finished {
      try await run(
        try Programs.peer("bin/kubectl"), words.split(separator: " ").map(String.init),
        environment: [
          "KUBECONFIG": server.dataDirectory + "/kube/admin.kubeconfig", "HOME": server.folder.path,
        ], seconds: 120)
    }
    func hasAccount(in namespace: String) async throws -> Bool {
      try await kubectl("get --raw /api/v1/namespaces/\(namespace)/serviceaccounts/default").code
        == 0
    }
    for bug in ["TRAPPING", "OVERFLOWING"] {
      let process = try server.launch(wrapper: planting(bug))
      process.allowCrash()
      #expect(try await process.wait(seconds: 120) != 0)
    }

    try await server.start(wrapper: planting("TRAPPING"), seconds: 120)
    #expect(
      server.log.split(separator: "\n").contains {
        $0.contains("objects_skipped") && $0.contains(Self.key)
      })
    try await waitUntil("the controllers' other work") { try await hasAccount(in: "kube-system") }
    #expect(try await !hasAccount(in: "default"))
    #expect(try await kubectl("get --raw /readyz").output == "ok")
    #expect(
      try await kubectl("create serviceaccount default --as ann").errors.contains("forbidden"))
    #expect(try await kubectl("create serviceaccount default --dry-run=server").code == 0)

    // A signal from outside is not recorded. The expected lines are also the fixture of format 1.
    server.process?.allowCrash()
    server.process?.signal(SIGABRT)
    try await server.process?.wait(seconds: 120)
    let file = server.dataDirectory + "/kube/crashes"
    let line = "1 \(Version.keelson) \(Self.key)\n"
    #expect(try String(contentsOfFile: file, encoding: .utf8) == line + line)

    try FileManager.default.removeItem(atPath: file)
    try await server.start(seconds: 120)
    #expect(!server.log.contains("objects_skipped"))
    try await waitUntil("the skipped work") { try await hasAccount(in: "default") }
  }
}
