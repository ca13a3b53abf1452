internal import Glibc
internal import KeelsonArchive
internal import KeelsonDescriptors
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonSnapshotFile
internal import Synchronization

/// One backup: takes a snapshot of the store, writes it to a file, verifies the file, and renames it into place.
struct BackupRun {
  let settings: BackupSettings
  let member: Member
  /// Returns whether to cancel the backup. Polled between chunks.
  let isStopping: () -> Bool
  let log: @Sendable (MemberNotice) -> Void

  /// The maximum number of attempts to take and hash a snapshot, because a compaction can run between the two.
  private static let pinAttempts = 5
  /// The number of bytes written between two checks of `isStopping`.
  private static let chunkBytes = 1 << 20

  /// Writes, verifies and publishes a backup, and then prunes old ones. Needs its own thread, whose priority it lowers.
  func execute(at begin: Int64, noting record: BackupStatus) throws(BackupFailure) {
    let clock = ContinuousClock()
    let started = clock.now
    let folder = settings.backupFolder
    try folder.prepare()
    let isCurrent = member.catchUp(unless: isStopping)
    guard member.hasData else {
      throw BackupFailure(description: "the member has no data yet, and waits for its cluster")
    }
    // Read the timeline ID before taking the snapshot: a backup must never be labeled with a timeline newer than its
    // data.
    let timeline = member.timeline
    let (pinned, expected) = try pin()
    // Yield to requests. On Linux the priority applies to this thread only. Lowering it earlier would risk priority
    // inversion while this thread holds the store's lock.
    _ = setpriority(Int32(PRIO_PROCESS.rawValue), 0, 10)
    try folder.checkFreeSpace(for: pinned.writer.byteCount, dataDirectory: settings.dataDirectory)
    let backup = BackupName(time: begin, revision: pinned.revision, timeline: timeline)
    let name = backup.file(of: folder.memberName)
    let file = try BackupFile(name, in: folder.path)
    try write(pinned.writer, to: file)
    try BackupCheck.check(file.partPath, against: expected)
    try file.publish(as: name)
    let duration = started.duration(to: clock.now) / .seconds(1)
    record.update {
      $0.lastTime = begin
      $0.lastRevision = pinned.revision.rawValue
      $0.lastBytes = pinned.writer.byteCount
      $0.lastSeconds = duration
      $0.successes += 1
    }
    let present = try folder.backups()
    let own = record.unlabeled.withLock { names in
      if timeline == nil { names.insert(backup) }
      names.formIntersection(present)
      return names
    }
    // Prune last, so that a failed backup never causes an older one to be deleted.
    let (removed, foreign) = try folder.prune(settings.retention, after: backup, own: own)
    log(
      MemberNotice(
        isCurrent ? .information : .warning,
        isCurrent
          ? "a backup is complete"
          : "a backup is complete, but no leader was reachable: it may lack the latest writes",
        [
          .init("file", folder.path + "/" + name), .init("revision", "\(pinned.revision)"),
          .init("bytes", "\(pinned.writer.byteCount)"),
          .init("hash", "\(expected.hash)"), .init("removed", "\(removed)"),
          .init("kept-of-other-timelines", "\(foreign)"),
        ]))
  }

  /// Takes a snapshot of the store, and hashes the history at the snapshot's revision.
  private func pin() throws(BackupFailure) -> (PinnedSnapshot, StoreHash) {
    do {
      for _ in 0..<Self.pinAttempts {
        let pinned = try member.pinSnapshot()
        let hash = try member.store.hashKV(at: pinned.revision)
        if max(.zero, hash.compactRevision) == pinned.compacted { return (pinned, hash) }
      }
    } catch {
      throw BackupFailure(description: "the store cannot be read: \(error)")
    }
    throw BackupFailure(description: "the store was compacted during every attempt")
  }

  private func write(_ writer: SnapshotWriter, to file: BackupFile) throws(BackupFailure) {
    do {
      try writer.write(chunkBytes: Self.chunkBytes) { chunk in
        if isStopping() { throw BackupFailure(description: "the member stops") }
        try file.write(chunk)
      }
    } catch let failure as BackupFailure {
      throw failure
    } catch {
      throw BackupFailure(description: "the snapshot failed: \(error)")
    }
    try file.finish()
  }
}
