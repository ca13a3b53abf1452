internal import Descriptors
internal import Glibc
package import Primitives

/// A file that is written under a hidden name and renamed by `publish`. It is removed if it is released before that.
package final class BackupFile {
  /// The hidden temporary path.
  package let partPath: String
  private let folder: String
  private var descriptor: Int32
  private var isPublished = false
  private var unsynced = 0
  /// The number of unsynced bytes that triggers an fsync.
  private static let syncBytes = 8 << 20

  /// Creates the temporary file for a backup that will be published as `name`.
  package init(_ name: String, in folder: String) throws(BackupFailure) {
    self.folder = folder
    guard let file = AtomicFile(stem: folder + "/." + name) else {
      throw BackupFailure("make a file for", folder + "/" + name)
    }
    (partPath, descriptor) = (file.path, file.descriptor)
  }

  deinit {
    if descriptor >= 0 { close(descriptor) }
    if !isPublished { unsafe _ = unlink(partPath) }
  }

  /// Changes the file's owner, if the file system allows that.
  func setOwner(_ user: UInt32, group: UInt32) { _ = fchown(descriptor, user, group) }

  /// Appends bytes, and syncs every few megabytes: one large fsync at the end would stall the syncs of the write-ahead
  /// log.
  package func write(_ bytes: Bytes) throws(BackupFailure) {
    guard Descriptor.write(bytes, to: descriptor) else {
      throw BackupFailure("write", partPath)
    }
    unsynced += bytes.count
    if unsynced >= Self.syncBytes { try sync() }
  }

  /// Syncs and closes the file, and drops it from the page cache, so that verification reads from the disk.
  package func finish() throws(BackupFailure) {
    try sync()
    let closed = close(descriptor)
    descriptor = -1
    if closed != 0 { throw BackupFailure("close", partPath) }
  }

  private func sync() throws(BackupFailure) {
    guard fsync(descriptor) == 0 else { throw BackupFailure("sync", partPath) }
    posix_fadvise(descriptor, 0, 0, POSIX_FADV_DONTNEED)
    unsynced = 0
  }

  /// Renames the finished file, and syncs the directory.
  package func publish(as name: String) throws(BackupFailure) {
    let path = folder + "/" + name
    guard unsafe rename(partPath, path) == 0 else { throw BackupFailure("rename", partPath) }
    isPublished = true
    let directory = unsafe open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    guard directory >= 0 else { throw BackupFailure("open", folder) }
    defer { close(directory) }
    guard fsync(directory) == 0 else { throw BackupFailure("sync", folder) }
  }
}
