/// JSON string encoding (RFC 8259, section 7).
public enum JSONText {
  /// A string in quotes, with everything escaped that JSON requires.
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

  private static func escape(_ scalar: Unicode.Scalar) -> String {
    let digits = String(scalar.value, radix: 16)
    return "\\u" + String(repeating: "0", count: 4 - digits.count) + digits
  }
}
