/// Finds bytes that a text in JSON does not hold as they are, eight at a time.
public enum PlainBytes {
  /// How many of the eight bytes of a word, from the lowest on, come before a quote, a backslash or a control character.
  ///
  /// Each byte is compared in its own place. What a match carries over can only disturb bytes behind it.
  /// - Parameter orMarkup: whether `<`, `>`, `&` and what may begin U+2028 count as well.
  @inline(__always)
  static func count(_ word: UInt64, orMarkup: Bool = false) -> Int {
    let each: UInt64 = 0x0101_0101_0101_0101
    func places(of byte: UInt64) -> UInt64 {
      let difference = word ^ each * byte
      return (difference &- each) & ~difference
    }
    var special = (word &- each * 0x20) & ~word | places(of: 0x22) | places(of: 0x5c)
    if orMarkup {
      special |= places(of: 0x26) | places(of: 0x3c) | places(of: 0x3e) | places(of: 0xe2)
    }
    return (special & (each * 0x80)).trailingZeroBitCount >> 3
  }

  /// Where the first byte stands from a place on that a text in JSON does not hold as it is; the end of the bytes if there is
  /// none.
  public static func end(in bytes: Span<UInt8>, from start: Int) -> Int {
    var place = start
    while place <= bytes.count - 16 {
      let block = unsafe bytes.bytes.unsafeLoadUnaligned(
        fromByteOffset: place, as: SIMD16<UInt8>.self)
      let plain = count(block)
      place += plain
      if plain < 16 { return place }
    }
    while place < bytes.count, bytes[place] != UInt8(ascii: "\""),
      bytes[place] != UInt8(ascii: "\\"), bytes[place] >= 0x20
    {
      place += 1
    }
    return place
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
