internal import Glibc
package import KeelsonAPIMachinery
package import KeelsonAuthentication
package import KeelsonCertificates
internal import KeelsonDocuments
package import KeelsonHTTPServer
internal import KeelsonHTTPTransport
package import KeelsonPrimitives
internal import Synchronization

/// Authenticates the users that a front proxy names in request headers.
///
/// Its CA is separate from the client CAs, so the proxy's certificate is no user by itself.
package final class FrontProxyAuthenticator: Sendable {
  private struct State {
    var verifier: PeerCertificateVerifier
    var period: Int?
    /// Whether each certificate chain of this period is that of a front proxy.
    var verdicts: [[Bytes]: Bool] = [:]
  }

  /// How long a verdict and the contents of the CA file are reused.
  private static let periodSeconds = 5
  private static let verdictsMax = 64

  private let proxy: FrontProxy
  private let rules: PeerCertificateRules
  private let state: Mutex<State>

  package init(_ proxy: FrontProxy, caFile: ByteString) throws(CertificateError) {
    let rules = PeerCertificateRules(
      authorityFile: String(caFile), commonNames: proxy.allowedNames.map(String.init))
    let verifier = try PeerCertificateVerifier(rules)
    (self.proxy, self.rules) = (proxy, rules)
    state = Mutex(State(verifier: verifier))
  }

  /// Returns nil unless the request comes from a front proxy, and names a user.
  package func user(of request: HTTPRequest) -> UserInfo? {
    func values(_ names: [ByteString]) -> [ByteString] {
      names.flatMap { request.headers.all(named: $0.lowercased()) }.filter { !$0.isEmpty }
    }
    let chain = request.peer.refusedCertificate.map { [$0] } ?? request.peer.certificates
    guard !chain.isEmpty, let name = values(proxy.usernameHeaders).first, isTrusted(chain) else {
      return nil
    }

    var extra: [ByteString: [ByteString]] = [:]
    for prefix in proxy.extraPrefixes.map({ $0.lowercased() }) {
      for (header, value) in request.headers.fields where header.hasPrefix(prefix) {
        let key = header.dropFirst(prefix.count)
        extra[(try? PercentEncoding.decoded(key)) ?? ByteString(key), default: []].append(value)
      }
    }
    var user = UserInfo(
      name, uid: values(proxy.uidHeaders).first ?? "", groups: values(proxy.groupHeaders))
    user.extra = extra.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
    return user
  }

  private func isTrusted(_ chain: [Bytes]) -> Bool {
    state.withLock { state in
      let period = time(nil) / Self.periodSeconds
      if state.period != period {
        state = State(
          verifier: (try? PeerCertificateVerifier(rules)) ?? state.verifier, period: period)
      }
      let verdict = state.verdicts[chain] ?? ((try? state.verifier.verify(chain)) != nil)
      if state.verdicts.count < Self.verdictsMax { state.verdicts[chain] = verdict }
      return verdict
    }
  }
}
