public import KeelsonPrimitives

/// The host, port and path of an https URL.
public struct HTTPSAddress: Hashable, Sendable {
  /// The host with the optional port, for the `Host` header.
  public let authority: ByteString
  public let host: ByteString
  /// The port; 0 if it is invalid or the URL has user information, so that connecting fails.
  public let port: Int
  /// The path and query, escaped for the HTTP request line.
  public let path: ByteString

  public static let start = "https://"

  /// Parses a URL that starts with `https://`.
  public init(_ url: ByteString) {
    let parts = SplitURL(url)
    authority = parts.hostAndPort
    host = parts.host
    path = Self.escaped(parts.path)
    let isUsable = parts.userInfo == nil && !parts.isHostAmbiguous
    port = !isUsable ? 0 : parts.port == nil ? 443 : parts.portNumber ?? 0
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
