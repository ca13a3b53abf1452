internal import MVCC
internal import Primitives
internal import SnapshotFile

/// Verifies a backup file.
enum BackupCheck {
  /// Checks a file's SHA-256 and its pages, and hashes its history.
  static func read(_ path: String) throws(BackupFailure) -> SnapshotHash {
    do {
      return try SnapshotHash(of: SnapshotReader(FileAccess(path: path)))
    } catch {
      throw BackupFailure(description: "the backup cannot be read: \(error)")
    }
  }

  /// Verifies a file's SHA-256 and pages as a restore would, and compares the hash of its history with the store's.
  static func check(_ path: String, against expected: StoreHash) throws(BackupFailure) {
    let found = try read(path)
    // A store without any write has no record of its revision.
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
