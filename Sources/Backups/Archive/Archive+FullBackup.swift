public import KeelsonEnvironment
public import KeelsonPrimitives
internal import KeelsonReplicaCore
public import KeelsonSnapshotFile

extension Archive {
  /// Uploads a full backup, reads it back, and only then writes its manifest. Memory: a frame and an upload part.
  /// - Parameter state: the leases, users and roles, and the log index and compacted revision.
  /// - Parameter records: passes all records up to `revision` to its argument, in order.
  /// - Parameter checkCancelled: called regularly, and may throw.
  public func writeFullBackup(
    of timeline: TimelineID, at revision: Revision, time: WallTime, origin: BackupManifest.Origin,
    state: SnapshotState, checkCancelled: @escaping () throws -> Void = {},
    records: ((SnapshotRecord) throws -> Void) throws -> Void
  ) throws -> BackupManifest {
    let index = state.consistentIndex
    var manifest = BackupManifest(
      timeline: timeline, position: ArchivePosition(revision: revision, index: index, digest: 0),
      time: time,
      origin: origin, keyID: keys.writingKeyID)
    var writer = try ArchiveObjectWriter(
      manifest.dataName, in: self, to: target.upload(manifest.dataName))
    try writer.append(.begin(revision, index, compacted: state.compacted))
    for change in ArchivedState.changes(creating: state) {
      try writer.append(
        .journal(JournalEntry(index: index, revision: revision, time: nil, changes: [change])))
    }
    var checksum: UInt32 = 0
    try records { record in
      if manifest.recordCount % 256 == 0 { try checkCancelled() }
      manifest.recordCount += 1
      checksum = CRC32C.checksum(record.stored, continuing: checksum)
      if record.revision.main == revision {
        manifest.position.digest = ArchivePosition.digest(of: record.stored)
      }
      try writer.append(.record(record))
    }
    try writer.finish()
    (manifest.storedBytes, manifest.contentBytes) = (writer.storedBytes, writer.contentBytes)
    do {
      let reader = ArchiveReader(RestorePlan(base: manifest), in: self)
      reader.progress = { _ in try checkCancelled() }
      var (found, live) = (0 as UInt32, LiveHash())
      while let record = try reader.next() {
        found = CRC32C.checksum(record.stored, continuing: found)
        live.add(record)
      }
      manifest.liveHash = live.value
      manifest.level = level
      guard found == checksum else {
        throw BackupFailure.damaged(manifest.dataName, "it is not what was uploaded")
      }
    } catch {
      // If this fails too, a later prune deletes the object.
      try? target.delete(manifest.dataName)
      throw error
    }
    try target.put(manifest.name, manifest.encoded)
    return manifest
  }
}
