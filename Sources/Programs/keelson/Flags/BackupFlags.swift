internal import Jobs
internal import Member

/// Parses `--backup-dir`, `--backup-interval` and `--backup-retention`.
enum BackupFlags {
  /// Returns the backup settings, or nil if scheduled backups are off.
  static func read(
    _ values: FlagValues, _ member: MemberConfiguration
  ) throws(FlagError) -> BackupSettings? {
    let folder = values.text("backup-dir")
    let interval = values.nanoseconds("backup-interval")
    if folder.isEmpty {
      for flag in ["backup-interval", "backup-retention"] where values.isGiven(flag) {
        throw FlagError(
          description: "--\(flag) needs --backup-dir, the directory for the snapshots")
      }
      return nil
    }
    guard interval >= 1_000_000_000 else {
      throw FlagError(
        description: "--backup-interval is \"\(values.text("backup-interval"))\"; at least 1s is"
          + " expected")
    }
    return BackupSettings(
      folder: folder, intervalSeconds: interval / 1_000_000_000,
      retention: try retention(values.text("backup-retention")), memberName: member.name,
      dataDirectory: member.dataDirectory)
  }

  private static func retention(_ text: String) throws(FlagError) -> BackupRetention {
    let seconds = GoDuration.nanoseconds(text).map { $0 / 1_000_000_000 }
    guard let retention = BackupRetention(text, seconds: seconds) else {
      throw FlagError(
        description:
          "--backup-retention is \"\(text)\"; a number of files such as 28, or a duration such as 336h is expected"
      )
    }
    return retention
  }
}
