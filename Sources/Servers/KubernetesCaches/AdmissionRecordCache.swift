internal import KeelsonAPIMachinery
package import KeelsonKubernetesRuntime
internal import KeelsonMVCC
package import KeelsonPrimitives
package import KeelsonSerialization

/// Caches the records that admission reads: namespaces, LimitRanges, service accounts and classes. Most writes need the
/// same few, which rarely change.
package final class AdmissionRecordCache: Sendable {
  /// The store keys and prefixes that admission reads for one write. They form the cache key.
  private struct Needs: Hashable {
    let keys: [Bytes]

    // Hashes each key as a whole, because `Array` would hash it byte by byte.
    func hash(into hasher: inout Hasher) {
      for key in keys { unsafe key.withUnsafeBytes { unsafe hasher.combine(bytes: $0) } }
    }
  }

  private let store: DecryptingStore
  private let cache: PrefixCache<[Needs: [Bytes: StoredRecord]]>

  /// The maximum number of records under one prefix that are read on an event loop.
  private static let recordsMax = 16
  /// The maximum number of cache entries. At the limit, the cache is cleared.
  private static let entriesMax = 512
  /// The key prefixes whose records are cached.
  private static let prefixes = [
    "ingressclasses", "limitranges", "namespaces", "priorityclasses", "runtimeclasses",
    "serviceaccounts", "storageclasses",
  ].map { ResourceType.builtIn($0).prefix() }

  private static let nodes = ResourceType.nodes.prefix()

  package init(_ store: DecryptingStore) {
    self.store = store
    cache = PrefixCache(store, prefixes: Self.prefixes, empty: [:])
  }

  /// Returns the records at `needs`, where a key that ends with a slash is a prefix. Nil if they are too many, too
  /// large, or not in memory.
  package func records(at needs: [Bytes]) -> [Bytes: StoredRecord]? {
    if needs.isEmpty { return [:] }
    // Nodes change often and are many, so they are read each time. They come last.
    if let last = needs.last, last.starts(with: Self.nodes) {
      guard let node = read([last]), let others = records(at: Array(needs.dropLast())) else {
        return nil
      }
      return node.isEmpty ? others : others.merging(node) { $1 }
    }
    let generation = cache.generation
    if let cached = cache.lookup(at: generation, { $0[Needs(keys: needs)] }) { return cached }
    guard let found = read(needs) else { return nil }
    if needs.allSatisfy({ need in Self.prefixes.contains { need.starts(with: $0) } }) {
      cache.update(at: generation) { entries, isStale in
        if isStale || entries.count >= Self.entriesMax { entries = [:] }
        entries[Needs(keys: needs)] = found
      }
    }
    return found
  }

  private func read(_ needs: [Bytes]) -> [Bytes: StoredRecord]? {
    var found: [Bytes: StoredRecord] = [:]
    for need in needs {
      if need.last == UInt8(ascii: "/") {
        guard let records = few(behind: need) else { return nil }
        for record in records { found[record.key] = record }
      } else if let record = store.raw.get(need, in: need.indices).record {
        guard record.valueCount <= SizeThreshold.inlineRead, let record = store.resident(record)
        else { return nil }
        found[need] = StoredRecord(record)
      }
    }
    return found
  }

  /// Returns the records under a prefix, or nil if they are too many or too large for an event loop.
  private func few(behind prefix: Bytes) -> [StoredRecord]? {
    let range = RangeOperation(.prefix(prefix))
    guard store.raw.estimatedCost(of: range) <= Self.recordsMax,
      let records = try? store.range(range, mayBlock: false).records,
      records.reduce(0, { $0 + $1.valueCount }) <= SizeThreshold.inlineRead
    else { return nil }
    return records.map(StoredRecord.init)
  }
}
