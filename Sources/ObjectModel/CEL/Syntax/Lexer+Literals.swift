internal import KeelsonPrimitives

extension Lexer {
  /// Scans a string or bytes literal, if one is next.
  mutating func literal() throws(SyntaxError) -> Token? {
    let start = position
    var prefix = 0
    let isBytes = current.map { $0 | 0x20 == UInt8(ascii: "b") } == true
    if isBytes { prefix = 1 }
    let isRaw = peek(prefix).map { $0 | 0x20 == UInt8(ascii: "r") } == true
    if isRaw { prefix += 1 }
    guard let quote = peek(prefix), quote == UInt8(ascii: "'") || quote == UInt8(ascii: "\"") else {
      return nil
    }
    position += prefix
    let isLong = peek(1) == quote && peek(2) == quote
    position += isLong ? 3 : 1
    var bytes: [UInt8] = []
    while true {
      guard let byte = current, isLong || (byte != 0x0a && byte != 0x0d) else {
        throw SyntaxError("a text does not end", at: start)
      }
      if byte == quote, !isLong || (peek(1) == quote && peek(2) == quote) {
        position += isLong ? 3 : 1
        return isBytes ? .bytes(bytes) : .string(ByteString(decoding: bytes))
      }
      if byte == UInt8(ascii: "\\"), !isRaw {
        try escape(isBytes: isBytes, into: &bytes)
      } else {
        bytes.append(byte)
        position += 1
      }
    }
  }

  private static let escapes: [UInt8: UInt8] = [
    UInt8(ascii: "a"): 7, UInt8(ascii: "b"): 8, UInt8(ascii: "f"): 12, UInt8(ascii: "n"): 10,
    UInt8(ascii: "r"): 13, UInt8(ascii: "t"): 9, UInt8(ascii: "v"): 11,
    UInt8(ascii: "\\"): UInt8(ascii: "\\"), UInt8(ascii: "?"): UInt8(ascii: "?"),
    UInt8(ascii: "\""): UInt8(ascii: "\""), UInt8(ascii: "'"): UInt8(ascii: "'"),
    UInt8(ascii: "`"): UInt8(ascii: "`"),
  ]

  private mutating func escape(isBytes: Bool, into bytes: inout [UInt8]) throws(SyntaxError) {
    let start = position
    position += 1
    guard let mark = current else { throw SyntaxError("a text does not end", at: start) }
    position += 1
    if let byte = Self.escapes[mark] {
      bytes.append(byte)
      return
    }
    let code: UInt32?
    switch mark {
    case UInt8(ascii: "x"), UInt8(ascii: "X"): code = digits(2, radix: 16)
    case UInt8(ascii: "u") where !isBytes: code = digits(4, radix: 16)
    case UInt8(ascii: "U") where !isBytes: code = digits(8, radix: 16)
    case UInt8(ascii: "0")...UInt8(ascii: "3"):
      position -= 1
      code = digits(3, radix: 8)
    default: code = nil
    }
    if isBytes, let code {
      bytes.append(UInt8(truncatingIfNeeded: code))
    } else if let scalar = code.flatMap(Unicode.Scalar.init) {
      bytes.append(contentsOf: ByteString(scalar).utf8)
    } else {
      throw SyntaxError("an unknown escape sequence", at: start)
    }
  }

  private mutating func digits(_ count: Int, radix: UInt32) -> UInt32? {
    var code: UInt32 = 0
    for _ in 0..<count {
      guard let value = current.flatMap(hexadecimalValue), value < radix else { return nil }
      code = code &* radix &+ UInt32(value)
      position += 1
    }
    return code
  }
}
