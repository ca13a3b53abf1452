import KeelsonMemory
import KeelsonPrimitives
import NIOCore
import NIOEmbedded
import Testing

@testable import KeelsonHTTPServer
@testable import KeelsonHTTPTransport

@Suite("a connection whose client reads everything at once")
struct ServerTimeSliceTests {
  /// The most that one time slice sends: half a mebibyte, plus what one more write gathers.
  private static let sliceBytes = 524_288 + 131_072
  /// The pause between two time slices. A longer one would span several slices.
  private static let pause = TimeAmount.microseconds(20)

  /// A client and its connection, without a socket.
  private final class Peer {
    let loop: EmbeddedEventLoop
    let channel: EmbeddedChannel
    private let client = HTTP2ClientSession(
      configuration: ClientConfiguration(), authority: "test",
      mailbox: EventLoopMailbox(eventLoop: nil))
    private(set) var responses: [Bytes] = []

    init(_ loop: EmbeddedEventLoop, _ mailbox: EventLoopMailbox) throws {
      self.loop = loop
      channel = EmbeddedChannel(loop: loop)
      var configuration = ServerConfiguration()
      configuration.calls = EchoServer.router()
      let acceptor = try ConnectionAcceptor(
        configuration: configuration, mailboxes: [:], registry: ConnectionRegistry(),
        budget: MemoryBudget(capacity: .max))
      let handler = HTTP2ServerHandler(
        channel: channel, acceptor: acceptor, peer: PeerIdentity(remoteAddress: "test"),
        mailbox: mailbox, log: ConnectionLog(channel, acceptor))
      try channel.pipeline.syncOperations.addHandler(handler)
      try channel.connect(to: SocketAddress(ipAddress: "127.0.0.1", port: 1)).wait()
      // Exchanges the SETTINGS of both sides.
      for _ in 0..<2 {
        try send()
        _ = try receive()
      }
    }

    /// Sends messages for the server to echo.
    func sendRequest(_ messages: [Bytes]) {
      for message in messages {
        let call = ClientCall(
          path: "/test.Echo/Unary", headers: [], deadline: nil, maxMessageBytes: 8_388_608,
          onMessage: { self.responses.append($0) }, onEnd: { #expect($0 == .ok) })
        client.start(call)
        client.send(message, on: call)
        client.halfClose(call)
      }
    }

    /// Delivers all of the client's pending bytes to the server, in one piece.
    func send() throws {
      var bytes = ByteBuffer()
      while client.produce(limit: 65_536) { bytes.writeBytes(client.output.readableBytesView) }
      if bytes.readableBytes > 0 { try channel.writeInbound(bytes) }
      loop.run()
    }

    /// Delivers the server's output to the client, and returns its size.
    func receive() throws -> Int {
      var count = 0
      while let bytes = try channel.readOutbound(as: ByteBuffer.self) {
        count += bytes.readableBytes
        Bytes(bytes.readableBytesView).withUnsafeBytes { client.receive($0) }
      }
      return count
    }
  }

  @Test("yields to others after half a mebibyte, and continues in its next time slices")
  func turns() throws {
    let loop = EmbeddedEventLoop()
    let peer = try Peer(loop, EventLoopMailbox(eventLoop: loop))
    let messages = (0..<10).map { Bytes(repeating: $0, count: 200_000) }
    peer.sendRequest(messages)
    var turns: [Int] = []
    while peer.responses.count < messages.count, turns.count < 50 {
      try peer.send()
      turns.append(try peer.receive())
      #expect(turns[turns.count - 1] <= Self.sliceBytes)
      // Nothing more happens until other connections have had their time slice.
      loop.run()
      #expect(try peer.receive() == 0)
      loop.advanceTime(by: Self.pause)
    }
    #expect(Set(peer.responses) == Set(messages))
    #expect(turns.contains { $0 >= 524_288 }, "\(turns)")
    _ = try? peer.channel.finish()
  }

  @Test("waits for the next time slice from the end of the last one, however long that took")
  func pauses() {
    let loop = EmbeddedEventLoop()
    let turns = WriteScheduler(TimeSlicer(loop))
    var taken: [Int] = []
    turns.wait {
      turns.wait { taken.append(2) }
      loop.advanceTime(by: .milliseconds(1))
      taken.append(1)
    }
    loop.advanceTime(by: Self.pause)
    #expect(taken == [1])
    loop.advanceTime(by: .milliseconds(2))
    #expect(taken == [1, 2])
  }

  @Test("is closed in a later time slice than others, however long their teardown takes")
  func closings() {
    let loop = EmbeddedEventLoop()
    let turns = CloseScheduler(TimeSlicer(loop))
    var closed = 0
    for _ in 0..<2 * CloseScheduler.closesPerSlice {
      turns.wait {
        closed += 1
        // NIO tears down a closed connection in a separate task.
        if closed == 1 { loop.execute { loop.advanceTime(by: .milliseconds(1)) } }
      }
    }
    loop.run()
    #expect(closed == CloseScheduler.closesPerSlice)
    loop.advanceTime(by: .milliseconds(2))
    #expect(closed == 2 * CloseScheduler.closesPerSlice)
  }

  @Test("writes in a later time slice than others are closed in, however long that takes")
  func writesBesideClosings() {
    let loop = EmbeddedEventLoop()
    let mailbox = EventLoopMailbox(eventLoop: loop)
    var isWritten = false
    var isWrittenWithClosings: Bool?
    for _ in 0..<CloseScheduler.closesPerSlice { mailbox.closeScheduler.wait {} }
    mailbox.closeScheduler.wait {
      loop.advanceTime(by: .milliseconds(1))
      isWrittenWithClosings = isWritten
    }
    loop.run()
    loop.advanceTime(by: .microseconds(1))
    mailbox.writeScheduler.wait { isWritten = true }
    loop.advanceTime(by: .milliseconds(2))
    #expect(isWrittenWithClosings == false)
    #expect(isWritten)
  }

  @Test(
    "ends its time slice after many small operations, and after fewer if there is much to flush")
  func ending() {
    final class Connection: Flushable {
      func flush() {}
    }
    let mailbox = EventLoopMailbox(eventLoop: EmbeddedEventLoop())
    #expect(!mailbox.isTimeSliceExpired(after: 1_000))
    #expect(mailbox.isTimeSliceExpired(after: 1_024))
    for _ in 0..<100 { mailbox.touch(Connection()) }
    #expect(!mailbox.isTimeSliceExpired(after: 100))
    #expect(mailbox.isTimeSliceExpired(after: 300))
    // Without a loop there is no later time slice.
    #expect(!EventLoopMailbox(eventLoop: nil).isTimeSliceExpired(after: 1_000_000))
  }

  @Test("has a time slice to itself, however many others have much to write")
  func crowd() throws {
    let loop = EmbeddedEventLoop()
    let mailbox = EventLoopMailbox(eventLoop: loop)
    let peers = try (0..<8).map { _ in try Peer(loop, mailbox) }
    let messages = (0..<10).map { Bytes(repeating: $0, count: 200_000) }
    for peer in peers { peer.sendRequest(messages) }
    var turns: [Int] = []
    while peers.contains(where: { $0.responses.count < messages.count }), turns.count < 500 {
      for peer in peers {
        try peer.send()
        _ = try peer.receive()
      }
      loop.advanceTime(by: Self.pause)
      turns.append(try peers.reduce(0) { try $0 + $1.receive() })
      #expect(turns[turns.count - 1] <= Self.sliceBytes)
    }
    #expect(turns.count { $0 >= 131_072 } > peers.count, "\(turns)")
    for peer in peers {
      #expect(Set(peer.responses) == Set(messages))
      _ = try? peer.channel.finish()
    }
  }
}
