public import KeelsonMember
public import KeelsonPrimitives
public import KeelsonRaft

/// One item on a stream between two members.
public enum PeerItem: Hashable, Sendable {
  /// A Raft message. A `snapshot` message is never sent, because completing the snapshot stream implies it.
  case message(Message)
  /// An RPC request. Its number is unique on the stream.
  case request(number: UInt64, PeerMethod, Bytes)
  /// The response to the request with this number.
  case reply(number: UInt64, Result<Bytes, PeerRefusal>)

  var byteCount: Int {
    switch self {
    case .message(let message):
      guard case .append(let append) = message.content else { return 64 }
      return append.entries.reduce(64) { $0 + 16 + $1.payload.count }
    case .request(_, _, let payload): return 24 + payload.count
    case .reply(_, .success(let payload)): return 24 + payload.count
    case .reply(_, .failure(let refusal)): return 24 + refusal.message.utf8.count
    }
  }
}

/// The encoding of one gRPC message between members: a sequence of items.
///
/// A format byte is followed by the items, each with a kind byte and its fields. Integers are varints, and byte strings
/// are length-prefixed. The sender and the receiver of Raft messages are implied by the stream, and entry indexes by
/// the preceding entry.
public enum PeerFrame {
  /// The format that this release writes, and the only one that it reads.
  static let format: UInt8 = 1

  enum Kind: UInt8 {
    case message = 1
    case request = 2
    case reply = 3
    case refusal = 4
  }

  /// Encodes items. Cost: one buffer, into which each payload is copied once.
  public static func encode(_ items: [PeerItem]) -> Bytes {
    var writer = ByteWriter(capacity: items.reduce(1) { $0 + $1.byteCount })
    writer.append(format)
    for item in items { append(item, to: &writer) }
    return writer.bytes
  }

  private static func append(_ item: PeerItem, to writer: inout ByteWriter) {
    switch item {
    case .message(let message):
      // A snapshot has a stream of its own.
      if case .snapshot = message.content { return }
      writer.append(Kind.message.rawValue)
      writer.append(message)
    case .request(let number, let method, let payload):
      writer.append(Kind.request.rawValue)
      writer.appendVarint(number)
      writer.append(method.rawValue)
      writer.append(counted: payload)
    case .reply(let number, .success(let payload)):
      writer.append(Kind.reply.rawValue)
      writer.appendVarint(number)
      writer.append(counted: payload)
    case .reply(let number, .failure(let refusal)):
      writer.append(Kind.refusal.rawValue)
      writer.appendVarint(number)
      writer.append(refusal)
    }
  }

  /// Decodes a frame from a peer. Safe for arbitrary input.
  public static func decode(
    _ bytes: Bytes, from: MemberID, _ instance: MemberInstance = .unknown, to: MemberID
  ) throws(DecodingError) -> [PeerItem] {
    var reader = ByteReader(bytes)
    guard try reader.readByte() == format else { throw .malformed }
    var items: [PeerItem] = []
    while !reader.isAtEnd {
      guard let kind = Kind(rawValue: try reader.readByte()) else { throw .malformed }
      switch kind {
      case .message:
        items.append(.message(try reader.readMessage(from: from, instance, to: to)))
      case .request:
        let number = try reader.readVarint()
        let method = PeerMethod(rawValue: try reader.readByte())
        items.append(.request(number: number, method, try reader.readCounted()))
      case .reply:
        let number = try reader.readVarint()
        items.append(.reply(number: number, .success(try reader.readCounted())))
      case .refusal:
        let number = try reader.readVarint()
        items.append(.reply(number: number, .failure(try reader.readRefusal())))
      }
    }
    return items
  }
}

extension ByteWriter {
  mutating func append(counted bytes: Bytes) {
    appendVarint(UInt64(bytes.count))
    append(bytes)
  }

  /// Appends a length-prefixed string.
  mutating func append(counted text: String) { append(counted: Bytes(text.utf8)) }

  mutating func append(_ refusal: PeerRefusal) {
    append(refusal.code.rawValue)
    append(counted: refusal.message)
  }
}

extension ByteReader {
  /// Reads length-prefixed bytes.
  mutating func readCounted() throws(DecodingError) -> Bytes {
    let range = try readLengthDelimited()
    return Bytes(bytes[range])
  }

  /// Reads a length-prefixed UTF-8 string.
  mutating func readCountedString() throws(DecodingError) -> String {
    let range = try readLengthDelimited()
    guard let text = String(validating: bytes[range], as: UTF8.self) else { throw .malformed }
    return text
  }

  mutating func readRefusal() throws(DecodingError) -> PeerRefusal {
    // Treat a code from a later release as `failed`. The message still explains it.
    let code = PeerRefusal.Code(rawValue: try readByte()) ?? .failed
    return PeerRefusal(code, try readCountedString())
  }
}
