public import KeelsonEnvironment
public import KeelsonPrimitives

/// The objects of one timeline that are to be deleted.
public struct PrunePlan: Sendable {
  public let timeline: TimelineID
  public private(set) var backups: [BackupManifest] = []
  public private(set) var segments: [ArchiveSegment] = []
  /// The IDs of full backups that cannot be used.
  private var damaged: [String] = []
  /// The new `ArchiveMark.floor`, if it changes.
  fileprivate var floor: Revision?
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
      // The backups of a suspended schedule become single moments. Otherwise no segment would ever expire.
      let age = (catalog.backups.last?.time.seconds ?? 0) - (group.last?.time.seconds ?? 0)
      if policy.hasLapsed(age: age) { continue }
      starts += ([start] + [expired.dropFirst(due.count).first]).compactMap { $0?.position }
    }
    guard let oldest = starts.map(\.revision).min() else { return }
    // The changes that one schedule keeps may need an expired backup of another.
    var rest = catalog
    for backup in backups where backup.position.revision >= oldest {
      if rest.isOnlyBase(backup) {
        backups.removeAll { $0 == backup }
      } else {
        rest.backups.removeAll { $0 == backup }
      }
    }

    // A damaged backup may be repaired. Its changes stay until a usable backup leaves the window too.
    let marked = catalog.markedFloor ?? .zero
    func isLeaving(_ revision: Revision) -> Bool { marked <= revision && revision < oldest }
    if catalog.damaged.contains(where: { isLeaving($0.revision) }),
      !groups.values.joined().contains(where: { isLeaving($0.position.revision) })
    {
      return
    }
    segments = (catalog.segments + catalog.badSegments).filter { segment in
      starts.allSatisfy { $0.covers(segment.end) }
    }
    if catalog.markedFloor.map({ $0 < oldest }) ?? true {
      floor = max(oldest, catalog.floor ?? oldest)
    }

    // A damaged backup stays as long as an older one of its schedule does.
    let expired = Set(backups.map(\.id))
    damaged = catalog.damaged.compactMap(\.manifest).filter { backup in
      let kept = catalog.backups.first {
        $0.origin.schedule == backup.origin.schedule && !expired.contains($0.id)
      }
      return backups.contains { $0.origin.schedule == backup.origin.schedule }
        && backup.position.revision < min(oldest, kept?.position.revision ?? oldest)
    }.map(\.id)
  }

  /// Selects one full backup. The segments stay, because an older backup may use them.
  public init(backup id: String, in catalog: TimelineCatalog) {
    (timeline, backups) = (catalog.timeline, catalog.backups.filter { $0.id == id })
    if backups.isEmpty { damaged = [id] }
    guard let old = catalog.floor else { return }
    var rest = catalog
    rest.backups.removeAll { $0.id == id }
    let start = rest.ranges.first { $0.end.revision >= old }?.base.position.revision
    if let start, start > old { floor = start }
  }

  /// The IDs of all full backups to delete.
  public var backupIDs: [String] { damaged + backups.map(\.id) }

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
    let (timeline, full) = (plan.timeline, BackupManifest.directory(of: plan.timeline))
    if !plan.removesEverything {
      // A full target must remain prunable. Without the marks, the leader reports a loss.
      try? add(
        plan.backupIDs.map(ArchiveMark.deleted)
          + [plan.floor.map(ArchiveMark.floor)].compactMap(\.self), to: timeline)
    }
    try delete(plan.backupIDs.map { "\(full)/\($0).json" })
    try delete(
      plan.backupIDs.map { "\(full)/\($0).data" } + plan.segments.map { $0.name(in: timeline) })
    guard plan.removesEverything else { return }
    try target.delete(Self.endName(of: timeline))
    for directory in [
      full, ArchiveSegment.directory(of: timeline), DrillRecord.directory(of: timeline),
      ArchiveMark.directory(of: timeline), KeyHolders.directory(of: timeline),
      Self.votersDirectory(of: timeline),
    ] {
      try delete(target.list(directory).map { "\(directory)/\($0.name)" })
      try target.abortUploads(in: directory, before: .max)
    }
  }

  package func delete(_ names: [String]) throws {
    for result in concurrently(names, { [target] in try target.delete($0) }) { try result.get() }
  }

  /// Deletes the marks that no longer say anything.
  package func deleteObsoleteMarks(in catalog: TimelineCatalog, now: WallTime) throws {
    let (floor, losses) = (catalog.markedFloor, Set(catalog.losses.map(\.id)))
    let ids = catalog.backupObjects.keys.map { String($0.prefix { $0 != "." }) }
    let oldest = ids.compactMap { BackupManifest.parse(id: $0)?.revision }.min() ?? .zero
    let obsolete = catalog.marks.filter { mark in
      switch mark {
      case .floor(let revision): revision != floor
      case .deleted(let id): catalog.backupObjects[id + ".json"] == nil
      case .bad(let name): catalog.backupObjects[name] == nil && !losses.contains(name)
      case .loss(let id, let seconds):
        !losses.contains(id) && seconds < now.seconds - Self.abandonedSeconds
      case .wrong(_, let last): last < floor ?? last
      case .unseen(let period):
        // A full backup can outlive its changes, and a catalog may have read only the newest ones.
        period.end.map { $0.revision < oldest } ?? false
      case .withdrawn, .shared, .newStore: false
      }
    }
    try delete(obsolete.map { $0.name(in: catalog.timeline) })
  }

  /// Explains that deletions free no space, or returns nil if that is not known.
  package var versioningWarning: String? {
    guard target.isVersioned else { return nil }
    return
      "the bucket is versioned, so deletions free space only with a lifecycle rule for noncurrent versions (docs/reference/backups.md)"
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
