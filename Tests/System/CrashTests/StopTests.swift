import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonProcessHarness
import KeelsonTestSupport
import SwiftProtobuf
import Testing

@Suite("A server that gets a termination signal")
struct StopTests {
  @Test("shuts down gracefully at any log level", arguments: ["info", "error"])
  func logLevels(level: String) async throws {
    let server = try ServerProcess(.keelson, flags: ["--log-level", level])
    defer { server.kill() }
    let control = try Programs.ours("keelsonctl")
    for command in [["put", "a", "1"], ["get", "a"]] {
      let child = try server.launch()
      // The readiness line may not be logged.
      try await eventually("the server to listen") {
        try? await WireClient(port: server.clientPort)
      }
      let done = try await server.control(["--command-timeout=30s"] + command, program: control)
      #expect(done.code == 0 && done.output == (command[0] == "put" ? "OK\n" : "a\n1\n"))
      child.signal(SIGTERM)
      #expect(try await child.wait(seconds: 30) == 0)
    }
  }

  @Test("sends GOAWAY while it still serves, and completes the write that it has accepted")
  func goAwayComesFirst() async throws {
    let server = try ServerProcess(.keelson)
    defer { server.kill() }
    try await server.start()
    let child = try #require(server.process)

    let client = try await WireClient(port: server.clientPort)
    let put = try await client.stream("KV/Put")
    // The response to a later call on the same connection shows that the server has accepted the first.
    let earlier = try await client.put("earlier", "1")

    child.signal(SIGTERM)
    try await waitUntil("GOAWAY") { !client.connection.isOpen }

    let request = Etcdserverpb_PutRequest.with { $0.key = Data("last".utf8) }
    try await put.send(try request.serializedBytes())
    put.halfClose()
    let message = try #require(try await put.receive())
    let response = try Etcdserverpb_PutResponse(serializedBytes: message)
    #expect(response.header.revision == earlier.header.revision + 1)
    #expect(try await child.wait(seconds: 30) == 0)
  }

  /// Wrappers send a second signal when they forward one that the whole process group received.
  @Test("exits at once after a second signal, without a crash")
  func twice() async throws {
    for _ in 0..<5 {
      let server = try ServerProcess(.keelson)
      defer { server.kill() }
      try await server.start()
      let child = try #require(server.process)
      for _ in 0..<2 { child.signal(SIGTERM) }
      let code = try await child.wait(seconds: 30)
      #expect(code == 0 || code == 1, "\(server.log)")
    }
  }
}
