internal import APIMachinery
internal import Authorization
internal import Identity
internal import MVCC
internal import Primitives
internal import Synchronization

/// Tells which client certificates count: since a connection has shown its own, that may have ended or been revoked.
///
/// What was revoked lies in the store, so that it counts on every member as soon as that has applied it.
final class ClientCertificates: Sendable {
  private struct Known: Sendable {
    /// When what is known was written.
    var revision = Revision.zero
    var revocations = StoredRevocations()
    /// The store's revision at which nothing else was there; nil: that was not looked at.
    var checked: Revision?
  }

  private let store: Store
  private let known = Mutex(Known())

  init(_ store: Store) { self.store = store }

  /// What was revoked; nil if it has to be read. Cheap enough for an event loop.
  private var revocations: StoredRevocations? {
    // Asked first: what is written from now on is found by the next request.
    let current = store.currentRevision
    if let found = known.withLock({ $0.checked == current ? $0.revocations : nil }) { return found }
    let key = StoredRevocations.key
    let revision = store.get(key, in: 0..<key.count).record?.revision.main ?? .zero
    return known.withLock { known in
      guard known.revision == revision else { return nil }
      known.checked = current
      return known.revocations
    }
  }

  /// Whether it is known what was revoked.
  var isUpToDate: Bool { revocations != nil }

  /// Reads what was revoked. It may wait for the engine.
  /// - Throws: if that cannot be read: it must not be guessed.
  func refresh() throws(APIError) {
    if isUpToDate { return }
    guard let found = try? store.range(RangeOperation(KeyRange(StoredRevocations.key))) else {
      throw .unreadableStore
    }
    var new = Known()
    if let record = found.records.first {
      guard let revocations = StoredRevocations(record.value) else {
        throw .internalError(
          "what lies under \(String(decoding: record.key, as: UTF8.self)) cannot be read")
      }
      new = Known(revision: record.revision.main, revocations: revocations)
    }
    known.withLock { $0 = new }
  }

  /// Why a client's certificate counts no longer, for a person; nil if it does, or there is none.
  ///
  /// It goes by what was read last. So `isUpToDate` or `refresh` comes first, and what is revoked after that counts for the next
  /// request.
  /// - Parameter seconds: the present, since 1970.
  func errorMessage(about client: KnownClient, at seconds: Int64) -> String? {
    guard let user = client.user?.name else { return nil }
    if let lifetime = client.lifetime, lifetime.end < seconds {
      return "the certificate of \(user) has ended: renew it"
    }
    guard let begin = known.withLock({ $0.revocations.earliestBegin(of: user) }) else { return nil }
    if let lifetime = client.lifetime, lifetime.begin >= begin { return nil }
    return "the certificate of \(user) is revoked: make another"
  }
}
