internal import KeelsonAPIMachinery
internal import KeelsonAuthentication
internal import KeelsonIdentity
internal import KeelsonKubernetesCaches
internal import KeelsonKubernetesRuntime
internal import KeelsonPrimitives

/// Checks whether a client certificate has expired or was revoked since the TLS handshake.
///
/// Revocations are in the store, so each member enforces one as soon as it has applied it.
final class ClientCertificates: Sendable {
  private let revocations: RecordCache<StoredRevocations>

  init(_ store: DecryptingStore) {
    revocations = RecordCache(store, key: StoredRevocations.key, absent: StoredRevocations()) {
      StoredRevocations($0)
    }
  }

  /// Whether the cached revocations are current. Cheap enough for an event loop.
  var isUpToDate: Bool { revocations.current != nil }

  /// Reads the revocations if they have changed. May block on disk I/O.
  func refresh() throws(APIError) { _ = try revocations.refresh() }

  /// Returns why the client's certificate is no longer valid, or nil if it is valid or absent.
  ///
  /// It uses the cached revocations, so call `isUpToDate` or `refresh` first.
  /// - Parameter seconds: the current time, since 1970.
  func errorMessage(about client: ConnectionIdentity, at seconds: Int64) -> ByteString? {
    guard let user = client.user?.name else { return nil }
    if let lifetime = client.lifetime, lifetime.end < seconds {
      return "the certificate of \(user) has ended: renew it"
    }
    guard let begin = revocations.last.minNotBefore(of: user) else { return nil }
    if let lifetime = client.lifetime, lifetime.begin >= begin { return nil }
    return "the certificate of \(user) is revoked: make another"
  }
}
