/// A moment of the years 1 to 9999.
public struct Timestamp: Hashable, Sendable {
  /// Since 1970.
  public let seconds: Int64
  /// 0 to 999,999,999.
  public let nanoseconds: Int32

  static let range: ClosedRange<Int64> = -62_135_596_800...253_402_300_799
  /// The moment that stands for none: the beginning of the year 1.
  static let zero = Timestamp(checked: -62_135_596_800, 0)

  private init(checked seconds: Int64, _ nanoseconds: Int32) {
    self.seconds = seconds
    self.nanoseconds = nanoseconds
  }

  /// Nil for years before 1 and after 9999.
  public init?(seconds: Int64, nanoseconds: Int32 = 0) {
    guard Self.range.contains(seconds), (0..<1_000_000_000).contains(nanoseconds) else {
      return nil
    }
    self.init(checked: seconds, nanoseconds)
  }

  /// Reads RFC 3339; nil for anything else.
  public init?(_ text: String) {
    var reader = DigitReader(text)
    guard let days = reader.date(), reader.take("T") || reader.take("t") || reader.take(" "),
      let hour = reader.number(2, 0...23), reader.take(":"), let minute = reader.number(2, 0...59),
      reader.take(":"), let second = reader.number(2, 0...59)
    else { return nil }
    var nanoseconds: Int64 = 0
    if reader.take(".") {
      guard let fraction = reader.fraction() else { return nil }
      nanoseconds = fraction
    }
    var offset: Int64 = 0
    if !reader.take("Z"), !reader.take("z") {
      let isWest = reader.take("-")
      guard isWest || reader.take("+"), let hours = reader.number(2, 0...23), reader.take(":"),
        let minutes = reader.number(2, 0...59)
      else { return nil }
      offset = (hours * 3600 + minutes * 60) * (isWest ? -1 : 1)
    }
    guard reader.isAtEnd else { return nil }
    self.init(
      seconds: days * 86_400 + hour * 3600 + minute * 60 + second - offset,
      nanoseconds: Int32(nanoseconds))
  }

  /// Reads a day: `2006-01-02`.
  init?(date text: String) {
    var reader = DigitReader(text)
    guard let days = reader.date(), reader.isAtEnd else { return nil }
    self.init(seconds: days * 86_400)
  }

  /// RFC 3339 in UTC, with as many digits of a second as it has.
  public var text: String {
    let time = CivilTime(seconds: seconds)
    func padded(_ number: Int64, _ width: Int) -> String {
      let digits = String(number)
      return String(repeating: "0", count: max(0, width - digits.utf8.count)) + digits
    }
    var text =
      "\(padded(time.year, 4))-\(padded(time.month, 2))-\(padded(time.day, 2))"
      + "T\(padded(time.hour, 2)):\(padded(time.minute, 2)):\(padded(time.second, 2))"
    if nanoseconds > 0 {
      var fraction = padded(Int64(nanoseconds), 9)
      while fraction.hasSuffix("0") { fraction.removeLast() }
      text += "." + fraction
    }
    return text + "Z"
  }

  func adding(_ span: Int64) throws(EvaluationError) -> Timestamp {
    let sum = Int64(nanoseconds) + span % 1_000_000_000
    let carry: Int64 = sum < 0 ? -1 : sum >= 1_000_000_000 ? 1 : 0
    guard
      let moment = Timestamp(
        seconds: seconds + span / 1_000_000_000 + carry,
        nanoseconds: Int32(sum - carry * 1_000_000_000))
    else { throw EvaluationError("timestamp overflow: out of range") }
    return moment
  }

  func nanoseconds(since other: Timestamp) throws(EvaluationError) -> Int64 {
    let span =
      Int128(seconds - other.seconds) * 1_000_000_000 + Int128(nanoseconds - other.nanoseconds)
    guard let span = Int64(exactly: span) else {
      throw EvaluationError("duration overflow: out of range")
    }
    return span
  }
}

/// A moment on the calendar and the clock of some place.
struct CivilTime {
  let year: Int64
  /// 1 to 12.
  let month: Int64
  /// 1 to 31.
  let day: Int64
  let hour: Int64
  let minute: Int64
  let second: Int64
  /// From 0, a Sunday.
  let weekday: Int64
  /// From 0.
  let dayOfYear: Int64

  /// Seconds are since 1970 on the clock of that place.
  init(seconds: Int64) {
    let second = seconds - Self.days(seconds) * 86_400
    hour = second / 3600
    minute = second / 60 % 60
    self.second = second % 60
    let days = Self.days(seconds)
    weekday = ((days + 4) % 7 + 7) % 7
    // Years that begin in March have their leap day last; see Howard Hinnant, "chrono-compatible date algorithms".
    let shifted = days + 719_468
    let era = (shifted >= 0 ? shifted : shifted - 146_096) / 146_097
    let dayOfEra = shifted - era * 146_097
    let yearOfEra = (dayOfEra - dayOfEra / 1460 + dayOfEra / 36_524 - dayOfEra / 146_096) / 365
    let marchDay = dayOfEra - (365 * yearOfEra + yearOfEra / 4 - yearOfEra / 100)
    let marchMonth = (5 * marchDay + 2) / 153
    day = marchDay - (153 * marchMonth + 2) / 5 + 1
    month = marchMonth < 10 ? marchMonth + 3 : marchMonth - 9
    year = yearOfEra + era * 400 + (month <= 2 ? 1 : 0)
    dayOfYear = days - Self.days(year: year, month: 1, day: 1)
  }

  private static func days(_ seconds: Int64) -> Int64 {
    seconds >= 0 ? seconds / 86_400 : (seconds + 1) / 86_400 - 1
  }

  /// Days since 1970.
  static func days(year: Int64, month: Int64, day: Int64) -> Int64 {
    let year = month <= 2 ? year - 1 : year
    let era = (year >= 0 ? year : year - 399) / 400
    let yearOfEra = year - era * 400
    let marchDay = (153 * (month > 2 ? month - 3 : month + 9) + 2) / 5 + day - 1
    return era * 146_097 + yearOfEra * 365 + yearOfEra / 4 - yearOfEra / 100 + marchDay - 719_468
  }

  static func isLeap(_ year: Int64) -> Bool {
    year % 4 == 0 && (year % 100 != 0 || year % 400 == 0)
  }

  static func daysInMonth(_ month: Int64, of year: Int64) -> Int64 {
    month == 2 ? (isLeap(year) ? 29 : 28) : [4, 6, 9, 11].contains(month) ? 30 : 31
  }
}

/// Reads texts of fixed form.
struct DigitReader {
  private var rest: Substring.UTF8View

  init(_ text: String) { rest = text[...].utf8 }

  var isAtEnd: Bool { rest.isEmpty }

  mutating func take(_ character: Unicode.Scalar) -> Bool {
    guard let byte = rest.first, UInt32(byte) == character.value else { return false }
    rest = rest.dropFirst()
    return true
  }

  mutating func number(_ width: Int, _ range: ClosedRange<Int64>) -> Int64? {
    let digits = rest.prefix(width)
    guard digits.count == width, digits.allSatisfy(isDigit) else { return nil }
    rest = rest.dropFirst(width)
    let number = digits.reduce(Int64(0)) { $0 * 10 + Int64($1 - 0x30) }
    return range.contains(number) ? number : nil
  }

  /// Days since 1970.
  mutating func date() -> Int64? {
    guard let year = number(4, 0...9999), take("-"), let month = number(2, 1...12), take("-"),
      let day = number(2, 1...31), day <= CivilTime.daysInMonth(month, of: year)
    else { return nil }
    return CivilTime.days(year: year, month: month, day: day)
  }

  /// Billionths, of at least one digit; further ones than nine say nothing.
  mutating func fraction() -> Int64? {
    var scale: Int64 = 100_000_000
    var sum: Int64 = 0
    var count = 0
    while let byte = rest.first, isDigit(byte) {
      rest = rest.dropFirst()
      sum += Int64(byte - 0x30) * scale
      scale /= 10
      count += 1
    }
    return count > 0 ? sum : nil
  }
}
