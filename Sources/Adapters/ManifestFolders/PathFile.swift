internal import Glibc
package import KeelsonDocuments
internal import KeelsonManifests
package import KeelsonPrimitives

/// A file that is opened each time it is read.
package struct PathFile: ManifestFile {
  package let path: String

  package init(path: String) { self.path = path }

  package var name: ByteString { ByteString(path) }

  package var byteCount: Int? {
    var status = stat()
    return unsafe stat(path, &status) == 0 ? Int(status.st_size) : nil
  }

  package func open() throws(SourceError) -> any DocumentSource {
    let descriptor = unsafe Glibc.open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { throw SourceError.lastError }
    return DescriptorSource(descriptor, isOwned: true)
  }
}

/// Reads an open file from its current offset.
package final class DescriptorSource: DocumentSource {
  private let descriptor: Int32
  private let isOwned: Bool

  /// Wraps a file descriptor, which is closed on deinit if `isOwned`.
  package init(_ descriptor: Int32, isOwned: Bool) {
    self.descriptor = descriptor
    self.isOwned = isOwned
  }

  deinit { if isOwned { close(descriptor) } }

  package func read(upTo count: Int) throws(SourceError) -> Bytes {
    while true {
      var result = 0
      let bytes = unsafe Bytes(unsafeUninitializedCapacity: count) { buffer, initialized in
        result = unsafe Glibc.read(descriptor, buffer.baseAddress, count)
        initialized = max(0, result)
      }
      if result >= 0 { return bytes }
      if errno != EINTR { throw SourceError.lastError }
    }
  }
}

extension SourceError {
  /// The error for the current `errno`.
  package static var lastError: SourceError {
    SourceError(unsafe ByteString(String(cString: strerror(errno)).lowercased()))
  }
}
