public struct BackupSettings: Hashable, Sendable {
  /// The backup directory. It is created if needed.
  public var folder: String
  /// Seconds between backups, at least 1.
  public var intervalSeconds: Int64
  public var retention: BackupRetention
  /// The member's name, which is part of the file names because several members may share a directory.
  public var memberName: String
  /// The store's data directory. If it shares a file system with the backups, space is reserved for it.
  public var dataDirectory: String

  var backupFolder: BackupFolder { BackupFolder(path: folder, memberName: memberName) }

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
