internal import Glibc
internal import KeelsonDocuments
internal import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
internal import KeelsonPrimitives
package import KeelsonStoredObjects

extension PastMoment {
  /// A change is dated up to a tenth of a second after it was made, and its time may be copied at once.
  private static var lead: Duration { .milliseconds(101) }

  /// Parses the value of `--at`: a duration before now, an RFC 3339 time, or a time
  /// of day in the local time zone.
  package init(at text: String, flag: String = "--at") throws(Failure) {
    let now = Duration.nanoseconds(LinuxClock().wallTime().nanoseconds)
    if let age = GoSyntax.duration(text), age >= .zero {
      self = .time(now - age, text: text)
    } else if let seconds = Timestamp.seconds(ByteString(text)) ?? Self.lastTime(at: text, now) {
      guard .seconds(seconds) <= now + Self.lead else {
        throw .badArguments("\(flag) \(text) is in the future")
      }
      let digits = text.dropFirst(19).prefix { $0 == "." || $0.isNumber }
      let fraction = digits.isEmpty ? nil : GoSyntax.duration("0\(digits)s")
      self = .time(.seconds(seconds) + (fraction ?? .zero), text: text)
    } else {
      throw .badArguments(
        "\(flag) \"\(text)\" is neither a duration such as 10m nor a time such as 2026-01-31T12:00:00Z"
      )
    }
  }

  /// Parses the start of a period, and returns the last moment before it. The period includes the
  /// changes that are printed with that time.
  package init(since text: String) throws(Failure) {
    try self.init(at: text, flag: "--since")
    if case .time(let time, _) = self {
      self = .time(time - ChangeTime.resolution, text: text)
    }
  }

  /// Returns the Unix time at which it last was `HH:MM` or `HH:MM:SS`: today, or else yesterday.
  package static func lastTime(at text: String, _ now: Duration) -> Int64? {
    let parts = text.split(separator: ":", omittingEmptySubsequences: false)
    let numbers = parts.filter { $0.count <= 2 && $0.allSatisfy(\.isNumber) }.compactMap {
      Int32($0)
    }
    guard (2...3).contains(parts.count), numbers.count == parts.count, numbers[0] < 24,
      numbers.allSatisfy({ $0 < 60 })
    else { return nil }

    func time(daysAgo: Int32) -> Int64 {
      var seconds = time_t(now.components.seconds)
      var local = unsafe tm()
      tzset()
      unsafe localtime_r(&seconds, &local)
      unsafe local.tm_mday -= daysAgo
      unsafe local.tm_hour = numbers[0]
      unsafe local.tm_min = numbers[1]
      unsafe local.tm_sec = numbers.count == 3 ? numbers[2] : 0
      // The library finds out whether daylight saving time applied then.
      unsafe local.tm_isdst = -1
      return Int64(unsafe mktime(&local))
    }
    let today = time(daysAgo: 0)
    return .seconds(today) <= now + lead ? today : time(daysAgo: 1)
  }
}
