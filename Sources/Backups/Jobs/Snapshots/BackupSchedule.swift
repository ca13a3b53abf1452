/// Computes when the next backup is due. It uses the wall clock, so that a restart neither skips nor repeats a backup.
struct BackupSchedule: Sendable {
  private let interval: Int64
  /// Unix time of the newest verified backup, if any.
  private var last: Int64?
  private var notBefore: Int64?

  /// - Parameter interval: seconds between backups.
  init(interval: Int64, last: Int64?) {
    self.interval = interval
    self.last = last
  }

  /// Returns the seconds until the next backup, or 0 if it is due.
  func secondsUntilDue(now: Int64) -> Int64 {
    // If the clock was set back, the age of the newest backup is unknown.
    guard let last, last <= now else { return pause(now) }
    return max(last + interval - now, pause(now), 0)
  }

  private func pause(_ now: Int64) -> Int64 {
    guard let notBefore, notBefore - now <= interval else { return 0 }
    return max(0, notBefore - now)
  }

  mutating func noteSuccess(at now: Int64) {
    last = now
    notBefore = nil
  }

  /// Schedules a retry after a tenth of the interval, and at most five minutes.
  mutating func noteFailure(at now: Int64) { notBefore = now + min(300, max(1, interval / 10)) }
}
