/// How full snapshots are written on a schedule.
public struct BackupSettings: Hashable, Sendable {
  /// Where the files go; made if it is missing.
  public var folder: String
  /// Seconds from one file to the next, at least 1.
  public var intervalSeconds: Int64
  /// What becomes of older files.
  public var retention: BackupRetention
  /// The member's name, which is part of the files' names: several members may share a folder.
  public var memberName: String
  /// The folder of the store's own data: where it shares a file system with the backups, room is left for it.
  public var dataDirectory: String

  var backupFolder: BackupFolder { BackupFolder(path: folder, memberName: memberName) }

  /// Describes a schedule.
  public init(
    folder: String, intervalSeconds: Int64, retention: BackupRetention, memberName: String,
    dataDirectory: String
  ) {
    self.folder = folder
    self.intervalSeconds = max(1, intervalSeconds)
    self.retention = retention
    self.memberName = memberName
    self.dataDirectory = dataDirectory
  }
}

/// Why a backup failed, in words for an operator.
public struct BackupFailure: Error, CustomStringConvertible {
  /// The reason.
  public let description: String
}
