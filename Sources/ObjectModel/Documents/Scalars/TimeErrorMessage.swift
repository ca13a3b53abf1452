public import KeelsonPrimitives

/// Reproduces the error messages of Go's `time.Parse`.
public enum TimeErrorMessage {
  private enum Part {
    case digits(Int, layout: ByteString)
    case mark(ByteString)
    case fraction, zone
  }

  private static let parts: [Part] = [
    .digits(4, layout: "2006"), .mark("-"), .digits(2, layout: "01"), .mark("-"),
    .digits(2, layout: "02"), .mark("T"), .digits(2, layout: "15"), .mark(":"),
    .digits(2, layout: "04"), .mark(":"), .digits(2, layout: "05"), .fraction, .zone,
  ]

  /// Returns the error message, or nil if the string is valid RFC 3339.
  /// - Parameter hasMicroseconds: whether exactly six fractional digits are required.
  public static func text(_ text: ByteString, hasMicroseconds: Bool) -> ByteString? {
    let layout = "2006-01-02T15:04:05\(hasMicroseconds ? ".000000" : "")Z07:00"
    var rest = Bytes(text.utf8)[...]
    func errorMessage(_ missing: ByteString) -> ByteString {
      "parsing time \"\(text)\" as \"\(layout)\": cannot parse "
        + "\"\(ByteString(decoding: rest))\" as \"\(missing)\""
    }
    for part in parts {
      switch part {
      case .digits(let count, let layout):
        guard rest.count >= count, rest.prefix(count).allSatisfy(isDigit) else {
          return errorMessage(layout)
        }
        rest = rest.dropFirst(count)
      case .mark(let mark):
        guard rest.starts(with: mark.utf8) else { return errorMessage(mark) }
        rest = rest.dropFirst(mark.utf8.count)
      case .fraction:
        let digits = rest.dropFirst().prefix(while: isDigit).count
        if hasMicroseconds {
          guard rest.first == UInt8(ascii: "."), digits >= 6 else { return errorMessage(".000000") }
          rest = rest.dropFirst(7)
        } else if rest.first == UInt8(ascii: "."), digits > 0 {
          rest = rest.dropFirst(1 + digits)
        }
      case .zone:
        if rest.first == UInt8(ascii: "Z") {
          rest = rest.dropFirst()
        } else {
          let isOffset =
            rest.count >= 6 && [0x2b, 0x2d].contains(rest[rest.startIndex])
            && rest[rest.startIndex + 3] == 0x3a
            && [1, 2, 4, 5].allSatisfy { isDigit(rest[rest.startIndex + $0]) }
          guard isOffset else { return errorMessage("Z07:00") }
          rest = rest.dropFirst(6)
        }
      }
    }
    if !rest.isEmpty {
      return "parsing time \"\(text)\": extra text: \"\(ByteString(decoding: rest))\""
    }
    if Timestamp.seconds(text) != nil { return nil }
    return "parsing time \"\(text)\": \(partOutOfRange(Bytes(text.utf8))) out of range"
  }

  /// Returns the name of the component that is out of range. Go checks the day last, because it depends on the month
  /// and year.
  private static func partOutOfRange(_ text: Bytes) -> ByteString {
    func number(_ offset: Int) -> Int {
      Int(text[offset] &- 0x30) * 10 + Int(text[offset + 1] &- 0x30)
    }
    if !(1...12).contains(number(5)) { return "month" }
    for (name, offset, most) in [("hour", 11, 23), ("minute", 14, 59), ("second", 17, 59)]
    where number(offset) > most { return name }
    let zone = text.count - 6
    if text.last != UInt8(ascii: "Z") {
      if number(zone + 1) > 24 { return "time zone offset hour" }
      if number(zone + 4) > 60 { return "time zone offset minute" }
    }
    return "day"
  }
}
