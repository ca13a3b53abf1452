public import KeelsonPrimitives

/// The nondeterministic inputs of a request: the time and randomness.
public struct RequestStamp: Hashable, Sendable {
  /// Seconds since 1970.
  public var seconds: Int64
  /// Unpredictable bits, from which UIDs and generated names are derived.
  public var random: UInt128

  public init(seconds: Int64, random: UInt128) {
    self.seconds = seconds
    self.random = random
  }

  /// A value for `metadata.uid`.
  public var uniqueIdentifier: ByteString {
    RequestStamp.uniqueIdentifier(
      UInt64(truncatingIfNeeded: random >> 64), UInt64(truncatingIfNeeded: random))
  }

  /// The alphabet of generated names. It has no vowels and no easily confused characters.
  private static let letters = Array("bcdfghjklmnpqrstvwxz2456789".utf8)

  /// Returns a five-character suffix for `generateName`. Each `number` selects another suffix.
  public func nameSuffix(_ number: Int) -> ByteString {
    // Multiplication by an odd constant mixes the upper half of the product well enough for names.
    var bits = UInt64(truncatingIfNeeded: random >> 64) &+ UInt64(number)
    bits = (bits ^ UInt64(truncatingIfNeeded: random)) &* 0x9e37_79b9_7f4a_7c15
    bits ^= bits >> 32
    var ending: [UInt8] = []
    for _ in 0..<5 {
      ending.append(Self.letters[Int(bits % UInt64(Self.letters.count))])
      bits /= UInt64(Self.letters.count)
    }
    return ByteString(decoding: ending)
  }
}

extension RequestStamp {
  /// Derives a stamp with the same time and with random bits that differ for each `number`.
  public func numbered(_ number: Int) -> RequestStamp {
    // Every step is invertible, so different numbers yield different random bits.
    let step: UInt128 = 0x9e37_79b9_7f4a_7c15_f39c_c060_5ced_c835
    var bits = random &+ UInt128(truncatingIfNeeded: number) &* step
    bits = (bits ^ bits >> 67) &* 0xda94_2042_e4dd_58b5_94d0_49bb_1331_11eb
    bits = (bits ^ bits >> 59) &* 0xbf58_476d_1ce4_e5b9_2545_f491_4f6c_dd1d
    return RequestStamp(seconds: seconds, random: bits ^ bits >> 64)
  }

  /// Formats random bits as a version 4 UUID (RFC 9562).
  public static func uniqueIdentifier(_ high: UInt64, _ low: UInt64) -> ByteString {
    let high = high & ~0xf000 | 0x4000
    let low = low & ~(3 << 62) | (2 << 62)
    return unsafe ByteString(unsafeUninitializedCapacity: 36) { buffer in
      let text = UnsafeMutableRawBufferPointer(buffer)
      // Writes eight digits at a time. After a group of four, the next write overwrites the surplus.
      func write(_ bits: UInt64, at offset: Int) {
        unsafe text.storeBytes(
          of: digits(of: UInt32(truncatingIfNeeded: bits)), toByteOffset: offset, as: UInt64.self)
        if offset > 0, offset < 28 { unsafe text[offset - 1] = UInt8(ascii: "-") }
      }
      write(high >> 32, at: 0)
      write(high, at: 9)
      write(high << 16, at: 14)
      write(low >> 32, at: 19)
      write(low >> 16, at: 24)
      write(low, at: 28)
      return 36
    }
  }

  /// Returns the eight hexadecimal digits of a number as ASCII, in memory order.
  private static func digits(of number: UInt32) -> UInt64 {
    let each: UInt64 = 0x0101_0101_0101_0101
    // Spreads the nibbles, one into each byte.
    var digits = UInt64(number)
    digits = (digits | digits << 16) & 0x0000_ffff_0000_ffff
    digits = (digits | digits << 8) & 0x00ff_00ff_00ff_00ff
    digits = (digits | digits << 4) & 0x0f0f_0f0f_0f0f_0f0f
    let letters = (digits + 6 * each) >> 4 & each
    return (digits + 0x30 * each + 0x27 * letters).bigEndian
  }
}
