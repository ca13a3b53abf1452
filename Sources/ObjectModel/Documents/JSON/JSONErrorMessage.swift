public import KeelsonPrimitives

/// Reproduces the syntax errors of Go's `encoding/json`, which Kubernetes API clients expect.
public struct JSONErrorMessage {
  private let bytes: Bytes
  private var offset = 0
  /// The stack of open braces and brackets.
  private var open: [UInt8] = []

  /// Returns the error message, or nil if the input is valid JSON. Cost: O(n).
  public static func text(_ bytes: Bytes) -> ByteString? {
    var errorMessage = JSONErrorMessage(bytes)
    do throws(Failure) {
      try errorMessage.readDocument()
      return nil
    } catch {
      return error.text
    }
  }

  private struct Failure: Error {
    var text: ByteString
  }

  private init(_ bytes: Bytes) { self.bytes = bytes }

  /// Returns the next byte without consuming it.
  private mutating func next(skipsSpace: Bool = true) throws(Failure) -> UInt8 {
    if skipsSpace { skipSpace() }
    guard offset < bytes.count else { throw Failure(text: "unexpected end of JSON input") }
    return bytes[offset]
  }

  private mutating func skipSpace() {
    while offset < bytes.count, [0x20, 0x09, 0x0a, 0x0d].contains(bytes[offset]) { offset += 1 }
  }

  private func failure(_ context: ByteString) -> Failure {
    Failure(text: "invalid character \(Self.quoted(bytes[offset])) \(context)")
  }

  private static func quoted(_ byte: UInt8) -> ByteString {
    switch byte {
    case UInt8(ascii: "'"): return #"'\''"#
    case UInt8(ascii: "\\"): return #"'\\'"#
    case 0x0a: return #"'\n'"#
    case 0x0d: return #"'\r'"#
    case 0x09: return #"'\t'"#
    case 0..<0x20, 0x7f..<0xa0:
      let digits = ByteString(byte, radix: 16)
      return "'\\\(byte < 0x80 ? "x" : "u00")\(digits.utf8.count == 1 ? "0" : "")\(digits)'"
    default: return "'\(Character(UnicodeScalar(byte)))'"
    }
  }

  private mutating func readDocument() throws(Failure) {
    repeat { try readValue() } while try advanceToNextValue()
  }

  /// Reads a scalar. For an object or array, descends to its first value.
  private mutating func readValue() throws(Failure) {
    while true {
      switch try next() {
      case UInt8(ascii: "{"):
        offset += 1
        if try next() == UInt8(ascii: "}") {
          offset += 1
          return
        }
        open.append(UInt8(ascii: "{"))
        try readName()
      case UInt8(ascii: "["):
        offset += 1
        if try next() == UInt8(ascii: "]") {
          offset += 1
          return
        }
        open.append(UInt8(ascii: "["))
      case UInt8(ascii: "\""): return try readString()
      case UInt8(ascii: "t"): return try readWord("true")
      case UInt8(ascii: "f"): return try readWord("false")
      case UInt8(ascii: "n"): return try readWord("null")
      case UInt8(ascii: "-"), UInt8(ascii: "0")...UInt8(ascii: "9"): return try readNumber()
      default: throw failure("looking for beginning of value")
      }
    }
  }

  /// Consumes the separators and closing brackets after a value. Returns false at the end of the document.
  private mutating func advanceToNextValue() throws(Failure) -> Bool {
    while let container = open.last {
      let isObject = container == UInt8(ascii: "{")
      switch try next() {
      case UInt8(ascii: ","):
        offset += 1
        if isObject { try readName() }
        return true
      case UInt8(ascii: "}") where isObject, UInt8(ascii: "]") where !isObject:
        offset += 1
        open.removeLast()
      default: throw failure(isObject ? "after object key:value pair" : "after array element")
      }
    }
    skipSpace()
    if offset < bytes.count { throw failure("after top-level value") }
    return false
  }

  private mutating func readName() throws(Failure) {
    guard try next() == UInt8(ascii: "\"") else {
      throw failure("looking for beginning of object key string")
    }
    try readString()
    guard try next() == UInt8(ascii: ":") else { throw failure("after object key") }
    offset += 1
  }

  private mutating func readString() throws(Failure) {
    offset += 1
    while true {
      switch try next(skipsSpace: false) {
      case UInt8(ascii: "\""):
        offset += 1
        return
      case UInt8(ascii: "\\"):
        offset += 1
        let mark = try next(skipsSpace: false)
        guard Bytes("\"\\/bfnrtu".utf8).contains(mark) else {
          throw failure("in string escape code")
        }
        offset += 1
        for _ in 0..<(mark == UInt8(ascii: "u") ? 4 : 0) {
          let digit = Character(UnicodeScalar(try next(skipsSpace: false)))
          guard digit.isHexDigit else { throw failure("in \\u hexadecimal character escape") }
          offset += 1
        }
      case 0..<0x20: throw failure("in string literal")
      default: offset += 1
      }
    }
  }

  private mutating func readWord(_ word: ByteString) throws(Failure) {
    for letter in word.utf8 {
      guard try next(skipsSpace: false) == letter else {
        throw failure("in literal \(word) (expecting '\(Character(UnicodeScalar(letter)))')")
      }
      offset += 1
    }
  }

  private mutating func readNumber() throws(Failure) {
    if bytes[offset] == UInt8(ascii: "-") { offset += 1 }
    if try next(skipsSpace: false) == UInt8(ascii: "0") {
      offset += 1
    } else {
      try readDigits("in numeric literal")
    }
    if offset < bytes.count, bytes[offset] == UInt8(ascii: ".") {
      offset += 1
      try readDigits("after decimal point in numeric literal")
    }
    guard offset < bytes.count, bytes[offset] | 0x20 == UInt8(ascii: "e") else { return }
    offset += 1
    let sign = try next(skipsSpace: false)
    if sign == UInt8(ascii: "+") || sign == UInt8(ascii: "-") { offset += 1 }
    try readDigits("in exponent of numeric literal")
  }

  private mutating func readDigits(_ context: ByteString) throws(Failure) {
    guard (0x30...0x39).contains(try next(skipsSpace: false)) else { throw failure(context) }
    while offset < bytes.count, (0x30...0x39).contains(bytes[offset]) { offset += 1 }
  }
}
