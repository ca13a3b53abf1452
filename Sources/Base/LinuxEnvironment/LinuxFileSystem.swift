internal import Glibc
internal import KeelsonDescriptors
public import KeelsonEnvironment

/// The real file system.
///
/// Descriptors are closed on `exec`, interrupted calls are retried, and short writes are completed.
public final class LinuxFileSystem: FileSystem {
  // O_DIRECT, a macro that Swift does not import. Its value depends on the architecture.
  #if arch(arm64)
    private static let directFlag: Int32 = 0o200000
  #else
    private static let directFlag: Int32 = 0o40000
  #endif

  public init() {}

  /// Returns the free bytes of the file system that holds a path, or nil with the reason in `errno`.
  package static func freeBytes(at path: String) -> Int64? {
    var system = statvfs()
    guard unsafe statvfs(path, &system) == 0 else { return nil }
    return Int64(clamping: UInt64(system.f_bavail) * UInt64(system.f_frsize))
  }

  public func open(_ path: String, _ access: FileAccess) throws(FileError) -> any File {
    let flags: Int32 =
      switch access {
      case .read: O_RDONLY
      case .readWrite, .direct: O_RDWR
      case .create: O_RDWR | O_CREAT | O_EXCL
      }
    let descriptor = try retrying(FileAttempt(.open, path)) {
      unsafe Glibc.open(path, flags | O_CLOEXEC, 0o600)
    }
    let file = LinuxFile(path: path, descriptor: descriptor)
    if access == .direct { return try Self.withDirectWrites(file, DirectIOLayout()) }
    return file
  }

  /// Wraps a file to use direct writes, if its size and file system allow them.
  static func withDirectWrites(
    _ file: any File, _ layout: DirectIOLayout
  ) throws(FileError) -> any File {
    let size = try file.size()
    guard layout.fits(fileBytes: size) else { return file }
    let descriptor = unsafe Glibc.open(file.path, O_WRONLY | O_CLOEXEC | directFlag)
    guard descriptor >= 0 else { return file }
    let direct = LinuxFile(path: file.path, descriptor: descriptor)
    return DirectIOFile(file, direct: direct, size: size, layout: layout)
  }

  public func rename(_ path: String, to newPath: String) throws(FileError) {
    try retrying(FileAttempt(.rename, path)) { unsafe Glibc.rename(path, newPath) }
  }

  public func remove(_ path: String) throws(FileError) {
    try retrying(FileAttempt(.remove, path)) { unsafe unlink(path) }
  }

  public func list(_ directory: String) throws(FileError) -> [String] {
    let attempt = FileAttempt(.list, directory)
    guard let names = Directory.names(in: directory) else { throw fileError(attempt, errno) }
    return names.sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }
  }

  public func size(of path: String) throws(FileError) -> Int64 {
    var status = stat()
    try retrying(FileAttempt(.size, path)) { unsafe stat(path, &status) }
    return Int64(status.st_size)
  }

  public func createDirectory(_ path: String) throws(FileError) {
    let attempt = FileAttempt(.createDirectory, path)
    let made = unsafe mkdir(path, 0o700)
    let number = errno
    let parent = Self.parent(of: path)
    if made != 0 {
      switch number {
      case EEXIST:
        // The path exists. Listing it throws unless it is a directory.
        _ = try list(path)
        return
      case ENOENT where parent != path:
        try createDirectory(parent)
        try retrying(attempt) { unsafe mkdir(path, 0o700) }
      default: throw fileError(attempt, number)
      }
    }
    try synchronizeDirectory(parent)
  }

  public func removeDirectory(_ path: String) throws(FileError) {
    try retrying(FileAttempt(.remove, path)) { unsafe rmdir(path) }
  }

  public func synchronizeDirectory(_ path: String) throws(FileError) {
    let attempt = FileAttempt(.synchronizeDirectory, path)
    let descriptor = try retrying(attempt) {
      unsafe Glibc.open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    }
    defer { close(descriptor) }
    try retrying(attempt) { fsync(descriptor) }
  }

  public func lock(directory path: String) throws(FileError) -> any DirectoryLock {
    let attempt = FileAttempt(.lock, path)
    let descriptor = try retrying(attempt) {
      unsafe Glibc.open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    }
    // An `flock` belongs to the open file description, so a second open in this process conflicts too.
    do {
      try retrying(attempt) { flock(descriptor, LOCK_EX | LOCK_NB) }
    } catch {
      close(descriptor)
      if case .inputOutput(_, errno: EWOULDBLOCK) = error { throw .locked(attempt) }
      throw error
    }
    return LinuxDirectoryLock(descriptor: descriptor)
  }

  private static func parent(of path: String) -> String {
    var bytes = Array(path.utf8)
    while bytes.count > 1, bytes.last == UInt8(ascii: "/") { bytes.removeLast() }
    guard let slash = bytes.lastIndex(of: UInt8(ascii: "/")) else { return "." }
    return slash == 0 ? "/" : String(decoding: bytes[..<slash], as: UTF8.self)
  }
}
