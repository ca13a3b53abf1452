public import KeelsonArchive
internal import KeelsonDescriptors
public import KeelsonPrimitives
internal import KeelsonSnapshotFile

/// A snapshot that a client downloads into a backup folder, with the names and the retention of scheduled backups.
///
/// The file is removed unless `finish` succeeds.
public final class DownloadedBackup {
  /// The word that replaces the member name in file names, because any member may send the snapshot.
  private static let source = "snapshot"

  private let folder: BackupFolder
  private let file: BackupFile
  private let time = BackupJob.now()

  /// Creates the backup folder if it is missing, and a hidden temporary file in it.
  public init(in path: String) throws(BackupFailure) {
    folder = BackupFolder(path: path, memberName: Self.source)
    try folder.prepare()
    file = try BackupFile(BackupName(time: time, revision: .zero).file(of: Self.source), in: path)
  }

  public func write(_ bytes: Bytes) throws(BackupFailure) { try file.write(bytes) }

  /// Verifies the file on disk, renames it into place, and then deletes expired backups of the same store history.
  /// - Returns: the file's path, the number of deleted backups, and the number of backups of other histories.
  public func finish(
    timeline: TimelineID?, retention: BackupRetention
  ) throws(BackupFailure) -> (path: String, removed: Int, foreign: Int) {
    try file.finish()
    let found = try BackupCheck.read(file.partPath)
    let name = BackupName(
      time: time, revision: max(found.revision, found.compacted), timeline: timeline)
    try file.publish(as: name.file(of: Self.source))
    let (removed, foreign) = try folder.prune(retention, after: name)
    return (folder.path(of: name), removed, foreign)
  }
}
