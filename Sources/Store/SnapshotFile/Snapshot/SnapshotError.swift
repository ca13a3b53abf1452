/// An error reading or writing a snapshot. Errors from a source, a sink or a file access are rethrown unchanged.
public enum SnapshotError: Error, Hashable, Sendable {
  /// The file is malformed; `detail` says where.
  case corrupt(detail: String)
  /// The trailing SHA-256 is missing or wrong.
  case badHash(detail: String)
  /// The file is valid, but uses a feature that etcd's files do not.
  case unsupported(detail: String)
  /// The data to write violates the format: keys are out of order, empty, or too long.
  case invalidSource(detail: String)
  /// A source returned different sizes in its second pass.
  case sourceChanged(bucket: String)
  /// A server is running in the directory.
  case inUse(directory: String)
  /// The requested revision is compacted or in the future.
  case noSuchRevision(detail: String)
  /// An I/O error.
  case failed(detail: String)
}

extension SnapshotError: CustomStringConvertible {
  public var description: String {
    switch self {
    case .corrupt(let detail): "damaged: \(detail)"
    case .badHash(let detail): detail
    case .unsupported(let detail): "not supported: \(detail)"
    case .invalidSource(let detail): "cannot be written: \(detail)"
    case .sourceChanged(let bucket): "the bucket \(bucket) changed while it was written"
    case .inUse(let directory):
      "a server runs in \(directory): stop it first, or leave it running and take 'snapshot save' of it"
    case .noSuchRevision(let detail), .failed(let detail): detail
    }
  }
}
