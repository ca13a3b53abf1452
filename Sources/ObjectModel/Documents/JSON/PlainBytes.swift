internal import KeelsonPrimitives

/// Scans JSON strings for quotes, backslashes and control characters, 8 or 16 bytes at a time.
public enum PlainBytes {
  /// Returns how many bytes of a little-endian word precede the first quote, backslash or control character.
  ///
  /// All bytes are compared in parallel. A borrow can only corrupt the results after the first match.
  /// - Parameter orMarkup: whether to also stop at `<`, `>`, `&` and the first byte of U+2028.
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

  /// Returns the offset of the next quote, backslash or control character, or `bytes.count` if there is none.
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

  /// Returns how many of 16 bytes precede the first quote, backslash or control character.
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
