internal import Primitives

/// A date and a time of day in the proleptic Gregorian calendar.
///
/// The conversions use 400-year eras whose years start in March, so that the leap day comes last. See Howard Hinnant,
/// "chrono-Compatible Low-Level Date Algorithms".
public struct CivilTime {
  public let year: Int
  /// The month, from 1 to 12.
  public let month: Int
  /// The day of the month, from 1 to 31.
  public let day: Int
  private let epochDay: Int
  private let secondOfDay: Int

  public var hour: Int { secondOfDay / 3600 }
  public var minute: Int { secondOfDay / 60 % 60 }
  public var second: Int { secondOfDay % 60 }
  /// The day of the week, where 0 is Sunday.
  public var weekday: Int { ((epochDay + 4) % 7 + 7) % 7 }
  /// The day of the year, where 0 is January 1.
  public var dayOfYear: Int { epochDay - Self.epochDay(year: year, month: 1, day: 1) }

  /// Converts a Unix time. For a local time, add the UTC offset to `seconds`.
  public init(seconds: Int64) {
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
  public static func epochDay(year: Int, month: Int, day: Int) -> Int {
    let year = month > 2 ? year : year - 1
    let era = (year >= 0 ? year : year - 399) / 400
    let yearOfEra = year - era * 400
    let marchDay = (153 * (month > 2 ? month - 3 : month + 9) + 2) / 5 + day - 1
    return era * 146_097 + yearOfEra * 365 + yearOfEra / 4 - yearOfEra / 100 + marchDay - 719_468
  }

  public static func daysInMonth(_ month: Int, of year: Int) -> Int {
    if month != 2 { return 30 + (month + month / 8) % 2 }
    return year % 4 == 0 && (year % 100 != 0 || year % 400 == 0) ? 29 : 28
  }

  /// Writes `2006-01-02T15:04:05Z` (20 bytes), or `2006-01-02T15:04:05.000000Z` (27 bytes), and returns the length.
  /// Only the years 0 to 9999 are written correctly.
  @inline(__always)
  func write(microseconds: Int?, to output: UnsafeMutablePointer<UInt8>) -> Int {
    func write(_ number: Int, at index: Int, _ next: Unicode.Scalar) {
      let number = UInt8(truncatingIfNeeded: number)
      unsafe output[index] = number / 10 + 0x30
      unsafe output[index + 1] = number % 10 + 0x30
      unsafe output[index + 2] = UInt8(ascii: next)
    }
    write(year / 100, at: 0, "0")
    write(year % 100, at: 2, "-")
    write(month, at: 5, "-")
    write(day, at: 8, "T")
    write(hour, at: 11, ":")
    write(minute, at: 14, ":")
    write(second, at: 17, microseconds == nil ? "Z" : ".")
    guard let microseconds else { return 20 }
    write(microseconds / 10_000, at: 20, "0")
    write(microseconds / 100 % 100, at: 22, "0")
    write(microseconds % 100, at: 24, "Z")
    return 27
  }
}
