package import KeelsonPrimitives

/// Parses and formats numbers, durations and quoted strings as Go does. Users of etcdctl, and scripts that read its
/// output, rely on that syntax.
package enum GoSyntax {
  package static func integer(_ text: String, radix: Int = 10) throws(Failure) -> Int64 {
    if let number = Int64(text, radix: radix) { return number }
    let digits = text.drop { $0 == "-" || $0 == "+" }
    let isNumber =
      !digits.isEmpty && digits.allSatisfy { $0.hexDigitValue.map { $0 < radix } ?? false }
    throw .badArguments(
      "\(quoted(Bytes(text.utf8))) is \(isNumber ? "too large a number" : "not an integer")")
  }

  /// Parses a boolean in Go's syntax; nil for anything else.
  package static func boolean(_ text: String) -> Bool? {
    switch text {
    case "1", "t", "T", "true", "TRUE", "True": true
    case "0", "f", "F", "false", "FALSE", "False": false
    default: nil
    }
  }

  /// Reads a duration such as `1m30s`, `1.5h`, `300ms` or `7d`; nil for anything else, and beyond 100 years.
  package static func duration(_ text: String) -> Duration? {
    guard let nanoseconds = GoDuration.nanoseconds(withDays: ByteString(text)),
      nanoseconds.magnitude < 100 * 365 * 86_400 * 1_000_000_000
    else { return nil }
    return .nanoseconds(nanoseconds)
  }

  /// Formats a duration as Go does: `4.356722ms`, `1.5s`, `1m0.5s`.
  package static func text(_ duration: Duration) -> String {
    let (seconds, attoseconds) = duration.components
    let total = seconds * 1_000_000_000 + attoseconds / 1_000_000_000
    if total == 0 { return "0s" }
    let sign = total < 0 ? "-" : ""
    let nanoseconds = total.magnitude
    switch nanoseconds {
    case ..<1_000: return "\(sign)\(nanoseconds)ns"
    case ..<1_000_000: return sign + fraction(nanoseconds, 1_000) + "µs"
    case ..<1_000_000_000: return sign + fraction(nanoseconds, 1_000_000) + "ms"
    default:
      let minutes = nanoseconds / 60_000_000_000
      let rest = fraction(nanoseconds % 60_000_000_000, 1_000_000_000) + "s"
      if minutes == 0 { return sign + rest }
      if minutes < 60 { return "\(sign)\(minutes)m\(rest)" }
      return "\(sign)\(minutes / 60)h\(minutes % 60)m\(rest)"
    }
  }

  private static func fraction(_ number: UInt64, _ unit: UInt64) -> String {
    guard number % unit != 0 else { return String(number / unit) }
    let width = String(unit).count - 1
    let digits = String(number % unit)
    var decimals = String(repeating: "0", count: width - digits.count) + digits
    while decimals.hasSuffix("0") { decimals.removeLast() }
    return "\(number / unit).\(decimals)"
  }

  /// Quotes bytes like Go's `%q`, escaping unprintable characters.
  package static func quoted(_ bytes: Bytes) -> String {
    var text = "\""
    var position = 0
    while position < bytes.count {
      let (scalar, length) = scalar(bytes, at: position)
      guard let scalar else {
        text += "\\x" + hexadecimal(UInt32(bytes[position]), width: 2)
        position += 1
        continue
      }
      text += escaped(scalar)
      position += length
    }
    return text + "\""
  }

  private static func escaped(_ scalar: Unicode.Scalar) -> String {
    switch scalar {
    case "\"": return "\\\""
    case "\\": return "\\\\"
    case "\u{07}": return "\\a"
    case "\u{08}": return "\\b"
    case "\u{0C}": return "\\f"
    case "\n": return "\\n"
    case "\r": return "\\r"
    case "\t": return "\\t"
    case "\u{0B}": return "\\v"
    default: break
    }
    if isPrintable(scalar) { return String(scalar) }
    if scalar.value < 0x80 { return "\\x" + hexadecimal(scalar.value, width: 2) }
    if scalar.value < 0x10000 { return "\\u" + hexadecimal(scalar.value, width: 4) }
    return "\\U" + hexadecimal(scalar.value, width: 8)
  }

  private static func isPrintable(_ scalar: Unicode.Scalar) -> Bool {
    switch scalar.properties.generalCategory {
    case .control, .format, .surrogate, .privateUse, .unassigned, .lineSeparator,
      .paragraphSeparator:
      false
    case .spaceSeparator: scalar == " "
    default: true
    }
  }

  /// Decodes the UTF-8 scalar at `position`, and returns it with its length; nil if the bytes are invalid.
  package static func scalar(_ bytes: Bytes, at position: Int) -> (Unicode.Scalar?, length: Int) {
    let length =
      switch bytes[position] {
      case ..<0x80: 1
      case 0xc2...0xdf: 2
      case 0xe0...0xef: 3
      case 0xf0...0xf4: 4
      default: 0
      }
    guard length > 0, position + length <= bytes.count,
      let text = String(validating: bytes[position..<position + length], as: UTF8.self)
    else { return (nil, 0) }
    return (text.unicodeScalars.first, length)
  }

  /// Formats a number in lowercase hexadecimal with at least `width` digits.
  package static func hexadecimal(_ number: UInt32, width: Int) -> String {
    let digits = String(number, radix: 16)
    return String(repeating: "0", count: max(0, width - digits.count)) + digits
  }
}
