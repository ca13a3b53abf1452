public import KeelsonPrimitives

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
    let (bytes, malformed) = text.decodingPercentEscapes(plusIsSpace: plusIsSpace)
    if let malformed { throw .escape(malformed) }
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
}
