import KeelsonPrimitives
import KeelsonTestSupport
import NIOCore
import Synchronization
import Testing

@testable import KeelsonHTTPServer
@testable import KeelsonHTTPTransport

private struct StatusFromPath: HTTPHandler {
  func handle(_ request: HTTPRequest, responder: HTTPResponder) {
    responder.respond(status: request.path == "/503" ? 503 : 200, body: Bytes("done".utf8))
  }
}

private let preface =
  Bytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".utf8) + RawClient.frame(4, 0, 0, [])

extension EchoServer {
  fileprivate func rawSocket() throws -> RawSocket {
    guard case .tcp(_, let port) = endpoint else { throw CallStatus(.unknown, "no port") }
    return try RawSocket(port: port)
  }

  fileprivate func connect() async throws -> ClientConnection {
    try await ClientConnection.connect(to: endpoint, configuration: .patient)
  }
}

@Suite("a server that sends its clients away", .serialized)
struct SendingAwayTests {
  private func start(settingsDelay: Double = 0.01) async throws -> EchoServer {
    try await EchoServer.start { configuration in
      configuration.settingsDelaySeconds = settingsDelay
      configuration.http = StatusFromPath()
      configuration.calls.registerUnary("/test.Echo/Refuse") { call, _ in call.finish(.sentAway) }
    }
  }

  @Test("sends GOAWAY, and completes the open calls")
  func goAway() async throws {
    let echo = try await start()
    let client = try await echo.connect()
    let stream = try await client.openStream("/test.Echo/Bidi")
    try await stream.send([1])
    #expect(try await stream.receive() == [1])

    echo.server.sendClientsAway()
    try await waitUntil("GOAWAY") { !client.isOpen }
    try await stream.send([2])
    #expect(try await stream.receive() == [2])
    await client.close()
    await echo.server.shutdown()
  }

  @Test("serves a new connection until it refuses one of its calls")
  func newConnection() async throws {
    let echo = try await start()
    echo.server.sendClientsAway()
    let client = try await echo.connect()
    // A repetition does not disturb the clients that have come since.
    echo.server.sendClientsAway()
    for _ in 0..<2 { #expect(try await client.unary("/test.Echo/Unary", message: [1]) == [1]) }

    await #expect(throws: CallStatus.sentAway) {
      try await client.unary("/test.Echo/Refuse", message: [])
    }
    try await waitUntil("GOAWAY") { !client.isOpen }
    await echo.server.shutdown()
  }

  @Test(
    "holds its SETTINGS back until it takes clients again, except from one that sends a request")
  func settings() async throws {
    let echo = try await start(settingsDelay: 3_600)
    echo.server.sendClientsAway()
    let isConnected = Atomic(false)
    async let waiting: ClientConnection = {
      defer { isConnected.store(true, ordering: .relaxed) }
      return try await echo.connect()
    }()
    let metrics = echo.configuration.metrics
    try await waitUntil("the preface") { metrics.receivedBytes.load(ordering: .relaxed) > 0 }

    let socket = try echo.rawSocket()
    let request = RawClient.request("/200", contentType: "text/plain")
    socket.write(preface + RawClient.frame(1, 5, 1, request))
    #expect(socket.readText(until: "done")?.contains("done") == true)
    let wasConnected = isConnected.load(ordering: .relaxed)
    #expect(!wasConnected)

    echo.server.takeClientsBack()
    let client = try await waiting
    #expect(try await client.unary("/test.Echo/Unary", message: [1]) == [1])
    await client.close()
    await echo.server.shutdown(graceSeconds: 0)
  }

  @Test("closes an HTTP/1.1 connection only after a 503")
  func http1() async throws {
    let echo = try await start()
    let socket = try echo.rawSocket()
    func closes(after path: String) throws -> Bool {
      socket.write("GET \(path) HTTP/1.1\r\nhost: test\r\n\r\n")
      let response = try #require(socket.readText(until: "done"))
      #expect(response.hasSuffix("done"))
      return response.contains("connection: close")
    }
    #expect(try !closes(after: "/503"))
    echo.server.sendClientsAway()
    #expect(try !closes(after: "/200"))
    #expect(try closes(after: "/503"))
    await echo.server.shutdown(graceSeconds: 0)
  }
}

@Suite("the log of connections", .serialized)
struct ConnectionLogTests {
  private final class Lines: Sendable {
    let events = Mutex<[ConnectionEvent]>([])
    let problems = Mutex<[String]>([])
  }

  private func start(_ lines: Lines) async throws -> EchoServer {
    try await EchoServer.start { configuration in
      configuration.onConnectionEvent = { _, event in lines.events.withLock { $0.append(event) } }
      configuration.onConnectionProblem = { line in lines.problems.withLock { $0.append(line) } }
    }
  }

  @Test("says who has closed a connection")
  func reasons() async throws {
    let lines = Lines()
    let echo = try await start(lines)
    let socket = try echo.rawSocket()
    socket.write(preface)
    socket.endWriting()
    try await waitUntil("the first end") { lines.events.withLock { $0.count } == 2 }
    let client = try await echo.connect()
    await echo.server.shutdown()
    await client.close()

    let expected: [ConnectionEvent] = [
      .opened, .closed(reason: "the client closed it"),
      .opened, .closed(reason: "the server asked the client to leave"),
    ]
    #expect(lines.events.withLock { $0 } == expected)
    #expect(lines.problems.withLock { $0 } == [])
  }

  @Test("warns once of a client that exceeds a limit again and again")
  func limit() async throws {
    let lines = Lines()
    let echo = try await start(lines)
    let ping = RawClient.frame(6, 0, 0, Bytes(repeating: 0, count: 8))
    for _ in 0..<2 {
      let socket = try echo.rawSocket()
      socket.write(preface + ping + ping + ping + ping)
      #expect(socket.waitForEnd())
    }
    try await waitUntil("both ends") { lines.events.withLock { $0.count } == 4 }
    await echo.server.shutdown()

    let reason = "the client exceeds a limit of HTTP/2: too_many_pings"
    #expect(lines.events.withLock { $0.last } == .closed(reason: reason))
    #expect(lines.problems.withLock { $0.map { $0.hasSuffix(reason) } } == [true])
  }
}
