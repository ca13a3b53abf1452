package import KeelsonAPIMachinery
package import KeelsonKubernetesRuntime
internal import KeelsonMVCC
package import KeelsonPrimitives
package import KeelsonSerialization
internal import Synchronization

/// Caches a value that is derived from the keys with certain prefixes. Any change to one of those keys invalidates it.
///
/// The store counts a change before readers see it, so the cache never hides an acknowledged write.
package final class PrefixCache<Value: Sendable>: Sendable {
  private let store: DecryptingStore
  private let prefixes: [Bytes]
  private let changes: ChangeCounter
  /// The cached value, and the `generation` at which it was read.
  private let state: Mutex<(value: Value, generation: Int64?)>
  /// Serializes `refresh`.
  private let reading = Mutex<Void>(())

  /// - Parameter empty: the value for a store without such keys, which then needs no `refresh`.
  package init(_ store: DecryptingStore, prefixes: [Bytes], empty: Value) {
    self.store = store
    self.prefixes = prefixes
    changes = store.raw.countChanges(below: prefixes)
    let generation = changes.count
    state = Mutex((empty, prefixes.allSatisfy(store.raw.hasNoKeys) ? generation : nil))
  }

  /// The cached value, or nil if `refresh` is needed. Cheap enough for an event loop.
  package var current: Value? { lookup(at: generation) { $0 } }

  /// Rebuilds a stale value from its predecessor and all records. May be slow, and block on disk I/O.
  package func refresh(_ build: (Value, [StoredRecord]) -> Value) throws(APIError) -> Value {
    try rebuild { (last) throws(APIError) in build(last, try store.readRecords(at: prefixes)) }
  }

  /// Rebuilds a stale value from its predecessor. `build` reads the records that it needs.
  func rebuild(_ build: (Value) throws(APIError) -> Value) throws(APIError) -> Value {
    try reading.withLock { (_) throws(APIError) in
      if let current { return current }
      let generation = generation
      let new = try build(last)
      // The old value may be large, so it is released outside the lock.
      _ = state.withLock { state in
        defer { state = (new, generation) }
        return state.value
      }
      return new
    }
  }

  /// The number of changes to the keys. Read it before the store, so that a concurrent change invalidates the result.
  package var generation: Int64 { changes.count }

  /// The most recently cached value, even if it is stale.
  package var last: Value { state.withLock { $0.value } }

  /// Returns a part of the value, or nil if the value was not read at `generation`.
  func lookup<Part: Sendable>(at generation: Int64, _ select: (Value) -> Part?) -> Part? {
    state.withLock { $0.generation == generation ? select($0.value) : nil }
  }

  /// Updates the value with data that was read at `generation`.
  package func update(at generation: Int64, _ body: (inout Value, _ isStale: Bool) -> Void) {
    state.withLock { state in
      let isStale = state.generation != generation
      body(&state.value, isStale)
      state.generation = generation
    }
  }
}

/// Caches the decoded value of one key until its mod revision changes.
package final class RecordCache<Value: Sendable>: Sendable {
  private struct Entry: Sendable {
    var value: Value
    /// The key's mod revision, or zero if the key does not exist.
    var modRevision = Revision.zero
    /// The store's revision at the last successful validation.
    var validatedAt: Revision?
  }

  private let store: DecryptingStore
  private let key: Bytes
  private let absent: Value
  private let decode: @Sendable (Bytes) -> Value?
  private let entry: Mutex<Entry>

  /// - Parameter absent: the value while the key does not exist.
  /// - Parameter decode: returns nil for a malformed record.
  package init(
    _ store: DecryptingStore, key: Bytes, absent: Value,
    decode: @escaping @Sendable (Bytes) -> Value?
  ) {
    self.store = store
    self.key = key
    self.absent = absent
    self.decode = decode
    entry = Mutex(Entry(value: absent))
  }

  /// The cached value, or nil if `refresh` is needed. Cheap enough for an event loop.
  package var current: Value? {
    // Read the revision first, so that the next call notices a concurrent write.
    let revision = store.raw.currentRevision
    if let value = entry.withLock({ $0.validatedAt == revision ? $0.value : nil }) { return value }
    let modRevision = store.raw.get(key, in: 0..<key.count).record?.revision.main ?? .zero
    return entry.withLock { entry in
      guard entry.modRevision == modRevision else { return nil }
      entry.validatedAt = revision
      return entry.value
    }
  }

  /// The value that was read last, even if it is stale.
  package var last: Value { entry.withLock { $0.value } }

  /// Reads the key if it has changed. May block on disk I/O.
  package func refresh() throws(APIError) -> Value {
    if let current { return current }
    var new = Entry(value: absent)
    if let record = try store.readRecord(key) {
      guard let value = decode(record.value) else {
        throw .internalError("the value of \(ByteString(decoding: key)) cannot be read")
      }
      new = Entry(value: value, modRevision: record.modRevision)
    }
    entry.withLock { [new] in $0 = new }
    return new.value
  }
}
