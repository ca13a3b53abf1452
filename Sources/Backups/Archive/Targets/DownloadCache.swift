internal import Glibc
internal import KeelsonDescriptors
internal import KeelsonLinuxEnvironment
internal import KeelsonPrimitives
internal import Synchronization

/// Keeps downloads in unlinked files, still encrypted, for commands that pass over a restore plan several times.
///
/// It holds all segments and the last full backup. What does not fit on the disk is downloaded again.
package final class DownloadCache: Sendable {
  private struct Request: Hashable {
    var name: String
    var range: Range<Int64>
  }

  private final class File: Sendable {
    private let descriptor: Int32
    private let directory: String
    private let index = Mutex((places: [Request: Range<Int>](), end: 0))

    init?(in directory: String) {
      guard let file = AtomicFile(stem: directory + "/.keelson-cache") else { return nil }
      // Its descriptor is write-only.
      let reopened = unsafe open("/proc/self/fd/\(file.descriptor)", O_RDWR | O_CLOEXEC)
      unsafe _ = unlink(file.path)
      close(file.descriptor)
      guard reopened >= 0 else { return nil }
      (descriptor, self.directory) = (reopened, directory)
    }

    deinit { close(descriptor) }

    func read(_ request: Request) -> Bytes? {
      guard let place = index.withLock({ $0.places[request] }) else { return nil }
      var bytes = Bytes(repeating: 0, count: place.count)
      let count = unsafe pread(descriptor, &bytes, place.count, place.lowerBound)
      return count == place.count ? bytes : nil
    }

    func add(_ bytes: Bytes, for request: Request) {
      // A member may use the same disk, so take at most half of its free space.
      let free = (LinuxFileSystem.freeBytes(at: directory) ?? 0) - FileTarget.reserveBytes
      index.withLock { index in
        guard free > index.end + bytes.count,
          unsafe pwrite(descriptor, bytes, bytes.count, index.end) == bytes.count
        else { return }
        index.places[request] = index.end..<index.end + bytes.count
        index.end += bytes.count
      }
    }
  }

  private let directory: String
  private let segments: File?
  private let backup = Mutex<(name: String, file: File?)>(("", nil))

  package init(directory: String) { (self.directory, segments) = (directory, File(in: directory)) }

  func read(_ name: String, _ range: Range<Int64>, from target: any BackupTarget) throws -> Bytes {
    let (request, file) = (Request(name: name, range: range), file(for: name))
    if let bytes = file?.read(request) { return bytes }
    let bytes = try target.read(name, range)
    file?.add(bytes, for: request)
    return bytes
  }

  private func file(for name: String) -> File? {
    guard name.hasSuffix(".data") else { return segments }
    return backup.withLock { backup in
      if backup.name != name { backup = (name, File(in: directory)) }
      return backup.file
    }
  }
}
