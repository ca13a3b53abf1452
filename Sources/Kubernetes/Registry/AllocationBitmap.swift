internal import Primitives

/// Which places of a range are taken, as a kube-apiserver records it: a number with a bit for each.
struct AllocationBitmap: Sendable {
  /// The number, its lowest byte in front.
  private var bytes: Bytes = []

  /// None.
  init() {}

  /// Those that a number names, its highest byte in front.
  init(_ number: Bytes) { bytes = number.reversed() }

  mutating func insert(_ place: Int) {
    let missing = place / 8 + 1 - bytes.count
    if missing > 0 { bytes += Bytes(repeating: 0, count: missing) }
    bytes[place / 8] |= 1 << UInt8(place % 8)
  }

  mutating func remove(_ place: Int) {
    if place / 8 < bytes.count { bytes[place / 8] &= ~(1 << UInt8(place % 8)) }
  }

  /// Whether all places are taken that a number names, its highest byte in front.
  func contains(_ number: Bytes) -> Bool {
    number.reversed().enumerated().allSatisfy { place, byte in
      byte & ~(place < bytes.count ? bytes[place] : 0) == 0
    }
  }

  /// The number with some places and without others, its highest byte in front.
  func number(with places: [Int] = [], without others: [Int] = []) -> Bytes {
    var all = self
    for place in others { all.remove(place) }
    for place in places { all.insert(place) }
    return all.bytes.reversed()
  }
}
