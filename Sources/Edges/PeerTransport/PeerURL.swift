internal import HTTPTransport

/// A peer URL: `http://HOST:PORT`, `https://HOST:PORT`, `unix://PATH` or `unixs://PATH`.
///
/// Parsing is more lenient than in `MemberURL`, because existing clusters may store URLs that it would reject.
struct PeerURL: Hashable, Sendable {
  let endpoint: Endpoint
  let isSecure: Bool

  init?(_ text: String) {
    let schemes: [(name: String, isSecure: Bool)] = [
      ("https://", true), ("http://", false), ("unixs://", true), ("unix://", false),
    ]
    guard let scheme = schemes.first(where: { text.hasPrefix($0.name) }) else { return nil }
    isSecure = scheme.isSecure
    let address = text.dropFirst(scheme.name.count)
    if scheme.name.hasPrefix("unix") {
      if address.isEmpty { return nil }
      endpoint = .unix(path: String(address))
      return
    }
    let rest = address.prefix { $0 != "/" }
    guard let colon = rest.lastIndex(of: ":"), let port = Int(rest[rest.index(after: colon)...]),
      (1...65_535).contains(port)
    else { return nil }
    var host = String(rest[..<colon])
    if host.hasPrefix("["), host.hasSuffix("]") { host = String(host.dropFirst().dropLast()) }
    if host.isEmpty { return nil }
    endpoint = .tcp(host: host, port: port)
  }

  /// Returns the TLS options for this URL. A Unix socket has no host name, so its certificate must be for `localhost`.
  func clientTLS(_ tls: TLSConfiguration?) -> TLSConfiguration? {
    guard isSecure else { return nil }
    var tls = tls ?? .client()
    if case .unix = endpoint, tls.serverName == nil { tls.serverName = "localhost" }
    return tls
  }
}
