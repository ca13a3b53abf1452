/// Validates a CronJob's schedule: five cron fields, or a descriptor such as `@daily`.
enum CronSchedule {
  private static let words: Set<String> = [
    "@yearly", "@annually", "@monthly", "@weekly", "@daily", "@midnight", "@hourly",
  ]
  /// Minute, hour, day of the month, month, day of the week.
  private static let fields: [(low: Int, high: Int, names: [String])] = [
    (0, 59, []), (0, 23, []), (1, 31, []),
    (1, 12, ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"]),
    (0, 6, ["sun", "mon", "tue", "wed", "thu", "fri", "sat"]),
  ]

  /// Returns why a schedule is invalid; nil if it is valid.
  static func errorMessage(_ text: String) -> String? {
    if words.contains(text) { return nil }
    if text.hasPrefix("@every ") {
      return text.count == 7 ? "@every needs a duration, such as 1h30m" : nil
    }
    if text.hasPrefix("@") { return "unrecognized descriptor: \(text)" }
    let parts = text.split(whereSeparator: { $0 == " " || $0 == "\t" })
    guard parts.count == fields.count else {
      return "expected exactly 5 fields, found \(parts.count): [\(parts.joined(separator: " "))]"
    }
    for (part, field) in zip(parts, fields) {
      for range in part.split(separator: ",") {
        if let errorMessage = errorMessage(range, field.low, field.high, field.names) {
          return errorMessage
        }
      }
    }
    return nil
  }

  private static func errorMessage(
    _ text: Substring, _ low: Int, _ high: Int, _ names: [String]
  ) -> String? {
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
    guard steps.count == 2 else { return nil }
    guard let step = Int(steps[1]) else {
      return "\"\(steps[1])\" is not a number"
    }
    return step > 0 ? nil : "step of range should be a positive number: \(text)"
  }
}
