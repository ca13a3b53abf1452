public import Primitives

/// The host, port and path of an https URL.
public struct HTTPSAddress: Hashable, Sendable {
  /// The host with the optional port, for the `Host` header.
  public let authority: ByteString
  public let host: ByteString
  /// The port; 0 if the URL's port is invalid, so that connecting fails.
  public let port: Int
  /// The path and query, escaped for the HTTP request line.
  public let path: ByteString

  public static let start = "https://"

  /// Parses a URL that starts with `https://`.
  public init(_ url: ByteString) {
    let rest = url.dropFirst(Self.start.count)
    let hostAndPort = rest.prefix { $0 != "/" }
    authority = ByteString(hostAndPort)
    path = Self.escaped(ByteString(rest.dropFirst(hostAndPort.count)))
    // Colons inside the brackets of an IPv6 address do not start the port.
    let end =
      hostAndPort.lastIndex(of: "]").map { hostAndPort.index(after: $0) } ?? hostAndPort.startIndex
    let colon = hostAndPort[end...].firstIndex(of: ":")
    host = ByteString(hostAndPort[..<(colon ?? hostAndPort.endIndex)]).filter {
      $0 != "[" && $0 != "]"
    }
    port = colon.map { Self.port(Int64(hostAndPort[$0...].dropFirst()) ?? 0) } ?? 443
  }

  /// Returns the number if it is a valid port, or else 0.
  public static func port(_ number: Int64) -> Int { UInt16(exactly: number).map(Int.init) ?? 0 }

  /// Adds a leading slash, and percent-encodes spaces, control characters and non-ASCII bytes, which could break the
  /// request line.
  public static func escaped(_ path: ByteString) -> ByteString {
    var escaped = path.hasPrefix("/") ? "" : "/"
    for byte in path.utf8 {
      if (0x21...0x7e).contains(byte) {
        escaped.append(Unicode.Scalar(byte))
      } else {
        escaped += "%" + (byte < 16 ? "0" : "") + ByteString(byte, radix: 16, uppercase: true)
      }
    }
    return escaped
  }
}
