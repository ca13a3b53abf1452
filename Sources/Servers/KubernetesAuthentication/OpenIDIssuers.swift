internal import KeelsonAuthentication
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonMember
internal import KeelsonPrimitives
internal import Synchronization

/// The trusted OIDC issuers, which a reload of `--authentication-config` replaces.
package final class OpenIDIssuers: Sendable {
  private let issuers = Mutex<[OpenIDIssuer]>([])
  private let log: @Sendable (MemberNotice) -> Void

  init(_ configurations: [OpenIDConfiguration], log: @escaping @Sendable (MemberNotice) -> Void) {
    self.log = log
    replace(with: configurations)
  }

  package func replace(with configurations: [OpenIDConfiguration]) {
    let new = configurations.map { OpenIDIssuer($0, replacing: named($0.rules.issuer), log: log) }
    // Prefetch the keys, so that no request waits for them and an unreachable issuer is logged.
    for issuer in new { issuer.fetch() }
    issuers.withLock { $0 = new }
  }

  func named(_ name: ByteString) -> OpenIDIssuer? {
    issuers.withLock { $0 }.first { $0.name == name }
  }

  func havingVerified(_ token: ByteString) -> OpenIDIssuer? {
    issuers.withLock { $0 }.first { $0.hasVerified(token) }
  }
}
