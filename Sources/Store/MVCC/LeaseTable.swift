internal import KeelsonPrimitives

/// The leases and their attached keys.
struct LeaseTable: Sendable {
  /// The keys of a lease with many keys, sorted and with their newest records.
  ///
  /// `@unchecked`: guarded by the store lock.
  final class Index: @unchecked Sendable {
    var records = KeyIndex()
  }

  private enum Keys: Sendable {
    /// A small set of keys. Its iteration order is not deterministic, so it must never be observable.
    case few(Set<Bytes>)
    case many(Index)
  }

  private struct Entry: Sendable {
    var lease: Lease
    var keys = Keys.few([])
  }

  private var entries: [LeaseID: Entry] = [:]
  /// The number of keys above which a lease gets its own index, so that revoking it is fast.
  private let indexedBeyond: Int

  init(indexedBeyond: Int) { self.indexedBeyond = indexedBeyond }

  var count: Int { entries.count }

  subscript(_ id: LeaseID) -> Lease? { entries[id]?.lease }

  func contains(_ id: LeaseID) -> Bool { entries[id] != nil }

  /// All leases, sorted by ID.
  var sorted: [Lease] { entries.values.map(\.lease).sorted { $0.id < $1.id } }

  mutating func insert(_ lease: Lease) { entries[lease.id] = Entry(lease: lease) }

  mutating func remove(_ id: LeaseID) { entries[id] = nil }

  /// Sets a lease's remaining TTL, and returns the lease if it exists.
  mutating func setRemaining(_ id: LeaseID, seconds: Int64) -> Lease? {
    entries[id]?.lease.remainingSeconds = seconds
    return entries[id]?.lease
  }

  // MARK: Keys

  /// Attaches a key's newest record to the record's lease. An unknown lease, which imported data may refer to, is
  /// ignored.
  /// - Parameter isNew: whether the key was not attached to this lease before.
  /// - Returns: all keys of the lease if it has grown large enough to need an index.
  mutating func attach(_ record: Record, isNew: Bool) -> Set<Bytes>? {
    guard let position = entries.index(forKey: record.lease) else { return nil }
    switch entries.values[position].keys {
    case .many(let index): index.records.insert(record)
    case .few(var keys):
      if !isNew { return nil }
      // Drop the table's reference, so that the set is mutated in place.
      entries.values[position].keys = .few([])
      keys.insert(record.key)
      entries.values[position].keys = .few(keys)
      if keys.count > indexedBeyond { return keys }
    }
    return nil
  }

  mutating func setIndex(_ index: Index, of id: LeaseID) { entries[id]?.keys = .many(index) }

  mutating func detach(_ key: Bytes, from id: LeaseID) {
    guard id != .none, let position = entries.index(forKey: id) else { return }
    switch entries.values[position].keys {
    case .many(let index): index.records.remove(key)
    case .few(var keys):
      entries.values[position].keys = .few([])
      keys.remove(key)
      entries.values[position].keys = .few(keys)
    }
  }

  /// Returns the key index of a lease that has, or once had, many keys. Otherwise nil.
  func index(of id: LeaseID) -> Index? {
    if case .many(let index) = entries[id]?.keys { index } else { nil }
  }

  /// Returns the keys of a lease, sorted.
  func keys(of id: LeaseID) -> [Bytes] { keys(of: id, from: [], atMost: .max).keys }

  /// Returns a page of a lease's keys and the key to resume from. A lease without an index returns all of its keys.
  func keys(of id: LeaseID, from: Bytes, atMost bound: Int) -> (keys: [Bytes], next: Bytes?) {
    switch entries[id]?.keys {
    case nil: return ([], nil)
    case .few(let keys): return (keys.sorted { isOrdered($0, before: $1) }, nil)
    case .many(let index):
      var keys: [Bytes] = []
      var next: Bytes?
      index.records.forEach(from: from, to: nil) { record in
        if keys.count == bound {
          next = record.key
          return false
        }
        keys.append(record.key)
        return true
      }
      return (keys, next)
    }
  }

  /// Returns whether all keys of a lease satisfy a predicate, tested in no particular order. Nil if the lease has an
  /// index.
  func everyKey(of id: LeaseID, satisfies isTrue: (Bytes) -> Bool) -> Bool? {
    switch entries[id]?.keys {
    case nil: true
    case .few(let keys): keys.allSatisfy(isTrue)
    case .many: nil
    }
  }

  func holds(_ key: Bytes, of id: LeaseID) -> Bool {
    switch entries[id]?.keys {
    case nil: false
    case .few(let keys): keys.contains(key)
    case .many(let index): index.records.newest(key) != nil
    }
  }

  /// The total number of keys attached to leases.
  var attachedKeys: Int {
    entries.values.reduce(0) { sum, entry in
      switch entry.keys {
      case .few(let keys): sum + keys.count
      case .many(let index): sum + index.records.keyCount
      }
    }
  }
}
