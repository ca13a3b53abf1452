internal import Primitives

/// What is not the same twice: the time, and what is made up for an object.
public struct RequestStamp: Hashable, Sendable {
  /// Seconds since 1970.
  public var seconds: Int64
  /// Random bits, from which identifiers and the ends of names are made.
  public var random: UInt128

  /// Takes the time, and bits that nobody can guess.
  public init(seconds: Int64, random: UInt128) {
    self.seconds = seconds
    self.random = random
  }

  /// What tells an object apart for ever, made of the random bits.
  public var uniqueIdentifier: String {
    RequestStamp.uniqueIdentifier(
      UInt64(truncatingIfNeeded: random >> 64), UInt64(truncatingIfNeeded: random))
  }

  /// Letters and digits that make no words, and that nobody takes for one another.
  private static let letters = Array("bcdfghjklmnpqrstvwxz2456789".utf8)

  /// Five random characters, as the API server puts them behind `generateName`.
  /// - Parameter number: which of several ends it is: each is another one.
  public func nameSuffix(_ number: Int) -> String {
    // Multiplying by an odd number mixes the upper half of a product well enough for names.
    var bits = UInt64(truncatingIfNeeded: random >> 64) &+ UInt64(number)
    bits = (bits ^ UInt64(truncatingIfNeeded: random)) &* 0x9e37_79b9_7f4a_7c15
    bits ^= bits >> 32
    var ending: [UInt8] = []
    for _ in 0..<5 {
      ending.append(Self.letters[Int(bits % UInt64(Self.letters.count))])
      bits /= UInt64(Self.letters.count)
    }
    return String(decoding: ending, as: UTF8.self)
  }
}

extension RequestStamp {
  /// The same time with other random bits: others for each number.
  public func numbered(_ number: Int) -> RequestStamp {
    // Each step can be undone, so that two numbers never lead to the same bits.
    let step: UInt128 = 0x9e37_79b9_7f4a_7c15_f39c_c060_5ced_c835
    var bits = random &+ UInt128(truncatingIfNeeded: number) &* step
    bits = (bits ^ bits >> 67) &* 0xda94_2042_e4dd_58b5_94d0_49bb_1331_11eb
    bits = (bits ^ bits >> 59) &* 0xbf58_476d_1ce4_e5b9_2545_f491_4f6c_dd1d
    return RequestStamp(seconds: seconds, random: bits ^ bits >> 64)
  }

  /// The identifier (RFC 9562, version 4) that random bits make.
  public static func uniqueIdentifier(_ high: UInt64, _ low: UInt64) -> String {
    let high = high & ~0xf000 | 0x4000
    let low = low & ~(3 << 62) | (2 << 62)
    return unsafe String(unsafeUninitializedCapacity: 36) { buffer in
      let text = UnsafeMutableRawBufferPointer(buffer)
      // Eight digits at a time: where a group has four, those behind it are overwritten.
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

  /// The eight hexadecimal digits of a number, as they lie in memory.
  private static func digits(of number: UInt32) -> UInt64 {
    let each: UInt64 = 0x0101_0101_0101_0101
    // A digit in each byte.
    var digits = UInt64(number)
    digits = (digits | digits << 16) & 0x0000_ffff_0000_ffff
    digits = (digits | digits << 8) & 0x00ff_00ff_00ff_00ff
    digits = (digits | digits << 4) & 0x0f0f_0f0f_0f0f_0f0f
    let letters = (digits + 6 * each) >> 4 & each
    return (digits + 0x30 * each + 0x27 * letters).bigEndian
  }
}
