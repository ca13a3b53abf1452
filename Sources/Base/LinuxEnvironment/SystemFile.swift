internal import Glibc

/// Reads files of /proc and /sys.
enum SystemFile {
  /// The maximum number of bytes read from a file.
  private static let longest = 1 << 20

  /// Returns a file's contents, or nil if it cannot be read.
  static func contents(of path: String) -> String? {
    let descriptor = unsafe open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { return nil }
    defer { _ = close(descriptor) }
    var text: [UInt8] = []
    var piece = [UInt8](repeating: 0, count: 16_384)
    // The kernel returns one page per read, regardless of the buffer size.
    while text.count < longest {
      let count = unsafe piece.withUnsafeMutableBytes {
        unsafe read(descriptor, $0.baseAddress, $0.count)
      }
      if count < 0 { return nil }
      if count == 0 { break }
      text += piece.prefix(count)
    }
    return String(decoding: text, as: UTF8.self)
  }
}
