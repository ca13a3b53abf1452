public import KeelsonEnvironment
public import KeelsonPrimitives

/// The state that a restore is asked for.
public enum RestorePoint: Hashable, Sendable {
  case latest
  /// The state right after the write that made the revision.
  case revision(Revision)
  /// The newest state that has no write after the time.
  case time(WallTime)
}

extension WallTime {
  /// The earliest moment that a requested time can mean, because printed times are rounded up.
  fileprivate var earliestMeaning: WallTime { earlier(by: .nanoseconds(999_999)) }
}

/// A full backup, and the segments to apply to it, in order.
public struct RestorePlan: Sendable {
  public let base: BackupManifest
  public private(set) var segments: [ArchiveSegment] = []
  public private(set) var end: ArchivePosition
  public private(set) var endTime: WallTime
  /// Where reading stops.
  public internal(set) var point = RestorePoint.latest
  /// Whether a user has asked for the state. Checks and searches also read those that are unknown.
  var isRequested = false
  /// The unseen periods of the timeline, for a requested state.
  var unseenPeriods: [UnseenPeriod] = []

  public init(base: BackupManifest) { (self.base, end, endTime) = (base, base.position, base.time) }

  public var storedBytes: Int64 { segments.reduce(base.storedBytes) { $0 &+ $1.byteCount } }

  /// Adds a segment if it continues the plan.
  mutating func append(_ segment: ArchiveSegment) {
    guard let next = end.advanced(by: segment) else { return }
    segments.append(segment)
    // A segment's name lacks the rest of its last millisecond.
    let writtenBy = WallTime(nanoseconds: segment.time.nanoseconds + 999_999)
    (end, endTime) = (next, max(endTime, writtenBy))
  }

  /// Returns the plan that stops at a point, without the segments after it.
  public func stopping(at point: RestorePoint) -> RestorePlan {
    var plan = RestorePlan(base: base)
    plan.point = point
    for segment in segments {
      if case .revision(let revision) = point, plan.end.revision >= revision { break }
      plan.append(segment)
      if case .time(let time) = point, segment.time > time,
        segment.end.revision > segment.start.revision
      {
        break
      }
    }
    return plan
  }
}

extension TimelineCatalog {
  /// How far the times of later segments may go back before a clock counts as having been reset.
  static let clockTolerance = Duration.seconds(2)

  /// Plans a restore.
  /// - Parameter backup: the ID of the full backup to start from, or nil for the best one.
  /// - Throws: `notFound` if the point is outside this timeline, and another error if it cannot be reached.
  public func plan(to point: RestorePoint, from backup: String? = nil) throws(BackupFailure)
    -> RestorePlan
  {
    var catalog = self
    if let backup { catalog.backups = backups.filter { $0.id == backup } }
    guard let newest = catalog.newestChain else {
      if let first = damaged.first(where: { backup == nil || $0.id == backup }) {
        throw first.failure
      }
      throw BackupFailure(
        description: "there is no full backup\(backup.map { " \($0)" } ?? "")", kind: .notFound)
    }
    switch point {
    case .latest:
      try checkComplete(newest, to: "the newest state")
      return newest
    case .revision(let revision):
      // A backup of the revision itself may have later changes of leases and users, so it is the last choice.
      let bases =
        catalog.backups.filter { $0.position.revision == revision }
        + catalog.backups.filter { $0.position.revision < revision }
      if let plan = bases.reversed().lazy.map(chain).first(where: { $0.end.revision >= revision }) {
        return plan.stopping(at: point)
      }
      if let base = bases.last, revision <= unlistedEnd ?? furthest?.revision ?? .zero {
        try checkComplete(chain(from: base), to: "revision \(revision)")
      }
      let cause = bases.isEmpty ? ", because it is before the first backup" : ""
      throw BackupFailure(
        description: "revision \(revision) is not in the archive\(cause)", kind: .notFound)
    case .time(let time):
      func isReached(_ backup: BackupManifest) -> Bool { backup.time <= time }
      guard let base = catalog.backups.last(where: isReached) else {
        throw BackupFailure(description: "\(time.text) is before the first backup", kind: .notFound)
      }
      let whole = chain(from: base)
      func hasTime(_ range: RestorableRange) -> Bool {
        isReached(range.base) && time.earliestMeaning <= range.endTime
      }
      if !catalog.ranges.contains(where: hasTime) { try checkComplete(whole, to: time.text) }
      // Nothing shows whether the store was idle after its last upload, or whether changes are lost.
      guard ranges.contains(where: hasTime) else {
        throw BackupFailure(
          description: "\(time.text) is after the last archived change. For the state of"
            + " \(whole.endTime.text), ask for revision \(whole.end.revision)", kind: .notFound)
      }
      let plan = whole.stopping(at: point)
      let limit = time.earlier(by: Self.clockTolerance)
      if let later = whole.segments.dropFirst(plan.segments.count).last(where: { $0.time < limit })
      {
        throw BackupFailure(
          description:
            "a leader's clock went back, so \(time.text) is ambiguous: it is near revision \(plan.end.revision),"
            + " and also near \(later.end.revision); ask for a revision")
      }
      return plan
    }
  }

  /// Whether all objects, even unusable ones, are older than a point.
  func ends(before point: RestorePoint) -> Bool {
    if unlistedEnd != nil { return false }
    switch point {
    case .latest: return false
    case .revision(let revision):
      return furthest?.revision ?? .zero < revision && damaged.allSatisfy { $0.revision < revision }
    case .time(let time):
      let times = backups.map(\.time) + (segments + badSegments).map(\.time)
      return times.allSatisfy { $0 < time.earliestMeaning }
        && damaged.allSatisfy { BackupManifest.parse(id: $0.id)?.seconds ?? 0 < time.seconds }
    }
  }

  /// Returns why the changes right after a plan are missing, or nil if they exist or the store made none.
  package func gap(after plan: RestorePlan) -> String? {
    if case .revision(let wanted) = plan.point, plan.end.revision >= wanted { return nil }
    let later = backups.first { $0.position.revision > plan.end.revision }
    return later.map { "the archive has a gap until the full backup of \($0.time.text)" }
      ?? obstacle(after: plan.end)
  }

  /// Throws if the store changed after the end of a chain.
  private func checkComplete(_ plan: RestorePlan, to goal: String) throws(BackupFailure) {
    guard let reason = gap(after: plan) else { return }
    throw BackupFailure(
      description: "\(goal) cannot be restored: \(reason). The last state before that is of"
        + " \(plan.endTime.text): ask for revision \(plan.end.revision)")
  }
}
