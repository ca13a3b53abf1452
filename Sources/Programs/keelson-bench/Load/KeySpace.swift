internal import KeelsonPrimitives

/// Numbered keys below one prefix, 24 bytes each, and values of one length.
struct KeySpace: Sendable {
  let prefix: Bytes
  let count: Int
  let value: Bytes

  private static let digits = 8

  init(_ name: String = "bench", count: Int, valueBytes: Int) {
    prefix = Bytes("/registry/\(name)/".utf8)
    self.count = count
    // A long cycle of letters, so that the value is neither trivially compressible nor random.
    value = (0..<valueBytes).map { (index: Int) -> UInt8 in
      let letter: Int = (index * 7 + index / 26) % 26
      return UInt8(ascii: "a") + UInt8(letter)
    }
  }

  /// The end of the range of all keys.
  var end: Bytes { KeyRange.prefix(prefix).end }

  func key(_ number: Int) -> Bytes {
    var key = prefix + Bytes(repeating: 0, count: Self.digits)
    write(number, at: prefix.count, in: &key)
    return key
  }

  /// Encodes a put by patching the key's number into `template`.
  func put(_ number: Int, template: Bytes) -> Bytes {
    var request = template
    write(number, at: prefix.count + 2, in: &request)
    return request
  }

  /// An encoded put for use with `put(_:template:)`.
  var putTemplate: Bytes { Requests.put(key(0), value) }

  private func write(_ number: Int, at position: Int, in bytes: inout Bytes) {
    var rest = number
    for index in (0..<Self.digits).reversed() {
      bytes[position + index] = UInt8(ascii: "0") + UInt8(rest % 10)
      rest /= 10
    }
  }
}

/// A deterministic pseudorandom key order (a linear congruential generator).
struct KeyOrder: Sendable {
  private var state: UInt64

  init(seed: UInt64 = 1) { state = seed }

  /// Returns the next pseudorandom number below `count`.
  mutating func next(below count: Int) -> Int {
    state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
    return Int((state >> 33) % UInt64(count))
  }
}
