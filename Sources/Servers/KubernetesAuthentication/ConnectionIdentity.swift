package import KeelsonAPIMachinery
internal import KeelsonAuthentication
internal import KeelsonAuthorization
package import KeelsonEncoding
package import KeelsonHTTPServer
package import KeelsonHTTPTransport
internal import KeelsonIdentity
internal import KeelsonKubernetesRuntime
package import KeelsonPrimitives
internal import KeelsonRequests
internal import Synchronization

/// Caches the parsed client certificate and request headers of a connection.
///
/// Certificates expire and can be revoked, so each request must still check their validity.
package final class ConnectionIdentity: Sendable {
  /// The user in the client certificate, if any. The TLS handshake has verified the chain.
  package let user: UserInfo?
  /// The certificate's validity period, if it can be parsed.
  let lifetime: CertificateLifetime?
  private let fields = Mutex<ParsedHeaders?>(nil)

  private init(_ peer: PeerIdentity) {
    let certificate = peer.certificates.first
    user = certificate.flatMap(CertificateSubject.user).flatMap {
      // A Node's address may lead back here, as through a load balancer (CVE-2022-3294).
      if $0.name == KubeletClient.name { return nil }
      var user = UserInfo($0.name, groups: $0.groups)
      user.extra = [(UserInfo.credentialID, [IssuedCertificate.id(of: certificate ?? [])])]
      return user
    }
    lifetime = certificate.flatMap(CertificateLifetime.init)
  }

  /// Returns the connection's cached identity, and creates it on first use.
  package static func at(_ peer: PeerIdentity) -> ConnectionIdentity {
    if let cached = peer.findings as? ConnectionIdentity { return cached }
    let new = ConnectionIdentity(peer)
    peer.findings = new
    return new
  }

  /// Parses a request's headers. The last result is cached, because most clients repeat their headers.
  package func fields(of headers: Headers) -> ParsedHeaders {
    fields.withLock { cached in
      if let cached, cached.headers.isShared(with: headers) { return cached }
      let new = ParsedHeaders(headers)
      cached = new
      return new
    }
  }
}

/// The header values that nearly every request needs.
package final class ParsedHeaders: Sendable {
  package let headers: Headers
  package let token: ByteString?
  /// The `Audit-ID` that the client chose, or empty.
  package let identifier: ByteString
  package let accept: ByteString
  package let userAgent: ByteString
  package let isImpersonating: Bool
  /// The response format for a built-in object if there is no query. Nil if no format is acceptable.
  package let objectFormat: ResponseFormat?

  init(_ headers: Headers) {
    func text(_ name: ByteString) -> ByteString { headers.first(named: name) ?? "" }
    self.headers = headers
    token = Self.token(text("authorization")) ?? WebSocket(headers)?.token
    identifier = text(RequestIdentifier.header)
    accept = text("accept")
    userAgent = text("user-agent")
    isImpersonating = headers.hasName(startingWith: Impersonation.headerPrefix)
    objectFormat = try? ResponseFormat(
      accept: accept, QueryParameters(""), userAgent: userAgent, for: .object)
  }

  private static func token(_ field: ByteString) -> ByteString? {
    let parts = field.split(separator: " ", maxSplits: 1)
    return parts.count == 2 && parts[0].lowercased() == "bearer" ? ByteString(parts[1]) : nil
  }
}

extension WebSocket {
  /// The bearer token that a browser sends as a subprotocol, because it cannot set headers. A malformed one is empty.
  fileprivate var token: ByteString? {
    protocols.first { $0.hasPrefix(ByteString(Self.tokenPrefix)) }.map {
      let bytes = Base64.urlDecoded(Bytes($0.utf8).dropFirst(Self.tokenPrefix.utf8.count))
      return ByteString(decoding: bytes ?? [])
    }
  }
}
