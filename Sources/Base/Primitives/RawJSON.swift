/// A valid JSON value that is decoded on access. Numbers keep their digits, so 64-bit unsigned IDs are exact.
public struct RawJSON {
  private let bytes: Bytes
  private let range: Range<Int>

  private init(_ bytes: Bytes, _ range: Range<Int>) {
    self.bytes = bytes
    self.range = range
  }

  /// Parses exactly one UTF-8 JSON value with at most `depthMax` levels of nesting. Returns nil for any other input.
  public init?(_ bytes: Bytes, depthMax: Int) {
    var scanner = JSONScanner(bytes, in: bytes.indices, depthMax: depthMax)
    // Reject vertical tabs and form feeds explicitly, because the scanner would skip them as whitespace.
    guard let value = scanner.value(), scanner.isAtEnd(),
      !bytes.contains(where: { $0 == 0x0b || $0 == 0x0c }),
      !scanner.hasUnicode || String(validating: bytes, as: UTF8.self) != nil
    else { return nil }
    self.init(bytes, value)
  }

  /// The members of an object. Nil for any other value, and for an object with a duplicate key, on which parsers disagree.
  public var members: [ByteString: RawJSON]? {
    var members: [ByteString: RawJSON] = [:]
    var scanner = JSONScanner(bytes, in: range)
    let isObject = scanner.skipMembers { scanner, name in
      guard let name = Self.unescaped(bytes[name]), let value = scanner.value() else {
        return false
      }
      return members.updateValue(RawJSON(bytes, value), forKey: ByteString(name)) == nil
    }
    return isObject ? members : nil
  }

  /// The elements of an array; empty for any other value.
  public var elements: [RawJSON] {
    var elements: [RawJSON] = []
    var scanner = JSONScanner(bytes, in: range)
    _ = scanner.skipElements { scanner in
      guard let value = scanner.value() else { return false }
      elements.append(RawJSON(bytes, value))
      return true
    }
    return elements
  }

  /// The value of a string. Nil for any other value, and for a string with an unpaired surrogate.
  public var string: ByteString? {
    guard bytes[range.lowerBound] == UInt8(ascii: "\"") else { return nil }
    return Self.unescaped(bytes[range].dropFirst().dropLast()).map(ByteString.init)
  }

  /// The source of the value, such as `true` or `1e3`.
  public var literal: String { String(decoding: bytes[range], as: UTF8.self) }

  /// Decodes the content of a string that the scanner has validated.
  private static func unescaped(_ content: ArraySlice<UInt8>) -> String? {
    var rest = content
    var units: [UInt16] = []
    while let backslash = rest.firstIndex(of: UInt8(ascii: "\\")) {
      units += String(decoding: rest[..<backslash], as: UTF8.self).utf16
      let letter = Unicode.Scalar(rest[backslash + 1])
      rest = rest[(backslash + 2)...]
      if letter == "u" {
        units.append(UInt16(String(decoding: rest.prefix(4), as: UTF8.self), radix: 16) ?? 0)
        rest = rest.dropFirst(4)
      } else {
        units.append(controls[letter] ?? UInt16(letter.value))
      }
    }
    let tail = String(decoding: rest, as: UTF8.self)
    return units.isEmpty ? tail : String(validating: units + tail.utf16, as: UTF16.self)
  }

  private static let controls: [Unicode.Scalar: UInt16] = [
    "b": 8, "t": 9, "n": 10, "f": 12, "r": 13,
  ]
}

extension JSONScanner {
  /// Skips one value and returns its range, or nil if it is invalid.
  fileprivate mutating func value() -> Range<Int>? {
    _ = next()
    let start = offset
    return skipValue() ? start..<offset : nil
  }
}
