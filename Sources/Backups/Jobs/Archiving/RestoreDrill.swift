internal import KeelsonArchive
internal import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonSnapshotFile
internal import KeelsonStorage
internal import Synchronization

/// Proves from only the target and the key file that the archive restores.
///
/// It replays the changes between the last two full backups, which must give the newer one's hash. It also restores the
/// newest state into a scratch directory, and compares it with the store. No member starts there, so no controller runs.
struct RestoreDrill {
  let session: ArchiveJob.Session

  static func removeScratch(in directory: String) {
    try? LinuxFileSystem().removeTree(directory + "/drill")
  }

  /// - Throws: if the archive cannot be restored, or differs from the store.
  func run() throws -> ArchiveOutcome.Result {
    let (catalog, losses) = try session.job.inspect(session) { ($1, $2) }
    guard losses.isEmpty, let plan = catalog.newestChain else {
      throw BackupFailure(description: losses.first?.description ?? "there is no full backup")
    }
    // The comparison comes first, because the store may compact the revision.
    let result: ArchiveOutcome.Result
    do {
      result = try restore(plan.stopping(at: .revision(plan.end.revision)))
    } catch let failure as BackupFailure where failure.kind == .noSpace {
      result = .skipped(failure.description)
    }
    let previous = try replay(to: plan.base, in: catalog)
    guard case .drilled(var report) = result else { return result }
    if previous == nil,
      session.job.state.withLock({ $0.isUploading(through: plan.base.position.revision) })
    {
      return .skipped("the changes before the full backup have not been uploaded yet")
    }
    report.replayedFrom = previous
    return .drilled(report)
  }

  /// Returns the ID of the backup that it started from, or nil if none leads to `backup`, as after a gap.
  private func replay(to backup: BackupManifest, in catalog: TimelineCatalog) throws -> String? {
    let start = catalog.ranges.last?.base.position.revision ?? .zero
    let earlier = catalog.backups.prefix { $0 != backup }.filter { $0.position.revision >= start }
    // No drill has followed a manual backup, so start before it.
    let candidates = [earlier.last { !$0.origin.schedule.isEmpty }, earlier.last].compactMap(\.self)
    let revision = backup.position.revision
    guard let plan = candidates.map(catalog.chain).first(where: { $0.end.revision >= revision }),
      !session.job.environment.has(.drillWithoutReplay)
    else { return nil }

    // A rotation, or a gap that has been reported, explains an object with another key.
    let mayLackKey =
      plan.base.keyID != backup.keyID
      || catalog.marks.contains {
        guard case .loss(let id, _) = $0 else { return false }
        return plan.segments.contains { $0.fileName == id }
      }
    let found: UInt32
    do {
      found = try read(plan.stopping(at: .revision(revision))) { try $0.liveHash() }
    } catch let failure as BackupFailure
      where failure.kind == .wrongKey && mayLackKey
    {
      return nil
    }
    let expected = try backup.liveHash ?? read(RestorePlan(base: backup)) { try $0.liveHash() }
    guard found == expected else {
      let mark = ArchiveMark.wrong(after: plan.base.position.revision, through: revision)
      try? session.job.archive().add([mark], to: session.timeline)
      throw BackupFailure(
        description:
          "the changes since \(plan.base.id) give the hash \(found), and \(backup.id) has \(expected)"
      )
    }
    return plan.base.id
  }

  /// Reads a plan in the background. An object that fails is checked again, which reports its loss.
  private func read<Output: Sendable>(
    _ plan: RestorePlan, _ body: @escaping @Sendable (ArchiveReader) throws -> Output
  ) throws -> Output {
    let archive = try session.job.archive()
    let (result, last) = try session.job.inBackground { [session] in
      let reader = ArchiveReader(plan, in: archive)
      reader.progress = { _ in try session.checkCancelled() }
      return (Result { try body(reader) }, reader.fileName)
    }
    if case .failure(let failure as BackupFailure) = result, failure.isLoss {
      try? session.job.inspect(session, suspect: last) { _, _, _ in }
    }
    return try result.get()
  }

  /// Throws unless the disk has room for so many bytes, and for the store to grow.
  private func checkRoom(for bytes: Int64) throws {
    let member = session.job.member
    let (needed, free) = (
      bytes + member.store.logicalBytes + FileTarget.reserveBytes, member.freeBytes
    )
    guard free < needed else { return }
    throw BackupFailure(
      description:
        "it needs at least \(needed) free bytes in the data directory, and there are \(free)",
      kind: .noSpace)
  }

  private func restore(_ plan: RestorePlan) throws -> ArchiveOutcome.Result {
    let (job, store) = (session.job, session.job.member.store)
    let revision = plan.end.revision
    // The engine needs up to twice the data while it merges its files.
    try checkRoom(for: 2 * plan.base.contentBytes)
    var count = RangeOperation(KeyRange([0], end: [0]))
    (count.countOnly, count.revision) = (true, revision)
    let (keyCount, expected): (Int64, StoreHash)
    do throws(StoreError) {
      (keyCount, expected) = (try store.range(count).count, try store.hashKV(at: revision))
    } catch {
      return .skipped("the store cannot be read at revision \(revision): \(error)")
    }

    defer { Self.removeScratch(in: job.settings.directory) }
    let found = try read(plan) { reader in
      // Nothing tells how large the segments become. The engine may still have to flush or merge all that it has got.
      reader.progress = { [unowned reader] _ in
        try session.checkCancelled()
        if !job.environment.has(.unwatchedDrill) { try checkRoom(for: reader.recordBytes) }
      }
      let path = job.settings.directory + "/drill"
      var options = RestoreOptions()
      (options.bumpRevision, options.marksCompacted) = (0, false)
      _ = try reader.restore(to: path, options: options)
      return try DataDirectory.hash(
        ofRestored: path, compacted: max(.zero, expected.compactRevision))
    }
    guard found.hash == expected.hash, found.keyCount == keyCount else {
      throw BackupFailure(
        description:
          "at revision \(revision) the archive has \(found.keyCount) keys with the hash \(found.hash), and the"
          + " store \(keyCount) with \(expected.hash)")
    }
    return .drilled(
      DrillReport(
        backup: plan.base.id, revision: revision, keyCount: found.keyCount, hash: found.hash))
  }
}
