internal import KeelsonEnvironment
internal import KeelsonReplicaCore
internal import KeelsonWriteAheadLog

/// Distinguishes a wrong `--wal-dir` from a lost log.
///
/// A repair must not follow a wrong flag: it would replace the files of an unrelated directory, and the same mistake on
/// all members would leave no member with data. So a member with a separate log has the empty file
/// `member/separate-log`, which earlier releases ignore.
extension DataDirectory {
  static let separateLogName = "separate-log"

  /// Throws unless the member's log is, or was, in `logPath`. Changes nothing.
  func checkLogLocation() throws(StorageError) {
    let marker = memberPath + "/" + Self.separateLogName
    if separateLog == nil {
      do throws(FileError) {
        guard try files.exists(marker) else { return }
      } catch {
        throw .file(reason: "\(error)")
      }
      throw .damaged(
        reason: "this member keeps its log in a separate directory; start it with its --wal-dir. "
          + "If you have moved the log to \(logPath), remove \(marker)")
    }
    // Also accept an interrupted repair, which may have moved all log files aside.
    if try logNames().contains(where: { ScannedLog.isLogFile($0) || $0 == Self.damagedName }) {
      return
    }
    throw .damaged(reason: "there is no log in \(logPath); \(separateLogAdvice)")
  }

  /// The operator advice for a separate log that is missing, or does not match the engine.
  var separateLogAdvice: String {
    "check --wal-dir, and that its volume is mounted. If the log is lost: \(lostDataAdvice)"
  }

  /// Lists the log directory. Returns nothing if it does not exist.
  func logNames() throws(StorageError) -> [String] {
    do throws(FileError) { return try files.list(logPath) } catch {
      if case .notFound = error { return [] }
      throw .file(reason: "\(error)")
    }
  }

  /// Durably creates the `separate-log` marker file in `directory`, if the log is outside the data directory.
  func markSeparateLog(in directory: String) throws(FileError) {
    let marker = directory + "/" + Self.separateLogName
    guard separateLog != nil, try !files.exists(marker) else { return }
    _ = try files.open(marker, .create)
    try files.synchronizeDirectory(directory)
  }
}
