public import Environment
public import Primitives

/// The objects of one timeline that are to be deleted.
public struct PrunePlan: Sendable {
  public let timeline: TimelineID
  public private(set) var backups: [BackupManifest] = []
  public private(set) var segments: [ArchiveSegment] = []
  /// Manifests that cannot be read, and drill records. They go only with the whole timeline.
  fileprivate var removesEverything = false

  /// The maximum number of backups that a job lets expire by time in one run, so that a clock far ahead does not
  /// delete them all.
  private static let expiredAtOnce = 2

  /// Selects what retention no longer needs. Manual backups stay.
  /// - Parameter policies: by schedule. Backups of schedules that are not listed count as those of `fallback`.
  /// - Parameter isGradual: whether only a few backups expire by time.
  public init(
    _ catalog: TimelineCatalog, policies: [String: RetentionPolicy], fallback: String,
    isGradual: Bool
  ) {
    timeline = catalog.timeline
    let groups = Dictionary(grouping: catalog.backups.filter { !$0.origin.schedule.isEmpty }) {
      policies[$0.origin.schedule] == nil ? fallback : $0.origin.schedule
    }
    var starts: [ArchivePosition] = []
    for (schedule, group) in groups.sorted(by: { $0.key < $1.key }) {
      let policy = policies[schedule] ?? RetentionPolicy()
      let (start, expired) = policy.apply(to: group)
      let due =
        isGradual && policy.dependsOnTime ? Array(expired.prefix(Self.expiredAtOnce)) : expired
      backups += due
      starts += ([start] + [expired.dropFirst(due.count).first]).compactMap { $0?.position }
    }
    if !starts.isEmpty {
      segments = catalog.segments.filter { segment in starts.allSatisfy { $0.covers(segment.end) } }
    }
  }

  /// Selects one full backup. The segments stay, because an older backup may use them.
  public init(_ backup: BackupManifest) { (timeline, backups) = (backup.timeline, [backup]) }

  /// Selects a whole timeline.
  public init(everythingIn catalog: TimelineCatalog) {
    (timeline, backups, segments, removesEverything) = (
      catalog.timeline, catalog.backups, catalog.segments, true
    )
  }

  public var byteCount: Int64 {
    segments.reduce(backups.reduce(0) { $0 &+ $1.storedBytes }) { $0 &+ $1.byteCount }
  }
}

extension Archive {
  /// The difference between this machine's clock and the storage's, in seconds, at which nothing is deleted by age.
  public static let clockSkewMax: Int64 = 300
  /// The age at which an unfinished backup is assumed to have been abandoned.
  private static let abandonedSeconds: Int64 = 86_400

  /// Explains that this machine's clock is off, or returns nil if it is not known to be.
  public var clockWarning: String? {
    let skew = target.clockSkew
    guard skew.magnitude > Self.clockSkewMax else { return nil }
    return
      "this machine's clock is \(skew.magnitude) s \(skew > 0 ? "behind" : "ahead of") that of \(target)"
  }

  /// Deletes the objects of a plan. Manifests go first, so that an interruption leaves no backup that lacks its data.
  public func delete(_ plan: PrunePlan) throws {
    func delete(_ names: [String]) throws {
      for result in Self.concurrently(names, { [target] in try target.delete($0) }) {
        try result.get()
      }
    }
    try delete(plan.backups.map(\.name))
    try delete(plan.backups.map(\.dataName) + plan.segments.map { $0.name(in: plan.timeline) })
    guard plan.removesEverything else { return }
    for directory in [
      BackupManifest.directory(of: plan.timeline), DrillRecord.directory(of: plan.timeline),
    ] {
      try delete(target.list(directory, after: "").map { "\(directory)/\($0.name)" })
      try target.abortUploads(in: directory, before: .max)
    }
  }

  /// Deletes the data and the unfinished uploads of backups that were interrupted long ago.
  public func deleteAbandoned(in catalog: TimelineCatalog, now: WallTime) throws {
    let (directory, limit) = (
      BackupManifest.directory(of: catalog.timeline), now.seconds - Self.abandonedSeconds
    )
    for id in catalog.unfinished
    where BackupManifest.parse(id: id).map({ $0.seconds < limit }) ?? false {
      // A listing may be incomplete, so ask for the manifest itself.
      do { _ = try target.read("\(directory)/\(id).json", 0..<1) } catch let failure
        as BackupFailure
      {
        guard failure.kind == .notFound else { throw failure }
        try target.delete("\(directory)/\(id).data")
      }
    }
    for directory in [directory, ArchiveSegment.directory(of: catalog.timeline)] {
      try target.abortUploads(in: directory, before: limit)
    }
  }
}
