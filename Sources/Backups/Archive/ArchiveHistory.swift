package import KeelsonEnvironment
package import KeelsonPrimitives
package import KeelsonSnapshotFile

/// The changes of a timeline up to the point of a restore plan.
///
/// The plan itself starts at the nearest full backup, which has no times and no compacted versions.
/// The earlier full backups and their segments have both.
package struct ArchiveHistory {
  package struct Change {
    package let record: SnapshotRecord
    /// The time by which the record was written, or nil if only a full backup has it.
    package let time: WallTime?
    /// Whether the record is from the part of a full backup whose history is compacted.
    package let isCompacted: Bool
  }

  /// What the changes that were read lack.
  package struct Omissions {
    /// The compacted revision of the oldest full backup, or zero if that backup was not read.
    package fileprivate(set) var compacted = Revision.zero
    package fileprivate(set) var warnings: [String] = []
    /// Whether changes are missing after the oldest full backup.
    package fileprivate(set) var isInterrupted = false
  }

  private let plan: RestorePlan
  private let archive: Archive

  package init(upTo plan: RestorePlan, in archive: Archive) {
    self.plan = plan
    self.archive = archive
  }

  /// Passes each change to `body` once, in revision order.
  /// - Parameter since: the start of the period of interest. Reading begins with the last full
  ///   backup before it, so `body` also gets the state at that time.
  package func forEachChange(since: WallTime?, _ body: (Change) throws -> Void) throws -> Omissions
  {
    let older = try olderPlans()
    let bases = older.map(\.base) + [plan.base]
    let first = since.flatMap { start in bases.lastIndex { $0.time < start } } ?? 0
    var pass = Pass(since: since, oldest: bases[0])

    // Older objects are read once, and would displace the plan's full backup from the cache.
    var uncached = archive
    uncached.cache = nil

    var failedAt = Revision.zero
    for part in older.dropFirst(first) {
      // A full backup from before an unreadable segment would run into that segment again.
      guard part.end.revision > pass.last.main, part.base.position.revision >= failedAt else {
        continue
      }
      do {
        try pass.read(part, in: uncached, body)
      } catch let failure as BackupFailure where failure.isLoss || failure.kind == .wrongKey {
        pass.warn(failure.description)
        failedAt = pass.last.main
      }
    }
    try pass.read(plan, in: archive, body)
    return pass.omissions
  }

  /// Returns a plan for each older full backup, which leads as far towards the plan's as it can.
  private func olderPlans() throws -> [RestorePlan] {
    let catalog = try archive.catalog(of: plan.base.timeline)
    let end = plan.base.position.revision
    return catalog.backups.filter { $0.position.revision < end }
      .map { catalog.chain(from: $0).stopping(at: .revision(end)) }
  }

  /// Joins plans that overlap, or that have gaps between them, to one sequence of changes.
  private struct Pass {
    let since: WallTime?
    let oldest: BackupManifest
    /// The changes up to here have been passed on.
    var last = SubRevision(main: .zero, sub: 0)
    var omissions = Omissions()

    mutating func read(_ plan: RestorePlan, in archive: Archive, _ body: (Change) throws -> Void)
      throws
    {
      let reader = ArchiveReader(plan, in: archive)
      var next = try reader.next()
      let compacted = reader.snapshotState.compacted
      noteOmissions(before: plan.base, compacted: compacted)

      while let record = next {
        if record.revision > last {
          let revision = record.revision.main
          let time = revision > plan.base.position.revision ? reader.time : nil
          try body(Change(record: record, time: time, isCompacted: revision <= compacted))
          last = record.revision
        }
        next = try reader.next()
      }
      last = max(last, SubRevision(main: reader.revision, sub: .max))
    }

    mutating func warn(_ warning: String) {
      if omissions.warnings.contains(warning) { return }
      omissions.warnings.append(warning)
    }

    /// Reports the revisions for which a full backup has to stand in for segments.
    private mutating func noteOmissions(before base: BackupManifest, compacted: Revision) {
      if base == oldest {
        omissions.compacted = compacted
      }

      // A new store is at revision 1, so its first change has revision 2.
      let start = max(last.main, Revision(1)).next
      let isInPeriod = since.map { base.time >= $0 } ?? (base != oldest)
      guard isInPeriod, start <= base.position.revision else { return }
      if base != oldest, compacted >= start { omissions.isInterrupted = true }
      warn(
        "changes may be missing before \(base.time.text): the backups have no times for the"
          + " revisions \(start) to \(base.position.revision), and lack those that were compacted")
    }
  }
}
