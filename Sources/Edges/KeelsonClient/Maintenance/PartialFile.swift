internal import Descriptors
internal import Glibc
internal import Primitives

/// A file that gets its final name only when it is complete and durable. An uncommitted file is removed on deinit.
final class PartialFile {
  private let path: String
  private let partPath: String
  private var descriptor: Int32

  init(path: String) throws(KeelsonError) {
    self.path = path
    guard let file = AtomicFile(stem: path) else { throw Self.failure("make a file for", path) }
    (partPath, descriptor) = (file.path, file.descriptor)
  }

  deinit {
    guard descriptor >= 0 else { return }
    close(descriptor)
    unsafe unlink(partPath)
  }

  func write(_ bytes: Bytes) throws(KeelsonError) {
    guard Descriptor.write(bytes, to: descriptor) else { throw Self.failure("write", partPath) }
  }

  /// Syncs the file, renames it, and syncs its directory.
  func commit() throws(KeelsonError) {
    guard fsync(descriptor) == 0 else { throw Self.failure("sync", partPath) }
    let closed = close(descriptor)
    descriptor = -1
    guard closed == 0, unsafe rename(partPath, path) == 0 else {
      let failure = Self.failure("rename", partPath)
      unsafe unlink(partPath)
      throw failure
    }
    let folder = path.lastIndex(of: "/").map { String(path[...$0]) } ?? "."
    let folderDescriptor = unsafe open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    guard folderDescriptor >= 0 else { throw Self.failure("open", folder) }
    defer { close(folderDescriptor) }
    guard fsync(folderDescriptor) == 0 else { throw Self.failure("sync", folder) }
  }

  private static func failure(_ action: String, _ path: String) -> KeelsonError {
    let reason = unsafe String(cString: strerror(errno))
    return KeelsonError(.file, "cannot \(action) \(path): \(reason)")
  }
}
