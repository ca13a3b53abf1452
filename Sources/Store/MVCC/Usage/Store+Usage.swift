package import KeelsonPrimitives
internal import Synchronization

extension Store {
  /// The usage of all groups. Like `liveBytes`, it includes the keys of a large deletion until
  /// their tombstones are written. Cost: a lock.
  package var usage: UsageTable { state.withLock { $0.usage } }

  /// The size of each group's old versions. Cost: linear in the number of groups, under the lock.
  package var historyByGroup: [StorageGroup: Int64] { state.withLock { $0.historyUsage.sizes } }

  /// Returns the size of a group's old versions that compaction has not dropped.
  package func historyBytes(of group: StorageGroup) -> Int64 {
    state.withLock { $0.historyUsage[group] }
  }

  /// Makes `usage` count these prefixes too, until the next call or a snapshot install. Cost: two
  /// scans of the keys of each new prefix that is not a group, during which writes wait.
  package func trackUsage(below prefixes: [Bytes]) {
    state.withLock { state in
      var table = state.usage
      var added: [Bytes] = []
      table.track(prefixes) { prefix in
        added.append(prefix)
        return state.scanUsage(below: prefix)
      }
      state.usage = table
      state.reassignHistory(below: added)
    }
  }

  /// Returns a key's live record. Its value may be evicted.
  package func residentRecord(_ key: Bytes) -> Record? { state.withLock { $0.live(key) } }

  /// Returns the first live records with a prefix. Their values may be evicted.
  package func residentRecords(below prefix: Bytes, limit: Int) -> [Record] {
    state.withLock { state in
      var records: [Record] = []
      state.index.forEachLive(from: prefix, to: KeyRange.prefix(prefix).upperBound) {
        records.append($0)
        return records.count < limit
      }
      return records
    }
  }
}

extension StoreState {
  /// Includes the keys with pending tombstones, which are subtracted when those are written.
  fileprivate func scanUsage(below prefix: Bytes) -> StorageUsage {
    var usage = StorageUsage()
    index.forEach(from: prefix, to: KeyRange.prefix(prefix).upperBound) { record in
      usage += StorageUsage(record)
      return true
    }
    return usage
  }

  /// Counts the existing history of prefixes that have become groups.
  fileprivate mutating func reassignHistory(below prefixes: [Bytes]) {
    var table = exchange(&historyUsage, with: HistoryTable())
    table.removeUnused()
    for prefix in prefixes {
      index.forEach(from: prefix, to: KeyRange.prefix(prefix).upperBound) { [usage] record in
        table.assign(record, usage)
        return true
      }
    }
    historyUsage = table
  }

  func checkUsage() {
    let total = usage.total
    let expected = StorageUsage(bytes: newest.liveBytes, keys: Int64(index.liveCount))
    invariant(total == expected, "the groups have \(total), the store \(expected)")
    for row in usage.tracked {
      invariant(row.usage == scanUsage(below: row.name), "\(row) differs from its keys")
    }
  }
}
