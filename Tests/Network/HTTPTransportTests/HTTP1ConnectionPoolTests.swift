import Foundation
import KeelsonHTTPServer
import KeelsonHTTPTransport
import KeelsonPrimitives
import KeelsonTestSupport
import Synchronization
import Testing

@Suite("Pooled HTTP/1.1 connections")
struct HTTP1ConnectionPoolTests {
  /// Responds with the client's address. Requests for `/late` wait until four of them have arrived.
  private final class Caller: HTTPHandler {
    private let pending = Mutex<[@Sendable () -> Void]>([])

    func handle(_ request: HTTPRequest, responder: HTTPResponder) {
      let address = Bytes(request.peer.remoteAddress.utf8)
      if request.path != "/late" { return responder.respond(status: 200, body: address) }
      let respond: @Sendable () -> Void = {
        responder.execute { responder.respond(status: 200, body: address) }
      }
      let all = pending.withLock { pending in
        pending.append(respond)
        return pending
      }
      if all.count == 4 { for respond in all { respond() } }
    }
  }

  /// Sends a request, and returns the response.
  private static func sendRequest(
    _ connections: HTTP1ConnectionPool, _ endpoint: Endpoint, at path: String = "/",
    trusting trust: ServerTrust? = nil, seconds: Double = 30, isRepeatable: Bool = true
  ) async throws -> String {
    let result = await withCheckedContinuation { continuation in
      var request = HTTP1Request("POST", path)
      request.isRepeatable = isRepeatable
      request.send(
        to: endpoint, trusting: trust, seconds: seconds, limit: 1_000, over: connections
      ) { continuation.resume(returning: $0) }
    }
    return String(decoding: try result.get().body, as: UTF8.self)
  }

  private static func trust(_ certificates: TestCertificates) throws -> ServerTrust {
    try ServerTrust(
      authorities: Bytes(Data(contentsOf: URL(filePath: certificates.path("ca.pem")))))
  }

  @Test("carry one request after the other, each with the trust roots that it was opened with")
  func reuse() async throws {
    let certificates = try TestCertificates()
    let server = try await EchoServer.start {
      $0.http = Caller()
      $0.tls = certificates.server(.none)
    }
    let connections = HTTP1ConnectionPool(countMax: 3, idleSeconds: 3_600)
    let trust = try Self.trust(certificates)
    let first = try await Self.sendRequest(connections, server.endpoint, trusting: trust)
    #expect(try await Self.sendRequest(connections, server.endpoint, trusting: trust) == first)
    #expect(connections.count == 1)
    // The same CA file, read again, may have other content.
    let again = try Self.trust(certificates)
    #expect(try await Self.sendRequest(connections, server.endpoint, trusting: again) != first)
    #expect(connections.count == 2)
    await server.server.shutdown()
  }

  @Test("are as many as concurrent requests, and few stay idle, for a while")
  func bounds() async throws {
    let server = try await EchoServer.start { $0.http = Caller() }
    let connections = HTTP1ConnectionPool(countMax: 2, idleSeconds: 3_600)
    let callers = try await withThrowingTaskGroup(of: String.self) { group in
      for _ in 0..<4 {
        group.addTask { try await Self.sendRequest(connections, server.endpoint, at: "/late") }
      }
      return try await group.reduce(into: Set()) { $0.insert($1) }
    }
    #expect(callers.count == 4)
    #expect(connections.count == 2)
    let hasty = HTTP1ConnectionPool(countMax: 2, idleSeconds: 0.01)
    #expect(try await !Self.sendRequest(hasty, server.endpoint).isEmpty)
    try await waitUntil("the idle connection to close") { hasty.count == 0 }
    await server.server.shutdown()
  }

  @Test("are closed when their request times out, and when the response ends with the connection")
  func ends() async throws {
    let server = try await EchoServer.start { $0.http = Caller() }
    let connections = HTTP1ConnectionPool(countMax: 2, idleSeconds: 3_600)
    await #expect(throws: TransportError.self) {
      try await Self.sendRequest(connections, server.endpoint, at: "/late", seconds: 0.05)
    }
    #expect(connections.count == 0)
    await server.server.shutdown()
    for response in [
      "HTTP/1.1 200 OK\r\n\r\na", "HTTP/1.0 200 OK\r\ncontent-length: 1\r\n\r\na",
      "HTTP/1.1 200 OK\r\nconnection: close\r\ncontent-length: 1\r\n\r\na",
    ] {
      let peer = try ScriptedServer([[response]])
      #expect(try await Self.sendRequest(connections, peer.endpoint) == "a")
      #expect(connections.count == 0, "\(response)")
    }
  }

  @Test("that the server closes are replaced, and the request succeeds")
  func replacement() async throws {
    let response = "HTTP/1.1 200 OK\r\ncontent-length: 1\r\n\r\n"
    // The first connection ends with the second request, as if the server had closed it a moment before.
    let server = try ScriptedServer([[response + "a", ""], [response + "b"]])
    let connections = HTTP1ConnectionPool(countMax: 2, idleSeconds: 3_600)
    #expect(try await Self.sendRequest(connections, server.endpoint) == "a")
    #expect(connections.count == 1)
    #expect(try await Self.sendRequest(connections, server.endpoint) == "b")
    #expect(server.requests == 3)

    // A partial response counts as a response, so the request is not sent again.
    let broken = try ScriptedServer([
      [response + "a", "HTTP/1.1 200 OK\r\ncontent-length: 9\r\n\r\nb"]
    ])
    #expect(try await Self.sendRequest(connections, broken.endpoint) == "a")
    await #expect(throws: TransportError.self) {
      try await Self.sendRequest(connections, broken.endpoint)
    }
    #expect(broken.requests == 2)

    let closing = try ScriptedServer([[response + "a", ""]])
    #expect(try await Self.sendRequest(connections, closing.endpoint) == "a")
    await #expect(throws: TransportError(.closed, "the connection ended without a response")) {
      try await Self.sendRequest(connections, closing.endpoint, isRepeatable: false)
    }
  }

  @Test("buffer no more of a response than the limit allows")
  func room() async throws {
    let server = try ScriptedServer([["HTTP/1.1 200 OK\r\ncontent-length: 3\r\n\r\nabc"]])
    let requested = Atomic<Int>(0)
    var request = HTTP1Request("GET", "/")
    request.room = { count in
      requested.add(count, ordering: .relaxed)
      return false
    }
    let result = await withCheckedContinuation { [request] continuation in
      request.send(to: server.endpoint, trusting: nil, seconds: 30, limit: 9) {
        continuation.resume(returning: $0)
      }
    }
    #expect(result == .failure(TransportError(.closed, "there is no room for the response")))
    #expect(requested.load(ordering: .relaxed) == 3)
  }
}
