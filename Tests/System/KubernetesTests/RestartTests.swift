import Foundation
import KeelsonProcessHarness
import Testing

@Suite(
  "a member serves Kubernetes' clients after a restart",
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct RestartTests {
  /// A member that serves the Kubernetes API at an address of its own.
  private static func server(_ flags: [String] = [], data: String? = nil) throws -> ServerProcess {
    let url = "https://127.0.0.1:\(LoopbackPorts.next())"
    return try ServerProcess(
      .keelson, flags: ["--listen-kube-urls", url] + flags, dataDirectory: data)
  }

  private static func namespaces(_ server: ServerProcess) async throws -> Finished {
    try await run(
      try Programs.peer("bin/kubectl"), ["get", "namespaces", "-o", "name"],
      environment: [
        "KUBECONFIG": server.dataDirectory + "/kube/admin.kubeconfig", "HOME": server.folder.path,
      ], seconds: 60)
  }

  @Test("although the store is full")
  func full() async throws {
    let server = try Self.server(["--quota-backend-bytes", "8000000"])
    defer { server.kill() }
    try await server.start()
    var generator = SeededGenerator(seed: 1)
    let value = (0..<60_000).map { _ in String(generator.next()) }.joined()
    var refusal = ""
    for number in 0..<20 where refusal.isEmpty {
      refusal = try await server.control(["put", "k\(number)"], input: value).errors
    }
    #expect(refusal.contains("database space exceeded"), "\(refusal)")
    try await server.stop()
    try await server.start()
    #expect(try await Self.namespaces(server).output.contains("namespace/default\n"))
  }

  @Test("at another address")
  func address() async throws {
    let first = try Self.server()
    defer { first.kill() }
    try await first.start()
    try await first.stop()
    let second = try Self.server(data: first.dataDirectory)
    defer { second.kill() }
    try await second.start()
    let found = try await Self.namespaces(second)
    #expect(found.output.contains("namespace/default\n"), "\(found.errors)")
  }
}
