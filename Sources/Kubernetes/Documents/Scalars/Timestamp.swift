internal import Primitives

/// Times as Kubernetes writes them in objects: RFC 3339, in UTC, to the second.
public enum Timestamp {
  /// Seconds since 1970 as `2006-01-02T15:04:05Z`.
  public static func text(_ seconds: Int64) -> String {
    // The years 1970 to 2999, which nearly all are.
    if (0..<32_503_680_000).contains(seconds) {
      let (days, rest) = Int(seconds).quotientAndRemainder(dividingBy: 86_400)
      let (year, month, day) = date(days)
      return unsafe String(unsafeUninitializedCapacity: 20) { buffer in
        var place = 0
        func append(_ number: Int, _ end: UInt8) {
          unsafe buffer[place] = UInt8(truncatingIfNeeded: number / 10) + 0x30
          unsafe buffer[place + 1] = UInt8(truncatingIfNeeded: number % 10) + 0x30
          unsafe buffer[place + 2] = end
          place += 3
        }
        append(year / 100, 0)
        place = 2
        append(year % 100, UInt8(ascii: "-"))
        append(month, UInt8(ascii: "-"))
        append(day, UInt8(ascii: "T"))
        append(rest / 3600, UInt8(ascii: ":"))
        append(rest / 60 % 60, UInt8(ascii: ":"))
        append(rest % 60, UInt8(ascii: "Z"))
        return 20
      }
    }
    var text: Bytes = []
    text.reserveCapacity(20)
    append(seconds, to: &text)
    return String(decoding: text, as: UTF8.self)
  }

  private static func append(_ seconds: Int64, to text: inout Bytes) {
    let (days, part) = Int(seconds).quotientAndRemainder(dividingBy: 86_400)
    let rest = part < 0 ? part + 86_400 : part
    let (year, month, day) = date(part < 0 ? days - 1 : days)
    func append(_ number: Int, _ end: UInt8) {
      text.append(UInt8(truncatingIfNeeded: number / 10) + 0x30)
      text.append(UInt8(truncatingIfNeeded: number % 10) + 0x30)
      text.append(end)
    }
    if (0...9999).contains(year) {
      text.append(UInt8(truncatingIfNeeded: year / 1000) + 0x30)
      text.append(UInt8(truncatingIfNeeded: year / 100 % 10) + 0x30)
      append(year % 100, UInt8(ascii: "-"))
    } else {
      let digits = String(year.magnitude)
      let padding = String(repeating: "0", count: max(0, 4 - digits.count))
      text += "\(year < 0 ? "-" : "")\(padding)\(digits)-".utf8
    }
    append(month, UInt8(ascii: "-"))
    append(day, UInt8(ascii: "T"))
    append(rest / 3600, UInt8(ascii: ":"))
    append(rest / 60 % 60, UInt8(ascii: ":"))
    append(rest % 60, UInt8(ascii: "Z"))
  }

  /// Seconds since 1970; nil for what is not RFC 3339. Fractions of a second are left out.
  public static func seconds(_ text: String) -> Int64? { plainSeconds(text) ?? anySeconds(text) }

  /// The same for texts of the one form in which the API writes them, `2006-01-02T15:04:05Z`; nil for others.
  private static func plainSeconds(_ text: String) -> Int64? {
    var text = text
    return text.withUTF8 { bytes -> Int64? in
      guard bytes.count == 20, unsafe bytes[19] == UInt8(ascii: "Z") else { return nil }
      var isPlain = true
      func pair(_ place: Int, _ mark: UInt8) -> Int {
        let (tens, ones) = unsafe (bytes[place] &- 0x30, bytes[place + 1] &- 0x30)
        let end = unsafe bytes[place + 2]
        if tens > 9 || ones > 9 || end != mark { isPlain = false }
        return 10 * Int(tens) + Int(ones)
      }
      let century = pair(0, unsafe bytes[2])
      let year = 100 * century + pair(2, UInt8(ascii: "-"))
      let (month, day) = (pair(5, UInt8(ascii: "-")), pair(8, UInt8(ascii: "T")))
      let (hour, minute) = (pair(11, UInt8(ascii: ":")), pair(14, UInt8(ascii: ":")))
      let second = pair(17, UInt8(ascii: "Z"))
      guard isPlain, isDay(year, month, day), hour < 24, minute < 60, second < 60 else {
        return nil
      }
      return Int64(days(year, month, day)) * 86_400 + Int64(hour * 3600 + minute * 60 + second)
    }
  }

  private static func anySeconds(_ text: String) -> Int64? {
    let bytes = Array(text.utf8)
    guard bytes.count >= 20, bytes[4] == 0x2d, bytes[7] == 0x2d,
      bytes[10] | 0x20 == UInt8(ascii: "t"), bytes[13] == 0x3a, bytes[16] == 0x3a
    else { return nil }
    func number(_ range: Range<Int>) -> Int? {
      var number = 0
      for place in range {
        let digit = bytes[place] &- 0x30
        guard digit < 10 else { return nil }
        number = 10 * number + Int(digit)
      }
      return number
    }
    guard let year = number(0..<4), let month = number(5..<7), let day = number(8..<10),
      let hour = number(11..<13), let minute = number(14..<16), let second = number(17..<19),
      isDay(year, month, day), hour < 24, minute < 60, second < 60
    else { return nil }
    var rest = bytes[19...]
    if rest.first == UInt8(ascii: ".") {
      rest = rest.dropFirst()
      let fraction = rest.prefix { (0x30...0x39).contains($0) }.count
      if fraction == 0 { return nil }
      rest = rest.dropFirst(fraction)
    }
    var offset = 0
    if rest.count == 1, rest.first.map({ $0 | 0x20 }) == UInt8(ascii: "z") {
    } else if rest.count == 6, let sign = rest.first, sign == 0x2b || sign == 0x2d,
      let hours = number(rest.startIndex + 1..<rest.startIndex + 3),
      let minutes = number(rest.startIndex + 4..<rest.startIndex + 6),
      // Go takes 24 hours and 60 minutes, as some people write them.
      hours <= 24, minutes <= 60, bytes[rest.startIndex + 3] == 0x3a
    {
      offset = (hours * 3600 + minutes * 60) * (sign == 0x2b ? 1 : -1)
    } else {
      return nil
    }
    return Int64(days(year, month, day)) * 86_400
      + Int64(hour * 3600 + minute * 60 + second - offset)
  }

  /// Whether it is a time with six digits of a second, as the API writes and reads moments that need them.
  public static func isMicroseconds(_ text: String) -> Bool {
    let fraction = text.utf8.dropFirst(19)
    return fraction.first == UInt8(ascii: ".")
      && fraction.dropFirst().prefix { (0x30...0x39).contains($0) }.count == 6
      && seconds(text) != nil
  }

  /// Whether it is a time in the one way in which the API writes it.
  /// - Parameter hasMicroseconds: whether there are six digits of a second; else there are none.
  public static func isPlain(_ text: String, hasMicroseconds: Bool) -> Bool {
    if !hasMicroseconds { return plainSeconds(text) != nil }
    let bytes = text.utf8
    return bytes.count == 27 && bytes.last == UInt8(ascii: "Z")
      && bytes.dropFirst(10).first == UInt8(ascii: "T") && seconds(text) != nil
  }

  /// Whether the Gregorian calendar has a day.
  private static func isDay(_ year: Int, _ month: Int, _ day: Int) -> Bool {
    guard (1...12).contains(month), (1...31).contains(day) else { return false }
    if day <= 28 { return true }
    if month == 2 { return day == 29 && year % 4 == 0 && (year % 100 != 0 || year % 400 == 0) }
    return day <= 30 || (month + month / 8) % 2 == 1
  }

  /// Days since 1970 of a date in the Gregorian calendar.
  private static func days(_ year: Int, _ month: Int, _ day: Int) -> Int {
    let shifted = month > 2 ? year : year - 1
    let era = (shifted >= 0 ? shifted : shifted - 399) / 400
    let yearOfEra = shifted - era * 400
    let dayOfYear = (153 * (month > 2 ? month - 3 : month + 9) + 2) / 5 + day - 1
    return era * 146_097 + yearOfEra * 365 + yearOfEra / 4 - yearOfEra / 100 + dayOfYear - 719_468
  }

  /// The date of a day since 1970: years are counted from March, in eras of 400 years.
  public static func date(_ days: Int) -> (year: Int, month: Int, day: Int) {
    let shifted = days + 719_468
    let era = (shifted >= 0 ? shifted : shifted - 146_096) / 146_097
    let dayOfEra = shifted - era * 146_097
    let yearOfEra = (dayOfEra - dayOfEra / 1460 + dayOfEra / 36_524 - dayOfEra / 146_096) / 365
    let dayOfYear = dayOfEra - (365 * yearOfEra + yearOfEra / 4 - yearOfEra / 100)
    let shiftedMonth = (5 * dayOfYear + 2) / 153
    let month = shiftedMonth < 10 ? shiftedMonth + 3 : shiftedMonth - 9
    return (
      yearOfEra + era * 400 + (month <= 2 ? 1 : 0), month,
      dayOfYear - (153 * shiftedMonth + 2) / 5 + 1
    )
  }
}
