internal import KeelsonPrimitives

/// The size of the old versions of one group. Only the store accesses it, under its lock.
final class HistoryCounter: @unchecked Sendable {
  var bytes: Int64 = 0
}

/// The size of each `StorageGroup`'s old versions that compaction has not dropped.
///
/// A `KeyHistory` refers to the counters of its groups. So only a key's first old version costs a
/// lookup, and compaction, which does not know the keys, costs none.
struct HistoryTable {
  private var counters: [StorageGroup: HistoryCounter] = [:]
  /// The counters by the start of a key that decides its groups. Histories share these arrays.
  private var cache: [Bytes: [HistoryCounter]] = [:]
  /// The last entry of `cache` that was used. Large deletions and a start visit keys in order.
  private var last: (start: Bytes, counters: [HistoryCounter])?

  private static let cacheEntriesMax = 16_384

  subscript(group: StorageGroup) -> Int64 { counters[group]?.bytes ?? 0 }

  /// The size of each group's history. Cost: linear in the number of groups.
  var sizes: [StorageGroup: Int64] { counters.mapValues(\.bytes) }

  /// Adds a record that is being replaced to the history of its key, and returns that history.
  mutating func supersede(_ record: Record, _ usage: borrowing UsageTable) -> KeyHistory {
    let history = record.previous ?? KeyHistory()
    // The counters of an empty history may have been removed.
    if history.count == 0 { history.move(to: counters(of: record, usage)) }
    history.append(KeyHistory.Version(record))
    return history
  }

  /// Counts the history of a key in its present groups, and no longer in any others.
  mutating func assign(_ newest: Record, _ usage: borrowing UsageTable) {
    guard let history = newest.previous, history.count > 0 else { return }
    history.move(to: counters(of: newest, usage))
  }

  /// Removes the groups without history. Call it also when the groups of keys have changed.
  mutating func removeUnused() {
    counters = counters.filter { $0.value.bytes > 0 }
    cache = [:]
    last = nil
  }

  private mutating func counters(of record: Record, _ usage: borrowing UsageTable)
    -> [HistoryCounter]
  {
    unsafe record.withKey { key in
      let count = unsafe usage.decidingCount(of: key)
      if let last, last.start.count == count, unsafe key.begins(with: last.start) {
        return last.counters
      }

      let start = unsafe Bytes(key[..<count])
      let found = cache[start] ?? usage.groups(of: record.key).compactMap { counter(of: $0) }
      if cache.count >= Self.cacheEntriesMax { cache = [:] }
      cache[start] = found
      last = (start, found)
      return found
    }
  }

  /// Returns nil for a new group if the table is full.
  private mutating func counter(of group: StorageGroup) -> HistoryCounter? {
    if let counter = counters[group] { return counter }
    guard counters.count < StoreLimits.groupsWithHistory else { return nil }
    let counter = HistoryCounter()
    counters[group] = counter
    return counter
  }
}
