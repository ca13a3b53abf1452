public import Primitives

/// What is wrong with a text that should be JSON, in the words of Go's reader, which clients of the Kubernetes API know.
public struct JSONErrorMessage {
  private let bytes: Bytes
  private var place = 0
  /// The braces and brackets that are open.
  private var open: [UInt8] = []

  /// Nil if the text is JSON. Cost: O(n).
  public static func text(_ bytes: Bytes) -> String? {
    var errorMessage = JSONErrorMessage(bytes)
    do throws(Complaint) {
      try errorMessage.readDocument()
      return nil
    } catch {
      return error.text
    }
  }

  private struct Complaint: Error {
    var text: String
  }

  private init(_ bytes: Bytes) { self.bytes = bytes }

  /// The byte that comes next, behind spaces if `skipsSpace`.
  private mutating func next(skipsSpace: Bool = true) throws(Complaint) -> UInt8 {
    if skipsSpace { skipSpace() }
    guard place < bytes.count else { throw Complaint(text: "unexpected end of JSON input") }
    return bytes[place]
  }

  private mutating func skipSpace() {
    while place < bytes.count, [0x20, 0x09, 0x0a, 0x0d].contains(bytes[place]) { place += 1 }
  }

  private func failure(_ context: String) -> Complaint {
    Complaint(text: "invalid character \(Self.quoted(bytes[place])) \(context)")
  }

  private static func quoted(_ byte: UInt8) -> String {
    switch byte {
    case UInt8(ascii: "'"): return #"'\''"#
    case UInt8(ascii: "\\"): return #"'\\'"#
    case 0x0a: return #"'\n'"#
    case 0x0d: return #"'\r'"#
    case 0x09: return #"'\t'"#
    case 0..<0x20, 0x7f..<0xa0:
      let digits = String(byte, radix: 16)
      return "'\\\(byte < 0x80 ? "x" : "u00")\(digits.utf8.count == 1 ? "0" : "")\(digits)'"
    default: return "'\(Character(UnicodeScalar(byte)))'"
    }
  }

  private mutating func readDocument() throws(Complaint) {
    repeat { try readValue() } while try takesMore()
  }

  /// Reads a scalar, or what opens a map or a list up to its first value.
  private mutating func readValue() throws(Complaint) {
    while true {
      switch try next() {
      case UInt8(ascii: "{"):
        place += 1
        if try next() == UInt8(ascii: "}") {
          place += 1
          return
        }
        open.append(UInt8(ascii: "{"))
        try readName()
      case UInt8(ascii: "["):
        place += 1
        if try next() == UInt8(ascii: "]") {
          place += 1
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

  /// Goes on behind a value; false at the end of the document.
  private mutating func takesMore() throws(Complaint) -> Bool {
    while let container = open.last {
      let isObject = container == UInt8(ascii: "{")
      switch try next() {
      case UInt8(ascii: ","):
        place += 1
        if isObject { try readName() }
        return true
      case UInt8(ascii: "}") where isObject, UInt8(ascii: "]") where !isObject:
        place += 1
        open.removeLast()
      default: throw failure(isObject ? "after object key:value pair" : "after array element")
      }
    }
    skipSpace()
    if place < bytes.count { throw failure("after top-level value") }
    return false
  }

  private mutating func readName() throws(Complaint) {
    guard try next() == UInt8(ascii: "\"") else {
      throw failure("looking for beginning of object key string")
    }
    try readString()
    guard try next() == UInt8(ascii: ":") else { throw failure("after object key") }
    place += 1
  }

  private mutating func readString() throws(Complaint) {
    place += 1
    while true {
      switch try next(skipsSpace: false) {
      case UInt8(ascii: "\""):
        place += 1
        return
      case UInt8(ascii: "\\"):
        place += 1
        let mark = try next(skipsSpace: false)
        guard Bytes("\"\\/bfnrtu".utf8).contains(mark) else {
          throw failure("in string escape code")
        }
        place += 1
        for _ in 0..<(mark == UInt8(ascii: "u") ? 4 : 0) {
          let digit = Character(UnicodeScalar(try next(skipsSpace: false)))
          guard digit.isHexDigit else { throw failure("in \\u hexadecimal character escape") }
          place += 1
        }
      case 0..<0x20: throw failure("in string literal")
      default: place += 1
      }
    }
  }

  private mutating func readWord(_ word: String) throws(Complaint) {
    for letter in word.utf8 {
      guard try next(skipsSpace: false) == letter else {
        throw failure("in literal \(word) (expecting '\(Character(UnicodeScalar(letter)))')")
      }
      place += 1
    }
  }

  private mutating func readNumber() throws(Complaint) {
    if bytes[place] == UInt8(ascii: "-") { place += 1 }
    if try next(skipsSpace: false) == UInt8(ascii: "0") {
      place += 1
    } else {
      try readDigits("in numeric literal")
    }
    if place < bytes.count, bytes[place] == UInt8(ascii: ".") {
      place += 1
      try readDigits("after decimal point in numeric literal")
    }
    guard place < bytes.count, bytes[place] | 0x20 == UInt8(ascii: "e") else { return }
    place += 1
    let sign = try next(skipsSpace: false)
    if sign == UInt8(ascii: "+") || sign == UInt8(ascii: "-") { place += 1 }
    try readDigits("in exponent of numeric literal")
  }

  private mutating func readDigits(_ context: String) throws(Complaint) {
    guard (0x30...0x39).contains(try next(skipsSpace: false)) else { throw failure(context) }
    while place < bytes.count, (0x30...0x39).contains(bytes[place]) { place += 1 }
  }
}
