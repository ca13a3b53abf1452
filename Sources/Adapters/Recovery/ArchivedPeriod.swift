internal import KeelsonAPIMachinery
internal import KeelsonArchive
internal import KeelsonDocuments
internal import KeelsonEncryption
internal import KeelsonEnvironment
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// The changes of a timeline in a backup target, from a moment up to the first gap.
struct ArchivedPeriod {
  /// The revision of the moment.
  let start: Revision
  /// The plans that continue each other. A new leader may go on from a full backup, and not from
  /// the last segment.
  private let plans: [RestorePlan]
  private let archive: Archive
  private let keys: EncryptionKeys

  /// The plan with which the period ends.
  var last: RestorePlan { plans[plans.count - 1] }

  init(
    after point: RestorePoint, in catalog: TimelineCatalog, of archive: Archive,
    _ keys: EncryptionKeys
  ) throws {
    self.archive = archive
    self.keys = keys

    var plans: [RestorePlan]
    if let (base, revision) = try Self.start(at: point, before: catalog, archive, keys) {
      plans = [catalog.chain(from: base)]
      start = revision
    } else {
      plans = [catalog.chain(from: try archive.plan(to: point, in: catalog.timeline).base)]
      start = try Self.revision(at: point, of: plans[0], in: archive)
    }

    var end = plans[0].end.revision
    for base in catalog.backups where base.position.revision > plans[0].base.position.revision {
      let plan = catalog.chain(from: base)
      // A full backup has the history that was not compacted, which may bridge missing segments.
      guard plan.end.revision > end,
        try base.position.revision <= end || BackupHistory(plan, in: archive).compacted() <= end
      else { continue }
      plans.append(plan)
      end = plan.end.revision
    }
    self.plans = plans
  }

  var history: any RecordHistory {
    func part(_ plan: RestorePlan) -> any RecordHistory {
      DecryptedHistory(BackupHistory(plan, in: archive), keys)
    }
    return zip(plans, plans.dropFirst()).reduce(part(plans[0])) { older, step in
      JoinedHistory(older: older, seam: step.0.end.revision, newer: part(step.1))
    }
  }

  /// Returns the revision of a later point, or the period's last one.
  func revision(at point: RestorePoint) throws -> Revision {
    // A full backup has no times, so nothing tells which of its writes came before the point.
    let first = plans[0].base
    if case .time(let time) = point, time < first.time, start < first.position.revision {
      throw SourceFailure(
        "the period ends before the first backup, whose changes have no times; use --until-revision"
      )
    }

    let plan = plans.last {
      if case .time(let time) = point { $0.base.time <= time } else { true }
    }
    return try Self.revision(at: point, of: plan ?? plans[0], in: archive)
  }

  private static func revision(at point: RestorePoint, of plan: RestorePlan, in archive: Archive)
    throws -> Revision
  {
    if case .revision(let revision) = point { return revision }
    return try archive.moment(of: plan.stopping(at: point)).revision
  }

  /// Finds a point that precedes the first full backup in the history that this backup has.
  private static func start(
    at point: RestorePoint, before catalog: TimelineCatalog, _ archive: Archive,
    _ keys: EncryptionKeys
  ) throws -> (BackupManifest, Revision)? {
    guard let first = catalog.backups.first else { return nil }
    let backup = BackupHistory(RestorePlan(base: first), in: archive)
    switch point {
    case .revision(let revision) where revision < first.position.revision:
      return try backup.hasState(at: revision) ? (first, revision) : nil

    case .time(let time) where time < first.time:
      guard try backup.compacted() <= Revision(1) else { return nil }
      // A full backup has no times, but the cluster is no older than its namespaces.
      let prefix = keys.prefix.stored(ResourceType.namespaces.prefix())
      let older = try backup.records(at: [prefix], revision: nil) { record in
        let object = StoredValue(keys.readable(record).value).object
        let creation = Timestamp.seconds(object?.string("metadata", "creationTimestamp") ?? "")
        return creation ?? .min <= time.seconds
      }
      return older.isEmpty ? (first, Revision(1)) : nil

    default: return nil
    }
  }
}
