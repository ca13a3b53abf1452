public import KeelsonPrimitives

/// A parsed absolute URL or absolute path.
///
/// Source: "Kubernetes URL library" in https://kubernetes.io/docs/reference/using-api/cel, which follows Go's
/// `url.ParseRequestURI`.
public struct URLParts: Hashable, Sendable {
  /// The lowercase scheme; empty for a path.
  public let scheme: ByteString
  /// The host with its port, and with the brackets of an IPv6 address.
  public let host: ByteString
  private let path: ByteString
  private let query: ByteString

  /// The total length of all components.
  var byteCount: Int {
    scheme.utf8.count + host.utf8.count + path.utf8.count + query.utf8.count
  }

  /// Why a string is not a URL, in the words that kube-apiserver reports.
  struct ParseError: Error {
    let reason: ByteString
  }

  public init?(_ text: ByteString) { try? self.init(parsing: text) }

  init(parsing text: ByteString) throws(ParseError) {
    if text.isEmpty { throw ParseError(reason: "empty url") }
    guard text.utf8.allSatisfy({ $0 > 0x1f && $0 != 0x7f }) else {
      throw ParseError(reason: "net/url: invalid control character in URL")
    }
    if text.hasPrefix(":") { throw ParseError(reason: "missing protocol scheme") }
    var rest = ByteSubstring(text)
    if let position = rest.firstIndex(of: "#") { rest = rest[..<position] }
    if let position = rest.firstIndex(of: "?") {
      query = ByteString(rest[rest.index(after: position)...])
      rest = rest[..<position]
    } else {
      query = ""
    }
    let name = rest.utf8.prefix { isLetterOrDigit($0) || "+-.".utf8.contains($0) }
    var scheme = ""
    if let first = rest.utf8.first, isLetter(first),
      rest.utf8.dropFirst(name.count).first == UInt8(ascii: ":")
    {
      scheme = ByteString(ByteSubstring(name)).lowercased()
      rest = ByteSubstring(rest.utf8.dropFirst(name.count + 1))
    }
    self.scheme = scheme
    var authority = ByteSubstring()
    if !scheme.isEmpty, rest.hasPrefix("//") {
      authority = rest.dropFirst(2).prefix { $0 != "/" }
      rest = rest.dropFirst(2 + authority.count)
    } else if !rest.hasPrefix("/") {
      // An opaque URL such as `mailto:a@b` is absolute, but has no path.
      guard !scheme.isEmpty, !rest.isEmpty else {
        throw ParseError(reason: "invalid URI for request")
      }
      rest = ""
    }
    let parts = SplitURL(ByteString(authority))
    if let reason = Self.problem(withAuthority: parts) { throw ParseError(reason: reason) }
    if let escape = rest.decodingPercentEscapes().malformed {
      throw ParseError(reason: "invalid URL escape \(quoted(escape))")
    }
    host = parts.hostAndPort
    path = ByteString(rest)
  }

  private static func problem(withAuthority parts: SplitURL) -> ByteString? {
    let address = parts.hostAndPort
    if address.hasPrefix("["), !parts.isBracketed {
      guard let end = address.lastIndex(of: "]") else { return "missing ']' in host" }
      return "invalid port \(quoted(ByteString(address[address.index(after: end)...]))) after host"
    }
    if parts.isHostAmbiguous || !(parts.port ?? "").utf8.allSatisfy(isDigit) {
      let port = address[(address.lastIndex(of: ":") ?? address.startIndex)...]
      return "invalid port \(quoted(ByteString(port))) after host"
    }
    let invalid = parts.host.utf8.first {
      !isLetterOrDigit($0) && $0 <= 0x7f && !"-._~!$&'()*+,;=:[]<>\"%".utf8.contains($0)
    }
    if let invalid {
      return "invalid character \(quoted(ByteString(Unicode.Scalar(invalid)))) in host name"
    }
    let isValidUser = (parts.userInfo ?? "").utf8.allSatisfy {
      isLetterOrDigit($0) || "-._:~!$&'()*+,;=%@".utf8.contains($0)
    }
    return isValidUser ? nil : "net/url: invalid userinfo"
  }

  /// The host without its port and brackets.
  var hostname: ByteString { SplitURL(host).host }

  /// The port; empty if the URL has none.
  var port: ByteString { SplitURL(host).port ?? "" }

  /// The percent-encoded path.
  var escapedPath: ByteString {
    let isEscaped = path.utf8.allSatisfy {
      isLetterOrDigit($0) || "-_.~!$&'()*+,;=:@[]/%".utf8.contains($0)
    }
    if isEscaped { return path }
    let decoded = Self.decoded(path[...], plusIsSpace: false) ?? path
    return decoded.utf8.map { byte in
      isLetterOrDigit(byte) || "-_.~$&+,/:;=@".utf8.contains(byte)
        ? ByteString(Unicode.Scalar(byte))
        : "%" + (byte < 16 ? "0" : "") + ByteString(byte, radix: 16, uppercase: true)
    }.joined()
  }

  /// The query parameters, in the order of their first occurrence.
  var parameters: [(name: ByteString, values: [ByteString])] {
    var parameters: [(name: ByteString, values: [ByteString])] = []
    var positions: [MapKey: Int] = [:]
    for pair in query.split(separator: "&") where !pair.contains(";") {
      let parts = pair.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      guard let name = Self.decoded(parts[0], plusIsSpace: true),
        let value = Self.decoded(parts.count > 1 ? parts[1] : "", plusIsSpace: true)
      else { continue }
      if let position = positions[.string(name)] {
        parameters[position].values.append(value)
      } else {
        positions[.string(name)] = parameters.count
        parameters.append((name, [value]))
      }
    }
    return parameters
  }

  /// Returns nil for a malformed escape. Invalid UTF-8 is replaced instead of rejected.
  private static func decoded(_ text: ByteSubstring, plusIsSpace: Bool) -> ByteString? {
    let (bytes, malformed) = text.decodingPercentEscapes(plusIsSpace: plusIsSpace)
    return malformed == nil ? ByteString(decoding: bytes) : nil
  }
}
