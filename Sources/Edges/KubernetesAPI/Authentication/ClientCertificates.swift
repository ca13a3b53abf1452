internal import APIMachinery
internal import Authorization
internal import Identity
internal import MVCC
internal import Primitives

/// Tells which client certificates count: since a connection has shown its own, that may have ended or been revoked.
///
/// What was revoked lies in the store, so that it counts on every member as soon as that has applied it.
final class ClientCertificates: Sendable {
  private let revocations: RecordCache<StoredRevocations>

  init(_ store: Store) {
    revocations = RecordCache(store, key: StoredRevocations.key, absent: StoredRevocations()) {
      StoredRevocations($0)
    }
  }

  /// Whether the cached revocations are current. Cheap enough for an event loop.
  var isUpToDate: Bool { revocations.current != nil }

  /// Reads the revocations if they have changed. May block on the engine.
  func refresh() throws(APIError) { _ = try revocations.refresh() }

  /// Why a client's certificate counts no longer, for a person; nil if it does, or there is none.
  ///
  /// It goes by what was read last. So `isUpToDate` or `refresh` comes first, and what is revoked after that counts for the next
  /// request.
  /// - Parameter seconds: the present, since 1970.
  func errorMessage(about client: ConnectionIdentity, at seconds: Int64) -> String? {
    guard let user = client.user?.name else { return nil }
    if let lifetime = client.lifetime, lifetime.end < seconds {
      return "the certificate of \(user) has ended: renew it"
    }
    guard let begin = revocations.last.minNotBefore(of: user) else { return nil }
    if let lifetime = client.lifetime, lifetime.begin >= begin { return nil }
    return "the certificate of \(user) is revoked: make another"
  }
}
