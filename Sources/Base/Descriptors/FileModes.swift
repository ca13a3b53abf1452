internal import Glibc
internal import Synchronization

/// Makes new files private by default, because RocksDB creates its files with mode 644.
package enum FileModes {
  /// The umask that the process has inherited, while it is replaced.
  private static let inherited = Mutex<mode_t?>(nil)

  /// Adds only the read bits to the umask, since the write bits decide who can use a Unix socket.
  package static func restrict() {
    inherited.withLock { inherited in
      let mask = inherited ?? umask(0o077)
      inherited = mask
      umask(mask | 0o044)
    }
  }

  /// Undoes `restrict`, before the process runs another program.
  package static func restore() { if let mask = inherited.withLock({ $0.take() }) { umask(mask) } }

  /// Like `open`, for a file that others may need to read: only the inherited umask applies.
  package static func open(_ path: String, _ flags: Int32, _ mode: UInt32) -> Int32 {
    let isNew = unsafe access(path, F_OK) != 0
    let descriptor = unsafe Glibc.open(path, flags, mode)
    if descriptor >= 0, isNew, let mask = inherited.withLock({ $0 }) {
      fchmod(descriptor, mode & ~mask)
    }
    return descriptor
  }
}
