import Foundation
import KeelsonMemory
import KeelsonPrimitives
import KeelsonTestSupport
import NIOCore
import NIOEmbedded
import Synchronization
import Testing

@testable import KeelsonHTTPServer
@testable import KeelsonHTTPTransport

/// Responds at once, except for `/late`. `/long` is more than the buffers of two sockets hold.
private struct Pages: HTTPHandler {
  static let long = Bytes(repeating: 7, count: 16_000_000)
  static let part = patternedBytes(count: 3_000_000)
  /// How many watches have ended because their clients disconnected.
  static let lost = Atomic<Int>(0)
  /// How many changes watches have written.
  static let changes = Atomic<Int>(0)

  func handle(_ request: HTTPRequest, responder: HTTPResponder) {
    switch request.path {
    case "/late":
      Thread.detachNewThread {
        Thread.sleep(forTimeInterval: 0.5)
        responder.execute { responder.respond(status: 200, body: Bytes("late;".utf8)) }
      }
    case "/long": responder.respond(status: 200, body: Self.long)
    case "/part": responder.respond(status: 200, body: Self.part)
    case "/two": responder.respond(status: 200, body: Bytes(repeating: 7, count: 200_000))
    case "/stream":
      responder.begin(status: 200)
      for text in ["first", "the second piece"] { responder.write(Bytes(text.utf8)) }
      responder.end()
    case "/none":
      responder.respond(status: 204, headers: [("x-why", "gone")], body: Bytes("lost".utf8))
    case "/watch":
      responder.begin(status: 200)
      responder.onCancel = { Self.lost.add(1, ordering: .relaxed) }
    case "/changes":
      responder.begin(status: 200)
      for _ in 0..<100 where responder.isWritable {
        responder.write([7])
        Self.changes.add(1, ordering: .relaxed)
      }
    default: responder.respond(status: 200, body: Bytes("soon;".utf8))
    }
  }
}

/// A socket that accepts all flushed data, but only one unflushed write.
private final class NarrowSocket: ChannelOutboundHandler {
  typealias OutboundIn = ByteBuffer

  private let channel: EmbeddedChannel

  init(_ channel: EmbeddedChannel) { self.channel = channel }

  func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
    channel.isWritable = false
    context.write(data, promise: promise)
  }

  func flush(context: ChannelHandlerContext) {
    context.flush()
    if channel.isWritable { return }
    channel.isWritable = true
    context.fireChannelWritabilityChanged()
  }
}

/// A socket whose client has disconnected, which the next write detects.
private final class DeadSocket: ChannelOutboundHandler {
  typealias OutboundIn = ByteBuffer

  func flush(context: ChannelHandlerContext) { context.close(promise: nil) }
}

@Suite("HTTP/1.1", .serialized)
struct HTTP1ResponseTests {
  private static func port(_ endpoint: Endpoint) -> Int {
    if case .tcp(_, let port) = endpoint { port } else { 0 }
  }

  @Test("thousands of requests pipelined behind a slow one all get responses")
  func pipelined() async throws {
    let echo = try await EchoServer.start { $0.http = Pages() }
    let client = try RawSocket(port: Self.port(echo.endpoint))
    let count = 10_000
    client.write(
      "GET /late HTTP/1.1\r\n\r\n" + String(repeating: "GET / HTTP/1.1\r\n\r\n", count: count)
        + "GET /last HTTP/1.1\r\nConnection: close\r\n\r\n")
    let responses = String(decoding: client.read(count: .max), as: UTF8.self)
    #expect(responses.components(separatedBy: "soon;").count == count + 2)
    await echo.server.shutdown()
  }

  @Test("a malformed request is rejected after the responses to all earlier ones")
  func malformed() async throws {
    let echo = try await EchoServer.start { $0.http = Pages() }
    let client = try RawSocket(port: Self.port(echo.endpoint))
    client.write("GET /late HTTP/1.1\r\n\r\nGET / HTTP/1.1\r\n\r\nwhat?\r\n\r\n")
    // The rest arrives separately, while the first request is still pending.
    try await Task.sleep(for: .milliseconds(100))
    client.write("and more")
    let responses = String(decoding: client.read(count: .max), as: UTF8.self)
    let statuses = responses.components(separatedBy: "HTTP/1.1 ").dropFirst().map { $0.prefix(3) }
    #expect(statuses == ["200", "200", "400"] && responses.contains("late;"), "\(responses)")
    await echo.server.shutdown()
  }

  @Test("a body that is announced as too long is refused before it is sent")
  func announced() async throws {
    let echo = try await EchoServer.start {
      $0.http = Pages()
      $0.maxRequestBytes = 1_000
    }
    let client = try RawSocket(port: Self.port(echo.endpoint))
    client.write("POST / HTTP/1.1\r\nContent-Length: 1001\r\nExpect: 100-continue\r\n\r\n")
    #expect(client.readText()?.hasPrefix("HTTP/1.1 413 ") == true)
    let other = try RawSocket(port: Self.port(echo.endpoint))
    other.write("POST / HTTP/1.1\r\nContent-Length: 1000\r\nExpect: 100-continue\r\n\r\n")
    #expect(other.readText(until: "\r\n\r\n")?.hasPrefix("HTTP/1.1 100 ") == true)
    other.write(String(repeating: "a", count: 1_000))
    #expect(other.readText(until: "soon;") != nil)
    await echo.server.shutdown()
  }

  @Test("a client that has half-closed still gets the rest of a response")
  func halfClosed() async throws {
    let echo = try await EchoServer.start { $0.http = Pages() }
    let client = try RawSocket(port: Self.port(echo.endpoint))
    client.write("GET /long HTTP/1.1\r\n\r\n")
    client.endWriting()
    // The client is slow to read, so the server sees the half-close in the middle of its response.
    try await Task.sleep(for: .milliseconds(100))
    #expect(client.read(count: .max).count > Pages.long.count)
    await echo.server.shutdown()
  }

  @Test("a long body that arrives in small pieces takes little time")
  func pieceByPiece() throws {
    let channel = try Self.channel(EmbeddedEventLoop())
    let piece = ByteBuffer(repeating: 7, count: 500)
    let count = 3_000
    try channel.writeInbound(
      ByteBuffer(string: "POST / HTTP/1.1\r\nContent-Length: \(count * 500)\r\n\r\n"))
    // Copying all earlier data for each piece would take several seconds.
    let seconds = try cpuSeconds {
      for _ in 0..<count { try channel.writeInbound(piece) }
    }
    #expect(seconds < 1)
    #expect(try channel.readOutbound(as: ByteBuffer.self) != nil)
    _ = try? channel.finish()
  }

  /// A connection without a socket.
  private static func channel(_ loop: EmbeddedEventLoop) throws -> EmbeddedChannel {
    let channel = EmbeddedChannel(loop: loop)
    var configuration = ServerConfiguration()
    configuration.http = Pages()
    let acceptor = try ConnectionAcceptor(
      configuration: configuration,
      mailboxes: [ObjectIdentifier(loop): EventLoopMailbox(eventLoop: loop)],
      registry: ConnectionRegistry(), budget: MemoryBudget(capacity: .max))
    try acceptor.accept(channel).wait()
    try channel.connect(to: SocketAddress(ipAddress: "127.0.0.1", port: 1)).wait()
    return channel
  }

  /// Returns the response to a request, as the separate writes that send it.
  private static func pieces(_ request: String) throws -> [String] {
    let channel = try channel(EmbeddedEventLoop())
    try channel.writeInbound(ByteBuffer(string: request + "\r\n\r\n"))
    var pieces: [String] = []
    while let piece = try channel.readOutbound(as: ByteBuffer.self) {
      pieces.append(String(buffer: piece))
    }
    _ = try? channel.finish()
    return pieces
  }

  @Test("a short response is sent in one write, and a stream in one write per chunk")
  func pieces() throws {
    let head = "HTTP/1.1 200 OK\r\n"
    #expect(try Self.pieces("GET / HTTP/1.1") == [head + "content-length: 5\r\n\r\nsoon;"])
    #expect(try Self.pieces("HEAD / HTTP/1.1") == [head + "content-length: 5\r\n\r\n"])
    #expect(
      try Self.pieces("GET / HTTP/1.0\r\nConnection: keep-alive") == [
        "HTTP/1.0 200 OK\r\ncontent-length: 5\r\nconnection: keep-alive\r\n\r\nsoon;"
      ])
    #expect(
      try Self.pieces("GET /none HTTP/1.1") == ["HTTP/1.1 204 No Content\r\nx-why: gone\r\n\r\n"])
    #expect(
      try Self.pieces("GET /stream HTTP/1.1") == [
        head + "transfer-encoding: chunked\r\n\r\n", "5\r\nfirst\r\n",
        "10\r\nthe second piece\r\n", "0\r\n\r\n",
      ])
    #expect(
      try Self.pieces("GET /stream HTTP/1.0") == [
        "HTTP/1.0 200 OK\r\nconnection: close\r\n\r\n", "first", "the second piece",
      ])
  }

  @Test(
    "responses without a body also wait while the client reads nothing",
    arguments: ["HEAD /", "GET /none"])
  func unread(request: String) throws {
    let channel = try Self.channel(EmbeddedEventLoop())
    channel.isWritable = false
    let count = 50
    try channel.writeInbound(
      ByteBuffer(string: String(repeating: "\(request) HTTP/1.1\r\n\r\n", count: count)))
    #expect(try channel.readOutbound(as: ByteBuffer.self) == nil)
    channel.isWritable = true
    channel.pipeline.fireChannelWritabilityChanged()
    var responses = 0
    while try channel.readOutbound(as: ByteBuffer.self) != nil { responses += 1 }
    #expect(responses == count)
    _ = try? channel.finish()
  }

  @Test(
    "a request whose client has disconnected ends, and no later one starts",
    arguments: ["GET", "OPTIONS"])
  func gone(method: String) throws {
    let loop = EmbeddedEventLoop()
    for requests in [["/watch"], ["/watch", "/watch"], ["/", "/watch"]] {
      let channel = try Self.channel(loop)
      try channel.pipeline.syncOperations.addHandler(DeadSocket(), position: .first)
      let before = Pages.lost.load(ordering: .relaxed)
      let text = requests.map { "\(method) \($0) HTTP/1.1\r\n\r\n" }.joined()
      _ = try? channel.writeInbound(ByteBuffer(string: text))
      loop.run()
      let lost = Pages.lost.load(ordering: .relaxed) - before
      #expect(!channel.isActive && lost == (requests[0] == "/watch" ? 1 : 0), "\(requests)")
    }
  }

  @Test(
    "a watch with many pending events stops when its client has disconnected",
    arguments: [true, false])
  func untold(isGone: Bool) throws {
    let channel = try Self.channel(EmbeddedEventLoop())
    if isGone { try channel.pipeline.syncOperations.addHandler(DeadSocket(), position: .first) }
    let before = Pages.changes.load(ordering: .relaxed)
    _ = try? channel.writeInbound(ByteBuffer(string: "GET /changes HTTP/1.1\r\n\r\n"))
    #expect(Pages.changes.load(ordering: .relaxed) - before == (isGone ? 0 : 100))
    _ = try? channel.finish()
  }

  @Test("the last chunk of a response is sent although the socket has no room after it")
  func lastPiece() throws {
    let channel = try Self.channel(EmbeddedEventLoop())
    try channel.pipeline.syncOperations.addHandler(NarrowSocket(channel), position: .first)
    try channel.writeInbound(ByteBuffer(string: "GET /two HTTP/1.1\r\n\r\nGET / HTTP/1.1\r\n\r\n"))
    var received = Bytes()
    while let bytes = try channel.readOutbound(as: ByteBuffer.self) {
      received += Bytes(bytes.readableBytesView)
    }
    #expect(received.count > 200_000 && received.suffix(5) == Bytes("soon;".utf8)[...])
    _ = try? channel.finish()
  }

  @Test("a long response yields to others after half a mebibyte, and arrives complete")
  func turns() throws {
    let loop = EmbeddedEventLoop()
    let channel = try Self.channel(loop)
    try channel.writeInbound(ByteBuffer(string: "GET /part HTTP/1.1\r\n\r\n"))
    var received = Bytes()
    var turns = 0
    while turns < 100 {
      var count = 0
      while let bytes = try channel.readOutbound(as: ByteBuffer.self) {
        count += bytes.readableBytes
        received += Bytes(bytes.readableBytesView)
      }
      if count == 0 { break }
      turns += 1
      #expect(count <= 524_288 + 131_072 + 1_000)
      loop.run()
      #expect(try channel.readOutbound(as: ByteBuffer.self) == nil)
      loop.advanceTime(by: .microseconds(20))
    }
    #expect(turns > 4)
    #expect(received.suffix(Pages.part.count) == Pages.part[...])
    _ = try? channel.finish()
  }

  @Test("a server stops in time although a TLS client reads nothing and sends no close_notify")
  func silentClient() async throws {
    let certificates = try TestCertificates()
    let metrics = TransportMetrics()
    let echo = try await EchoServer.start {
      $0.http = Pages()
      $0.tls = certificates.server(.none)
      $0.metrics = metrics
    }
    let client = Process()
    client.executableURL = URL(filePath: "/usr/bin/env")
    client.arguments = [
      "openssl", "s_client", "-quiet", "-connect", "127.0.0.1:\(Self.port(echo.endpoint))",
    ]
    let (input, output) = (Pipe(), Pipe())
    (client.standardInput, client.standardOutput) = (input, output)
    client.standardError = FileHandle.nullDevice
    try client.run()
    defer { client.terminate() }
    try input.fileHandleForWriting.write(contentsOf: Data("GET /long HTTP/1.1\r\n\r\n".utf8))
    try await waitUntil("the response to start") { metrics.sentBytes.load(ordering: .relaxed) > 0 }
    let time = await ContinuousClock().measure { await echo.server.shutdown(graceSeconds: 0.3) }
    // Waiting for close_notify would take five seconds.
    #expect(time < .seconds(4))
  }
}
