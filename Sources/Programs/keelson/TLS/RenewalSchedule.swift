/// Decides when a member checks its own certificates: every hour, and at once after the wall clock was set.
struct RenewalSchedule {
  static let intervalSeconds: Int64 = 3_600

  /// The Unix time of the last successful check.
  var lastCheck: Int64?

  /// Whether a certificate check is due. It always is after the clock steps back, which can invalidate a certificate.
  func isDue(at now: Int64) -> Bool {
    lastCheck.map { !($0..<$0 + Self.intervalSeconds).contains(now) } ?? true
  }

  /// Records a check. One during which the clock was set does not count: it may have issued certificates for either time.
  mutating func recordCheck(from start: Int64, to end: Int64) {
    lastCheck = start
    if isDue(at: end) { lastCheck = nil }
  }
}
