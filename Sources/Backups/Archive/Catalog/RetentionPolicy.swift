internal import KeelsonEnvironment
internal import KeelsonPrimitives

/// Which full backups of a schedule are kept. A backup stays if any rule keeps it, and without rules all stay.
public struct RetentionPolicy: Sendable {
  /// Keeps this many of the newest backups, and the changes since the oldest of them.
  public var count = 0
  /// Keeps every moment of this many seconds before the newest backup.
  public var seconds: Int64 = 0
  /// Keep the newest backup in each of so many hours, days and weeks that have one, but not the changes between them.
  public var hourly = 0
  public var daily = 0
  public var weekly = 0
  /// Returns the seconds by which local time is ahead of UTC at a Unix time. Days and weeks are local.
  public var utcOffset: @Sendable (Int64) -> Int64 = { _ in 0 }
  /// For a suspended schedule, the seconds that it had between two backups.
  public var suspendedPeriod: Int64?

  /// The number of backups that rules of time never reduce a schedule below, so that a wrong clock leaves a choice.
  private static let countMin = 3

  public init() {}

  public var keepsAll: Bool { count == 0 && !dependsOnTime }
  var dependsOnTime: Bool { seconds > 0 || hourly > 0 || daily > 0 || weekly > 0 }

  /// Sets the thinning rules from a list such as `hourly=24,daily=7`. Returns false if it is invalid.
  public mutating func setThinning(_ text: String) -> Bool {
    for item in text.split(separator: ",") {
      let parts = item.filter { $0 != " " }.split(separator: "=")
      guard parts.count == 2, let number = Int(parts[1]), (0...1_000_000).contains(number) else {
        return false
      }
      switch parts[0] {
      case "hourly": hourly = number
      case "daily": daily = number
      case "weekly": weekly = number
      default: return false
      }
    }
    return true
  }

  /// Whether a schedule's newest backup would have expired by now, had the schedule not been suspended.
  func hasLapsed(age: Int64) -> Bool {
    guard let suspendedPeriod, !keepsAll else { return false }
    return age > seconds && age / Int64(max(1, count)) > suspendedPeriod
  }

  /// Selects among one schedule's backups, which are oldest first.
  /// - Returns: the oldest backup from which all changes are kept, and the backups to delete, oldest first.
  func apply(to backups: [BackupManifest]) -> (
    windowStart: BackupManifest?, expired: [BackupManifest]
  ) {
    guard let newest = backups.last, !keepsAll else { return (backups.first, []) }
    var start = max(0, backups.count - max(1, count, dependsOnTime ? Self.countMin : 0))
    if seconds > 0 {
      // The window needs the newest backup that is older than it.
      let limit = newest.time.seconds - seconds
      start = min(start, backups.lastIndex { $0.time.seconds <= limit } ?? 0)
    }
    var kept = Set(start..<backups.count)
    // The shift makes weeks start on Monday, because 1970 started on a Thursday.
    for (wanted, length, shift) in [
      (hourly, 3_600, 0), (daily, 86_400, 0), (weekly, 604_800, 259_200),
    ] {
      var periods: Set<Int64> = []
      for index in backups.indices.reversed()
      where periods.count < wanted && backups[index].time <= newest.time {
        let local =
          backups[index].time.seconds + utcOffset(backups[index].time.seconds) + Int64(shift)
        if periods.insert(local / Int64(length)).inserted { kept.insert(index) }
      }
    }
    return (backups[start], backups.indices.filter { !kept.contains($0) }.map { backups[$0] })
  }
}
