internal import Certificates
internal import NIOCore
public import Primitives

/// The server's side of a WebSocket (RFC 6455) on which only the server sends messages.
///
/// To accept one, begin a response with status 101 and `responseHeaders`, and write only frames from `appendMessage`.
public struct WebSocket: Sendable {
  enum Opcode: UInt8 {
    case continuation = 0, text, binary
    case close = 8, ping, pong
  }

  /// The subprotocols that the client offers, in its order.
  public let protocols: [String]
  /// The client's nonce; nil if the handshake is invalid.
  private let key: String?

  /// Returns nil if the request does not ask for a WebSocket. Requests over HTTP/2 never do.
  public init?(_ headers: Headers) {
    func items(_ name: String) -> [String] {
      headers.all(named: name).flatMap { $0.split { $0 == "," || $0.isWhitespace } }.map(
        String.init)
    }
    guard headers.first(named: "upgrade")?.lowercased() == "websocket",
      items("connection").contains(where: { $0.lowercased() == "upgrade" })
    else { return nil }
    protocols = items("sec-websocket-protocol")
    key = items("sec-websocket-version") == ["13"] ? items("sec-websocket-key").first : nil
  }

  /// Returns the headers that accept the handshake, or nil if it has no key or another version than 13.
  public func responseHeaders(protocol chosen: String?) -> Headers? {
    guard let key else { return nil }
    let proof = sha1(Bytes("\(key)258EAFA5-E914-47DA-95CA-C5AB0DC85B11".utf8))
    var headers: Headers = [
      ("upgrade", "websocket"), ("connection", "Upgrade"),
      ("sec-websocket-accept", Base64.encoded(proof)),
    ]
    if let chosen { headers.append("sec-websocket-protocol", chosen) }
    return headers
  }

  public static func appendMessage(
    _ payload: ArraySlice<UInt8>, isText: Bool, to output: inout Bytes
  ) {
    append(isText ? .text : .binary, payload, to: &output)
  }

  static func append(_ opcode: Opcode, _ payload: ArraySlice<UInt8>, to output: inout Bytes) {
    let (length, extendedBytes): (UInt8, Int) =
      payload.count < 126
      ? (UInt8(payload.count), 0) : payload.count <= 0xffff ? (126, 2) : (127, 8)
    output += [0x80 | opcode.rawValue, length]
    for index in (0..<extendedBytes).reversed() {
      output.append(UInt8(truncatingIfNeeded: payload.count >> (8 * index)))
    }
    output += payload
  }
}

/// Parses a client's frames. It returns control frames, and skips messages without buffering them.
struct WebSocketReader {
  enum Event: Equatable {
    case ping(Bytes)
    case close
    case protocolError
  }

  /// The received part of the current frame's header and, for a control frame, its payload: at most 131 bytes.
  private var frame: Bytes = []
  private var skippedBytes: UInt64 = 0

  /// Consumes input up to the next event. Returns nil when all of it is consumed.
  mutating func next(_ input: inout ByteBuffer) -> Event? {
    while true {
      let skipped = Int(min(skippedBytes, UInt64(input.readableBytes)))
      input.moveReaderIndex(forwardBy: skipped)
      skippedBytes -= UInt64(skipped)
      guard let byte = input.readInteger(as: UInt8.self) else { return nil }
      frame.append(byte)
      if frame.count < 2 { continue }
      let (isControl, length) = (frame[0] & 0x08 != 0, Int(frame[1] & 0x7f))
      // Clients mask all frames, no extension is negotiated, and a control frame is short and never fragmented.
      guard let opcode = WebSocket.Opcode(rawValue: frame[0] & 0x7f), frame[1] & 0x80 != 0,
        !isControl || length < 126 && frame[0] & 0x80 != 0
      else { return .protocolError }
      let maskStart = length < 126 ? 2 : length == 126 ? 4 : 10
      if frame.count < maskStart + 4 + (isControl ? length : 0) { continue }
      defer { frame.removeAll(keepingCapacity: true) }
      switch opcode {
      case .close: return .close
      case .ping: return .ping((0..<length).map { frame[6 + $0] ^ frame[2 + $0 % 4] })
      case .pong: break
      case .continuation, .text, .binary:
        skippedBytes =
          length < 126 ? UInt64(length) : frame[2..<maskStart].reduce(0) { $0 << 8 | UInt64($1) }
      }
    }
  }
}
