internal import KeelsonPrimitives

/// Splits an expression into tokens.
///
/// Source: https://github.com/google/cel-spec/blob/master/doc/langdef.md, "Syntax".
struct Lexer {
  let source: [UInt8]
  /// The offset of the next unread byte.
  var position = 0

  private static let pairs: Set<ByteString> = ["==", "!=", "<=", ">=", "&&", "||"]
  private static let symbols = Set("+-*/%!<>()[]{}.,:?".utf8)

  init(_ text: ByteString) { source = Array(text.utf8) }

  var current: UInt8? { position < source.count ? source[position] : nil }

  func peek(_ distance: Int = 1) -> UInt8? {
    position + distance < source.count ? source[position + distance] : nil
  }

  mutating func next() throws(SyntaxError) -> (token: Token, offset: Int) {
    skipSpace()
    let start = position
    guard let byte = current else { return (.end, start) }
    if isDigit(byte) || (byte == UInt8(ascii: ".") && peek().map(isDigit) == true) {
      return (try number(), start)
    }
    if let text = try literal() { return (text, start) }
    if isLetter(byte) || byte == UInt8(ascii: "_") { return (.identifier(name()), start) }
    if byte == UInt8(ascii: "`") { return (try quotedName(), start) }
    if let second = peek() {
      let pair = ByteString(decoding: [byte, second])
      if Self.pairs.contains(pair) {
        position += 2
        return (.symbol(pair), start)
      }
    }
    guard Self.symbols.contains(byte) else {
      throw SyntaxError("unexpected \(character())", at: start)
    }
    position += 1
    return (.symbol(ByteString(Unicode.Scalar(byte))), start)
  }

  /// Returns the current character in quotes, for error messages.
  private func character() -> ByteString {
    ByteString(decoding: source[position...].prefix(4)).first.map {
      "'\($0)'"
    } ?? "byte"
  }

  private mutating func skipSpace() {
    while let byte = current {
      if byte == 0x20 || byte == 0x09 || byte == 0x0a || byte == 0x0c || byte == 0x0d {
        position += 1
      } else if byte == UInt8(ascii: "/"), peek() == byte {
        while let byte = current, byte != 0x0a { position += 1 }
      } else {
        return
      }
    }
  }

  private mutating func name() -> ByteString {
    let start = position
    while let byte = current, isLetterOrDigit(byte) || byte == UInt8(ascii: "_") { position += 1 }
    return ByteString(decoding: source[start..<position])
  }

  private mutating func quotedName() throws(SyntaxError) -> Token {
    let start = position
    position += 1
    while let byte = current, byte != UInt8(ascii: "`") {
      guard isLetterOrDigit(byte) || "_.-/ ".utf8.contains(byte) else {
        throw SyntaxError("a name between backquotes cannot have \(character())", at: position)
      }
      position += 1
    }
    guard current != nil, position > start + 1 else {
      throw SyntaxError("a name between backquotes does not end", at: start)
    }
    position += 1
    return .quotedName(ByteString(decoding: source[(start + 1)..<(position - 1)]))
  }

  private mutating func number() throws(SyntaxError) -> Token {
    let start = position
    if current == UInt8(ascii: "0"), let mark = peek(), mark | 0x20 == UInt8(ascii: "x") {
      position += 2
      while let byte = current, hexadecimalValue(byte) != nil { position += 1 }
      return try integer(start + 2, radix: 16, at: start)
    }
    skipDigits()
    var isDouble = false
    if current == UInt8(ascii: "."), peek().map(isDigit) == true {
      isDouble = true
      position += 1
      skipDigits()
    }
    if let mark = current, mark | 0x20 == UInt8(ascii: "e") {
      let sign = peek() == UInt8(ascii: "+") || peek() == UInt8(ascii: "-") ? 1 : 0
      if peek(1 + sign).map(isDigit) == true {
        isDouble = true
        position += 1 + sign
        skipDigits()
      }
    }
    if !isDouble { return try integer(start, radix: 10, at: start) }
    let text = ByteString(decoding: source[start..<position])
    guard let number = Double(text) else { throw SyntaxError("invalid double literal", at: start) }
    return .double(number)
  }

  private mutating func skipDigits() {
    while let byte = current, isDigit(byte) { position += 1 }
  }

  private mutating func integer(_ first: Int, radix: Int, at start: Int) throws(SyntaxError)
    -> Token
  {
    let digits = ByteString(decoding: source[first..<position])
    let number = UInt64(digits, radix: radix)
    if let mark = current, mark | 0x20 == UInt8(ascii: "u") {
      position += 1
      guard let number else { throw SyntaxError("invalid uint literal", at: start) }
      return .uint(number)
    }
    guard let number, number <= UInt64(Int64.max) + 1 else {
      throw SyntaxError("invalid int literal", at: start)
    }
    return .int(number)
  }
}
