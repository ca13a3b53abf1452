internal import KeelsonPrimitives

/// The frames of SPDY/3.1 that the client of a remote command needs.
///
/// Kubernetes' implementation has no flow control, and its replies have no headers of interest. So
/// nothing is decompressed, and only the start of a control frame is kept.
/// Source: https://www.chromium.org/spdy/spdy-protocol/spdy-protocol-draft3-1.
struct SPDYFrames {
  enum Event: Equatable {
    case reply(stream: Int)
    /// The next part of a frame's data.
    case data(stream: Int, Bytes, endsFrame: Bool)
    case reset(stream: Int)
    case ping(id: Int)
  }

  private enum ControlType: Int {
    case synStream = 1
    case synReply, resetStream
    case ping = 6
  }

  /// The header of the current frame, and the first four bytes of a control frame's payload.
  private var held: Bytes = []
  private var remaining = 0
  private var hasSentHeaders = false

  private static let headerBytes = 8

  // MARK: Writing

  mutating func opening(stream: Int, headers: [(name: ByteString, value: ByteString)]) -> Bytes {
    var block = bigEndian(headers.count, byteCount: 4)
    for text in headers.flatMap({ [$0.name, $0.value] }) {
      block += bigEndian(text.utf8.count, byteCount: 4) + text.utf8
    }

    // All header blocks of a connection form one zlib stream. The empty block flushes it.
    let zlibHeader: Bytes = exchange(&hasSentHeaders, with: true) ? [] : [0x78, 0x01]
    let compressed = zlibHeader + Self.storedBlock(block) + Self.storedBlock([])
    // There is no associated stream, priority or credential slot.
    let unused = Bytes(repeating: 0, count: 6)
    return Self.control(.synStream, bigEndian(stream, byteCount: 4) + unused + compressed)
  }

  static func data(_ payload: Bytes, on stream: Int, isLast: Bool = false) -> Bytes {
    bigEndian(stream, byteCount: 4) + [isLast ? 1 : 0] + bigEndian(payload.count, byteCount: 3)
      + payload
  }

  static func ping(id: Int) -> Bytes { control(.ping, bigEndian(id, byteCount: 4)) }

  private static func control(_ type: ControlType, _ payload: Bytes) -> Bytes {
    [0x80, 3] + bigEndian(type.rawValue, byteCount: 2) + bigEndian(payload.count, byteCount: 4)
      + payload
  }

  /// Returns a DEFLATE block without compression (RFC 1951, section 3.2.4).
  private static func storedBlock(_ bytes: Bytes) -> Bytes {
    let length = Bytes(bigEndian(bytes.count, byteCount: 2).reversed())
    return [0] + length + length.map { ~$0 } + bytes
  }

  // MARK: Reading

  mutating func read(_ bytes: Bytes) -> [Event] {
    var events: [Event] = []
    var rest = bytes[...]
    while !rest.isEmpty {
      if held.count < Self.headerBytes {
        let part = rest.prefix(Self.headerBytes - held.count)
        held += part
        rest = rest.dropFirst(part.count)
        guard held.count == Self.headerBytes else { break }
        remaining = Int(number(bigEndian: held[5..<8]))
      }

      let payload = rest.prefix(remaining)
      rest = rest.dropFirst(payload.count)
      remaining -= payload.count
      if held[0] & 0x80 != 0 {
        held += payload.prefix(Self.headerBytes + 4 - held.count)
        if remaining == 0, let event = controlEvent { events.append(event) }
      } else if !payload.isEmpty {
        let stream = Int(number(bigEndian: held[..<4]))
        events.append(.data(stream: stream, Bytes(payload), endsFrame: remaining == 0))
      }
      if remaining == 0 { held = [] }
    }
    return events
  }

  private var controlEvent: Event? {
    let id = Int(number(bigEndian: held[Self.headerBytes...]))
    return switch ControlType(rawValue: Int(number(bigEndian: held[2..<4]))) {
    case .synReply: .reply(stream: id)
    case .resetStream: .reset(stream: id)
    case .ping: .ping(id: id)
    case .synStream, nil: nil
    }
  }
}
