internal import KeelsonArchive
internal import KeelsonEnvironment
internal import KeelsonMember
internal import KeelsonObjectRecovery
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

extension StoreRecovery {
  /// - Parameter oldest: the first revision of the store's history, if the search has begun there.
  func fill(
    _ search: inout RecoverySearch, from archive: Archive, own: TimelineID?,
    continuing oldest: Revision? = nil
  ) async throws -> Findings {
    let point = RestorePoint(request.moment)
    var warnings: [ByteString] = []
    let catalog = try catalog(
      in: archive, point == .latest ? .newest(ArchiveLimits.searchedBackups) : .near(point),
      own: own, &warnings)
    var findings = Findings(
      source: "timeline \(catalog.timeline) of \(archive.target)", warnings: warnings)

    if point == .latest {
      try await searchBackwards(&search, through: catalog, in: archive, &findings)
      try check(search, against: catalog.unseenPeriods, &findings)
      if let oldest, let end = catalog.ranges.last?.end.revision, end < oldest {
        let gap = "the backups lack the revisions \(end.next) to \(oldest)"
        // Only objects from the backups have a moment.
        if let revision = findings.moment?.revision {
          throw SourceFailure(Self.possibleLoss(gap, suggesting: revision))
        }
        findings.warnings.append("warning: \(gap)")
      }
    } else {
      do {
        findings.moment = try await fill(&search, at: point, of: catalog, in: archive)
      } catch { throw Self.error(error, with: warnings) }
    }
    return findings
  }

  /// Adds the objects as they were at a point, and returns its revision and time.
  private func fill(
    _ search: inout RecoverySearch, at point: RestorePoint, of catalog: TimelineCatalog,
    in archive: Archive
  ) async throws -> (revision: Revision, time: WallTime) {
    let plan: RestorePlan
    do {
      plan = try archive.plan(to: point, in: catalog.timeline)
    } catch {
      // No restore ends at the revision, but the next full backup has it unless it was compacted.
      guard case .revision(let revision) = point,
        !catalog.unseenPeriods.contains(where: { $0.hides(revision) }),
        let next = catalog.backups.first(where: { $0.position.revision > revision })
      else { throw error }
      let history = BackupHistory(RestorePlan(base: next), in: archive)
      guard try history.hasState(at: revision) else { throw error }

      // The archive's marks may be missing, but a mirror's copy also records its own state.
      let states = try history.records(at: [MirrorKeys.state], revision: revision) { _ in true }
      try states.first.flatMap { MirrorState($0.value) }?.checkIsComplete()

      try await search.addObjects(at: revision, in: DecryptedHistory(history, keys))
      return (revision, next.time)
    }

    try await search.addObjects(
      at: nil, in: DecryptedHistory(BackupHistory(plan, in: archive), keys))
    return try archive.moment(of: plan)
  }

  /// Throws if a mirror has not seen a deletion, but only found the object missing.
  private func check(
    _ search: RecoverySearch, against periods: [UnseenPeriod], _ findings: inout Findings
  ) throws {
    for period in periods {
      guard let last = period.lostAfter, search.revisions.contains(where: period.hides) else {
        continue
      }
      throw SourceFailure(Self.possibleLoss(period.warning, suggesting: last))
    }

    // An object may have come and gone, or come back and changed, without the mirror.
    let oldest = search.missing.isEmpty ? search.revisions.min() ?? .zero : .zero
    let relevant = periods.last { period in
      guard let end = period.end else { return true }
      return period.lostAfter != nil && oldest < end.revision
    }
    if let relevant {
      findings.warnings.append("warning: \(relevant.warning)")
    }
  }

  /// One revision cannot select the newest version of several objects, so the advice promises none.
  private static func possibleLoss(_ reason: String, suggesting revision: Revision) -> String {
    "nothing was written, because a later version may be lost: \(reason). "
      + "--revision \(revision) takes each object as it was then, even if the backups have a newer version"
  }

  /// Goes back one full backup at a time until the named objects turn up.
  private func searchBackwards(
    _ search: inout RecoverySearch, through catalog: TimelineCatalog, in archive: Archive,
    _ findings: inout Findings
  ) async throws {
    if search.missing.contains(where: { $0.name == nil }), catalog.backups.count > 1,
      let newest = catalog.backups.last
    {
      findings.warnings.append(
        "note: for objects that were deleted before \(newest.time.text), give their names or --at")
    }
    guard let oldest = catalog.backups.first else { return }
    func states(_ plan: RestorePlan) -> DecryptedHistory {
      DecryptedHistory(BackupHistory(plan, in: archive), keys)
    }
    func noteMoment(in plan: RestorePlan) throws {
      if findings.moment != nil { return }
      let revision = search.revisions.max() ?? plan.end.revision
      let stop = try archive.moment(of: plan.stopping(at: .revision(revision)))
      findings.moment = (min(revision, stop.revision), stop.time)
    }
    // Swift 6.2 does not infer this isolation for a local function.
    nonisolated(nonsending) func addUndeletedObjects(of plan: RestorePlan) async throws {
      let notes = try await search.addUndeletedObjects(in: states(plan))
      findings.warnings += notes
      if !notes.isEmpty { try noteMoment(in: plan) }
    }

    let newest = catalog.interval(from: catalog.backups.count - 1)
    var gap: String?
    for index in catalog.backups.indices.reversed() {
      let plan = catalog.interval(from: index)
      if gap == nil, let found = catalog.gap(after: plan) {
        // A deletion before a gap may not be the last one, so it is no better than the newest state.
        try await addUndeletedObjects(of: newest)
        gap = found
        if search.missing.isEmpty { break }
      }

      let count = search.objects.count
      try await search.addDeletedObjects(inBackup: states(plan), of: history)
      if let gap {
        try await addUndeletedObjects(of: plan)
        if search.objects.count > count {
          let revision = search.revisions.min() ?? plan.end.revision
          throw SourceFailure(
            Self.possibleLoss(gap, suggesting: revision)
              + ". Recover several objects one at a time, to get a revision for each")
        }
      }
      if search.objects.count > count { try noteMoment(in: plan) }
      if !search.mayHaveDeletion(after: oldest.position.revision) { break }
    }
    try await addUndeletedObjects(of: newest)
    if let gap { findings.warnings.append("warning: \(gap)") }
    if search.missing.contains(where: { $0.name != nil }) {
      findings.warnings.append(
        "note: the search went back to \(oldest.time.text); --at selects any other time")
    }
  }

  /// Returns the catalog of the requested timeline, or else of the store's own.
  func catalog(
    in archive: Archive, _ scope: CatalogScope, own: TimelineID?, _ warnings: inout [ByteString]
  ) throws -> TimelineCatalog {
    if let timeline = request.timeline { return try archive.catalogs(only: timeline, scope)[0] }
    guard let own else {
      let all = try archive.catalogs(only: nil, scope)
      if all.count == 1 { return all[0] }
      throw SourceFailure(
        "there are several timelines; choose one with --timeline:" + Archive.describe(all))
    }

    let catalog = try archive.catalog(of: own, scope)
    if catalog.isEmpty {
      throw SourceFailure(
        "the target has no backups of this store's timeline \(own); choose another with --timeline:"
          + Archive.describe(try archive.catalogs(only: nil)))
    }
    if let earlier = try archive.earlierTimelines(than: own, since: RestorePoint(request.moment)) {
      warnings.append("note: \(earlier)")
    }
    return catalog
  }

  /// Returns an error with the notes that may explain it.
  static func error(_ error: any Error, with notes: [ByteString]) -> any Error {
    if notes.isEmpty { return error }
    return SourceFailure((["\(error)"] + notes.map(String.init)).joined(separator: "\n"))
  }
}
