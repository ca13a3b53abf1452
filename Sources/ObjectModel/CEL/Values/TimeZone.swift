internal import KeelsonDocuments
public import KeelsonPrimitives

/// Returns the TZif file for an IANA time zone name such as `Europe/Paris`, or nil. It is injected, because this module
/// does no I/O.
public typealias TimeZoneSource = @Sendable (_ name: ByteString) -> [UInt8]?

/// The UTC offsets of a time zone.
///
/// Source: RFC 9636, "The Time Zone Information Format (TZif)".
package struct TimeZone: Sendable {
  private var transitions: [Int64] = []
  private var typeIndices: [UInt8] = []
  private var offsets: [Int64] = []
  private var rule: ZoneRule?

  /// Returns the UTC offset in seconds at a Unix time. The zone is `UTC`, an offset such as `+01:00` or `-2:30`, or an
  /// IANA name.
  static func offset(
    _ name: ByteString, at seconds: Int64, _ source: TimeZoneSource?
  ) throws(EvaluationError) -> Int64 {
    if name == "UTC" || name.isEmpty { return 0 }
    if let offset = fixed(name) { return offset }
    guard let file = source?(name), let zone = TimeZone(file) else {
      throw EvaluationError("unknown time zone \(quoted(name))")
    }
    return zone.offset(at: seconds)
  }

  private static func fixed(_ name: ByteString) -> Int64? {
    var digits = ByteSubstring(name)
    let isWest = digits.hasPrefix("-")
    if isWest || digits.hasPrefix("+") { digits = digits.dropFirst() }
    let parts = digits.split(separator: ":", omittingEmptySubsequences: false)
    guard parts.count == 2, parts.allSatisfy({ (1...2).contains($0.utf8.count) }),
      parts.allSatisfy({ $0.utf8.allSatisfy(isDigit) }), let hours = Int64(parts[0]),
      let minutes = Int64(parts[1]), hours < 24, minutes < 60
    else { return nil }
    return (hours * 3600 + minutes * 60) * (isWest ? -1 : 1)
  }

  /// Parses a TZif file of version 2 or later.
  package init?(_ file: [UInt8]) {
    func number(_ offset: Int, _ width: Int) -> Int64? {
      guard offset >= 0, offset + width <= file.count else { return nil }
      var bits: UInt64 = 0
      for byte in file[offset..<(offset + width)] { bits = bits << 8 | UInt64(byte) }
      return width == 4
        ? Int64(Int32(truncatingIfNeeded: bits)) : Int64(truncatingIfNeeded: bits)
    }
    /// Returns a header's counts of UT indicators, standard indicators, leap seconds, transitions, types and
    /// characters.
    func counts(_ header: Int) -> [Int]? {
      guard file.dropFirst(header).starts(with: "TZif".utf8) else { return nil }
      let counts = (0..<6).compactMap { number(header + 20 + 4 * $0, 4).map(Int.init) }
      return counts.count == 6 && counts.allSatisfy { (0...file.count).contains($0) } ? counts : nil
    }
    guard let old = counts(0), file.count > 4, file[4] >= UInt8(ascii: "2") else { return nil }
    let second = 44 + old[0] + old[1] + old[2] * 8 + old[3] * 5 + old[4] * 6 + old[5]
    guard let new = counts(second) else { return nil }
    let times = second + 44
    let types = times + new[3] * 9
    for index in 0..<new[3] {
      guard let time = number(times + 8 * index, 8),
        let position = number(times + new[3] * 8 + index, 1)
      else { return nil }
      transitions.append(time)
      typeIndices.append(UInt8(truncatingIfNeeded: position))
    }
    for index in 0..<new[4] {
      guard let offset = number(types + 6 * index, 4) else { return nil }
      offsets.append(offset)
    }
    guard !offsets.isEmpty, typeIndices.allSatisfy({ Int($0) < offsets.count }) else { return nil }
    let footer = types + new[4] * 6 + new[5] + new[2] * 12 + new[1] + new[0]
    rule = ZoneRule(file.dropFirst(footer + 1).prefix { $0 != 0x0a })
  }

  package func offset(at seconds: Int64) -> Int64 {
    if let last = transitions.last, seconds < last {
      let next = transitions.firstIndex { $0 > seconds } ?? 0
      return next == 0 ? offsets[0] : offsets[Int(typeIndices[next - 1])]
    }
    return rule?.offset(at: seconds) ?? typeIndices.last.map { offsets[Int($0)] } ?? offsets[0]
  }
}

/// The POSIX TZ rule that applies after a file's last transition: `CET-1CEST,M3.5.0,M10.5.0/3`.
private struct ZoneRule {
  /// The yearly start or end of daylight saving time.
  private struct Change {
    var month: Int64 = 0
    var week: Int64 = 0
    var weekday: Int64 = 0
    /// Seconds since midnight, in the local time before the change.
    var time: Int64 = 7200

    /// Returns the time of the change in seconds since 1970, in the local time before the change.
    func seconds(in year: Int) -> Int64 {
      let first = Int64(CivilTime.epochDay(year: year, month: Int(month), day: 1))
      let ahead = (weekday - (first + 4) % 7 + 14) % 7
      var day = ahead + (week - 1) * 7
      if day >= CivilTime.daysInMonth(Int(month), of: year) { day -= 7 }
      return (first + day) * 86_400 + time
    }
  }

  private var standard: Int64 = 0
  private var summer: Int64?
  private var start = Change()
  private var end = Change()

  init?(_ text: ArraySlice<UInt8>) {
    var rest = text
    func skipName() {
      if rest.first == UInt8(ascii: "<") {
        rest = rest.drop { $0 != UInt8(ascii: ">") }.dropFirst()
      } else {
        rest = rest.drop(while: isLetter)
      }
    }
    func number() -> Int64? {
      let digits = rest.prefix(while: isDigit).prefix(4)
      rest = rest.dropFirst(digits.count)
      return Int64(ByteString(decoding: digits))
    }
    func take(_ character: Unicode.Scalar) -> Bool {
      guard let byte = rest.first, UInt32(byte) == character.value else { return false }
      rest = rest.dropFirst()
      return true
    }
    func time() -> Int64? {
      let isNegative = take("-")
      if !isNegative { _ = take("+") }
      guard var seconds = number().map({ $0 * 3600 }) else { return nil }
      for unit: Int64 in [60, 1] where take(":") {
        guard let part = number() else { return nil }
        seconds += part * unit
      }
      return isNegative ? -seconds : seconds
    }
    func change() -> Change? {
      guard take(","), take("M"), let month = number(), (1...12).contains(month), take("."),
        let week = number(), (1...5).contains(week), take("."), let weekday = number(), weekday < 7
      else { return nil }
      var change = Change(month: month, week: week, weekday: weekday)
      if take("/") {
        guard let time = time() else { return nil }
        change.time = time
      }
      return change
    }
    skipName()
    guard let west = time() else { return nil }
    standard = -west
    if rest.isEmpty { return }
    skipName()
    summer = rest.first == UInt8(ascii: ",") ? standard + 3600 : time().map { -$0 }
    guard summer != nil, let start = change(), let end = change() else { return nil }
    (self.start, self.end) = (start, end)
  }

  func offset(at seconds: Int64) -> Int64 {
    guard let summer else { return standard }
    let year = CivilTime(seconds: seconds + standard).year
    let begins = start.seconds(in: year) - standard
    let ends = end.seconds(in: year) - summer
    let isSummer =
      begins < ends ? seconds >= begins && seconds < ends : seconds >= begins || seconds < ends
    return isSummer ? summer : standard
  }
}
