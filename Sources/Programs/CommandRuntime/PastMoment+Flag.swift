internal import KeelsonDocuments
internal import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
internal import KeelsonPrimitives
package import KeelsonStoredObjects

extension PastMoment {
  /// Parses the value of `--at` or `--to-time`: a duration before now, or an RFC 3339 time.
  package init(at text: String, flag: String = "--at") throws(Failure) {
    let now = Duration.nanoseconds(LinuxClock().wallTime().nanoseconds)
    // Go's durations have no days, so those are parsed here, as in 1d and 1d12h.
    let parts = text.split(separator: "d", maxSplits: 1, omittingEmptySubsequences: false)
    let days = parts.count == 2 ? UInt16(parts[0]) : nil
    let rest = days == nil ? text : parts[1].isEmpty ? "0" : String(parts[1])
    if let age = GoSyntax.duration(rest), age >= .zero {
      self = .time(now - age - .seconds(86_400 * Int(days ?? 0)), text: text)
    } else if let seconds = Timestamp.seconds(ByteString(text)) {
      guard .seconds(seconds) <= now else {
        throw .badArguments("\(flag) \(text) is in the future")
      }
      // A time without a fraction means the end of that second, so a time from `kube history` selects that version.
      let digits = text.dropFirst(19).prefix { $0 == "." || $0.isNumber }
      let fraction = digits.isEmpty ? nil : GoSyntax.duration("0\(digits)s")
      self = .time(.seconds(seconds) + (fraction ?? .nanoseconds(999_999_999)), text: text)
    } else {
      throw .badArguments(
        "\(flag) \"\(text)\" is neither a duration such as 10m nor a time such as 2026-01-31T12:00:00Z"
      )
    }
  }
}
