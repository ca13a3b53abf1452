internal import Glibc

/// The file system of a data directory, and what the local archive may take of it.
struct DiskSpace {
  var capacity: Int64
  var free: Int64
  /// A repair, a defragmentation and a restore each need a second copy of the store.
  var storeBytes: Int64

  /// Two segments of the write-ahead log.
  static let logReserveBytes: Int64 = 128 << 20

  /// Returns how large the archive may be, given what it has now.
  ///
  /// It gets a tenth of the disk at most, and a quarter of what the store can spare. So it shrinks
  /// while the disk fills, long before the store or a kubelet would miss the space.
  func allowance(using usedBytes: Int64) -> Int64 {
    let spare = usedBytes + free - storeBytes - Self.logReserveBytes
    return max(0, min(capacity / 10, spare / 4))
  }
}

extension DiskSpace {
  /// Returns nil if the file system does not tell its size.
  init?(at path: String, storeBytes: Int64) {
    var system = statvfs()
    guard unsafe statvfs(path, &system) == 0, system.f_blocks > 0 else { return nil }
    func bytes(_ blocks: some BinaryInteger) -> Int64 {
      Int64(min(Double(blocks) * Double(system.f_frsize), 1e18))
    }
    self.init(
      capacity: bytes(system.f_blocks), free: bytes(system.f_bavail), storeBytes: storeBytes)
  }
}
