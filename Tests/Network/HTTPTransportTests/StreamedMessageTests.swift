import KeelsonPrimitives
import NIOCore
import Testing

@testable import KeelsonHTTPServer
@testable import KeelsonHTTPTransport

/// A message of numbered bytes, which counts how many were requested.
private final class NumberedBytes: StreamedMessage, @unchecked Sendable {
  let count: Int
  private(set) var read = 0

  init(count: Int) { self.count = count }

  func read(into writer: inout MessageWriter) {
    while writer.remaining > 0 {
      writer.append(Self.byte(read))
      read += 1
    }
  }

  static func byte(_ position: Int) -> UInt8 {
    UInt8(truncatingIfNeeded: position &* 31 &+ position >> 8)
  }

  static func whole(_ count: Int) -> Bytes { (0..<count).map(byte) }
}

/// The message that the server sends.
private final class Sender: @unchecked Sendable {
  weak var source: NumberedBytes?
  private let make: () -> NumberedBytes

  init(_ make: @escaping @autoclosure () -> NumberedBytes) { self.make = make }

  func pair(client: ClientConfiguration = ClientConfiguration()) -> SessionPair {
    var configuration = ServerConfiguration()
    configuration.calls.registerUnary("/test.Pieces/Get") { call, _ in
      let source = self.make()
      self.source = source
      call.finish(source)
    }
    return SessionPair(server: configuration, client: client)
  }
}

/// A message that claims a length above the maximum.
private final class Endless: StreamedMessage {
  let count = ProtocolLimits.responseBytes + 1
  func read(into writer: inout MessageWriter) {}
}

@Suite("a message that is generated while it is sent")
struct StreamedMessageTests {
  @Test(
    "arrives unchanged, whatever its length",
    arguments: [0, 1, 4, 5, 16_379, 16_384, 65_535, 131_072, 2_000_003])
  func lengths(count: Int) {
    let sender = Sender(NumberedBytes(count: count))
    let pair = sender.pair()
    let first = pair.call("/test.Pieces/Get", [[]])
    let second = pair.call("/test.Pieces/Get", [[]])
    pair.pump()
    let whole = NumberedBytes.whole(count)
    #expect(first.messages == [whole] && first.status == .ok)
    #expect(second.messages == [whole] && second.status == .ok)
    #expect(pair.server.bufferedBytes == 0 && pair.server.openStreams == 0)
    #expect(sender.source == nil)
  }

  @Test("is generated no further than the client reads")
  func slowReader() throws {
    let count = 7_000_000
    let sender = Sender(NumberedBytes(count: count))
    let pair = sender.pair()
    let slow = pair.call("/test.Pieces/Get", [[]])
    pair.client.setPaused(slow.call, true)
    pair.pump()
    let made = try #require(sender.source).read
    #expect(made < count / 2)
    #expect(pair.server.output.capacity <= 1_048_576)
    // The ungenerated rest counts as buffered, so a client that reads nothing cannot request more than with whole
    // messages.
    #expect(pair.server.bufferedBytes == count + 5 - made - 5)
    pair.client.setPaused(slow.call, false)
    pair.pump()
    #expect(slow.messages == [NumberedBytes.whole(count)] && slow.status == .ok)
  }

  @Test("is released when the client cancels, or disconnects")
  func cancellation() throws {
    for isLost in [false, true] {
      let sender = Sender(NumberedBytes(count: 7_000_000))
      let pair = sender.pair()
      let given = pair.call("/test.Pieces/Get", [[]])
      pair.client.setPaused(given.call, true)
      pair.pump()
      #expect(try #require(sender.source).read > 0)
      if isLost {
        pair.server.connectionLost()
      } else {
        pair.client.cancel(given.call, CallStatus(.cancelled, "enough"))
        pair.pump()
      }
      #expect(sender.source == nil)
      #expect(pair.server.bufferedBytes == 0 && pair.server.openStreams == 0)
    }
  }

  @Test(
    "is compressed for clients that accept that, unless it would block others",
    arguments: [true, false])
  func compressed(isShort: Bool) {
    var client = ClientConfiguration()
    client.compressesMessages = true
    let count = isShort ? 50_000 : 3_000_000
    let sender = Sender(NumberedBytes(count: count))
    let pair = sender.pair(client: client)
    let call = pair.call("/test.Pieces/Get", [Bytes(repeating: 1, count: 2_000)])
    pair.pump()
    #expect((pair.server.movedBytes < count / 2) == isShort)
    #expect(call.messages == [NumberedBytes.whole(count)] && call.status == .ok)
  }

  @Test("keeps its position among other messages", arguments: [1, 3, 7, 1_000, 100_000])
  func amongOthers(step: Int) throws {
    let counts = [0, 3, 500, 0]
    var queue = SendQueue()
    for count in counts {
      queue.append([1, 2], .identity)
      queue.append(NumberedBytes(count: count))
    }
    queue.append([9], .identity)
    var assembler = MessageAssembler(limit: 1_000)
    var seen: [Bytes] = []
    while queue.byteCount > 0 {
      var buffer = ByteBuffer()
      queue.move(min(step, queue.byteCount), to: &buffer)
      try Bytes(buffer.readableBytesView).withUnsafeBytes { chunk in
        var position = 0
        while let (message, _) = try assembler.next(chunk, &position) { seen.append(message) }
      }
    }
    #expect(seen == counts.flatMap { [[1, 2], NumberedBytes.whole($0)] } + [[9]])
  }

  @Test("is not generated for a client that has disconnected")
  func gone() throws {
    var configuration = ServerConfiguration()
    configuration.calls.registerUnary("/test.Pieces/Wait") { _, _ in }
    let pair = SessionPair(server: configuration)
    let waiting = pair.call("/test.Pieces/Wait", [[]])
    pair.pump()
    let call = try #require(pair.server.openCalls.first)
    pair.client.cancel(waiting.call, CallStatus(.cancelled, "enough"))
    pair.pump()
    let message = NumberedBytes(count: 100_000)
    call.send(message)
    #expect(message.read == 0)
  }

  @Test(
    "is rejected above a client's size limit, with grpc-go's error, even if others may follow",
    arguments: [true, false])
  func tooLong(isLast: Bool) {
    var configuration = ServerConfiguration()
    configuration.calls.registerUnary("/test.Pieces/Get") { call, _ in
      if isLast { call.finish(Endless()) } else { call.send(Endless()) }
    }
    let pair = SessionPair(server: configuration)
    let call = pair.call("/test.Pieces/Get", [[]])
    pair.pump()
    #expect(
      call.status
        == CallStatus(
          .resourceExhausted,
          "grpc: trying to send message larger than max (2147483648 vs. 2147483647)"))
  }
}
