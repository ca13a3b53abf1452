import KeelsonPrimitives
import KeelsonTestSupport
import NIOCore
import NIOPosix
import Testing

@testable import KeelsonHTTPServer
@testable import KeelsonHTTPTransport

@Suite("output of a plain socket")
struct SocketWriterTests {
  /// More than the buffers of two sockets hold.
  private static let large = patternedBytes(count: 16_000_000)

  @Test("goes to the socket at once, through NIO while the socket is full, and in order")
  func order() async throws {
    let listener = try await Listener.start()
    let client = try RawSocket(port: listener.port)
    let connection = try await listener.connection()
    #expect(try await connection.write(Bytes("at once;".utf8)) == 0)
    #expect(try await connection.write(Self.large) == 1)
    #expect(try await connection.write(Bytes(";behind it".utf8)) == 2)
    let received = try await readAsync(client, count: Self.large.count + 18)
    #expect(received == Bytes("at once;".utf8) + Self.large + Bytes(";behind it".utf8))
    // NIO learns a little later than the client that everything is written.
    while try await connection.pendingWrites() > 0 { await Task.yield() }
    #expect(try await connection.write(Bytes("at once again".utf8)) == 0)
    #expect(try await readAsync(client, count: 13) == Bytes("at once again".utf8))
    try await listener.stop()
  }

  @Test("is released when the client disconnects, and touches no descriptor afterwards")
  func close() async throws {
    let listener = try await Listener.start()
    var client: RawSocket? = try RawSocket(port: listener.port)
    let connection = try await listener.connection()
    #expect(try await connection.write(Self.large) == 1)
    #expect(client != nil)
    client = nil
    try await connection.channel.closeFuture.get()
    #expect(try await connection.pendingWrites() == 0)
    // This connection probably reuses the descriptor of the closed one.
    let next = try RawSocket(port: listener.port)
    let second = try await listener.connection()
    #expect(try await connection.write(Bytes("to nobody".utf8)) == 0)
    #expect(try await second.write(Bytes("to the second".utf8)) == 0)
    #expect(try await readAsync(next, count: 13) == Bytes("to the second".utf8))
    try await listener.stop()
  }

  @Test("that is pending holds no more memory than it has bytes")
  func memory() async throws {
    let listener = try await Listener.start()
    let client = try RawSocket(port: listener.port)
    let connection = try await listener.connection()
    #expect(try await connection.write(Self.large) == 1)
    #expect(try await connection.isFreeAfterWriting())
    // The client has read nothing.
    withExtendedLifetime(client) {}
    try await listener.stop()
  }

  private func readAsync(_ socket: RawSocket, count: Int) async throws -> Bytes {
    await withCheckedContinuation { continuation in
      NIOThreadPool.singleton.submit { _ in
        continuation.resume(returning: socket.read(count: count))
      }
    }
  }
}

/// A listener that exposes the server side of its connections.
private struct Listener {
  let channel: any Channel
  let arrivals: AsyncStream<ListenerEnd>

  var port: Int { channel.localAddress?.port ?? 0 }

  static func start() async throws -> Listener {
    let (arrivals, source) = AsyncStream.makeStream(of: ListenerEnd.self)
    let channel = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
      .childChannelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          try channel.pipeline.syncOperations.addHandler(ListenerEnd(channel, source))
        }
      }
      .childChannelOption(.socketOption(.so_sndbuf), value: 65_536)
      .bind(host: "127.0.0.1", port: 0).get()
    return Listener(channel: channel, arrivals: arrivals)
  }

  func connection() async throws -> ListenerEnd {
    for await connection in arrivals { return connection }
    throw CancellationError()
  }

  func stop() async throws { try await channel.close() }
}

/// The server side of a connection, which writes on the test's command.
private final class ListenerEnd: ChannelInboundHandler, @unchecked Sendable {
  typealias InboundIn = ByteBuffer

  let channel: any Channel
  private let source: AsyncStream<ListenerEnd>.Continuation
  private let output: SocketWriter
  private var context: ChannelHandlerContext?

  init(_ channel: any Channel, _ source: AsyncStream<ListenerEnd>.Continuation) {
    self.channel = channel
    self.source = source
    output = SocketWriter(channel, isPlain: true)
  }

  func handlerAdded(context: ChannelHandlerContext) { self.context = context }
  func channelActive(context: ChannelHandlerContext) { source.yield(self) }

  /// Writes bytes, and returns the number of writes then pending in NIO.
  func write(_ bytes: Bytes) async throws -> Int {
    try await channel.eventLoop.submit {
      if let context = self.context { self.output.write(ByteBuffer(bytes: bytes), context) }
      return self.output.pendingWrites
    }.get()
  }

  func pendingWrites() async throws -> Int {
    try await channel.eventLoop.submit { self.output.pendingWrites }.get()
  }

  /// Writes a few bytes from a large buffer, and returns whether the buffer can be reused at once.
  func isFreeAfterWriting() async throws -> Bool {
    try await channel.eventLoop.submit {
      guard let context = self.context else { return false }
      var buffer = ByteBuffer(repeating: 0, count: 100_000)
      let start = buffer.withUnsafeReadableBytes { $0.baseAddress }
      buffer.clear()
      buffer.writeString("a little")
      self.output.write(buffer, context)
      // If the storage is still shared, clearing the buffer replaces it.
      buffer.clear()
      buffer.writeString("more")
      return buffer.withUnsafeReadableBytes { $0.baseAddress } == start
    }.get()
  }
}
