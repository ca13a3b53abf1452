internal import Admission
internal import MVCC
internal import Primitives
internal import Serialization
internal import Synchronization

/// Caches the admission policies and webhook configurations, which rarely change and which every write needs.
///
/// A policy is enforced as soon as its write is acknowledged, through any member and either API.
final class AdmissionPolicyCache: Sendable {
  private let store: Store
  private let cache: PrefixCache<AdmissionPolicies>
  /// Serializes `refresh`.
  private let reading = Mutex<Void>(())

  init(_ store: Store) {
    self.store = store
    cache = PrefixCache(store, prefixes: AdmissionPolicies.prefixes, initial: AdmissionPolicies())
    let generation = cache.generation
    // Most stores have no policies, so the empty value is already current.
    if AdmissionPolicies.prefixes.allSatisfy(store.hasNoKeys) {
      cache.update(at: generation) { _, _ in }
    }
  }

  /// The policies, or nil if `refresh` is needed. Cheap enough for an event loop.
  var current: AdmissionPolicies? { cache.lookup(at: cache.generation) { $0 } }

  /// Reads the policies if they have changed. May be slow, and block on the engine.
  func refresh() throws(StoreError) -> AdmissionPolicies {
    try reading.withLock { (_) throws(StoreError) in
      if let current { return current }
      let generation = cache.generation
      var records: [StoredRecord] = []
      for prefix in AdmissionPolicies.prefixes {
        records += try store.range(RangeOperation(.prefix(prefix))).records.map(StoredRecord.init)
      }
      let updated = cache.last.updated(records)
      cache.update(at: generation) { policies, _ in policies = updated }
      return updated
    }
  }
}
