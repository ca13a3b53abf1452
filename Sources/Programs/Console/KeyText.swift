internal import KeelsonCommandRuntime
internal import KeelsonObjectPrinting
internal import KeelsonPrimitives

/// Keys and values as text. Both can be any bytes.
enum KeyText {
  /// Returns a key with `\xNN` for each byte that is not printable, and its backslashes doubled.
  static func escaped(_ key: some Collection<UInt8>) -> ByteString {
    let isPrintable = ByteString(validating: key).map { TerminalText.printable($0) == $0 } ?? false
    let bytes = key.flatMap { byte -> Bytes in
      switch byte {
      case UInt8(ascii: "\\"): [byte, byte]
      case UInt8(ascii: " ")...UInt8(ascii: "~"): [byte]
      case 0x80... where isPrintable: [byte]
      default: Bytes("\\x".utf8) + digits(byte).utf8
      }
    }
    return ByteString(decoding: bytes)
  }

  /// Reverses `escaped`.
  static func key(_ text: ByteString) throws(Failure) -> Bytes {
    let quote = UInt8(ascii: "\"")
    let inner = text.utf8.flatMap { $0 == quote ? Bytes("\\x22".utf8) : [$0] }
    var position = 0
    guard let key = try? QuotedText.quoted([quote] + inner + [quote], at: &position) else {
      throw .badArguments(#"in a key, write \\ for a backslash, and \xNN for any byte"#)
    }
    return key
  }

  /// Returns the beginning of a value as text, or in hexadecimal if it is binary.
  static func excerpt(of value: Bytes) -> (text: ByteString, byteCount: Int) {
    if !value.contains(0), ByteString(validating: value) != nil {
      let head = value.prefix(ConsoleLimits.textBytes)
      return (TerminalText.lines(ByteString(decoding: head)), head.count)
    }

    let head = value.prefix(ConsoleLimits.binaryBytes)
    let width = 16
    let lines = stride(from: 0, to: head.count, by: width).map { start in
      head[start...].prefix(width).map(digits).joined(separator: " ")
    }
    return (lines.joined(separator: "\n"), head.count)
  }

  private static func digits(_ byte: UInt8) -> ByteString {
    let digits = ByteString(byte, radix: 16)
    return byte < 16 ? "0" + digits : digits
  }
}
