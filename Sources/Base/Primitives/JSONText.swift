/// JSON string encoding (RFC 8259, section 7).
public enum JSONText {
  /// Returns a string as a quoted and escaped JSON literal.
  /// - Parameter escapesMarkup: whether to also escape `<`, `>`, `&`, U+2028 and U+2029, as Go does.
  public static func quoted(_ text: String, escapesMarkup: Bool = false) -> String {
    var result = "\""
    for scalar in text.unicodeScalars {
      switch scalar {
      case "\"": result += "\\\""
      case "\\": result += "\\\\"
      case "\n": result += "\\n"
      case "\r": result += "\\r"
      case "\t": result += "\\t"
      case "\u{0}"..<"\u{20}": result += escape(scalar)
      case "<", ">", "&", "\u{2028}", "\u{2029}":
        if escapesMarkup { result += escape(scalar) } else { fallthrough }
      default: result.unicodeScalars.append(scalar)
      }
    }
    return result + "\""
  }

  /// Returns whether a byte is `<`, `>` or `&`, which Go escapes for HTML.
  @inlinable @inline(__always)
  public static func isMarkup(_ byte: UInt8) -> Bool {
    byte == UInt8(ascii: "<") || byte == UInt8(ascii: ">") || byte == UInt8(ascii: "&")
  }

  /// Returns whether U+2028 or U+2029 starts at `index`. Go escapes them because they end a line in JavaScript.
  @inlinable @inline(__always)
  public static func isLineSeparator(_ bytes: Span<UInt8>, at index: Int) -> Bool {
    bytes[index] == 0xe2 && index + 2 < bytes.count && bytes[index + 1] == 0x80
      && bytes[index + 2] | 1 == 0xa9
  }

  private static func escape(_ scalar: Unicode.Scalar) -> String {
    let digits = String(scalar.value, radix: 16)
    return "\\u" + String(repeating: "0", count: 4 - digits.count) + digits
  }
}
