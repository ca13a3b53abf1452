internal import CKeelsonSearch

/// Validates JSON (RFC 8259) and locates its values, without decoding them.
public struct JSONScanner {
  private let bytes: Bytes
  /// The offset of the next unread byte.
  public private(set) var offset: Int
  private let end: Int
  /// Whether no whitespace was found between tokens.
  public private(set) var isCompact = true
  /// Whether a string contains a character that Go's encoder would have escaped for HTML.
  public private(set) var hasMarkup = false
  /// Whether a string contains non-ASCII bytes.
  public private(set) var hasUnicode = false
  private var depth = 0
  private let depthMax: Int

  public init(_ bytes: Bytes, in range: Range<Int>, depthMax: Int = 100) {
    invariant(
      range.lowerBound >= 0 && range.upperBound <= bytes.count, "JSON ends behind its bytes")
    self.bytes = bytes
    self.depthMax = depthMax
    offset = range.lowerBound
    end = range.upperBound
  }

  /// Returns whether only whitespace remains.
  public mutating func isAtEnd() -> Bool {
    _ = next()
    return offset == end
  }

  /// Skips one value. Returns false if it is invalid.
  public mutating func skipValue() -> Bool {
    switch next() {
    case UInt8(ascii: "{"): skipMembers { scanner, _ in scanner.skipValue() }
    case UInt8(ascii: "["): skipElements { $0.skipValue() }
    case UInt8(ascii: "\""): skipString()
    case UInt8(ascii: "t"): skip("true")
    case UInt8(ascii: "f"): skip("false")
    case UInt8(ascii: "n"): skip("null")
    default: skipNumber()
    }
  }

  /// Skips an object. Returns false if it is invalid.
  /// - Parameter value: must skip the value of a member. It receives the range of the name, without the quotes.
  public mutating func skipMembers(_ value: (inout JSONScanner, Range<Int>) -> Bool) -> Bool {
    guard next() == UInt8(ascii: "{"), depth < depthMax else { return false }
    depth += 1
    defer { depth -= 1 }
    offset += 1
    if next() == UInt8(ascii: "}") {
      offset += 1
      return true
    }
    while next() == UInt8(ascii: "\"") {
      let start = offset
      guard skipString() else { return false }
      let name = start + 1..<offset - 1
      guard next() == UInt8(ascii: ":") else { return false }
      offset += 1
      _ = next()
      guard value(&self, name) else { return false }
      let mark = next()
      offset += 1
      if mark == UInt8(ascii: "}") { return true }
      guard mark == UInt8(ascii: ",") else { return false }
    }
    return false
  }

  /// Skips an array. Returns false if it is invalid.
  /// - Parameter element: must skip one element.
  public mutating func skipElements(_ element: (inout JSONScanner) -> Bool) -> Bool {
    guard next() == UInt8(ascii: "["), depth < depthMax else { return false }
    depth += 1
    defer { depth -= 1 }
    offset += 1
    if next() == UInt8(ascii: "]") {
      offset += 1
      return true
    }
    while element(&self) {
      let mark = next()
      offset += 1
      if mark == UInt8(ascii: "]") { return true }
      guard mark == UInt8(ascii: ",") else { return false }
    }
    return false
  }

  /// Skips whitespace and returns the next byte, or 0 at the end.
  @inline(__always)
  public mutating func next() -> UInt8 {
    while offset < end {
      let byte = bytes[offset]
      guard byte <= 0x20, byte == 0x20 || (0x09...0x0d).contains(byte) else { return byte }
      isCompact = false
      offset += 1
    }
    return 0
  }

  private mutating func skipString() -> Bool {
    offset += 1
    while offset < end {
      offset += unsafe bytes.withUnsafeBufferPointer { [offset, end] in
        unsafe keelson_skip_plain_json($0.baseAddress?.advanced(by: offset), end - offset)
      }
      let byte = bytes[offset]
      offset += 1
      if byte == UInt8(ascii: "\"") { return true }
      if byte < 0x20 { return false }
      if byte == UInt8(ascii: "\\"), !skipEscape() { return false }
      if byte >= 0x80 {
        hasUnicode = true
        if JSONText.isLineSeparator(bytes.span, at: offset - 1) { hasMarkup = true }
      }
      if JSONText.isMarkup(byte) { hasMarkup = true }
    }
    return false
  }

  private mutating func skipEscape() -> Bool {
    guard offset < end else { return false }
    let mark = bytes[offset]
    offset += 1
    guard mark == UInt8(ascii: "u") else {
      return mark == UInt8(ascii: "\"") || "\\/bfnrt".utf8.contains(mark)
    }
    let digits = bytes[offset..<min(offset + 4, end)]
    offset += digits.count
    return digits.count == 4
      && digits.allSatisfy {
        (0x30...0x39).contains($0) || (0x61...0x66).contains($0 | 0x20)
      }
  }

  private mutating func skip(_ word: String) -> Bool {
    guard offset + word.utf8.count <= end, bytes[offset...].starts(with: word.utf8) else {
      return false
    }
    offset += word.utf8.count
    return true
  }

  private mutating func skipNumber() -> Bool {
    if offset < end, bytes[offset] == UInt8(ascii: "-") { offset += 1 }
    let start = offset
    guard skipDigits(), bytes[start] != UInt8(ascii: "0") || offset == start + 1 else {
      return false
    }
    if offset < end, bytes[offset] == UInt8(ascii: ".") {
      offset += 1
      guard skipDigits() else { return false }
    }
    if offset < end, bytes[offset] | 0x20 == UInt8(ascii: "e") {
      offset += 1
      if offset < end, bytes[offset] == UInt8(ascii: "+") || bytes[offset] == UInt8(ascii: "-") {
        offset += 1
      }
      return skipDigits()
    }
    return true
  }

  private mutating func skipDigits() -> Bool {
    let start = offset
    while offset < end, (0x30...0x39).contains(bytes[offset]) { offset += 1 }
    return offset > start
  }
}
