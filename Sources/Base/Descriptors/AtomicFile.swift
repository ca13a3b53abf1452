internal import Glibc

/// A temporary file with an unpredictable name, next to the path that it is renamed to when complete.
///
/// With a predictable name, another user with write access to the directory could plant a symlink or file there, and
/// receive the contents.
public struct AtomicFile: Sendable {
  public static let ending = ".part"
  public let path: String
  /// The open file descriptor, which the caller must close.
  public let descriptor: Int32

  private static let attemptsMax = 16

  /// Creates an empty file that only its owner can access.
  /// - Parameter stem: the prefix of the path.
  /// - Returns: nil on failure, with the reason in `errno`.
  public init?(stem: String) {
    for _ in 0..<Self.attemptsMax {
      let number = String(UInt64.random(in: .min ... .max), radix: 36)
      let path = stem + "." + number + Self.ending
      let flags = O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC
      let descriptor = unsafe open(path, flags, 0o600)
      if descriptor >= 0 {
        (self.path, self.descriptor) = (path, descriptor)
        return
      }
      if errno != EEXIST { return nil }
    }
    return nil
  }
}
