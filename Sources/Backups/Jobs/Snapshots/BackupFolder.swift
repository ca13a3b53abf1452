internal import Glibc
internal import KeelsonArchive
internal import KeelsonDescriptors
internal import KeelsonLinuxEnvironment

struct BackupFolder: Sendable {
  let path: String
  /// The part of the file names that distinguishes members that share the directory.
  let memberName: String

  /// Creates the directory if needed, and removes partial files of an earlier process.
  func prepare() throws(BackupFailure) {
    var made = ""
    for part in path.split(separator: "/") {
      made += (made.isEmpty && !path.hasPrefix("/") ? "" : "/") + part
      if unsafe mkdir(made, 0o700) != 0, errno != EEXIST, errno != EISDIR, errno != EROFS {
        throw BackupFailure("make the folder", made)
      }
    }
    for file in try files() where BackupName.isUnfinished(file, of: memberName) {
      unsafe unlink(path + "/" + file)
    }
  }

  /// Lists this member's backups, including those from before a restore or a new bootstrap.
  func backups() throws(BackupFailure) -> [BackupName] {
    try files().compactMap { BackupName($0, of: memberName) }
  }

  func path(of backup: BackupName) -> String { path + "/" + backup.file(of: memberName) }

  /// Removes expired backups. Call it only after `new` has been verified and published.
  /// - Returns: the number of removed backups, and the number kept because their history ID differs or is missing.
  func prune(
    _ retention: BackupRetention, after new: BackupName, own: Set<BackupName> = []
  ) throws(BackupFailure) -> (removed: Int, foreign: Int) {
    let all = try backups()
    let expired = retention.expired(among: all, after: new, own: own)
    for file in expired.map(path(of:)) {
      if unsafe unlink(file) != 0, errno != ENOENT { throw BackupFailure("remove", file) }
    }
    return (
      expired.count,
      all.count {
        $0 != new && !own.contains($0) && (new.timeline == nil || $0.timeline != new.timeline)
      }
    )
  }

  /// Checks that there is space for `byteCount` bytes, plus `reserveBytes` if the store is on the same file system.
  func checkFreeSpace(for byteCount: Int64, dataDirectory: String) throws(BackupFailure) {
    guard let free = LinuxFileSystem.freeBytes(at: path) else {
      throw BackupFailure("look at", path)
    }
    let reserve = sharesFileSystem(with: dataDirectory) ? FileTarget.reserveBytes : 0
    if free - reserve < byteCount {
      throw BackupFailure(
        description: "no room in \(path): the snapshot has \(byteCount) bytes, \(free) are free"
          + (reserve > 0 ? ", and \(reserve) of them are left to the store" : ""))
    }
  }

  private func sharesFileSystem(with dataDirectory: String) -> Bool {
    var (own, data) = (stat(), stat())
    return unsafe stat(path, &own) == 0 && stat(dataDirectory, &data) == 0
      && own.st_dev == data.st_dev
  }

  private func files() throws(BackupFailure) -> [String] {
    guard let names = Directory.names(in: path) else { throw BackupFailure("read", path) }
    return names
  }
}
