internal import KeelsonAPIMachinery
internal import KeelsonCEL
internal import KeelsonDocuments
public import KeelsonPrimitives

/// A schedule as in a CronJob: five cron fields, or a descriptor such as `@daily`.
public struct CronSchedule: Sendable {
  public struct ParseError: Error, Hashable, Sendable { public let message: ByteString }

  private static let descriptors = [
    "@yearly": "0 0 1 1 *", "@annually": "0 0 1 1 *", "@monthly": "0 0 1 * *",
    "@weekly": "0 0 * * 0",
    "@daily": "0 0 * * *", "@midnight": "0 0 * * *", "@hourly": "0 * * * *",
  ]
  /// Minute, hour, day of the month, month, day of the week.
  private static let fields: [(low: Int, high: Int, names: [ByteString])] = [
    (0, 59, []), (0, 23, []), (1, 31, []),
    (1, 12, ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"]),
    (0, 6, ["sun", "mon", "tue", "wed", "thu", "fri", "sat"]),
  ]

  /// The matching values of each field, as bits.
  private var masks: [UInt64] = []
  /// Whether a day must match both day fields, because one is a wildcard. Otherwise either is enough.
  private var needsBothDays = false
  /// The seconds of an `@every` schedule.
  private var interval: Int64?
  private var zone: TimeZone?

  private static let missingInterval: ByteString = "@every needs a duration, such as 1h30m"

  /// Returns why a CronJob's schedule is invalid; nil if it is valid.
  static func errorMessage(_ text: ByteString) -> ByteString? {
    // Kubernetes accepts a duration that is not positive, and treats it as one second.
    // It takes no days, which only Keelson's own schedules can have.
    if text.hasPrefix("@every ") {
      return GoDuration.nanoseconds(ByteString(text.dropFirst(7))) == nil ? missingInterval : nil
    }
    do throws(ParseError) { _ = try CronSchedule(text) } catch { return error.message }
    return nil
  }

  /// - Parameter timeZone: an IANA name. Empty means UTC.
  public init(_ text: ByteString, timeZone: ByteString = "") throws(ParseError) {
    if !timeZone.isEmpty, timeZone != "UTC" {
      zone = ZoneFiles.file(of: timeZone).flatMap(TimeZone.init)
      if zone == nil { throw ParseError(message: "unknown time zone \(timeZone)") }
    }
    if text.hasPrefix("@every ") {
      guard let nanoseconds = GoDuration.nanoseconds(withDays: ByteString(text.dropFirst(7))),
        nanoseconds > 0
      else { throw ParseError(message: Self.missingInterval) }
      interval = max(1, nanoseconds / 1_000_000_000)
      return
    }
    let text = Self.descriptors[text] ?? text
    if text.hasPrefix("@") { throw ParseError(message: "unrecognized descriptor: \(text)") }
    let parts = text.split(whereSeparator: { $0 == " " || $0 == "\t" })
    guard parts.count == Self.fields.count else {
      throw ParseError(
        message:
          "expected exactly 5 fields, found \(parts.count): [\(parts.joined(separator: " "))]")
    }
    for (part, field) in zip(parts, Self.fields) {
      var mask: UInt64 = 0
      for range in part.split(separator: ",") {
        if let message = Self.add(range, to: &mask, field.low, field.high, field.names) {
          throw ParseError(message: message)
        }
      }
      masks.append(mask)
    }
    needsBothDays = (parts[2].split(separator: ",") + parts[4].split(separator: ","))
      .contains { ["*", "?", "*/1", "?/1"].contains($0) }
  }

  /// Returns the zone's UTC offset in seconds at a Unix time.
  public func offset(at seconds: Int64) -> Int64 { zone?.offset(at: seconds) ?? 0 }

  /// Returns the first scheduled Unix time after another, or nil if there is none within nine years.
  ///
  /// As in a CronJob, a local time that a daylight saving change skips does not occur, and a repeated one occurs twice.
  public func next(after seconds: Int64) -> Int64? {
    if let interval { return seconds + interval }
    func matches(_ field: Int, _ value: Int) -> Bool { masks[field] >> value & 1 == 1 }
    var time = (seconds / 60 + 1) * 60
    while time - seconds < 9 * 366 * 86_400 {
      let local = CivilTime(seconds: time + offset(at: time))
      let (day, weekday) = (matches(2, local.day), matches(4, local.weekday))
      guard matches(3, local.month), needsBothDays ? day && weekday : day || weekday,
        matches(1, local.hour)
      else {
        time += Int64(60 - local.minute) * 60
        continue
      }
      if matches(0, local.minute) { return time }
      time += 60
    }
    return nil
  }

  /// Adds the values of one range, such as `1-5/2`, to a mask. Returns why it is invalid, or nil.
  private static func add(
    _ text: ByteSubstring, to mask: inout UInt64, _ low: Int, _ high: Int, _ names: [ByteString]
  ) -> ByteString? {
    let steps = text.split(separator: "/", omittingEmptySubsequences: false)
    let ends = steps[0].split(separator: "-", omittingEmptySubsequences: false)
    var first = low
    var last = high
    if steps[0] != "*", steps[0] != "?" {
      if ends.count > 2 { return "too many hyphens: \(text)" }
      for (index, end) in ends.enumerated() {
        let number: Int
        if let position = names.firstIndex(of: end.lowercased()) {
          number = low + position
        } else if let parsed = Int(end), end.first != "+", end.first != "-" {
          number = parsed
        } else {
          guard let name = names.first else { return "\"\(end)\" is not a number" }
          return "\"\(end)\" is neither a number nor a name such as \(name)"
        }
        if index == 0 { first = number }
        last = number
      }
      if ends.count == 1, steps.count == 2 { last = high }
    }
    if steps.count > 2 { return "too many slashes: \(text)" }
    if first < low { return "beginning of range (\(first)) below minimum (\(low)): \(text)" }
    if last > high { return "end of range (\(last)) above maximum (\(high)): \(text)" }
    if first > last {
      return "beginning of range (\(first)) beyond end of range (\(last)): \(text)"
    }
    guard let step = steps.count == 2 ? Int(steps[1]) : 1 else {
      return "\"\(steps[1])\" is not a number"
    }
    guard step > 0 else { return "step of range should be a positive number: \(text)" }
    for value in first...last where (value - first) % step == 0 { mask |= 1 << value }
    return nil
  }
}
