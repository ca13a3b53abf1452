internal import Glibc

/// An error in writing or reading a backup, with a message that names the cause.
public struct BackupFailure: Error, Hashable, Sendable, CustomStringConvertible {
  public enum Kind: Hashable, Sendable {
    /// An object does not exist.
    case notFound
    /// An object is truncated, altered or under another object's name.
    case damaged
    /// The storage responds, but does not return an object.
    case unreadable
    /// The key file does not fit an object, which may be intact.
    case wrongKey
    /// The reader has stopped, because a disk is nearly full.
    case noSpace
    case other
  }

  public let description: String
  public let kind: Kind

  /// Whether one object is lost, while the target works.
  package var isLoss: Bool { [.notFound, .damaged, .unreadable].contains(kind) }

  public init(description: String, kind: Kind = .other) {
    self.description = description
    self.kind = kind
  }

  /// Creates the error of a system call from `errno`.
  package init(_ action: String, _ path: String) {
    let kind = errno == ENOENT ? Kind.notFound : .other
    self.init(
      description: "cannot \(action) \(path): \(unsafe String(cString: strerror(errno)))",
      kind: kind)
  }

  static func damaged(_ name: String, _ reason: String) -> BackupFailure {
    BackupFailure(description: "\(name) is damaged: \(reason)", kind: .damaged)
  }
}
