/// Where an https URL leads.
public struct HTTPSAddress: Hashable, Sendable {
  /// The host, and the port if one is named: what requests are addressed to.
  public let authority: String
  /// The host alone.
  public let host: String
  /// The port; 0, at which nobody answers, where the URL says nonsense.
  public let port: Int
  /// The path with the query, as the first line of a request may have it.
  public let path: String

  /// What the URLs begin with.
  public static let start = "https://"

  /// Reads a URL that begins so.
  public init(_ url: String) {
    let rest = url.dropFirst(Self.start.count)
    let hostAndPort = rest.prefix { $0 != "/" }
    authority = String(hostAndPort)
    path = Self.escaped(String(rest.dropFirst(hostAndPort.count)))
    // Colons are parts of an address that stands in brackets.
    let end =
      hostAndPort.lastIndex(of: "]").map { hostAndPort.index(after: $0) } ?? hostAndPort.startIndex
    let colon = hostAndPort[end...].firstIndex(of: ":")
    host = hostAndPort[..<(colon ?? hostAndPort.endIndex)].filter { $0 != "[" && $0 != "]" }
    port = colon.map { Self.port(Int64(hostAndPort[$0...].dropFirst()) ?? 0) } ?? 443
  }

  /// A port, or 0.
  public static func port(_ number: Int64) -> Int { UInt16(exactly: number).map(Int.init) ?? 0 }

  /// A path without what could end the first line of a request.
  public static func escaped(_ path: String) -> String {
    var escaped = path.hasPrefix("/") ? "" : "/"
    for byte in path.utf8 {
      if (0x21...0x7e).contains(byte) {
        escaped.unicodeScalars.append(Unicode.Scalar(byte))
      } else {
        escaped += "%" + (byte < 16 ? "0" : "") + String(byte, radix: 16, uppercase: true)
      }
    }
    return escaped
  }
}
