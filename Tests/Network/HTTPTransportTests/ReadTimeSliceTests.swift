import KeelsonMemory
import KeelsonPrimitives
import KeelsonTestSupport
import NIOCore
import NIOEmbedded
import Synchronization
import Testing

@testable import KeelsonHTTPServer
@testable import KeelsonHTTPTransport

@Suite("Requests that arrive by the thousand")
struct ReadTimeSliceTests {
  /// Each response takes a tenth of a millisecond.
  private final class Pages: HTTPHandler {
    private let loop: EmbeddedEventLoop
    let count = Atomic<Int>(0)

    init(_ loop: EmbeddedEventLoop) { self.loop = loop }

    func handle(_ request: HTTPRequest, responder: HTTPResponder) {
      loop.advanceTime(by: .microseconds(100))
      count.add(1, ordering: .relaxed)
      responder.respond(status: 200)
    }
  }

  /// Responds with a description of the request, at once or later.
  private final class LatePages: HTTPHandler {
    private let loop: EmbeddedEventLoop

    init(_ loop: EmbeddedEventLoop) { self.loop = loop }

    func handle(_ request: HTTPRequest, responder: HTTPResponder) {
      let text = Bytes("<\(request.path) \(request.body.count)>".utf8)
      let response = { responder.respond(status: 200, body: text) }
      if request.path.hasPrefix("/late") {
        loop.scheduleTask(in: .microseconds(50), response)
      } else {
        response()
      }
    }
  }

  /// Returns requests in the usual form, in one that needs the full parser, or over HTTP/2.
  private static func requests(_ count: Int, _ form: String) -> ByteBuffer {
    if form == "GET" || form == "OPTIONS" {
      return ByteBuffer(string: String(repeating: "\(form) / HTTP/1.1\r\n\r\n", count: count))
    }
    var bytes = Bytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".utf8) + RawClient.frame(4, 0, 0, [])
    let block = RawClient.request("/", contentType: "text/plain")
    for number in 0..<count { bytes += RawClient.frame(1, 5, UInt32(2 * number + 1), block) }
    return ByteBuffer(bytes: bytes)
  }

  private static func channel(
    _ loop: EmbeddedEventLoop, _ pages: any HTTPHandler
  ) throws -> EmbeddedChannel {
    var configuration = ServerConfiguration()
    configuration.http = pages
    let acceptor = try ConnectionAcceptor(
      configuration: configuration,
      mailboxes: [ObjectIdentifier(loop): EventLoopMailbox(eventLoop: loop)],
      registry: ConnectionRegistry(), budget: MemoryBudget(capacity: .max))
    let channel = EmbeddedChannel(loop: loop)
    try acceptor.accept(channel).wait()
    try channel.connect(to: SocketAddress(ipAddress: "127.0.0.1", port: 1)).wait()
    return channel
  }

  @Test(
    "get responses in order, whenever and however they arrive",
    arguments: TestSettings.seeds(100, long: 1_000))
  func order(seed: UInt64) throws {
    var random = SplitMix64(seed: seed)
    let loop = EmbeddedEventLoop()
    let channel = try Self.channel(loop, LatePages(loop))
    var text = ""
    var expected = ""
    for number in 0..<30 {
      let path = (Int.random(in: 0..<4, using: &random) == 0 ? "/late" : "/") + "\(number)"
      let length = [0, 5, 3_000].randomElement(using: &random) ?? 0
      let body = String(repeating: "a", count: length)
      // The full parser handles a chunked request, and everything after it.
      text +=
        Int.random(in: 0..<20, using: &random) == 0 && length > 0
        ? "PUT \(path) HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n"
          + "\(String(length, radix: 16))\r\n\(body)\r\n0\r\n\r\n"
        : "PUT \(path) HTTP/1.1\r\nContent-Length: \(length)\r\n\r\n\(body)"
      expected += "<\(path) \(length)>"
    }
    var rest = Bytes(text.utf8)[...]
    while !rest.isEmpty {
      let count = Int.random(in: 1...10_000, using: &random)
      try channel.writeInbound(ByteBuffer(bytes: rest.prefix(count)))
      rest = rest.dropFirst(count)
      if Bool.random(using: &random) { loop.advanceTime(by: .microseconds(100)) }
    }
    loop.advanceTime(by: .milliseconds(100))
    var responses = ""
    while let piece = try channel.readOutbound(as: ByteBuffer.self) {
      responses += String(buffer: piece).drop { $0 != "<" }
    }
    #expect(
      responses == expected,
      "\(TestSettings.replay(seed: seed, filter: "ReadTimeSliceTests/order"))")
    _ = try? channel.finish()
  }

  @Test(
    "get responses in time slices, also if the client has half-closed",
    arguments: ["GET", "OPTIONS", "HTTP/2"])
  func turns(form: String) throws {
    let loop = EmbeddedEventLoop()
    let pages = Pages(loop)
    let channel = try Self.channel(loop, pages)
    let count = 1_000
    try channel.writeInbound(Self.requests(count, form))
    let isHalfClosed = form != "HTTP/2"
    if isHalfClosed { channel.pipeline.fireUserInboundEventTriggered(ChannelEvent.inputClosed) }
    // One millisecond's worth, plus what the parser or the session gets in one piece.
    var responded = pages.count.load(ordering: .relaxed)
    #expect((10...130).contains(responded))
    while responded < count {
      // Nothing more happens until other connections have had their time slice.
      loop.run()
      #expect(pages.count.load(ordering: .relaxed) == responded)
      loop.advanceTime(by: .milliseconds(20))
      let before = responded
      responded = pages.count.load(ordering: .relaxed)
      if responded == before { break }
    }
    #expect(responded == count)
    loop.advanceTime(by: .milliseconds(1))
    #expect(channel.isActive != isHalfClosed)
    _ = try? channel.finish()
  }
}
