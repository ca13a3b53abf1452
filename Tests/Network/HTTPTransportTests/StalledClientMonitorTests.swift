import KeelsonMemory
import KeelsonPrimitives
import KeelsonTestSupport
import NIOCore
import NIOEmbedded
import NIOPosix
import Synchronization
import Testing

@testable import KeelsonHTTPServer
@testable import KeelsonHTTPTransport

@Suite("responses that wait for their clients", .serialized)
struct StalledClientMonitorTests {
  /// More than the buffers of two sockets hold.
  private static let response = patternedBytes(count: 16_000_000)

  private struct LargeResponse: HTTPHandler {
    func handle(_ request: HTTPRequest, responder: HTTPResponder) {
      responder.respond(status: 200, headers: [], body: StalledClientMonitorTests.response)
    }
  }

  private static func start(
    _ server: HTTPServer, _ adjust: (inout ServerConfiguration) -> Void = { _ in }
  ) async throws -> RawSocket {
    var configuration = ServerConfiguration()
    configuration.http = LargeResponse()
    adjust(&configuration)
    let address = try await server.bind(
      to: .tcp(host: "127.0.0.1", port: 0), configuration: configuration)
    guard case .tcp(_, let port) = address else { fatalError("\(address) has no port") }
    return try RawSocket(port: port)
  }

  @Test(
    "arrive complete although the server stops, or the connection ends with them",
    arguments: ["keep-alive", "close"])
  func stop(connection: String) async throws {
    let server = HTTPServer()
    let client = try await Self.start(server)
    client.write("GET / HTTP/1.1\r\nHost: a\r\nConnection: \(connection)\r\n\r\n")
    #expect(client.read(count: 10).count == 10)
    async let stopped: Void = server.shutdown(graceSeconds: 30)
    // Longer than the grace period for a client that has received everything.
    try await Task.sleep(for: .milliseconds(400))
    var count = 10
    while case let part = client.read(count: 1_000_000), !part.isEmpty { count += part.count }
    #expect(count > Self.response.count)
    await stopped
  }

  @Test("are abandoned if the client reads nothing and the server buffers too much", .release)
  func stalled() async throws {
    let server = HTTPServer(memory: MemoryBudget(unsentBytesMax: 1_000_000))
    let metrics = TransportMetrics()
    let client = try await Self.start(server) { $0.metrics = metrics }
    client.write("GET / HTTP/1.1\r\nHost: a\r\n\r\n")
    try await waitUntil("the connection to stall", seconds: 60) {
      metrics.stalledConnections.load(ordering: .relaxed) > 0
    }
    #expect(client.read(count: Self.response.count).count < Self.response.count)
    await server.shutdown()
  }

  /// Returns the seconds after which a client that reads a long response at this rate is disconnected; nil if it never
  /// is.
  /// - Parameter period: the seconds between the client's reads.
  private static func endurance(
    bytesPerSecond: Int, period: Int = 1, budget: Int,
    endUnreadStreams: @escaping () -> Bool = { false }
  ) throws -> Int? {
    let loop = EmbeddedEventLoop()
    let channel = EmbeddedChannel(loop: loop)
    try channel.connect(to: SocketAddress(unixDomainSocketPath: "/client")).wait()
    var isOver = false
    let monitor = StalledClientMonitor(channel, budget: MemoryBudget(unsentBytesMax: budget)) {
      isOver = true
    }
    monitor.endUnreadStreams = endUnreadStreams
    monitor.note(sent: 0, waiting: 10_000_000)
    for second in 1...600 {
      let taken = (second - second % period) * bytesPerSecond
      monitor.note(sent: taken, waiting: 10_000_000 - taken)
      loop.advanceTime(by: .seconds(1))
      if isOver { return second }
    }
    return nil
  }

  @Test("are abandoned if the client reads almost nothing, once the server buffers too much")
  func slow() throws {
    let least = TransportLimits.slowClientBytesPerSecond
    #expect(try #require(try Self.endurance(bytesPerSecond: 10, budget: 1_000_000)) == 10)
    #expect(try Self.endurance(bytesPerSecond: least, budget: 1_000_000) == nil)
    #expect(try Self.endurance(bytesPerSecond: 10, budget: 20_000_000) == nil)
  }

  @Test("are kept for a client that pauses, and not for one that has stopped")
  func pauses() throws {
    #expect(try Self.endurance(bytesPerSecond: 10_000, period: 9, budget: 1_000_000) == nil)
    #expect(try Self.endurance(bytesPerSecond: 0, budget: 1_000_000) == 10)
    #expect(try Self.endurance(bytesPerSecond: 0, budget: 20_000_000) == 60)
  }

  @Test("cost a client only their streams, if it reads others")
  func streams() throws {
    #expect(try Self.endurance(bytesPerSecond: 10, budget: 1_000_000) { true } == nil)
    #expect(try Self.endurance(bytesPerSecond: 0, budget: 1_000_000) { true } == 10)
  }

  @Test("are freed when their streams are reset, and the connection stays")
  func reset() {
    var configuration = ServerConfiguration()
    configuration.http = LargeResponse()
    let client = RawClient(configuration)
    let fields = [(":method", "GET"), (":scheme", "http"), (":path", "/"), (":authority", "a")]
    client.send(RawClient.frame(1, 5, 1, RawClient.block(fields)))
    #expect(client.server.bufferedBytes > 0)

    #expect(client.server.resetUnreadStreams())
    client.send([])
    #expect(client.server.bufferedBytes == 0)
    #expect(!client.server.isOver)
    #expect(!client.server.resetUnreadStreams())
  }
}
