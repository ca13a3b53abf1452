internal import Admission
internal import Documents
internal import Primitives
internal import Registry
internal import Serialization

/// Records that were read together. Outside of the generic type, whose tables would be slow with it.
private struct CachedRead {
  var records: [StoredRecord]
  /// Seconds since 1970.
  var time: Int64
}

/// All records that some requests need, which need the same.
private struct Gathered {
  var records: [Bytes: StoredRecord]
  /// When the first of them was read.
  var time: Int64
}

/// What the objects of an import go by in common, read once for many of them: policies, namespaces, accounts, classes.
struct ImportRecordCache<Store: WritableObjectStore> {
  private let store: Store
  private let now: @Sendable () -> Int64
  /// Those in force when the first object is imported; nil before.
  private(set) var policies: AdmissionPolicies?
  /// By what was asked for.
  private var reads: [Bytes: CachedRead] = [:]
  /// The same put together, by what a request needs.
  private var gathered: [[Bytes]: Gathered] = [:]
  /// Objects that a dry run would have made, for those that need them.
  private var dryRunObjects: [Bytes: StoredRecord] = [:]

  /// Seconds for which others may have changed something that is not noticed.
  private static var secondsMax: Int64 { 2 }
  /// Beyond: all are read again.
  private static var readsMax: Int { 10_000 }
  /// Beyond: all are put together again.
  private static var gatheredMax: Int { 1_000 }

  init(_ store: Store, now: @escaping @Sendable () -> Int64) {
    self.store = store
    self.now = now
  }

  /// Forgets what the objects of the last pass may have changed.
  mutating func beginPass() {
    reads = [:]
    gathered = [:]
  }

  /// Has a dry run know of an object as if it had been made.
  mutating func addDryRunObject(_ object: Value, at key: Bytes) {
    // No condition will ever be held against the revision.
    dryRunObjects[key] = StoredRecord(key: key, value: object.json, modRevision: Revision(1))
  }

  /// Gives a request the policies, and finds the records that it needs.
  mutating func admissionRecords(
    for write: inout WriteRequest
  ) async throws(StoreFailure) -> [Bytes: StoredRecord] {
    if let policies {
      write.policies = policies
    } else {
      // All in one request: most imports are small.
      let prefixes = AdmissionPolicies.prefixes
      try await read(write.requiredKeys + prefixes)
      let policies = AdmissionPolicies().updated(prefixes.flatMap { reads[$0]?.records ?? [] })
      self.policies = policies
      write.policies = policies
    }
    let requiredKeys = write.requiredKeys
    if let known = gathered[requiredKeys], now() - known.time <= Self.secondsMax {
      return known.records
    }
    try await read(requiredKeys)
    var others = Gathered(records: [:], time: now())
    for requiredKey in requiredKeys {
      guard let cached = reads[requiredKey] else { continue }
      others.time = min(others.time, cached.time)
      for record in cached.records { others.records[record.key] = record }
    }
    if gathered.count >= Self.gatheredMax { gathered = [:] }
    gathered[requiredKeys] = others
    return others.records
  }

  /// Reads what is not known, or not known well enough.
  private mutating func read(_ requiredKeys: [Bytes]) async throws(StoreFailure) {
    if reads.count > Self.readsMax { reads = [:] }
    let time = now()
    let missing = requiredKeys.filter { requiredKey in
      reads[requiredKey].map { time - $0.time > Self.secondsMax } ?? true
    }
    if missing.isEmpty { return }
    let found = try await store.admissionRecords(missing)
    for requiredKey in missing {
      let records: [StoredRecord]
      if requiredKey.last == UInt8(ascii: "/") {
        let others = dryRunObjects.filter { $0.key.starts(with: requiredKey) }
        records = Array(
          found.filter { $0.key.starts(with: requiredKey) }.merging(others) { $1 }.values)
      } else {
        records = (dryRunObjects[requiredKey] ?? found[requiredKey]).map { [$0] } ?? []
      }
      reads[requiredKey] = CachedRead(records: records, time: time)
    }
  }
}
