public import KeelsonPrimitives

/// Writes JSON scalars with the escaping of Go's encoder.
extension TextBuffer {
  /// Appends a range of bytes as a JSON string. Invalid UTF-8 becomes U+FFFD.
  @inlinable
  public mutating func appendText(_ bytes: Span<UInt8>, in range: Range<Int>) {
    appendText(bytes, in: range, before: 0)
    truncate(to: count - 1)
  }

  /// Appends a range of bytes as a JSON string, followed by the byte `next`.
  public mutating func appendText(_ bytes: Span<UInt8>, in range: Range<Int>, before next: UInt8) {
    append(UInt8(ascii: "\""))
    finishText(bytes, in: range, before: next)
  }

  /// Appends an object member whose value is a string, and a trailing comma.
  /// - Parameter label: its first `labelCount` bytes are the name, the colon and the opening quote.
  @inlinable @inline(__always)
  public mutating func appendText(
    _ bytes: Span<UInt8>, in range: Range<Int>, behind label: SIMD32<UInt8>, _ labelCount: Int
  ) {
    append(label, keeping: labelCount)
    finishText(bytes, in: range, before: UInt8(ascii: ","))
  }

  /// Appends the content of a string, the closing quote and the byte `next`.
  @inlinable @inline(__always)
  mutating func finishText(
    _ bytes: Span<UInt8>, in range: Range<Int>, before next: UInt8
  ) {
    let opening = count &- 1
    var offset = range.lowerBound
    // Copies whole 16-byte blocks, which may extend past the end of the string.
    let end = min(range.upperBound, bytes.count &- 15)
    if offset < end {
      unsafe withRoom(for: range.count &+ 16) { memory in
        var isPlain = true
        while isPlain, offset < end {
          let block = unsafe bytes.block(at: offset)
          unsafe UnsafeMutableRawPointer(memory + (offset &- range.lowerBound))
            .storeBytes(of: block, as: SIMD16<Int8>.self)
          let plain = Self.plainCount(block)
          isPlain = plain == 16
          offset = min(offset &+ plain, range.upperBound)
        }
        return offset &- range.lowerBound
      }
    }
    // Most strings need no escaping.
    if offset == range.upperBound { return append(UInt8(ascii: "\""), next) }
    appendRest(bytes, from: offset, in: range, opening, before: next)
  }

  /// The slow path, for a string that needs escaping or is too close to the end of `bytes` for a block load.
  /// - Parameter opening: the offset of the opening quote in the output.
  @usableFromInline @inline(never)
  mutating func appendRest(
    _ bytes: Span<UInt8>, from start: Int, in range: Range<Int>, _ opening: Int,
    before next: UInt8
  ) {
    var offset = start
    var isChecked = false
    while offset < range.upperBound {
      if offset <= bytes.count - 8 {
        let word = bytes.word(at: offset)
        let plain = min(
          Self.plainCount(word, isBeyondASCII: isChecked), range.upperBound - offset)
        append(word, keeping: plain)
        offset += plain
        if plain == 8 || offset == range.upperBound { continue }
      }
      let byte = bytes[offset]
      if byte < 0x80 {
        if Self.isSpecial(byte) { appendEscape(byte) } else { append(byte) }
        offset += 1
      } else if !isChecked {
        let text = bytes.extracting(range)
        guard unsafe text.withUnsafeBufferPointer({ unsafe Self.isUnicode($0) }) else {
          truncate(to: opening)
          let repaired = Bytes(ByteString(repairing: bytes.copy(range)).utf8)
          return appendText(repaired.span, in: repaired.indices, before: next)
        }
        isChecked = true
      } else if JSONText.isLineSeparator(bytes, at: offset) {
        appendLineEnd(bytes, at: offset)
        offset += 3
      } else {
        append(byte)
        offset += 1
      }
    }
    append(UInt8(ascii: "\""), next)
  }

  /// Appends a quoted and escaped string.
  public mutating func appendText(_ text: ByteString) {
    text.withUTF8 { unsafe appendText($0.span, in: $0.indices) }
  }

  /// Returns how many leading bytes of a block are ASCII and need no escaping.
  @inlinable @inline(__always)
  static func plainCount(_ block: SIMD16<Int8>) -> Int {
    func all(_ byte: Int8) -> SIMD16<Int8> { SIMD16(repeating: byte) }
    // Non-ASCII bytes are negative, so this comparison matches them too.
    var special = block .< all(0x20)
    special .|= (block | all(0x02)) .== all(0x3e)  // < and >
    special .|= (block | all(0x04)) .== all(0x26)  // " and &
    special .|= block .== all(0x5c)  // a backslash
    let halves = unsafe unsafeBitCast(special, to: SIMD2<UInt64>.self)
    let first = UInt64(littleEndian: halves[0])
    if first != 0 { return first.trailingZeroBitCount &>> 3 }
    return 8 &+ UInt64(littleEndian: halves[1]).trailingZeroBitCount &>> 3
  }

  /// Sets the high bit of each byte that is non-ASCII or needs escaping. The bits after the first match may be wrong.
  @inlinable @inline(__always)
  static func specialBits(of word: UInt64) -> UInt64 {
    let each: UInt64 = 0x0101_0101_0101_0101
    // Adding 0x7f sets the high bit of any nonzero ASCII byte.
    var others = ((word | each * 0x02) ^ each * 0x3e) &+ each * 0x7f  // < and >
    others &= ((word | each * 0x04) ^ each * 0x26) &+ each * 0x7f  // " and &
    others &= (word ^ each * 0x5c) &+ each * 0x7f  // \
    return (~others | (word &- each * 0x20) | word) & (each * 0x80)
  }

  private static func isUnicode(_ text: UnsafeBufferPointer<UInt8>) -> Bool {
    unsafe ByteString(validating: text) != nil
  }

  /// Returns how many leading bytes of a little-endian word can be copied without escaping.
  ///
  /// All bytes are compared in parallel. A borrow can only corrupt the results after the first match.
  /// - Parameter isBeyondASCII: whether non-ASCII bytes can be copied too, except for the first byte of U+2028.
  @inlinable @inline(__always)
  public static func plainCount(_ word: UInt64, isBeyondASCII: Bool) -> Int {
    if !isBeyondASCII { return specialBits(of: word).trailingZeroBitCount >> 3 }
    let each: UInt64 = 0x0101_0101_0101_0101
    func zeroes(_ word: UInt64) -> UInt64 { (word &- each) & ~word }
    var special = zeroes((word | each * 0x02) ^ each * 0x3e)  // < and >
    special |= zeroes((word | each * 0x04) ^ each * 0x26)  // " and &
    special |= zeroes(word ^ each * 0x5c)  // \
    special |= (word &- each * 0x20) & ~word
    special |= zeroes(word ^ each * 0xe2)
    return (special & (each * 0x80)).trailingZeroBitCount >> 3
  }

  /// Returns whether an ASCII byte needs escaping.
  private static func isSpecial(_ byte: UInt8) -> Bool {
    byte < 0x20 || byte == UInt8(ascii: "\"") || byte == UInt8(ascii: "\\")
      || JSONText.isMarkup(byte)
  }

  /// Appends the escape sequence of the U+2028 or U+2029 at an index.
  public mutating func appendLineEnd(_ bytes: Span<UInt8>, at offset: Int) {
    append("\\u202")
    append(bytes[offset + 2] - 0x70)
  }

  /// Appends the escape sequence of an ASCII byte.
  public mutating func appendEscape(_ byte: UInt8) {
    append(UInt8(ascii: "\\"))
    switch byte {
    case UInt8(ascii: "\""), UInt8(ascii: "\\"): append(byte)
    case 0x08: append(UInt8(ascii: "b"))
    case 0x09: append(UInt8(ascii: "t"))
    case 0x0a: append(UInt8(ascii: "n"))
    case 0x0c: append(UInt8(ascii: "f"))
    case 0x0d: append(UInt8(ascii: "r"))
    default:
      append("u00")
      for digit in [byte >> 4, byte & 15] { append(digit + (digit < 10 ? 0x30 : 0x57)) }
    }
  }

  /// Appends a quoted RFC 3339 timestamp. Returns false, and appends nothing, for Go's zero time or a time out of
  /// range.
  public mutating func appendTime(seconds: Int64, nanoseconds: UInt64, isMicro: Bool) -> Bool {
    guard Timestamp.textRange.contains(seconds), nanoseconds < 1_000_000_000,
      seconds != Timestamp.range.lowerBound || nanoseconds > 0
    else { return false }
    let time = CivilTime(seconds: seconds)
    unsafe withRoom(for: 32) { text in
      let microseconds = isMicro ? Int(nanoseconds / 1000) : nil
      let count = unsafe time.write(microseconds: microseconds, to: text + 1)
      unsafe text[0] = UInt8(ascii: "\"")
      unsafe text[count + 1] = UInt8(ascii: "\"")
      return count + 2
    }
    return true
  }

  /// Appends bytes as base64 (RFC 4648, section 4), with quotes.
  public mutating func appendBase64(_ bytes: Span<UInt8>, in range: Range<Int>) {
    append(UInt8(ascii: "\""))
    unsafe withRoom(for: Base64.encodedCount(range.count)) {
      unsafe Base64.encode(bytes.extracting(range), to: $0)
    }
    append(UInt8(ascii: "\""))
  }
}
