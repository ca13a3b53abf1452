import NIOCore
import Primitives
import Testing

@testable import HTTPTransport

@Suite("WebSocket handshakes and frames")
struct WebSocketTests {
  private static func masked(_ first: UInt8, _ payload: Bytes) -> Bytes {
    var frame: Bytes = []
    WebSocket.append(.text, payload[...], to: &frame)
    let mask: Bytes = [0x37, 0xfa, 0x21, 0x3d]
    (frame[0], frame[1]) = (first, frame[1] | 0x80)
    return frame.dropLast(payload.count) + mask + payload.enumerated().map { $1 ^ mask[$0 % 4] }
  }

  private static func events(_ input: Bytes, step: Int) -> [WebSocketReader.Event] {
    var (reader, events) = (WebSocketReader(), [WebSocketReader.Event]())
    for start in stride(from: 0, to: input.count, by: step) {
      var part = ByteBuffer(bytes: input[start..<min(input.count, start + step)])
      while let event = reader.next(&part) {
        events.append(event)
        if event == .protocolError { return events }
      }
    }
    return events
  }

  @Test("the handshake of RFC 6455, section 1.3")
  func handshake() throws {
    var headers: Headers = [
      ("upgrade", "WebSocket"), ("connection", "keep-alive, Upgrade"),
      ("sec-websocket-key", "dGhlIHNhbXBsZSBub25jZQ=="),
      ("sec-websocket-protocol", "chat, superchat"),
    ]
    #expect(
      try #require(WebSocket(headers)).responseHeaders(protocol: nil) == nil, "it has no version")
    headers.append("sec-websocket-version", "13")
    let socket = try #require(WebSocket(headers))
    #expect(socket.protocols == ["chat", "superchat"])
    #expect(
      socket.responseHeaders(protocol: nil)?.first(named: "sec-websocket-accept")
        == "s3pPLMBiTxaQ9kYGzzhZRbK+xOo=")
    #expect(WebSocket([("upgrade", "h2c"), ("connection", "Upgrade")]) == nil)
  }

  @Test(
    "a length takes the shortest form",
    arguments: [
      (125, [125]), (126, [126, 0, 126]), (65_535, [126, 255, 255]),
      (65_536, [127, 0, 0, 0, 0, 0, 1, 0, 0]),
    ]
      as [(Int, Bytes)])
  func lengths(_ count: Int, _ encoded: Bytes) {
    var frame: Bytes = []
    WebSocket.appendMessage(Bytes(repeating: 7, count: count)[...], isText: false, to: &frame)
    #expect(Bytes(frame.dropLast(count)) == [0x82] + encoded)
  }

  @Test("messages are skipped, however the input is split", arguments: [1, 3, 1_000, 1_000_000])
  func reading(_ step: Int) {
    let frames: [(UInt8, Bytes)] = [
      (0x01, Bytes(repeating: 0x88, count: 300)), (0x89, [1, 2, 3, 4, 5]),
      (0x80, Bytes(repeating: 0x89, count: 70_000)),
      (0x8a, [9]), (0x82, []), (0x89, []), (0x88, [3, 232]),
    ]
    #expect(
      Self.events(frames.flatMap(Self.masked), step: step) == [
        .ping([1, 2, 3, 4, 5]), .ping([]), .close,
      ])
  }

  @Test("unmasked, reserved, long control and fragmented control frames are errors")
  func errors() {
    for frame in [
      [0x81, 0], Self.masked(0xc1, []), Self.masked(0x83, []), Self.masked(0x09, []), [0x89, 0xfe],
    ] {
      #expect(Self.events(frame, step: 1) == [.protocolError])
    }
  }
}
