internal import KeelsonArchive
internal import KeelsonEnvironment
internal import KeelsonMember
internal import KeelsonPrimitives
internal import Synchronization

/// Compares the target with what it should hold, and merges its segments (ADR 27). It lasts for one session.
struct TargetInspector {
  let session: ArchiveJob.Session
  /// The result of the last check.
  private(set) var catalog: TimelineCatalog?
  /// Whether the last check or merge stopped at its budget.
  var hasBacklog = false
  /// The objects that have been read, as they were listed then, with their errors.
  private var results: [String: (object: TargetObject, failure: BackupFailure?)] = [:]
  /// The file names of objects to read again, although the listing shows no change.
  var suspects: Set<String> = []
  /// Objects that have not changed since this time, in Unix milliseconds, were checked by earlier leaders.
  private var trustedUntil: Int64?
  /// The keys of the last check.
  private var keys = ArchiveKeys()

  /// The stored size from which a local segment is not merged. Merging saves few files there, and
  /// would compress each change of a busy store a second time.
  private static let localMergeBytes: Int64 = 512 << 10

  private var job: ArchiveJob { session.job }

  /// Bounds the reading of one pass, so that the next check is not late.
  private struct Budget {
    private var (objects, bytes) = (2_048, 256 << 20 as Int64)

    var isSpent: Bool { objects <= 0 || bytes <= 0 }

    mutating func take(_ object: TargetObject) -> Bool {
      if isSpent { return false }
      (objects, bytes) = (objects - 1, bytes - object.byteCount)
      return true
    }
  }

  init(_ session: ArchiveJob.Session) {
    self.session = session
    // Reading a local file back would only test the page cache, at a cost for each write.
    if session.job.settings.isLocal { trustedUntil = .max }
  }

  /// Lists the timeline, reads the objects that are new or have changed, and reports new losses.
  mutating func check() throws -> (catalog: TimelineCatalog, newLosses: [ArchiveProblem]) {
    // Only what was uploaded before the listing must be in it.
    let before = job.state.withLock { $0 }
    var found = try job.archive().catalog(of: session.timeline, previous: catalog)
    let archive = try job.archive(continuing: found)
    if archive.keys.ids != keys.ids { results = results.filter { $1.failure?.kind != .wrongKey } }
    keys = archive.keys
    guard job.member.catchUp(unless: { session.isOver }) else { throw CancellationError() }
    try session.checkCancelled()
    if !job.environment.has(.ignoredCopy),
      let divergence = Divergence(found, from: job.member.store, previous: catalog)
    {
      try session.leaveTimeline(divergence, wasArchiving: true)
      throw CancellationError()
    }
    if job.environment.has(.blockingManifest), !found.damaged.isEmpty { throw CancellationError() }
    if try updateBadMarks(found, archive) {
      found = try archive.catalog(of: session.timeline, previous: found)
    }

    let losses = newLosses(in: found, since: before)
    if catalog?.backups.isEmpty != false, !found.backups.isEmpty { session.noteBackupSeen() }
    catalog = found
    session.report(losses)
    let (now, earlier) = (
      job.now,
      Set(before.status.backups.map(\.id) + found.backups.map(\.id) + found.damaged.map(\.id))
    )
    session.update { state in
      // A backup may have finished since the listing.
      state.status.backups =
        found.backups + state.status.backups.filter { !earlier.contains($0.id) }
      (state.status.isListed, state.status.checkTime) = (true, now)
      state.status.oldestTime = found.ranges.last?.base.time
    }
    // A target that refuses writes is reported by the uploads.
    let unmarked = job.state.withLock { $0.unmarkedLosses }
    if (try? archive.add(unmarked.map { .loss($0, seconds: $1) }, to: session.timeline)) != nil {
      session.update { state in
        state.unmarkedLosses = state.unmarkedLosses.filter { unmarked[$0.key] == nil }
      }
    }
    return (found, losses)
  }

  // MARK: Losses

  private func newLosses(in found: TimelineCatalog, since before: ArchiveJob.State)
    -> [ArchiveProblem]
  {
    var reported = Set(job.state.withLock { $0.unmarkedLosses.keys })
    var lastLoss: Int64 = 0
    for case .loss(let id, let seconds) in found.marks {
      reported.insert(id)
      if seconds <= job.now.seconds { lastLoss = max(lastLoss, seconds) }
    }
    session.update { state in
      state.status.lastLossSeconds = max(state.status.lastLossSeconds, lastLoss)
      // The leader that found the loss did not finish its full backup.
      if catalog == nil, lastLoss > found.backups.last?.time.seconds ?? .max {
        state.baseRequests.made += 1
      }
    }

    var losses = found.losses.filter { loss in
      guard let start = loss.gapStart else { return true }
      // A full backup can overtake the changes before it.
      return start < before.sentRevision
        && !job.environment.has(.ignoredGap)
    }
    for backup in before.status.backups
    where found.backupObjects[backup.id + ".json"] == nil
      && !found.marks.contains(.deleted(backup.id))
    {
      losses.append(
        ArchiveProblem(object: backup.id, "the full backup \(backup.id) has disappeared"))
    }
    if let loss = segmentWithoutKey(in: found) { losses.append(loss) }
    losses.removeAll { reported.contains($0.id) }
    if catalog == nil, found.backups.isEmpty, session.hasSeenBackup {
      losses.append(ArchiveProblem(object: "all", "all full backups have disappeared"))
    }

    let range = found.ranges.last
    if let promised = before.restorable, range?.end.covers(promised) != true {
      session.update { state in
        (state.restorable, state.status.restorableTime) = (
          range?.end, range?.endTime ?? state.status.restorableTime
        )
        state.uploaded = nil
      }
      let reason =
        range.flatMap { found.obstacle(after: $0.end) }
        ?? "the archive ends before revision \(promised.revision), which has been uploaded"
      losses.append(ArchiveProblem(gapAfter: range?.end.revision ?? .zero, reason))
    }
    if job.environment.has(.ignoredEmptyTarget), range == nil {
      session.update { $0.baseRequests.made += 1 }
      return []
    }
    return losses
  }

  /// Returns a loss if the newest changes need a key that this member lacks, as when a rotation has reached only the
  /// last leader. If this member has a new key itself, a full backup is due anyway.
  private func segmentWithoutKey(in found: TimelineCatalog) -> ArchiveProblem? {
    guard let base = found.backups.last, found.keyID == keys.writingKeyID,
      !job.environment.has(.ignoredSegmentKey)
    else { return nil }
    for segment in found.segments.reversed() where !base.position.covers(segment.end) {
      guard let failure = results[segment.fileName]?.failure, failure.kind == .wrongKey else {
        continue
      }
      return ArchiveProblem(object: segment.fileName, failure.description)
    }
    return nil
  }

  // MARK: Reading

  /// Reads what is due, and makes the marks agree with the results. Returns whether it changed any.
  private mutating func updateBadMarks(_ found: TimelineCatalog, _ archive: Archive) throws -> Bool
  {
    let newest = found.backups.last { !$0.origin.schedule.isEmpty }
    let trusted = trustedUntil ?? ((newest?.time.seconds ?? 0) - Archive.clockSkewMax) * 1_000
    trustedUntil = trusted
    let segments = job.environment.has(.unreadSegments) ? [] : found.badSegments + found.segments
    let listed = Set(segments.map(\.fileName))
    results = results.filter { listed.contains($0.key) || found.backupObjects[$0.key] != nil }
    suspects.formUnion(
      MergePlan(found) { _ in false }.replacements.map(\.merged.fileName).filter {
        results[$0] == nil
      })

    var budget = Budget()
    func isDue(_ object: TargetObject, trustedUntil: Int64) -> Bool {
      if suspects.contains(object.name) { return true }
      if let last = results[object.name] {
        return last.object != object || last.failure?.kind == .unreadable
      }
      return object.modified > trustedUntil || found.marks.contains(.bad(object.name))
    }
    var outcomes: [(object: TargetObject, failure: BackupFailure?)] = []
    let due = segments.reversed().filter {
      isDue($0.object, trustedUntil: trusted) && budget.take($0.object)
    }
    try archive.check(due, of: session.timeline) { segment, failure in
      try session.checkCancelled()
      outcomes.append((segment.object, failure))
    }
    for backup in found.backups + found.damaged.compactMap(\.manifest) {
      // Its writer has read the data back before it wrote the manifest.
      let verified = found.backupObjects[backup.id + ".json"]?.modified ?? 0
      guard let object = found.backupObjects[backup.dataFileName],
        isDue(object, trustedUntil: max(trusted, verified)), budget.take(object)
      else { continue }
      let reader = ArchiveReader(RestorePlan(base: backup), in: archive)
      reader.progress = { [session] _ in try session.checkCancelled() }
      do {
        while try reader.next() != nil {}
        outcomes.append((object, nil))
      } catch let failure as BackupFailure { outcomes.append((object, failure)) }
    }
    hasBacklog = budget.isSpent && outcomes.contains { $0.failure == nil }

    var hasChanged = false
    // The next listing shows whether a missing object was needed, and whether the target is down.
    for (object, failure) in outcomes where failure?.kind != .notFound && failure?.kind != .other {
      let mark = ArchiveMark.bad(object.name)
      if let failure, failure.isLoss, !found.marks.contains(mark) {
        try archive.add([mark], to: session.timeline)
        job.report(.error, "an object of the archive cannot be read", ["error": failure])
        hasChanged = true
      } else if failure == nil, found.marks.contains(mark) {
        hasChanged = (try? archive.delete([mark.name(in: session.timeline)])) != nil || hasChanged
      }
      results[object.name] = (object, failure)
      suspects.remove(object.name)
    }
    return hasChanged
  }

  // MARK: Merging

  /// Merges segments, and deletes the sources of earlier merges that the last check has read back.
  ///
  /// The sources outlive a merge by one check, so that a concurrent listing has either them or their replacement.
  mutating func merge() throws {
    guard let catalog else { return }
    let archive = try job.archive()
    let bytesMax = job.settings.isLocal ? Self.localMergeBytes : .max
    let plan = MergePlan(catalog) {
      results[$0.fileName]?.failure == nil && $0.byteCount < bytesMax
    }
    var (budget, firstError): (Budget, (any Error)?) = (Budget(), nil)
    for run in plan.runs where !budget.isSpent {
      for segment in run { _ = budget.take(segment.object) }
      do {
        let bytes = try archive.merge(
          run, of: session.timeline, checkCancelled: session.checkCancelled)
        session.update { $0.status.counters.uploadedBytes += bytes }
      } catch let failure as BackupFailure where failure.kind != .other {
        // The next check finds the segment at fault, and the others are merged without it.
        suspects.formUnion(run.map(\.fileName))
        if failure.kind == .damaged { firstError = firstError ?? failure }
      } catch {
        // A full target must still get rid of the sources.
        firstError = error
        break
      }
    }
    try session.checkCancelled()
    let verified = plan.replacements.filter {
      results[$0.merged.fileName].map { $0.failure == nil } ?? false
    }
    try archive.delete(verified.flatMap(\.sources).map { $0.name(in: session.timeline) })
    try archive.deleteObsoleteMarks(in: catalog, now: job.now)
    if let firstError { throw firstError }
    hasBacklog = hasBacklog || budget.isSpent
  }
}

extension ArchiveJob.Session {
  /// Whether this member has seen a backup of the timeline, also before a restart.
  fileprivate var hasSeenBackup: Bool { (try? job.disk.read("seen/\(timeline)", 0..<1)) != nil }

  fileprivate func noteBackupSeen() {
    if !hasSeenBackup { try? job.disk.put("seen/\(timeline)", []) }
  }
}
