internal import Glibc
package import KeelsonPrimitives

/// A file that gets its final name only when it is complete and durable. It is removed if it is released before that.
package final class PartialFile<Failure: Error> {
  /// The temporary path.
  package let partPath: String
  private let folder: String
  private let failure: (_ action: String, _ path: String) -> Failure
  private var descriptor: Int32
  private var isPublished = false
  private var unsynced = 0
  /// The number of unsynced bytes that triggers an fsync.
  private static var syncBytes: Int { 8 << 20 }

  /// Creates the temporary file, which only its owner can access.
  /// - Parameter stem: the prefix of the temporary path.
  /// - Parameter failure: returns the error for a failed action on a path, whose reason is in `errno`.
  package init(stem: String, failure: @escaping (String, String) -> Failure) throws(Failure) {
    guard let file = AtomicFile(stem: stem) else { throw failure("make a file for", stem) }
    (partPath, descriptor, self.failure) = (file.path, file.descriptor, failure)
    folder = stem.lastIndex(of: "/").map { String(stem[...$0]) } ?? "./"
  }

  deinit {
    if descriptor >= 0 { close(descriptor) }
    if !isPublished { unsafe _ = unlink(partPath) }
  }

  /// Changes the file's owner, if the file system allows that.
  package func setOwner(_ user: UInt32, group: UInt32) { _ = fchown(descriptor, user, group) }

  /// Appends bytes, and syncs every few megabytes: one large fsync at the end would stall the syncs of a write-ahead
  /// log on the same disk.
  package func write(_ bytes: Bytes) throws(Failure) {
    guard Descriptor.write(bytes, to: descriptor) else { throw failure("write", partPath) }
    unsynced += bytes.count
    if unsynced >= Self.syncBytes { try sync() }
  }

  /// Syncs and closes the file, and drops it from the page cache, so that verification reads from the disk.
  package func finish() throws(Failure) {
    try sync()
    let closed = close(descriptor)
    descriptor = -1
    if closed != 0 { throw failure("close", partPath) }
  }

  private func sync() throws(Failure) {
    guard fsync(descriptor) == 0 else { throw failure("sync", partPath) }
    posix_fadvise(descriptor, 0, 0, POSIX_FADV_DONTNEED)
    unsynced = 0
  }

  /// Renames the finished file within its directory, and syncs the directory.
  package func publish(as name: String) throws(Failure) {
    guard unsafe rename(partPath, folder + name) == 0 else { throw failure("rename", partPath) }
    isPublished = true
    let directory = unsafe open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    guard directory >= 0 else { throw failure("open", folder) }
    defer { close(directory) }
    guard fsync(directory) == 0 else { throw failure("sync", folder) }
  }
}
