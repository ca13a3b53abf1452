import KeelsonMemory
import KeelsonPrimitives
import KeelsonTestSupport
import NIOCore
import NIOEmbedded
import Synchronization
import Testing

@testable import KeelsonHTTPServer
@testable import KeelsonHTTPTransport

@Suite("connections whose clients have disconnected")
struct ServerClosingTests {
  @Test("are closed over several iterations of the event loop, all of them eventually")
  func turns() throws {
    let loop = EmbeddedEventLoop()
    let registry = ConnectionRegistry()
    let acceptor = try ConnectionAcceptor(
      configuration: ServerConfiguration(),
      mailboxes: [ObjectIdentifier(loop): EventLoopMailbox(eventLoop: loop)], registry: registry,
      budget: MemoryBudget(capacity: .max))
    let beginnings = ["", "GET / HTTP/1.1\r\n\r\n", "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"]
    let channels = try (0..<100).map { number in
      let channel = EmbeddedChannel(loop: loop)
      try acceptor.accept(channel).wait()
      try channel.connect(to: SocketAddress(ipAddress: "127.0.0.1", port: 1)).wait()
      try channel.writeInbound(ByteBuffer(string: beginnings[number % beginnings.count]))
      return channel
    }
    for channel in channels {
      channel.pipeline.fireUserInboundEventTriggered(ChannelEvent.inputClosed)
    }
    #expect(registry.count == 100 && channels.allSatisfy(\.isActive))
    loop.run()
    var left = [registry.count]
    while registry.count > 0, left.count < 100 {
      // Nothing more happens until other connections have had their time slice.
      loop.run()
      #expect(registry.count == left.last)
      loop.advanceTime(by: .microseconds(20))
      left.append(registry.count)
    }
    #expect(left == [84, 68, 52, 36, 20, 4, 0])
    #expect(channels.allSatisfy { !$0.isActive })
  }

  @Test("are also closed if they arrive while the server stops", arguments: [false, true])
  func late(isHTTP2: Bool) throws {
    let loop = EmbeddedEventLoop()
    let registry = ConnectionRegistry()
    let mailbox = EventLoopMailbox(eventLoop: loop)
    let acceptor = try ConnectionAcceptor(
      configuration: ServerConfiguration(), mailboxes: [ObjectIdentifier(loop): mailbox],
      registry: registry, budget: MemoryBudget(capacity: .max))
    registry.shutdown()
    let channel = EmbeddedChannel(loop: loop)
    let peer = PeerIdentity(remoteAddress: "test")
    let log = ConnectionLog(channel, acceptor)
    let handler: any ChannelHandler =
      isHTTP2
      ? HTTP2ServerHandler(
        channel: channel, acceptor: acceptor, peer: peer, mailbox: mailbox, log: log)
      : HTTP1ServerHandler(
        channel: channel, acceptor: acceptor, peer: peer, mailbox: mailbox, log: log)
    try channel.connect(to: SocketAddress(ipAddress: "127.0.0.1", port: 1)).wait()
    try channel.pipeline.syncOperations.addHandler(handler)
    #expect(registry.count == 1)
    for _ in 0..<3 { loop.advanceTime(by: .milliseconds(20)) }
    #expect(registry.count == 0 && !channel.isActive)
  }

  @Test("are closed soon, while others are served, under TLS too", arguments: [false, true])
  func sockets(isSecure: Bool) async throws {
    let certificates = isSecure ? try TestCertificates() : nil
    let metrics = TransportMetrics()
    let echo = try await EchoServer.start {
      $0.tls = certificates?.server(.none)
      $0.metrics = metrics
    }
    let configuration = certificates?.client() ?? ClientConfiguration()
    let other = try await ClientConnection.connect(to: echo.endpoint, configuration: configuration)
    var clients: [ClientConnection] = []
    for _ in 0..<50 {
      clients.append(
        try await ClientConnection.connect(to: echo.endpoint, configuration: configuration))
    }
    // A connection closes when its last reference is released.
    clients = []
    while metrics.openConnections.load(ordering: .relaxed) > 1 {
      #expect(try await other.unary("/test.Echo/Unary", message: [1]) == [1])
    }
    #expect(try await other.unary("/test.Echo/Unary", message: [2]) == [2])
    await other.close()
    await echo.server.shutdown()
  }

  @Test("are closed although the client ended TLS without close_notify")
  func killed() async throws {
    let certificates = try TestCertificates()
    let metrics = TransportMetrics()
    let echo = try await EchoServer.start {
      $0.tls = certificates.server(.none)
      $0.metrics = metrics
    }
    try certificates.endClientAbruptly(of: echo.endpoint)
    try await waitUntil("the connection to close") {
      metrics.acceptedConnections.load(ordering: .relaxed) > 0
        && metrics.openConnections.load(ordering: .relaxed) == 0
    }
    await echo.server.shutdown()
  }
}
