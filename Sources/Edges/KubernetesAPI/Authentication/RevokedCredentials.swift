internal import Authorization
internal import Identity
public import MVCC
public import Primitives
internal import Serialization

/// What `keelsonctl kube revoke` has revoked, as of the last write that this member has applied.
///
/// The first call after a change reads two small records, which have just been written and so are in memory.
public final class RevokedCredentials: Sendable {
  private struct State {
    var revocations = StoredRevocations()
    var administratorToken: String?
  }

  private let cache: PrefixCache<State>

  public init(_ store: Store) {
    cache = PrefixCache(store, prefixes: [StoredRevocations.key, StoredCA.key], empty: State())
    _ = state
  }

  /// A malformed or unreadable record leaves the last revocations in force, so that root can still repair it.
  private var state: State {
    if let current = cache.current { return current }
    let new = try? cache.refresh { last, records in
      func value(_ key: Bytes) -> Bytes? { records.first { $0.key == key }?.value }
      return State(
        revocations: value(StoredRevocations.key).map { StoredRevocations($0) ?? last.revocations }
          ?? StoredRevocations(),
        administratorToken: value(StoredCA.key).flatMap(StoredCA.init)?.token)
    }
    return new ?? cache.last
  }

  /// A number that grows whenever the revocations may have changed.
  public var generation: UInt64 { UInt64(truncatingIfNeeded: cache.generation) }

  public var isEmpty: Bool { state.revocations.isEmpty }

  /// Returns whether a client certificate in DER is revoked.
  public func contains(certificate: Bytes) -> Bool {
    let revocations = state.revocations
    guard !revocations.isEmpty, let user = CertificateSubject.user(certificate)?.name,
      let begin = revocations.minNotBefore(of: user)
    else {
      return false
    }
    return CertificateLifetime(certificate).map { $0.begin < begin } ?? true
  }

  /// Returns whether the token that this member holds for the administrator is no longer the cluster's.
  func contains(administratorToken token: String) -> Bool {
    let state = state
    return state.revocations.minNotBefore(of: StoredCA.administrator) != nil
      && state.administratorToken != token
  }
}
