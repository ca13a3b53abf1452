internal import KeelsonEnvironment
internal import KeelsonPrimitives

/// A part of a restorable range that has no unseen period.
package struct KnownRange: Sendable {
  package let start: UnseenPeriod.Moment
  package let end: UnseenPeriod.Moment

  package var summary: String {
    "revisions \(start.revision) to \(end.revision), \(start.time.text) to \(end.time.text)"
  }
}

extension TimelineCatalog {
  /// The periods in which the store, as a mirror's copy, did not follow its source; oldest first.
  package var unseenPeriods: [UnseenPeriod] {
    var periods: [UnseenPeriod.Moment: UnseenPeriod] = [:]
    // A period is marked again when it loses changes and when it ends, and old marks may remain.
    func stage(_ period: UnseenPeriod) -> Int {
      if period.end != nil { return 2 }
      return period.lostAfter == nil ? 0 : 1
    }
    for case .unseen(let period) in marks
    where stage(period) >= periods[period.start].map(stage) ?? 0 {
      periods[period.start] = period
    }
    return periods.values.sorted { $0.start.revision < $1.start.revision }
  }

  /// The ranges that users are offered. Without a mirror, they equal `ranges`.
  package var knownRanges: [KnownRange] {
    var known = ranges.map {
      KnownRange(
        start: .init($0.base.position.revision, at: $0.base.time.roundedUp),
        end: .init($0.end.revision, at: $0.endTime.roundedUp))
    }
    for period in unseenPeriods {
      known = known.flatMap { $0.removing(period) }
    }
    return known
  }
}

extension KnownRange {
  fileprivate func removing(_ period: UnseenPeriod) -> [KnownRange] {
    let last = UnseenPeriod.Moment(
      min(end.revision, period.start.revision), at: min(end.time, period.start.time))
    var parts = [KnownRange(start: start, end: last)]
    if let resumed = period.end {
      let first = UnseenPeriod.Moment(
        max(start.revision, resumed.revision), at: max(start.time, resumed.time))
      parts.append(KnownRange(start: first, end: end))
    }
    return parts.filter { $0.start.revision <= $0.end.revision && $0.start.time <= $0.end.time }
  }
}

extension RestorePlan {
  /// Throws if the plan's point is in a period that a mirror did not see.
  func checkIsKnown() throws(BackupFailure) {
    let period = unseenPeriods.first { period in
      switch point {
      case .latest: period.hides(end.revision)
      case .revision(let revision): period.hides(revision)
      case .time(let time): period.hides(time)
      }
    }
    if let period { throw BackupFailure(description: period.refusal) }
  }

  /// Says that the newest state is older than it seems, because the mirror is behind.
  package var lagWarning: String? {
    point == .latest ? unseenPeriods.last { $0.end == nil }?.warning : nil
  }
}
