internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
public import KeelsonPrimitives

/// The allowed origins and host names of a listener (`--cors`, `--host-whitelist`).
public struct AccessRules: Sendable, Hashable {
  /// The allowed CORS origins. `*` allows all.
  public var origins: Set<ByteString> = []
  /// The allowed host names of requests without TLS, besides `localhost` and IP literals, which DNS rebinding cannot
  /// produce. `*` allows all.
  public var hosts: Set<ByteString> = []

  /// Creates rules that allow no other origin and no host name.
  public init() {}

  func allows(origin: ByteString) -> Bool { origins.contains("*") || origins.contains(origin) }

  func allows(host: ByteString) -> Bool {
    hosts.contains("*") || Self.needsNoDNS(host)
      || hosts.contains { $0.lowercased() == host.lowercased() }
  }

  /// Whether a host is `localhost` or an IP literal. Browsers read a host of digits and dots as an IPv4 address.
  static func needsNoDNS(_ host: ByteString) -> Bool {
    host.lowercased() == "localhost" || host.contains(":")
      || host.allSatisfy { $0.isASCIIDigit || $0 == "." }
  }
}

/// Handles plain HTTP on a client port: checks the host and the origin, and routes to the JSON gateway, the status
/// endpoints or the web page.
struct ClientHTTPHandler: HTTPHandler {
  let rules: AccessRules
  let gateway: JSONGateway?
  let pages: any HTTPHandler

  func handle(_ request: HTTPRequest, responder: HTTPResponder) {
    var request = request
    let older = "/v3beta/"
    if request.path.hasPrefix(ByteString(older)) {
      request.path = "/v3/" + request.path.dropFirst(older.count)
    }
    if let host = refusedHost(of: request) { return refuse(host, responder) }
    responder.commonHeaders = crossOriginHeaders(for: request)
    if let forbidden = forbiddenOrigin(of: request) { return refuse(origin: forbidden, responder) }
    if request.method == "OPTIONS" { return responder.respond(status: 200) }
    if let gateway, request.path.hasPrefix("/v3/") {
      gateway.handle(request, responder: responder)
    } else if OverviewPage.isWanted(by: request) {
      OverviewPage.respond(responder)
    } else {
      pages.handle(request, responder: responder)
    }
  }

  /// Returns the request's host name if it is not allowed, and otherwise nil.
  func refusedHost(of request: HTTPRequest) -> ByteString? {
    // Exempt the status endpoints: probes and scrapers use arbitrary host names, and the responses contain no keys.
    let isExempt = request.peer.isSecure || StatusPages.isPage(request.path)
    let host = Self.hostName(of: request)
    return isExempt || rules.allows(host: host) ? nil : host
  }

  private func crossOriginHeaders(for request: HTTPRequest) -> Headers {
    let origin = rules.origins.contains("*") ? "*" : request.headers.first(named: "origin")
    guard let origin, rules.allows(origin: origin) else { return [] }
    return [
      ("access-control-allow-headers", "accept, content-type, authorization"),
      ("access-control-allow-methods", "POST, GET, OPTIONS, PUT, DELETE"),
      ("access-control-allow-origin", origin),
    ]
  }

  /// Returns the request's origin if it is not allowed.
  ///
  /// CORS headers alone are not enough: browsers send form and plain-text requests from any page without a preflight,
  /// and only hide the response.
  func forbiddenOrigin(of request: HTTPRequest) -> ByteString? {
    request.headers.all(named: "origin").first {
      !rules.allows(origin: $0) && !isOwn(origin: $0, request)
    }
  }

  /// Returns whether the request is same-origin, that is, from this server's own page.
  ///
  /// Because of DNS rebinding, a host name proves that only with TLS or if it is in `--host-whitelist`. An IP address
  /// always does.
  private func isOwn(origin: ByteString, _ request: HTTPRequest) -> Bool {
    let scheme: ByteString = request.peer.isSecure ? "https://" : "http://"
    guard origin == scheme + Self.authority(of: request) else { return false }
    return request.peer.isSecure || rules.allows(host: Self.hostName(of: request))
  }

  private func refuse(origin: ByteString, _ responder: HTTPResponder) {
    let text =
      "Pages of \"\(origin)\" may not use this server. Add the origin with --cors.\n"
    responder.respond(
      status: 403, headers: [("content-type", "text/plain; charset=utf-8")],
      body: Bytes(text.utf8))
  }

  /// Rejects an unknown host name, to prevent DNS rebinding attacks.
  private func refuse(_ host: ByteString, _ responder: HTTPResponder) {
    let text =
      "The Host header \"\(host)\" is not among the names that this server accepts without TLS.\n"
      + "Use TLS, or add the name with --host-whitelist.\n"
    responder.respond(
      status: 421, headers: [("content-type", "text/plain; charset=utf-8")],
      body: Bytes(text.utf8))
  }

  /// Returns the request's host and port. HTTP/2's `:authority` takes precedence over `Host` (RFC 9113, section 8.3.1).
  private static func authority(of request: HTTPRequest) -> ByteString {
    [":authority", "host"].compactMap { request.headers.first(named: $0) }.first { !$0.isEmpty }
      ?? ""
  }

  /// Returns the request's host name without the port.
  static func hostName(of request: HTTPRequest) -> ByteString {
    let authority = authority(of: request)
    if authority.hasPrefix("["), let close = authority.firstIndex(of: "]") {
      return ByteString(authority[authority.index(after: authority.startIndex)..<close])
    }
    let parts = authority.split(separator: ":", omittingEmptySubsequences: false)
    return parts.count == 2 ? ByteString(parts[0]) : authority
  }
}
