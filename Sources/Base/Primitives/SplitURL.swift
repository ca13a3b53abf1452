/// The parts of `scheme://user@host:port/path`, of which all but the host are optional (RFC 3986, section 3).
///
/// Splitting never fails and decodes nothing. Each user of URLs has its own rules for the parts, such as etcd's for
/// members and Go's for CEL.
public struct SplitURL: Sendable {
  public private(set) var scheme: ByteString?
  /// Everything after `://`, which is the path of the socket in a `unix` URL.
  public private(set) var afterScheme: ByteString
  public private(set) var userInfo: ByteString?
  /// The host with its brackets and port, as in a `Host` header.
  public let hostAndPort: ByteString
  /// The host without brackets.
  public let host: ByteString
  /// Whether the host is in brackets, as an IPv6 address must be.
  public let isBracketed: Bool
  /// The text after the host's colon, which may be empty or no number.
  public let port: ByteString?
  /// Everything from the first slash after the host, including a query.
  public let path: ByteString

  public init(_ text: ByteString) {
    var rest = text[...]
    if let separator = rest.firstRange(of: "://"), !rest[..<separator.lowerBound].contains("/") {
      scheme = ByteString(rest[..<separator.lowerBound])
      rest = rest[separator.upperBound...]
    }
    afterScheme = ByteString(rest)

    var authority = rest.prefix { $0 != "/" }
    path = ByteString(rest[authority.endIndex...])
    if let at = authority.lastIndex(of: "@") {
      userInfo = ByteString(authority[..<at])
      authority = authority[at...].dropFirst()
    }
    hostAndPort = ByteString(authority)

    // Colons inside the brackets of an IPv6 address do not start the port.
    if let colon = authority.lastIndex(of: ":"), !authority[colon...].contains("]") {
      port = ByteString(authority[colon...].dropFirst())
      authority = authority[..<colon]
    } else {
      port = nil
    }
    isBracketed = authority.hasPrefix("[") && authority.hasSuffix("]")
    host = ByteString(isBracketed ? authority.dropFirst().dropLast() : authority)
  }

  /// The port, if it is a number from 1 to 65535.
  public var portNumber: Int? {
    guard let port, let number = UInt16(port), number > 0 else { return nil }
    return Int(number)
  }

  /// Whether the host has a colon outside of brackets, so that its end is a guess.
  public var isHostAmbiguous: Bool { !isBracketed && host.contains(":") }
}

extension ByteSubstring {
  /// Decodes `%XX` escapes (RFC 3986, section 2.1). If `plusIsSpace`, `+` means a space, as in a query string.
  ///
  /// A `%` without two hexadecimal digits is kept, and `malformed` is the first such escape.
  public func decodingPercentEscapes(
    plusIsSpace: Bool = false
  ) -> (bytes: Bytes, malformed: ByteString?) {
    var bytes: Bytes = []
    var malformed: ByteString?
    var rest = utf8
    bytes.reserveCapacity(rest.count)
    while let byte = rest.popFirst() {
      guard byte == UInt8(ascii: "%") else {
        bytes.append(plusIsSpace && byte == UInt8(ascii: "+") ? UInt8(ascii: " ") : byte)
        continue
      }
      if let high = rest.first.flatMap(hexadecimalValue),
        let low = rest.dropFirst().first.flatMap(hexadecimalValue)
      {
        bytes.append(high << 4 | low)
        rest = rest.dropFirst(2)
      } else {
        bytes.append(byte)
        malformed = malformed ?? "%" + ByteString(decoding: rest.prefix(2))
      }
    }
    return (bytes, malformed)
  }
}
