internal import Glibc
internal import KeelsonLinuxEnvironment
internal import KeelsonStorage
internal import Synchronization

/// The data directory of a process that keeps nothing.
///
/// The process locks it, and removes it on exit. After a kill, the next such process finds it unlocked and removes it.
enum TemporaryStore {
  private static let path = Mutex<String?>(nil)
  private static let files = LinuxFileSystem()
  private static let prefix = "keelson-apiserver-"

  /// Creates the directory, and returns a path in it for `--data-dir`.
  static func create(in folder: String?) throws(FlagError) -> String {
    let parent = folder.flatMap { $0.isEmpty ? nil : $0 } ?? "/tmp"
    for name in (try? files.list(parent)) ?? [] where name.hasPrefix(prefix) {
      guard let descriptor = lock("\(parent)/\(name)") else { continue }
      try? files.removeTree("\(parent)/\(name)")
      close(descriptor)
    }
    // It gets its name when it is locked, so that no other process takes it for abandoned.
    let name = prefix + String(UInt64.random(in: 0 ... .max), radix: 36)
    let (hidden, directory) = ("\(parent)/.\(name)", "\(parent)/\(name)")
    guard unsafe mkdir(hidden, 0o700) == 0, lock(hidden) != nil,
      unsafe rename(hidden, directory) == 0
    else {
      let reason = unsafe String(cString: strerror(errno))
      unsafe rmdir(hidden)
      throw FlagError(
        description: "cannot create a temporary directory in \(parent): \(reason); set TMPDIR")
    }
    path.withLock { $0 = directory }
    // The member takes a lock of its own.
    return directory + "/data"
  }

  /// Removes the directory, if there is one.
  static func remove() {
    path.withLock { if let directory = $0.take() { try? files.removeTree(directory) } }
  }

  /// Locks a directory of this user, and returns the descriptor that holds the lock.
  private static func lock(_ directory: String) -> Int32? {
    let descriptor = unsafe open(directory, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)
    guard descriptor >= 0 else { return nil }
    var information = stat()
    if unsafe fstat(descriptor, &information) == 0, information.st_uid == geteuid(),
      flock(descriptor, LOCK_EX | LOCK_NB) == 0
    {
      return descriptor
    }
    close(descriptor)
    return nil
  }
}
