public import Primitives

/// Base64 with padding (RFC 4648, section 4).
public enum Base64 {
  private static let alphabet = Bytes(
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/".utf8)

  /// What each byte stands for: a digit, or one of the marks.
  private static let meanings: Bytes = (0...255 as ClosedRange<UInt8>).map { byte in
    if byte == 0x0a || byte == 0x0d { return lineBreak }
    if byte == UInt8(ascii: "=") { return paddingMark }
    return value(of: byte).map(UInt8.init) ?? noDigit
  }
  private static let lineBreak: UInt8 = 64
  private static let paddingMark: UInt8 = 65
  private static let noDigit: UInt8 = 66

  /// Bytes as text.
  public static func encoded(_ bytes: Bytes) -> String {
    let count = (bytes.count + 2) / 3 * 4
    return unsafe String(unsafeUninitializedCapacity: count) { text in
      let (bytes, alphabet) = (bytes.span, alphabet.span)
      var place = 0
      var target = 0
      while place < bytes.count {
        let count = min(3, bytes.count - place)
        var group = Int(bytes[place]) << 16
        if count > 1 { group |= Int(bytes[place + 1]) << 8 }
        if count > 2 { group |= Int(bytes[place + 2]) }
        unsafe text[target] = alphabet[group >> 18]
        unsafe text[target + 1] = alphabet[group >> 12 & 63]
        unsafe text[target + 2] = count > 1 ? alphabet[group >> 6 & 63] : UInt8(ascii: "=")
        unsafe text[target + 3] = count > 2 ? alphabet[group & 63] : UInt8(ascii: "=")
        place += 3
        target += 4
      }
      return target
    }
  }

  /// Text as bytes, line breaks left out as Go's decoder does; nil if it is not base64.
  public static func decoded(_ text: String) -> Bytes? {
    var text = text
    return text.withUTF8 { unsafe decoded($0) }
  }

  private static func decoded(_ text: UnsafeBufferPointer<UInt8>) -> Bytes? {
    let meanings = meanings.span
    var group = 0
    var digits = 0
    var padding = 0
    var isSound = true
    var bytes = unsafe Bytes(unsafeUninitializedCapacity: text.count / 4 * 3 + 3) { bytes, count in
      for place in text.indices {
        let value = meanings[Int(unsafe text[place])]
        if value == lineBreak { continue }
        if value == paddingMark {
          padding += 1
          continue
        }
        guard padding == 0, value != noDigit else {
          isSound = false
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
    if !isSound { return nil }
    switch (digits % 4, padding) {
    case (0, 0): break
    case (2, 2): bytes.append(UInt8(group >> 4 & 255))
    case (3, 1): bytes += [UInt8(group >> 10 & 255), UInt8(group >> 2 & 255)]
    default: return nil
    }
    return bytes
  }

  /// Where a text stops to be base64, as Go's decoder counts it; nil if all of it is.
  public static func firstFault(in text: String) -> Int? {
    let bytes = Bytes(text.utf8)
    func skippingBreaks(from place: Int) -> Int {
      place + bytes[place...].prefix { $0 == 0x0a || $0 == 0x0d }.count
    }
    var digits = 0
    var place = skippingBreaks(from: 0)
    while place < bytes.count {
      if value(of: bytes[place]) != nil {
        digits = (digits + 1) % 4
        place = skippingBreaks(from: place + 1)
        continue
      }
      guard bytes[place] == UInt8(ascii: "="), digits >= 2 else { return place }
      place = skippingBreaks(from: place + 1)
      if digits == 2 {
        if place == bytes.count { return place }
        guard bytes[place] == UInt8(ascii: "=") else { return place - 1 }
        place = skippingBreaks(from: place + 1)
      }
      return place < bytes.count ? place : nil
    }
    return digits == 0 ? nil : bytes.count - digits
  }

  /// How many bytes a text without line breaks stands for.
  public static func byteCount(_ text: String) -> Int {
    let padding = text.utf8.suffix(2).count { $0 == UInt8(ascii: "=") }
    return text.utf8.count / 4 * 3 - padding
  }

  /// The text without line breaks, which the decoder passes over.
  public static func unbroken(_ text: String) -> String {
    guard text.utf8.contains(where: { $0 == 0x0a || $0 == 0x0d }) else { return text }
    return String(decoding: text.utf8.filter { $0 != 0x0a && $0 != 0x0d }, as: UTF8.self)
  }

  private static func value(of byte: UInt8) -> Int? {
    switch byte {
    case UInt8(ascii: "A")...UInt8(ascii: "Z"): Int(byte) - 65
    case UInt8(ascii: "a")...UInt8(ascii: "z"): Int(byte) - 71
    case UInt8(ascii: "0")...UInt8(ascii: "9"): Int(byte) + 4
    case UInt8(ascii: "+"): 62
    case UInt8(ascii: "/"): 63
    default: nil
    }
  }
}
