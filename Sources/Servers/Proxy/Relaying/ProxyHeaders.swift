internal import KeelsonAPIMachinery
internal import KeelsonAudit
internal import KeelsonAuthentication
package import KeelsonHTTPServer
internal import KeelsonHTTPTransport
package import KeelsonPrimitives

extension HTTPRequest {
  /// The query with its question mark, or an empty string.
  package var querySuffix: ByteString { query.map { "?" + $0 } ?? "" }

  /// Whether the client asks to switch protocols. An upgrade to HTTP/2 is ignored: it would carry
  /// further requests, which no one has authorized.
  package var isUpgrade: Bool {
    let protocols = headers.items(of: "upgrade").map { $0.lowercased() }
    return !protocols.isEmpty && !protocols.contains { $0.hasPrefix("h2") || $0.hasPrefix("http") }
      && headers.items(of: "connection").contains { $0.lowercased() == "upgrade" }
  }

  /// Returns the headers for a backend, without the client's credentials and claims of identity.
  func forwardedHeaders(for purpose: ProxyRoute.Purpose, _ proxy: FrontProxy) -> Headers {
    let prefixes =
      [":", "impersonate-", "x-remote-", "x-forwarded-"]
      + proxy.extraPrefixes.map { $0.lowercased() }
    let names =
      ["host", "authorization", "cookie", "expect", "sec-websocket-protocol"]
      + (proxy.usernameHeaders + proxy.uidHeaders + proxy.groupHeaders).map { $0.lowercased() }
    // The links of a compressed page could not be rewritten.
    let wantsPage = headers.all(named: "accept").contains { $0.contains("text/html") }
    let needsPlainBody = if case .proxy = purpose { wantsPage } else { false }
    var result = headers.endToEnd(keepingUpgrade: isUpgrade) { name in
      if needsPlainBody, name == "accept-encoding" { return true }
      // CGI and WSGI servers take an underscore for a hyphen.
      return [name, name.parts("_").joined(separator: "-")].contains {
        names.contains($0) || prefixes.contains(where: $0.hasPrefix)
      }
    }

    // HTTP/2 clients split this header, but HTTP/1.1 allows only one (RFC 9113, section 8.2.3).
    let cookies = headers.all(named: "cookie")
    if !cookies.isEmpty { result.append("cookie", cookies.joined(separator: "; ")) }

    let offered = headers.items(of: "sec-websocket-protocol").filter {
      !$0.utf8.starts(with: WebSocket.tokenPrefix.utf8)
    }
    if !offered.isEmpty { result.append("sec-websocket-protocol", offered.joined(separator: ", ")) }

    let client = RequestSource.addresses(
      forwardedFor: "", realAddress: "", peer: ByteString(peer.remoteAddress))
    result.append(
      "x-forwarded-for", (headers.items(of: "x-forwarded-for") + client).joined(separator: ", "))
    if purpose == .session { return result }
    result.append(
      "x-forwarded-host", headers.first(named: ":authority") ?? headers.first(named: "host") ?? "")
    result.append("x-forwarded-proto", "https")
    result.append("x-forwarded-uri", path)
    return result
  }
}

extension Headers {
  /// The hop-by-hop headers (RFC 9110, section 7.6.1), and those that this server sets itself.
  private static let local: Set = [
    "connection", "keep-alive", "proxy-authenticate", "proxy-authorization", "proxy-connection",
    "te",
    "trailer", "transfer-encoding", "upgrade", "http2-settings", "content-length", "audit-id",
  ]

  var isUnencodedHTML: Bool {
    let type = first(named: "content-type")?.prefix { $0 != ";" && $0 != " " }
    return type.map { ByteString($0).lowercased() } == "text/html"
      && first(named: "content-encoding") == nil
  }

  /// Returns the elements of a header that is a list of tokens.
  func items(of name: ByteString) -> [ByteString] {
    all(named: name).flatMap { $0.utf8.split(whereSeparator: ", \t".utf8.contains) }
      .map { ByteString(decoding: $0) }
  }

  func endToEnd(keepingUpgrade: Bool, except isDropped: (ByteString) -> Bool) -> Headers {
    let dropped = Self.local.union(items(of: "connection").map { $0.lowercased() })
    var result = Headers()
    for (name, value) in fields where !dropped.contains(name) && !isDropped(name) {
      result.append(name, value)
    }
    if keepingUpgrade {
      result.append("connection", "Upgrade")
      result.append("upgrade", items(of: "upgrade").joined(separator: ", "))
    }
    return result
  }

  /// Creates the headers that name a user to an extension.
  init(identifying user: UserInfo) throws(APIError) {
    self = [("x-remote-user", user.name)]
    if !user.uid.isEmpty { append("x-remote-uid", user.uid) }
    for group in user.groups { append("x-remote-group", group) }
    for (key, values) in user.extra {
      // Header names lose their case.
      let name = escaped(key) { isUnreserved($0) && !(0x41...0x5a).contains($0) }
      for value in values { append("x-remote-extra-" + name, value) }
    }

    // An extension trims spaces, and would then see another user or group.
    for value in fields.map(\.value.utf8)
    where value.first == 0x20 || value.last == 0x20 || value.contains(where: { $0 < 0x20 }) {
      throw .badRequest("the user's name, groups or attributes cannot be sent in a header")
    }
  }
}
