import KeelsonAccess
import KeelsonPrimitives
import Testing

@Suite("Sets of keys")
struct KeySetTests {
  private static func ranges(_ n: inout SplitMix64) -> [KeyRange] {
    func key(_ n: inout SplitMix64) -> Bytes {
      (0..<Int.random(in: 1...2, using: &n)).map { _ in UInt8.random(in: 0...7, using: &n) }
    }
    return (0..<Int.random(in: 0...6, using: &n)).map { _ in
      switch Int.random(in: 0..<8, using: &n) {
      case 0: KeyRange(key(&n), end: [0])
      case 1...3: KeyRange(key(&n))
      default: KeyRange(key(&n), end: key(&n))
      }
    }
  }

  @Test("a set contains the keys of each of its ranges, also after a union", arguments: 0..<400)
  func model(seed: Int) {
    var n = SplitMix64(seed: UInt64(seed))
    let (first, second) = (Self.ranges(&n), Self.ranges(&n))
    var set = KeySet(first)
    set.formUnion(KeySet(second))
    var keys: [Bytes] = []
    for high in UInt8(0)...8 {
      keys.append([high])
      for low in UInt8(0)...8 { keys.append([high, low]) }
    }
    for key in keys {
      let expected = (first + second).contains { $0.contains(key) }
      #expect(set.contains(key) == expected, "seed \(seed), key \(key)")
    }
  }

  @Test("a set covers a range if its ranges span it without a gap", arguments: 0..<2_000)
  func coverage(seed: Int) {
    var n = SplitMix64(seed: UInt64(seed))
    let ranges = Self.ranges(&n)
    let set = KeySet(ranges)
    for requested in Self.ranges(&n) {
      #expect(
        set.covers(requested) == Self.leadsThrough(ranges, requested),
        "seed \(seed), asked \(requested)")
    }
  }

  /// Walks from a range's first key to its end, through adjacent ranges of the set.
  private static func leadsThrough(_ ranges: [KeyRange], _ requested: KeyRange) -> Bool {
    var place = requested.key
    let end = requested.upperBound
    if !ranges.contains(where: { $0.contains(place) }) { return false }
    while true {
      let uppers = ranges.filter { $0.contains(place) }.map(\.upperBound)
      if uppers.isEmpty { return false }
      if uppers.contains(nil) { return true }
      guard let end else {
        place = uppers.compactMap { $0 }.max { isOrdered($0, before: $1) }!
        continue
      }
      place = uppers.compactMap { $0 }.max { isOrdered($0, before: $1) }!
      if !isOrdered(place, before: end) { return true }
    }
  }

  @Test(
    "adjacent ranges cover a range that spans them, and a gap of one key does not",
    arguments: [
      (["a-c", "c-e"], "a-e", true), (["a-c", "d-e"], "a-e", false), (["a-c", "b-e"], "a-e", true),
      (["a"], "a", true), (["a"], "a-b", false), (["a"], "a-", false), (["a-"], "a-", true),
      (["a-"], "b-c", true), (["a-"], "0-c", false), (["a-c"], "a-", false),
      (["a-c"], "b-a", true), (["a-c"], "d-a", false), ([], "a", false), (["c-a"], "b", false),
    ])
  func spans(ranges: [String], requested: String, covered: Bool) {
    func range(_ text: String) -> KeyRange {
      let sides = text.split(separator: "-", omittingEmptySubsequences: false)
      let end: Bytes = sides.count == 1 ? [] : sides[1].isEmpty ? [0] : Bytes(sides[1].utf8)
      return KeyRange(Bytes(sides[0].utf8), end: end)
    }
    #expect(KeySet(ranges.map(range)).covers(range(requested)) == covered)
  }
}
