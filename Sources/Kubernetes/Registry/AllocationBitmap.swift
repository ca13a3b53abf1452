internal import Primitives

/// Which places of a range are taken, as a kube-apiserver records it: a number with a bit for each.
struct AllocationBitmap: Sendable {
  /// The number, its lowest byte in front.
  private var bytes: Bytes = []

  /// None.
  init() {}

  /// Those that a number names, its highest byte in front.
  init(_ number: Bytes) { bytes = number.reversed() }

  mutating func insert(_ offset: Int) {
    let missing = offset / 8 + 1 - bytes.count
    if missing > 0 { bytes += Bytes(repeating: 0, count: missing) }
    bytes[offset / 8] |= 1 << UInt8(offset % 8)
  }

  mutating func remove(_ offset: Int) {
    if offset / 8 < bytes.count { bytes[offset / 8] &= ~(1 << UInt8(offset % 8)) }
  }

  /// Whether all places are taken that a number names, its highest byte in front.
  func contains(_ number: Bytes) -> Bool {
    number.reversed().enumerated().allSatisfy { offset, byte in
      byte & ~(offset < bytes.count ? bytes[offset] : 0) == 0
    }
  }

  /// The number with some places and without others, its highest byte in front.
  func number(with offsets: [Int] = [], without others: [Int] = []) -> Bytes {
    var all = self
    for offset in others { all.remove(offset) }
    for offset in offsets { all.insert(offset) }
    return all.bytes.reversed()
  }
}
