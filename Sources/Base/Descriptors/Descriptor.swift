internal import Glibc
public import KeelsonPrimitives

/// Reading and writing a small file, a pipe or a terminal.
public enum Descriptor {
  /// Reads a whole file.
  /// - Returns: nil on failure, with the reason in `errno`, which is `EFBIG` above `bytesMax`.
  public static func contents(of path: String, bytesMax: Int = 1 << 20) -> Bytes? {
    let descriptor = unsafe open(path, O_RDONLY | O_CLOEXEC)
    if descriptor < 0 { return nil }
    defer { close(descriptor) }
    return contents(ofOpen: descriptor, bytesMax: bytesMax)
  }

  /// Reads a small text file, such as one in /proc or /sys.
  package static func text(of path: String) -> String? {
    contents(of: path, bytesMax: 16 << 20).map { String(decoding: $0, as: UTF8.self) }
  }

  /// Reads to the end of an open file or pipe, like `contents(of:bytesMax:)`.
  package static func contents(ofOpen descriptor: Int32, bytesMax: Int) -> Bytes? {
    var (bytes, buffer) = (Bytes(), Bytes(repeating: 0, count: 16_384))
    while bytes.count <= bytesMax {
      let count = unsafe read(descriptor, &buffer, buffer.count)
      if count == 0 { return bytes }
      if count > 0 { bytes += buffer[..<count] } else if errno != EINTR { return nil }
    }
    errno = EFBIG
    return nil
  }

  /// Writes all bytes, retrying after short writes and interruptions. It also waits for a non-blocking descriptor.
  /// - Returns: false on failure, with the reason in `errno`. Some of the bytes may have been written.
  public static func write(_ bytes: Bytes, to descriptor: Int32) -> Bool {
    var position = 0
    while position < bytes.count {
      let count = unsafe bytes.withUnsafeBytes {
        unsafe Glibc.write(descriptor, $0.baseAddress! + position, bytes.count - position)
      }
      if count > 0 {
        position += count
      } else if errno == EAGAIN {
        var request = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
        _ = unsafe poll(&request, 1, -1)
      } else if errno != EINTR {
        return false
      }
    }
    return true
  }
}
