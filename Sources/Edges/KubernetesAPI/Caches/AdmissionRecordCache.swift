internal import APIMachinery
internal import MVCC
internal import Primitives
internal import Serialization

/// The records that changes of objects go by: namespaces, limits, accounts, classes. Most changes need the same few, and
/// these seldom change.
///
/// Whoever asks after a change was acknowledged gets it.
final class AdmissionRecordCache: Sendable {
  /// What is asked for together.
  private struct Needs: Hashable {
    let keys: [Bytes]

    // An array would have each byte hashed by itself.
    func hash(into hasher: inout Hasher) {
      for key in keys { unsafe key.withUnsafeBytes { unsafe hasher.combine(bytes: $0) } }
    }
  }

  private let store: Store
  private let cache: PrefixCache<[Needs: [Bytes: StoredRecord]]>

  /// Records of one kind that may decide about a change which is worked on where the request lives.
  private static let recordsMax = 16
  /// Answers that are kept. Beyond: all are read anew.
  private static let entriesMax = 512
  /// What the keys begin with whose records are kept.
  private static let prefixes = [
    "ingressclasses", "limitranges", "namespaces", "priorityclasses", "runtimeclasses",
    "serviceaccounts", "storageclasses",
  ].map { ResourceType.builtIn($0).prefix() }

  init(_ store: Store) {
    self.store = store
    cache = PrefixCache(store, prefixes: Self.prefixes, initial: [:])
  }

  /// The records at some keys, and those behind keys that end with a slash; nil if they are many or long, or in the engine.
  func records(at needs: [Bytes]) -> [Bytes: StoredRecord]? {
    if needs.isEmpty { return [:] }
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
      } else if let record = store.get(need, in: need.indices).record {
        if record.lacksValue || record.valueCount > SizeThreshold.inlineRead { return nil }
        found[need] = StoredRecord(record)
      }
    }
    return found
  }

  /// The records whose keys begin with a prefix; nil if they are many or long, or in the engine.
  private func few(behind prefix: Bytes) -> [StoredRecord]? {
    let range = RangeOperation(.prefix(prefix))
    guard store.estimatedCost(of: range) <= Self.recordsMax,
      let records = try? store.range(range).records,
      records.reduce(0, { $0 + $1.valueCount }) <= SizeThreshold.inlineRead
    else { return nil }
    return records.map(StoredRecord.init)
  }
}
