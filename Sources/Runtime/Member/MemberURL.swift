/// A listen or advertise URL: `http://HOST:PORT`, `https://HOST:PORT`, or a Unix domain socket as `unix://PATH` or,
/// with TLS, `unixs://PATH`.
///
/// Validation follows etcd. A URL with a path, without a port, or with an unbracketed IPv6 address would add an
/// unreachable member.
public struct MemberURL: Hashable, Sendable {
  public enum Place: Hashable, Sendable {
    /// A host name or IP address without brackets, and a port. An empty host means all interfaces.
    case host(String, port: Int)
    /// The path of a Unix domain socket, absolute or relative to the working directory.
    case socket(path: String)
  }

  /// The original URL string.
  public let text: String
  public let place: Place
  /// Whether the URL uses TLS.
  public let isSecure: Bool

  public init(_ text: String) throws(MemberURLError) {
    let schemes = [("http", false), ("https", true), ("unix", false), ("unixs", true)]
    guard let (scheme, isSecure) = schemes.first(where: { text.hasPrefix($0.0 + "://") }) else {
      throw MemberURLError("URL scheme must be http, https, unix, or unixs: \(text)")
    }
    let rest = text.dropFirst(scheme.count + 3)
    self.text = text
    self.isSecure = isSecure
    if scheme.hasPrefix("unix") {
      if rest.isEmpty { throw MemberURLError("URL names no socket: \(text)") }
      place = .socket(path: String(rest))
    } else {
      place = try Self.host(rest, text)
    }
  }

  private static func host(_ rest: Substring, _ text: String) throws(MemberURLError) -> Place {
    let authority = rest.prefix { $0 != "/" }
    let malformed = MemberURLError("URL address does not have the form \"host:port\": \(text)")
    guard let colon = authority.lastIndex(of: ":") else { throw malformed }
    var host = authority[..<colon]
    if host.hasPrefix("["), host.hasSuffix("]") {
      host = host.dropFirst().dropLast()
    } else if host.contains(":") {
      throw malformed
    }
    let digits = authority[authority.index(after: colon)...]
    guard !host.contains(where: { "[]@?# ".contains($0) }), let port = UInt16(digits),
      digits.allSatisfy(\.isNumber)
    else { throw malformed }
    if authority.endIndex < rest.endIndex {
      throw MemberURLError("URL must not contain a path: \(text)")
    }
    return .host(String(host), port: Int(port))
  }

  /// The host, or nil for a Unix domain socket.
  public var host: String? {
    if case .host(let host, _) = place { host } else { nil }
  }

  /// Parses advertise URLs. There must be at least one, and each must name a host or a socket.
  public static func reachable(_ texts: [String]) throws(MemberURLError) -> [MemberURL] {
    if texts.isEmpty { throw MemberURLError("no valid URLs given") }
    var urls: [MemberURL] = []
    for text in texts {
      let url = try MemberURL(text)
      if url.host == "" {
        throw MemberURLError("URL must name a host that others can reach: \(text)")
      }
      urls.append(url)
    }
    return urls
  }
}

public struct MemberURLError: Error, Hashable, Sendable, CustomStringConvertible {
  public let description: String

  init(_ description: String) { self.description = description }
}
