internal import Archive
internal import Environment
internal import LinuxEnvironment
internal import MVCC
internal import Member
internal import Primitives
internal import SnapshotFile
internal import Storage

/// Restores the archive's newest state into a scratch directory, from only the target and the key file, and compares it
/// with the store. No member starts there, so no controller or webhook runs.
struct RestoreDrill {
  let session: ArchiveJob.Session

  /// How much segments may grow when they are restored.
  private static let expansion: Int64 = 10

  static func removeScratch(in directory: String) {
    try? LinuxFileSystem().removeTree(directory + "/drill")
  }

  /// - Throws: if the archive cannot be restored, or differs from the store.
  func run() throws -> ArchiveOutcome.Result {
    let (job, store) = (session.job, session.job.member.store)
    let (archive, plan) = (try job.archive(), try job.uploadedChain(session))
    let revision = plan.end.revision
    // The engine needs up to twice the data while it merges its files, and the store must keep room to grow.
    let needed =
      2 * (plan.base.contentBytes + Self.expansion * (plan.storedBytes - plan.base.storedBytes))
      + store.logicalBytes
    let free = FileTarget.freeBytes(at: job.member.configuration.dataDirectory) ?? 0
    guard free - FileTarget.reserveBytes >= needed else {
      return .skipped("it needs \(needed) free bytes in the data directory, and there are \(free)")
    }
    var count = RangeOperation(KeyRange([0], end: [0]))
    (count.countOnly, count.revision) = (true, revision)
    let (keyCount, expected): (Int64, StoreHash)
    do throws(StoreError) {
      (keyCount, expected) = (try store.range(count).count, try store.hashKV(at: revision))
    } catch {
      return .skipped("the store cannot be read at revision \(revision): \(error)")
    }

    defer { Self.removeScratch(in: job.settings.directory) }
    let found = try ArchiveJob.inBackground { [session] in
      let (path, reader) = (job.settings.directory + "/drill", ArchiveReader(plan, in: archive))
      reader.progress = { _ in try session.checkCancelled() }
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
