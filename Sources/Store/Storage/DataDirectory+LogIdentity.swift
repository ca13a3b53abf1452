internal import KeelsonEnvironment
internal import KeelsonPrimitives
internal import KeelsonRaft
internal import KeelsonWriteAheadLog

/// Ties a separate log to its engine, so that no start replays the log of other data.
///
/// In format 1, the log directory and `member` both have the empty file `log-of-INSTANCE`. Earlier
/// releases ignore it. Their repairs move it out of the log directory, but also change the
/// instance, so the file that stays in `member` then demands nothing.
extension DataDirectory {
  private static let labelPrefix = "log-of-"
  /// The start of a log file that is compared. It includes the random salt of a segment.
  private static let comparedBytes = 128

  /// Throws if the separate log was written for other data. Changes nothing.
  package func checkLogIdentity() throws(StorageError) {
    guard separateLog != nil else { return }
    let inLog = try logNames()
    // `StorageOpener` explains a missing log.
    guard inLog.contains(where: ScannedLog.isLogFile) else { return }
    let label = try readInstance().map(Self.label)
    do throws(FileError) {
      if try ownsLog(with: inLog, label: label) { return }
    } catch {
      throw .file(reason: "\(error)")
    }
    throw .damaged(
      reason: "the log in \(logPath) was not written for the data in \(memberPath); check "
        + "--wal-dir, and that the right volume is mounted. After a restore, move both aside, "
        + "and restore again with --wal-dir")
  }

  /// Records that the separate log belongs to this data directory.
  package func labelLog() throws(StorageError) {
    guard let separateLog else { return }
    let label = Self.label(try instance())
    do throws(FileError) {
      // The log comes first, because a label in `member` demands one in the log.
      for directory in [separateLog, memberPath] {
        let present = try files.list(directory).filter { $0.hasPrefix(Self.labelPrefix) }
        if !present.contains(label) {
          _ = try files.open("\(directory)/\(label)", .create)
        }
        try files.synchronizeDirectory(directory)
        for old in present where old != label {
          try files.remove("\(directory)/\(old)")
        }
      }
    } catch {
      throw .file(reason: "\(error)")
    }
  }

  private static func label(_ instance: MemberInstance) -> String { labelPrefix + "\(instance)" }

  private func ownsLog(with names: [String], label: String?) throws(FileError) -> Bool {
    let inMember = try files.list(memberPath)
    let labels = names.filter { $0.hasPrefix(Self.labelPrefix) }
    if !labels.isEmpty { return labels.contains { $0 == label || inMember.contains($0) } }

    // An interrupted repair may have moved the label aside.
    if inMember.contains(Self.reinitializationName) { return true }
    if let label, inMember.contains(label) { return false }
    // Neither has a label, so an earlier release wrote the log, or it has just left `member`.
    if inMember.contains(Self.separateLogName) || !inMember.contains("log") { return true }
    return try isCopyOfInnerLog(names)
  }

  /// Returns whether the separate log has all files of `member/log`.
  private func isCopyOfInnerLog(_ names: [String]) throws(FileError) -> Bool {
    let inner = memberPath + "/log"
    for name in try files.list(inner) where ScannedLog.isLogFile(name) {
      guard names.contains(name) else { return false }
      let original = try files.open("\(inner)/\(name)", .read).read(Self.comparedBytes, at: 0)
      let copy = try files.open("\(logPath)/\(name)", .read).read(Self.comparedBytes, at: 0)
      if original != copy { return false }
    }
    return true
  }
}
