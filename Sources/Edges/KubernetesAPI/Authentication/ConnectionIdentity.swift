internal import APIMachinery
internal import Authorization
internal import Encoding
internal import HTTPTransport
internal import Identity
internal import Primitives
internal import Requests
internal import Synchronization

/// What a connection's client says of itself: read once, and kept with the connection.
///
/// Whether it still counts is for each request to find out: certificates end, and are revoked.
final class ConnectionIdentity: Sendable {
  /// Whom the client's certificate stands for; nil if there is none. Whoever signed it was checked with the connection.
  let user: UserInfo?
  /// When the certificate counts; nil if it does not say that.
  let lifetime: CertificateLifetime?
  private let fields = Mutex<ParsedHeaders?>(nil)

  private init(_ peer: PeerIdentity) {
    let certificate = peer.certificates.first
    user = certificate.flatMap(CertificateSubject.user).map {
      UserInfo($0.name, groups: $0.groups)
    }
    lifetime = certificate.flatMap(CertificateLifetime.init)
  }

  /// The client at the other end of a connection.
  static func at(_ peer: PeerIdentity) -> ConnectionIdentity {
    if let cached = peer.findings as? ConnectionIdentity { return cached }
    let new = ConnectionIdentity(peer)
    peer.findings = new
    return new
  }

  /// What the header fields of a request say. Most clients send the same ones each time.
  func fields(of headers: Headers) -> ParsedHeaders {
    fields.withLock { cached in
      if let cached, cached.headers.isShared(with: headers) { return cached }
      let new = ParsedHeaders(headers)
      cached = new
      return new
    }
  }
}

/// What the header fields of requests say that matters for nearly all of them.
final class ParsedHeaders: Sendable {
  /// All of them.
  let headers: Headers
  /// The bearer token; nil if there is none.
  let token: String?
  /// What the client calls the request; empty: nothing.
  let identifier: String
  /// The forms that the client takes.
  let accept: String
  /// What the client is.
  let userAgent: String
  /// Whether the request is made in another name.
  let isImpersonating: Bool
  /// The form in which objects of Kubernetes' own kinds are answered where the query says nothing; nil if there is none.
  let objectFormat: ResponseFormat?

  init(_ headers: Headers) {
    func text(_ name: String) -> String { headers.first(named: name) ?? "" }
    self.headers = headers
    token = Self.token(text("authorization"))
    identifier = text(RequestIdentifier.header)
    accept = text("accept")
    userAgent = text("user-agent")
    isImpersonating = headers.hasName(startingWith: Impersonation.headerPrefix)
    objectFormat = try? ResponseFormat(
      accept: accept, QueryParameters(""), userAgent: userAgent, for: .object)
  }

  private static func token(_ field: String) -> String? {
    let parts = field.split(separator: " ", maxSplits: 1)
    return parts.count == 2 && parts[0].lowercased() == "bearer" ? String(parts[1]) : nil
  }
}
