public import KeelsonMVCC
package import KeelsonPrimitives
internal import Synchronization

/// Reads the budgets that a store holds: of key prefixes, and of namespaces in ResourceQuotas.
///
/// Budgets are ordinary keys, so snapshots and backups contain them. The results include every
/// applied write. Thread-safe.
public final class StorageBudgets: Sendable {
  /// Returns the budget in a stored ResourceQuota, if it has one. Throws if that is not known yet.
  public typealias QuotaDecoder = @Sendable (Store, Record) throws -> Int64?

  /// The budget of a prefix is stored under this key followed by the prefix, as a decimal number.
  package static let keyPrefix = Bytes("/keelson/budgets/".utf8)
  /// The members' own keys, to which the budgets of prefixes do not apply.
  package static let ownKeys = Bytes("/keelson/".utf8)
  package static let quotaPrefix = StorageGroup.objectRoot + Bytes("resourcequotas/".utf8)

  private struct Cache {
    /// The counts of changes at which `prefixes` and `hasQuotas` were read.
    var prefixChanges: Int64 = -1
    var quotaChanges: Int64 = -1
    var prefixes: [Bytes: Int64] = [:]
    var hasQuotas = false
    var quotas: [Bytes: (revision: SubRevision, bytes: Int64?)] = [:]
  }

  let store: Store
  private let decode: QuotaDecoder
  private let prefixChanges: ChangeCounter
  private let quotaChanges: ChangeCounter
  private let cache = Mutex(Cache())
  private let lastShrinkage = Mutex(DataShrinkage())

  /// Compaction adds space for the history of deleted data, which throttling takes into account.
  package var shrinkage: DataShrinkage { lastShrinkage.withLock { $0 } }

  public init(_ store: Store, decode: @escaping QuotaDecoder) {
    (self.store, self.decode) = (store, decode)
    prefixChanges = store.countChanges(below: [Self.keyPrefix])
    quotaChanges = store.countChanges(below: [Self.quotaPrefix])
  }

  /// Records the size of the live data. Call it before applying a write, which may add to it.
  package func noteLiveBytes() {
    let live = store.liveBytes
    lastShrinkage.withLock { $0.note(liveBytes: live) }
  }

  /// Replaces `shrinkage` with a new sample in one step, so that no recorded size is lost.
  package func updateShrinkage(_ sample: (_ last: DataShrinkage) -> DataShrinkage) {
    lastShrinkage.withLock { $0 = sample($0) }
  }

  /// Returns the prefix and the size in a budget's record, or nil if it is not a valid budget.
  package static func budget(key: Bytes, value: Bytes) -> (prefix: Bytes, bytes: Int64)? {
    let prefix = Bytes(key.dropFirst(keyPrefix.count))
    guard key.starts(with: keyPrefix), !prefix.isEmpty, !prefix.starts(with: ownKeys),
      let bytes = Int64(String(decoding: value, as: UTF8.self)), bytes >= 0
    else { return nil }
    return (prefix, bytes)
  }

  /// Reads changed budgets, and has the store count their prefixes. Call it before `bytes(of:)`.
  /// - Returns: false if the store has no budget.
  @discardableResult
  package func refresh() -> Bool {
    cache.withLock { cache in
      // Read the counters first, so that a concurrent change invalidates the result.
      let counts = (prefixes: prefixChanges.count, quotas: quotaChanges.count)
      if cache.quotaChanges != counts.quotas {
        cache.hasQuotas = !store.residentRecords(below: Self.quotaPrefix, limit: 1).isEmpty
        cache.quotaChanges = counts.quotas
      }
      if cache.prefixChanges != counts.prefixes {
        let records = store.residentRecords(below: Self.keyPrefix, limit: ReplicaLimits.budgets)
        let budgets = records.compactMap(withValue).compactMap {
          Self.budget(key: $0.key, value: $0.value)
        }
        cache.prefixes = Dictionary(uniqueKeysWithValues: budgets)
        store.trackUsage(below: budgets.map(\.prefix))
        cache.prefixChanges = counts.prefixes
      }
      return cache.hasQuotas || !cache.prefixes.isEmpty
    }
  }

  /// Returns a group's budget. That of a namespace is the smallest in its ResourceQuotas.
  package func bytes(of group: StorageGroup) -> Int64? {
    switch (group.prefix, group.namespace) {
    case (let prefix?, nil): cache.withLock { $0.prefixes[prefix] }
    case (nil, let namespace?) where cache.withLock({ $0.hasQuotas }):
      store.residentRecords(
        below: Self.quotaPrefix + namespace + [UInt8(ascii: "/")],
        limit: ReplicaLimits.quotasInNamespace
      ).compactMap(bytes(inQuota:)).min()
    default: nil
    }
  }

  private func bytes(inQuota record: Record) -> Int64? {
    let key = record.key
    let known = cache.withLock { $0.quotas[key] }
    if let known, known.revision == record.revision { return known.bytes }

    // The last budget stays in force while the quota cannot be read.
    guard let whole = withValue(record),
      case .success(let bytes) = Result(catching: { try decode(store, whole) })
    else { return known?.bytes }
    cache.withLock { cache in
      if cache.quotas.count >= StoreLimits.countedNamespaces { cache.quotas = [:] }
      cache.quotas[key] = (whole.revision, bytes)
    }
    return bytes
  }

  /// Reads an evicted value from the engine.
  private func withValue(_ record: Record) -> Record? {
    record.lacksValue
      ? try? store.range(RangeOperation(KeyRange(record.key))).records.first : record
  }
}
