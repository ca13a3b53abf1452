internal import Descriptors
internal import Glibc

/// The folder of a member's backups: what lies in it, and whether there is room.
struct BackupFolder: Sendable {
  let path: String
  /// The part of the file names that tells the writers of a shared folder apart.
  let memberName: String
  /// Bytes that stay free for the store where its data lies on the same file system.
  static let reserveBytes: Int64 = 64 << 20

  /// Makes the folder if it is missing, and removes what an earlier process left half-written.
  func prepare() throws(BackupFailure) {
    var made = ""
    for part in path.split(separator: "/") {
      made += (made.isEmpty && !path.hasPrefix("/") ? "" : "/") + part
      if unsafe mkdir(made, 0o700) != 0, errno != EEXIST, errno != EISDIR, errno != EROFS {
        throw Self.failure("make the folder", made)
      }
    }
    for file in try files() where BackupName.isUnfinished(file, of: memberName) {
      unsafe unlink(path + "/" + file)
    }
  }

  /// The member's backups, of all timelines.
  func backups() throws(BackupFailure) -> [BackupName] {
    try files().compactMap { BackupName($0, of: memberName) }
  }

  /// The path of a backup.
  func path(of backup: BackupName) -> String { path + "/" + backup.file(of: memberName) }

  /// Removes what the retention does not keep; to be called after `new` was verified and published.
  /// - Returns: how many were removed, and how many stay because they belong to another timeline or to none.
  func prune(
    _ retention: BackupRetention, after new: BackupName
  ) throws(BackupFailure) -> (removed: Int, foreign: Int) {
    let all = try backups()
    let expired = retention.expired(among: all, after: new)
    for file in expired.map(path(of:)) {
      if unsafe unlink(file) != 0, errno != ENOENT { throw Self.failure("remove", file) }
    }
    return (
      expired.count, all.count { $0 != new && (new.timeline == nil || $0.timeline != new.timeline) }
    )
  }

  /// Makes sure that so many bytes can be written. Where the store's data lies on the same file system,
  /// `reserveBytes` must be left to it.
  func checkRoom(for byteCount: Int64, dataDirectory: String) throws(BackupFailure) {
    var system = statvfs()
    guard unsafe statvfs(path, &system) == 0 else { throw Self.failure("look at", path) }
    let free = Int64(clamping: UInt64(system.f_bavail) * UInt64(system.f_frsize))
    let reserve = sharesFileSystem(with: dataDirectory) ? Self.reserveBytes : 0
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
    guard let directory = unsafe opendir(path) else { throw Self.failure("read", path) }
    defer { unsafe _ = closedir(directory) }
    var names: [String] = []
    while let entry = unsafe readdir(directory) {
      let name = unsafe withUnsafePointer(to: &entry.pointee.d_name) {
        unsafe $0.withMemoryRebound(to: CChar.self, capacity: 256) {
          unsafe String(cString: $0)
        }
      }
      names.append(name)
    }
    return names
  }

  static func failure(_ action: String, _ path: String) -> BackupFailure {
    let reason = unsafe String(cString: strerror(errno))
    return BackupFailure(description: "cannot \(action) \(path): \(reason)")
  }
}
