internal import KeelsonPrimitives

/// The frames of a WebSocket on the server's side (RFC 6455, section 5).
///
/// SwiftNIO's decoder collects whole frames. A client may send all its standard input in one, so this
/// one passes a payload on as it arrives, and holds at most a header or a control frame.
struct WebSocketFrames {
  enum Event: Equatable {
    /// The next part of a message.
    case data(Bytes)
    case endOfMessage
    case ping(Bytes)
    case close
  }

  enum Opcode: UInt8 {
    case continuation, text, binary
    case close = 8
    case ping, pong

    var isControl: Bool { rawValue >= Self.close.rawValue }
  }

  struct Violation: Error {}

  private struct Frame {
    var opcode: Opcode
    var isFinal: Bool
    var mask: Bytes
    var remaining: UInt64
    var offset = 0
  }

  private var frame: Frame?
  /// The header, or the payload of a control frame, as far as it has arrived.
  private var held: Bytes = []
  private var isInMessage = false

  static func encoded(_ opcode: Opcode, _ payload: Bytes) -> Bytes {
    let length: Bytes =
      switch payload.count {
      case ..<126: [UInt8(payload.count)]
      case ...0xffff: [126] + bigEndian(payload.count, byteCount: 2)
      default: [127] + bigEndian(payload.count, byteCount: 8)
      }
    return [0x80 | opcode.rawValue] + length + payload
  }

  mutating func read(_ bytes: Bytes) throws(Violation) -> [Event] {
    var events: [Event] = []
    var rest = bytes[...]
    while true {
      while frame == nil, let byte = rest.popFirst() {
        held.append(byte)
        try readHeader()
      }
      guard var current = frame else { return events }

      var payload = Bytes(rest.prefix(Int(clamping: current.remaining)))
      rest = rest.dropFirst(payload.count)
      for index in payload.indices { payload[index] ^= current.mask[(current.offset + index) % 4] }
      current.offset = (current.offset + payload.count) % 4
      current.remaining -= UInt64(payload.count)

      if current.opcode.isControl {
        held += payload
      } else if !payload.isEmpty {
        events.append(.data(payload))
      }
      guard current.remaining == 0 else {
        frame = current
        return events
      }
      frame = nil
      if let event = finish(current) { events.append(event) }
    }
  }

  /// Starts a frame if its header is complete.
  private mutating func readHeader() throws(Violation) {
    guard held.count >= 2 else { return }
    let isFinal = held[0] & 0x80 != 0
    let shortLength = held[1] & 0x7f
    // Clients mask all frames, and no extension is negotiated.
    guard let opcode = Opcode(rawValue: held[0] & 0x7f), held[1] & 0x80 != 0,
      opcode.isControl ? isFinal && shortLength < 126 : isInMessage == (opcode == .continuation)
    else { throw Violation() }

    let lengthBytes = shortLength == 127 ? 8 : shortLength == 126 ? 2 : 0
    guard held.count == 2 + lengthBytes + 4 else { return }
    let length =
      lengthBytes == 0 ? UInt64(shortLength) : number(bigEndian: held[2..<2 + lengthBytes])
    frame = Frame(opcode: opcode, isFinal: isFinal, mask: held.suffix(4), remaining: length)
    held = []
  }

  private mutating func finish(_ frame: Frame) -> Event? {
    let payload = exchange(&held, with: [])
    switch frame.opcode {
    case .close: return .close
    case .ping: return .ping(payload)
    case .pong: return nil
    case .continuation, .text, .binary:
      isInMessage = !frame.isFinal
      return frame.isFinal ? .endOfMessage : nil
    }
  }
}

func bigEndian(_ value: Int, byteCount: Int) -> Bytes {
  (0..<byteCount).reversed().map { UInt8(truncatingIfNeeded: value >> (8 * $0)) }
}

func number(bigEndian bytes: ArraySlice<UInt8>) -> UInt64 {
  bytes.reduce(0) { $0 << 8 | UInt64($1) }
}
