internal import KeelsonPrimitives

/// The allocated offsets of a range. kube-apiserver stores them in a RangeAllocation as a big-endian integer.
struct AllocationBitmap: Sendable {
  /// The bitmap's bytes, least significant first.
  private var bytes: Bytes = []

  init() {}

  init(_ number: Bytes) { bytes = number.reversed() }

  mutating func insert(_ offset: Int) {
    let missing = offset / 8 + 1 - bytes.count
    if missing > 0 { bytes += Bytes(repeating: 0, count: missing) }
    bytes[offset / 8] |= 1 << UInt8(offset % 8)
  }

  mutating func remove(_ offset: Int) {
    if offset / 8 < bytes.count { bytes[offset / 8] &= ~(1 << UInt8(offset % 8)) }
  }

  /// Whether every bit that is set in the big-endian `number` is also set here.
  func contains(_ number: Bytes) -> Bool {
    number.reversed().enumerated().allSatisfy { offset, byte in
      byte & ~(offset < bytes.count ? bytes[offset] : 0) == 0
    }
  }

  /// Returns the bitmap as a big-endian integer, with `others` cleared and then `offsets` set.
  func number(with offsets: [Int] = [], without others: [Int] = []) -> Bytes {
    var all = self
    for offset in others { all.remove(offset) }
    for offset in offsets { all.insert(offset) }
    return all.bytes.reversed()
  }
}
