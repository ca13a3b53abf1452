/// A date and a time of day in the proleptic Gregorian calendar.
///
/// The conversions use 400-year eras whose years start in March, so that the leap day comes last. See Howard Hinnant,
/// "chrono-Compatible Low-Level Date Algorithms".
public struct CivilTime: Sendable {
  public let year: Int
  /// The month, from 1 to 12.
  public let month: Int
  /// The day of the month, from 1 to 31.
  public let day: Int
  @usableFromInline let epochDay: Int
  @usableFromInline let secondOfDay: Int

  @inlinable public var hour: Int { secondOfDay / 3600 }
  @inlinable public var minute: Int { secondOfDay / 60 % 60 }
  @inlinable public var second: Int { secondOfDay % 60 }
  /// The day of the week, where 0 is Sunday.
  @inlinable public var weekday: Int { ((epochDay + 4) % 7 + 7) % 7 }
  /// The day of the year, where 0 is January 1.
  @inlinable public var dayOfYear: Int { epochDay - Self.epochDay(year: year, month: 1, day: 1) }

  /// Converts a Unix time. For a local time, add the UTC offset to `seconds`.
  @inlinable public init(seconds: Int64) {
    let (days, rest) = Int(seconds).quotientAndRemainder(dividingBy: 86_400)
    (epochDay, secondOfDay) = rest < 0 ? (days - 1, rest + 86_400) : (days, rest)
    let shifted = epochDay + 719_468
    let era = (shifted >= 0 ? shifted : shifted - 146_096) / 146_097
    let dayOfEra = shifted - era * 146_097
    let yearOfEra = (dayOfEra - dayOfEra / 1460 + dayOfEra / 36_524 - dayOfEra / 146_096) / 365
    let marchDay = dayOfEra - (365 * yearOfEra + yearOfEra / 4 - yearOfEra / 100)
    let marchMonth = (5 * marchDay + 2) / 153
    day = marchDay - (153 * marchMonth + 2) / 5 + 1
    month = marchMonth < 10 ? marchMonth + 3 : marchMonth - 9
    year = yearOfEra + era * 400 + (month <= 2 ? 1 : 0)
  }

  /// Returns the number of days from 1970-01-01 to a date.
  @inlinable public static func epochDay(year: Int, month: Int, day: Int) -> Int {
    let year = month > 2 ? year : year - 1
    let era = (year >= 0 ? year : year - 399) / 400
    let yearOfEra = year - era * 400
    let marchDay = (153 * (month > 2 ? month - 3 : month + 9) + 2) / 5 + day - 1
    return era * 146_097 + yearOfEra * 365 + yearOfEra / 4 - yearOfEra / 100 + marchDay - 719_468
  }

  /// Returns the Unix time of a date and a time of day in UTC.
  @inlinable public static func seconds(
    year: Int, month: Int, day: Int, hour: Int, minute: Int, second: Int
  ) -> Int64 {
    Int64(
      epochDay(year: year, month: month, day: day) * 86_400 + hour * 3600 + minute * 60 + second)
  }

  @inlinable public static func daysInMonth(_ month: Int, of year: Int) -> Int {
    if month != 2 { return 30 + (month + month / 8) % 2 }
    return year % 4 == 0 && (year % 100 != 0 || year % 400 == 0) ? 29 : 28
  }

  /// Formats the date as `2006-01-02`.
  public func date(separator: String = "-") -> String {
    [zeroPadded(year, to: 4), zeroPadded(month, to: 2), zeroPadded(day, to: 2)].joined(
      separator: separator)
  }

  /// Formats the time of day as `15:04:05`.
  public func timeOfDay(separator: String = ":") -> String {
    [hour, minute, second].map { zeroPadded($0, to: 2) }.joined(separator: separator)
  }
}

/// Formats a non-negative number with at least `width` digits.
public func zeroPadded(_ number: Int, to width: Int) -> String {
  let digits = String(number)
  return String(repeating: "0", count: max(0, width - digits.count)) + digits
}
