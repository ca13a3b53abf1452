public import Primitives

/// Percent-encoding of URL components (RFC 3986, section 2.1).
public enum PercentEncoding {
  public enum Failure: Error, Hashable {
    /// A `%` that is not followed by two hexadecimal digits. The payload is the part that Go's error message quotes.
    case escape(ByteString)
    /// The decoded bytes are not valid UTF-8.
    case encoding
  }

  /// Decodes a percent-encoded string. If `plusIsSpace`, `+` means a space, as in a query string.
  public static func decoded(
    _ text: ByteSubstring, plusIsSpace: Bool = false
  ) throws(Failure) -> ByteString {
    let source = text.utf8
    guard source.contains(where: { $0 == UInt8(ascii: "%") || $0 == UInt8(ascii: "+") }) else {
      return ByteString(text)
    }
    var bytes: [UInt8] = []
    bytes.reserveCapacity(source.count)
    var position = source.startIndex
    while position < source.endIndex {
      let byte = source[position]
      let next = source.index(after: position)
      guard byte == UInt8(ascii: "%") else {
        bytes.append(plusIsSpace && byte == UInt8(ascii: "+") ? UInt8(ascii: " ") : byte)
        position = next
        continue
      }
      let digits = source[next...].prefix(2)
      guard digits.count == 2, let high = value(digits.first), let low = value(digits.last) else {
        throw .escape(ByteString(decoding: source[position...].prefix(3)))
      }
      bytes.append(high << 4 | low)
      position = digits.endIndex
    }
    guard let decoded = ByteString(validating: bytes) else { throw .encoding }
    return decoded
  }

  /// Encodes bytes as the value of a query parameter.
  public static func encoded(_ bytes: [UInt8]) -> ByteString {
    var text: [UInt8] = []
    text.reserveCapacity(bytes.count)
    for byte in bytes {
      if plain.contains(byte) {
        text.append(byte)
      } else {
        text += [UInt8(ascii: "%"), digits[Int(byte >> 4)], digits[Int(byte & 15)]]
      }
    }
    return ByteString(decoding: text)
  }

  /// The characters that a query may contain (RFC 3986, section 3.4), except `&`, `=` and `+`.
  private static let plain = Set(
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~/:@!$'()*,;?".utf8)
  private static let digits = [UInt8]("0123456789ABCDEF".utf8)

  private static func value(_ digit: UInt8?) -> UInt8? {
    switch digit {
    case let digit? where (0x30...0x39).contains(digit): digit - 0x30
    case let digit? where (0x41...0x46).contains(digit): digit - 0x41 + 10
    case let digit? where (0x61...0x66).contains(digit): digit - 0x61 + 10
    default: nil
    }
  }
}
