internal import KeelsonArchive
internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonSnapshotFile

enum BackupCheck {
  /// Verifies a snapshot file's SHA-256 and bbolt pages, and hashes its history.
  static func read(_ path: String) throws(BackupFailure) -> SnapshotHash {
    do {
      return try SnapshotHash(of: SnapshotReader(FileAccess(path: path)))
    } catch {
      throw BackupFailure(description: "the backup cannot be read: \(error)")
    }
  }

  /// Verifies a snapshot file as a restore would, and compares the hash of its history with the store's.
  static func check(_ path: String, against expected: StoreHash) throws(BackupFailure) {
    let found = try read(path)
    // The file's revision may be lower, because a store without any write has no record of its revision.
    guard found.hash == expected.hash, found.revision <= expected.hashRevision,
      found.compacted == max(.zero, expected.compactRevision)
    else {
      throw BackupFailure(
        description: "what was written is not what the store holds: the file's hash is"
          + " \(found.hash) at revision \(found.revision), the store's \(expected.hash) at"
          + " \(expected.hashRevision)")
    }
  }
}
