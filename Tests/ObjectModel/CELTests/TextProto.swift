import KeelsonPrimitives
import Testing

/// A message in protobuf's text format, as the language's conformance cases are written.
struct TextProto {
  /// A field's value.
  indirect enum Value {
    case message(TextProto)
    /// A quoted string.
    case bytes([UInt8])
    /// A number or a name.
    case word(ByteString)
  }

  struct Field {
    let name: ByteString
    let value: Value
  }

  private(set) var fields: [Field] = []

  init() {}

  init(_ text: ByteString) throws {
    var reader = Reader(bytes: Array(text.utf8))
    self = try reader.message(until: nil)
  }

  /// All messages of a repeated field.
  func messages(_ name: ByteString) -> [TextProto] {
    fields.compactMap { field in
      if field.name == name, case .message(let message) = field.value { message } else { nil }
    }
  }

  subscript(name: ByteString) -> TextProto? { messages(name).first }

  func bytes(_ name: ByteString) -> [UInt8]? {
    fields.lazy.compactMap { field in
      if field.name == name, case .bytes(let bytes) = field.value { bytes } else { nil }
    }.first
  }

  func text(_ name: ByteString) -> ByteString? { bytes(name).map { ByteString(decoding: $0) } }

  func word(_ name: ByteString) -> ByteString? {
    fields.lazy.compactMap { field in
      if field.name == name, case .word(let word) = field.value { word } else { nil }
    }.first
  }

  private struct Reader {
    let bytes: [UInt8]
    var position = 0

    init(bytes: [UInt8]) { self.bytes = bytes }

    private var current: UInt8? { position < bytes.count ? bytes[position] : nil }

    private mutating func skipSpace() {
      while let byte = current {
        if byte == UInt8(ascii: "#") {
          while let byte = current, byte != 0x0a { position += 1 }
        } else if byte <= 0x20 || byte == UInt8(ascii: ",") || byte == UInt8(ascii: ";") {
          position += 1
        } else {
          return
        }
      }
    }

    private mutating func take(_ character: Unicode.Scalar) -> Bool {
      skipSpace()
      guard let byte = current, UInt32(byte) == character.value else { return false }
      position += 1
      return true
    }

    mutating func message(until end: Unicode.Scalar?) throws -> TextProto {
      var message = TextProto()
      while true {
        skipSpace()
        if let end, take(end) { return message }
        if current == nil {
          try #require(end == nil, "a message does not end")
          return message
        }
        let name = try name()
        _ = take(":")
        if take("{") {
          message.fields.append(Field(name: name, value: .message(try self.message(until: "}"))))
        } else {
          message.fields.append(Field(name: name, value: try scalar()))
        }
      }
    }

    private mutating func name() throws -> ByteString {
      if take("[") {
        let start = position
        while let byte = current, byte != UInt8(ascii: "]") { position += 1 }
        position += 1
        return ByteString(decoding: bytes[start..<(position - 1)])
      }
      return try word()
    }

    private mutating func word() throws -> ByteString {
      skipSpace()
      let start = position
      while let byte = current, byte > 0x20, !",;:{}[]#\"'".utf8.contains(byte) { position += 1 }
      try #require(position > start, "no name at byte \(start)")
      return ByteString(decoding: bytes[start..<position])
    }

    private mutating func scalar() throws -> Value {
      skipSpace()
      guard let first = current, first == UInt8(ascii: "\"") || first == UInt8(ascii: "'") else {
        return .word(try word())
      }
      var text: [UInt8] = []
      while let quote = current, quote == UInt8(ascii: "\"") || quote == UInt8(ascii: "'") {
        position += 1
        while let byte = current, byte != quote {
          position += 1
          if byte == UInt8(ascii: "\\") { text += escape() } else { text.append(byte) }
        }
        position += 1
        skipSpace()
      }
      return .bytes(text)
    }

    private mutating func escape() -> [UInt8] {
      let mark = bytes[position]
      position += 1
      func number(_ count: Int, _ radix: Int) -> UInt32 {
        let digits = bytes[position...].prefix(count).prefix {
          Character(Unicode.Scalar($0)).hexDigitValue.map { $0 < radix } ?? false
        }
        position += digits.count
        return UInt32(ByteString(decoding: digits), radix: radix) ?? 0
      }
      switch mark {
      case UInt8(ascii: "n"): return [10]
      case UInt8(ascii: "r"): return [13]
      case UInt8(ascii: "t"): return [9]
      case UInt8(ascii: "a"): return [7]
      case UInt8(ascii: "b"): return [8]
      case UInt8(ascii: "f"): return [12]
      case UInt8(ascii: "v"): return [11]
      case UInt8(ascii: "x"), UInt8(ascii: "X"): return [UInt8(truncatingIfNeeded: number(2, 16))]
      case UInt8(ascii: "u"): return Array(ByteString(Unicode.Scalar(number(4, 16)) ?? "?").utf8)
      case UInt8(ascii: "U"): return Array(ByteString(Unicode.Scalar(number(8, 16)) ?? "?").utf8)
      case UInt8(ascii: "0")...UInt8(ascii: "7"):
        position -= 1
        return [UInt8(truncatingIfNeeded: number(3, 8))]
      default: return [mark]
      }
    }
  }
}
