internal import Glibc
public import Primitives

/// Writing to a file descriptor: a small file, a pipe or a terminal.
public enum Descriptor {
  /// Writes all bytes, retrying after short writes and interruptions.
  /// - Returns: false on failure, with the reason in `errno`. Some of the bytes may have been written.
  public static func write(_ bytes: Bytes, to descriptor: Int32) -> Bool {
    var position = 0
    while position < bytes.count {
      let count = unsafe bytes.withUnsafeBytes {
        unsafe Glibc.write(descriptor, $0.baseAddress! + position, bytes.count - position)
      }
      if count > 0 {
        position += count
      } else if errno != EINTR {
        return false
      }
    }
    return true
  }
}
