internal import KeelsonAuthentication
internal import KeelsonEncryption
internal import KeelsonIdentity
internal import KeelsonKubernetesCaches
internal import KeelsonKubernetesRuntime
public import KeelsonMVCC
public import KeelsonPrimitives
internal import KeelsonSerialization

/// What `keelsonctl kube revoke` has revoked, as of the last write that this member has applied.
///
/// The first call after a change reads one small record, which has just been written and so is in memory.
public final class RevokedCredentials: Sendable {
  private let cache: PrefixCache<StoredRevocations>

  public init(_ store: Store) {
    cache = PrefixCache(
      DecryptingStore(store), prefixes: [StoredRevocations.key], empty: StoredRevocations())
    _ = revocations
  }

  /// A malformed or unreadable record leaves the last revocations in force, so that root can still repair it.
  var revocations: StoredRevocations {
    if let current = cache.current { return current }
    let new = try? cache.refresh { last, records in
      records.first { $0.key == StoredRevocations.key }.map { StoredRevocations($0.value) ?? last }
        ?? StoredRevocations()
    }
    return new ?? cache.last
  }

  /// A number that grows whenever the revocations may have changed.
  public var generation: UInt64 { UInt64(truncatingIfNeeded: cache.generation) }

  public var isEmpty: Bool { revocations.isEmpty }

  /// Returns whether a client certificate in DER is revoked.
  public func contains(certificate: Bytes) -> Bool {
    let revocations = revocations
    guard !revocations.isEmpty, let user = CertificateSubject.user(certificate)?.name,
      let begin = revocations.minNotBefore(of: user)
    else {
      return false
    }
    return CertificateLifetime(certificate).map { $0.begin < begin } ?? true
  }

  /// The time of the administrator's last revocation, which also replaced the token; zero if there was none.
  var administratorNotBefore: Int64 { revocations.minNotBefore(of: StoredCA.administrator) ?? 0 }
}
