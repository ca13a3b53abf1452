internal import Glibc

/// Base64 (RFC 4648): the standard encoding with padding (section 4), and the URL-safe one without padding (section 5).
public enum Base64 {
  private static let alphabet = Bytes(
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/".utf8)
  /// The two digits of each 12-bit number, with the first in the low byte.
  private static let digitPairs = alphabet.flatMap { first in
    alphabet.map { UInt16(first) | UInt16($0) << 8 }
  }
  private static let standardValues = values(of: alphabet)
  private static let urlValues = values(of: alphabet.dropLast(2) + "-_".utf8)

  // Marker values in the decoding tables, distinct from the digit values 0 to 63.
  private static let lineBreak: UInt8 = 64
  private static let paddingMark: UInt8 = 65
  private static let invalid: UInt8 = 66

  private static func values(of alphabet: Bytes) -> Bytes {
    var values = Bytes(repeating: invalid, count: 256)
    for (value, digit) in alphabet.enumerated() { values[Int(digit)] = UInt8(value) }
    (values[0x0a], values[0x0d], values[0x3d]) = (lineBreak, lineBreak, paddingMark)
    return values
  }

  // MARK: Encoding

  /// Returns the length of the padded encoding of `count` bytes.
  @inlinable
  public static func encodedCount(_ count: Int) -> Int { (count + 2) / 3 * 4 }

  /// Writes the standard encoding, and returns its length. `output` needs room for `encodedCount` bytes.
  public static func encode(_ bytes: Span<UInt8>, to output: UnsafeMutablePointer<UInt8>) -> Int {
    let (alphabet, pairs) = (alphabet.span, digitPairs.span)
    var (index, target) = (0, 0)
    // Six bytes of each word become eight digits.
    while index <= bytes.count &- 8 {
      let word = unsafe bytes.bytes.unsafeLoadUnaligned(fromByteOffset: index, as: UInt64.self)
      var digits: UInt64 = 0
      for pair in 0..<4 {
        let bits = Int(UInt64(bigEndian: word) &>> (52 &- 12 &* pair) & 0xfff)
        digits |= unsafe UInt64(pairs[unchecked: bits]) &<< (16 &* pair)
      }
      unsafe UnsafeMutableRawPointer(output + target)
        .storeBytes(of: digits.littleEndian, as: UInt64.self)
      index &+= 6
      target &+= 8
    }
    while index < bytes.count {
      let count = min(3, bytes.count &- index)
      var group = unsafe Int(bytes[unchecked: index]) << 16
      if count > 1 { group |= unsafe Int(bytes[unchecked: index &+ 1]) << 8 }
      if count > 2 { group |= unsafe Int(bytes[unchecked: index &+ 2]) }
      for digit in 0..<4 {
        unsafe output[target &+ digit] = alphabet[unchecked: group &>> (18 &- 6 &* digit) & 63]
      }
      index &+= 3
      target &+= 4
    }
    for digit in target - (index - bytes.count)..<target {
      unsafe output[digit] = UInt8(ascii: "=")
    }
    return target
  }

  public static func encoded(_ bytes: Bytes) -> String {
    unsafe String(unsafeUninitializedCapacity: encodedCount(bytes.count)) { buffer in
      guard let start = buffer.baseAddress else { return 0 }
      return unsafe encode(bytes.span, to: start)
    }
  }

  public static func urlEncoded(_ bytes: Bytes) -> Bytes {
    encoded(bytes).utf8.prefix((bytes.count * 4 + 2) / 3).map {
      $0 == UInt8(ascii: "+") ? UInt8(ascii: "-") : $0 == UInt8(ascii: "/") ? UInt8(ascii: "_") : $0
    }
  }

  // MARK: Decoding

  /// Decodes the standard encoding. Like Go's decoder, it ignores line breaks.
  public static func decoded(_ text: ByteString) -> Bytes? {
    return text.withUTF8 { unsafe decode($0, standardValues, isPadded: true) }
  }

  /// Decodes the standard alphabet with or without padding, and rejects line breaks.
  public static func decodedWithOptionalPadding(_ text: ByteString) -> Bytes? {
    if hasLineBreak(text) { return nil }
    let isPadded = text.utf8.last == UInt8(ascii: "=")
    return text.withUTF8 { unsafe decode($0, standardValues, isPadded: isPadded) }
  }

  /// Decodes the URL-safe encoding. Only the canonical form is accepted: no padding, line breaks or unused bits.
  public static func urlDecoded(_ text: ArraySlice<UInt8>) -> Bytes? {
    let bytes = unsafe text.withUnsafeBufferPointer {
      unsafe decode($0, urlValues, isPadded: false)
    }
    guard let bytes, text.count == (bytes.count * 4 + 2) / 3 else { return nil }
    let unusedBits = text.count * 6 - bytes.count * 8
    return urlValues[Int(text.last ?? 0)] & ((1 << unusedBits) - 1) == 0 ? bytes : nil
  }

  /// Decodes groups of four digits, up to the first group with another character, and returns its offset.
  /// - Parameter output: has room for all groups, or is empty to only check them.
  @inline(__always)
  private static func decodeGroups(
    _ text: UnsafeBufferPointer<UInt8>, _ values: Span<UInt8>,
    to output: UnsafeMutableBufferPointer<UInt8>
  ) -> Int {
    var (offset, target) = (0, 0)
    while offset &+ 4 <= text.count {
      var (group, bits) = (0, 0)
      for digit in 0..<4 {
        let value = unsafe Int(values[unchecked: Int(text[offset &+ digit])])
        (group, bits) = (group << 6 | value, bits | value)
      }
      if bits > 63 { break }
      for byte in 0..<3 where output.count > 0 {
        unsafe output[target &+ byte] = UInt8(truncatingIfNeeded: group &>> (16 &- 8 &* byte))
      }
      offset &+= 4
      target &+= 3
    }
    return offset
  }

  private static func decode(
    _ text: UnsafeBufferPointer<UInt8>, _ values: Bytes, isPadded: Bool
  ) -> Bytes? {
    let values = values.span
    var group = 0
    var digits = 0
    var padding = 0
    var isValid = true
    var bytes = unsafe Bytes(unsafeUninitializedCapacity: text.count / 4 * 3 + 3) { bytes, count in
      let start = unsafe decodeGroups(text, values, to: bytes)
      count = start / 4 * 3
      for index in start..<text.count {
        let value = values[Int(unsafe text[index])]
        if value == lineBreak { continue }
        if value == paddingMark {
          padding += 1
          continue
        }
        guard padding == 0, value != invalid else {
          isValid = false
          return
        }
        group = group << 6 | Int(value)
        digits += 1
        if digits % 4 == 0 {
          unsafe bytes[count] = UInt8(group >> 16 & 255)
          unsafe bytes[count + 1] = UInt8(group >> 8 & 255)
          unsafe bytes[count + 2] = UInt8(group & 255)
          count += 3
          group = 0
        }
      }
    }
    guard isValid, digits % 4 != 1, padding == (isPadded ? -digits & 3 : 0) else { return nil }
    if digits % 4 == 2 { bytes.append(UInt8(group >> 4 & 255)) }
    if digits % 4 == 3 { bytes += [UInt8(group >> 10 & 255), UInt8(group >> 2 & 255)] }
    return bytes
  }

  /// Returns the offset that Go's `CorruptInputError` would report, or nil if the string is valid.
  public static func firstInvalidOffset(in text: ByteString) -> Int? {
    let bytes = Bytes(text.utf8)
    func skippingBreaks(from index: Int) -> Int {
      index + bytes[index...].prefix(while: isLineBreak).count
    }
    var digits = 0
    let checked = text.withUTF8 {
      unsafe decodeGroups($0, standardValues.span, to: .init(start: nil, count: 0))
    }
    var index = skippingBreaks(from: checked)
    while index < bytes.count {
      if standardValues[Int(bytes[index])] < 64 {
        digits = (digits + 1) % 4
        index = skippingBreaks(from: index + 1)
        continue
      }
      guard bytes[index] == UInt8(ascii: "="), digits >= 2 else { return index }
      index = skippingBreaks(from: index + 1)
      if digits == 2 {
        if index == bytes.count { return index }
        guard bytes[index] == UInt8(ascii: "=") else { return index - 1 }
        index = skippingBreaks(from: index + 1)
      }
      return index < bytes.count ? index : nil
    }
    return digits == 0 ? nil : bytes.count - digits
  }

  /// Returns the decoded length of a string that has no line breaks.
  public static func byteCount(_ text: ByteString) -> Int {
    let padding = text.utf8.suffix(2).count { $0 == UInt8(ascii: "=") }
    return text.utf8.count / 4 * 3 - padding
  }

  /// Returns the string without line breaks, which the decoder ignores.
  public static func unbroken(_ text: ByteString) -> ByteString {
    guard hasLineBreak(text) else { return text }
    return ByteString(decoding: text.utf8.filter { !isLineBreak($0) })
  }

  private static func hasLineBreak(_ text: ByteString) -> Bool {
    text.withUTF8 { bytes in
      guard let start = bytes.baseAddress else { return false }
      return unsafe memchr(start, 0x0a, bytes.count) != nil
        || memchr(start, 0x0d, bytes.count) != nil
    }
  }

  private static func isLineBreak(_ byte: UInt8) -> Bool { byte == 0x0a || byte == 0x0d }
}
