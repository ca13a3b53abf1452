/// Finds bytes that a text in JSON does not hold as they are, eight at a time.
public enum PlainBytes {
  /// How many of the eight bytes of a word, from the lowest on, come before a quote, a backslash or a control character.
  ///
  /// Each byte is compared in its own place. What a match carries over can only disturb bytes behind it.
  /// - Parameter orMarkup: whether `<`, `>`, `&` and what may begin U+2028 count as well.
  @inline(__always)
  static func count(_ word: UInt64, orMarkup: Bool = false) -> Int {
    let each: UInt64 = 0x0101_0101_0101_0101
    func matches(of byte: UInt64) -> UInt64 {
      let difference = word ^ each * byte
      return (difference &- each) & ~difference
    }
    var special = (word &- each * 0x20) & ~word | matches(of: 0x22) | matches(of: 0x5c)
    if orMarkup {
      special |= matches(of: 0x26) | matches(of: 0x3c) | matches(of: 0x3e) | matches(of: 0xe2)
    }
    return (special & (each * 0x80)).trailingZeroBitCount >> 3
  }

  /// Where the first byte stands from a place on that a text in JSON does not hold as it is; the end of the bytes if there is
  /// none.
  public static func end(in bytes: Span<UInt8>, from start: Int) -> Int {
    var offset = start
    while offset <= bytes.count - 16 {
      let block = unsafe bytes.bytes.unsafeLoadUnaligned(
        fromByteOffset: offset, as: SIMD16<UInt8>.self)
      let plain = count(block)
      offset += plain
      if plain < 16 { return offset }
    }
    while offset < bytes.count, bytes[offset] != UInt8(ascii: "\""),
      bytes[offset] != UInt8(ascii: "\\"), bytes[offset] >= 0x20
    {
      offset += 1
    }
    return offset
  }

  /// How many of 16 bytes come before a quote, a backslash or a control character.
  @inline(__always)
  private static func count(_ block: SIMD16<UInt8>) -> Int {
    func all(_ byte: UInt8) -> SIMD16<UInt8> { SIMD16(repeating: byte) }
    let special = block .< all(0x20) .| block .== all(0x22) .| block .== all(0x5c)
    let halves = unsafe unsafeBitCast(special, to: SIMD2<UInt64>.self)
    let first = UInt64(littleEndian: halves[0])
    if first != 0 { return first.trailingZeroBitCount >> 3 }
    return 8 + UInt64(littleEndian: halves[1]).trailingZeroBitCount >> 3
  }
}
