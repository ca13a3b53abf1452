import KeelsonPrimitives
import Testing

@testable import KeelsonProxy

@Suite("The frames of translated sessions")
struct FrameTests {
  private static func masked(_ first: UInt8, _ payload: Bytes) -> Bytes {
    let mask: Bytes = [7, 200, 0, 91]
    var header = Bytes(WebSocketFrames.encoded(.binary, payload).dropLast(payload.count))
    header[0] = first
    header[1] |= 0x80
    return header + mask + payload.enumerated().map { $1 ^ mask[$0 % 4] }
  }

  private static func chunks(of bytes: Bytes, size: Int) -> [Bytes] {
    stride(from: 0, to: bytes.count, by: size).map { Bytes(bytes.dropFirst($0).prefix(size)) }
  }

  private static func payload(count: Int) -> Bytes { (0..<count).map { UInt8($0 % 251) } }

  @Test(
    "a WebSocket's messages do not depend on how its bytes arrive",
    arguments: [1, 3, 1_000, 1 << 20])
  func webSocket(chunkBytes: Int) throws {
    let payloads = [0, 125, 126, 65_535, 65_536].map(Self.payload)
    // A control frame may interrupt a message.
    let inParts = Self.masked(0x02, [1]) + Self.masked(0x89, [9, 9]) + Self.masked(0x80, [2])
    let input = payloads.flatMap { Self.masked(0x82, $0) } + inParts + Self.masked(0x88, [])

    var frames = WebSocketFrames()
    var messages: [Bytes] = [[]]
    var others: [WebSocketFrames.Event] = []
    for chunk in Self.chunks(of: input, size: chunkBytes) {
      for event in try frames.read(chunk) {
        switch event {
        case .data(let part): messages[messages.count - 1] += part
        case .endOfMessage: messages.append([])
        case .ping, .close: others.append(event)
        }
      }
    }
    #expect(messages == payloads + [[1, 2], []])
    #expect(others == [.ping([9, 9]), .close])
  }

  @Test(
    "a frame that RFC 6455 forbids ends the WebSocket",
    arguments: [
      [0x82, 0x00], masked(0xc2, []), masked(0x83, []), masked(0x80, []), masked(0x09, []),
      masked(0x89, payload(count: 126)), masked(0x02, []) + masked(0x82, []),
    ])
  func violation(input: Bytes) {
    var frames = WebSocketFrames()
    #expect(throws: WebSocketFrames.Violation.self) { try frames.read(input) }
  }

  @Test("SPDY's frames do not depend on how its bytes arrive", arguments: [1, 3, 1_000, 1 << 20])
  func spdy(chunkBytes: Int) {
    let data = Self.payload(count: 70_000)
    let reply: Bytes = [0x80, 3, 0, 2, 0, 0, 0, 7, 0, 0, 0, 5, 1, 2, 3]
    let emptySettings: Bytes = [0x80, 3, 0, 4, 0, 0, 0, 0]
    let input =
      reply + emptySettings + SPDYFrames.data(data, on: 5)
      + SPDYFrames.data([], on: 5, isLast: true)
      + SPDYFrames.ping(id: 2)

    var frames = SPDYFrames()
    var received: Bytes = []
    var others: [SPDYFrames.Event] = []
    for event in Self.chunks(of: input, size: chunkBytes).flatMap({ frames.read($0) }) {
      guard case .data(5, let part, let endsFrame) = event else {
        others.append(event)
        continue
      }
      received += part
      #expect(endsFrame == (received.count == data.count))
    }
    #expect(received == data)
    #expect(others == [.reply(stream: 5), .ping(id: 2)])
  }
}
