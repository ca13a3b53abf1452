package import Primitives
internal import Synchronization

extension Store {
  /// The usage of all groups. Like `liveBytes`, it includes the keys of a large deletion until
  /// their tombstones are written. Cost: a lock.
  package var usage: UsageTable { state.withLock { $0.usage } }

  /// Makes `usage` count these prefixes too, until the next call or a snapshot install. Cost: one
  /// scan of the keys of each new prefix that is not a group, during which writes wait.
  package func trackUsage(below prefixes: [Bytes]) {
    state.withLock { state in
      var table = state.usage
      table.track(prefixes) { state.scanUsage(below: $0) }
      state.usage = table
    }
  }

  /// Returns the length of a key's value, or nil if the key does not exist.
  package func valueCount(of key: Bytes) -> Int? { state.withLock { $0.live(key)?.valueCount } }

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

  func checkUsage() {
    let total = usage.total
    let expected = StorageUsage(bytes: newest.liveBytes, keys: Int64(index.liveCount))
    invariant(total == expected, "the groups have \(total), the store \(expected)")
    for row in usage.tracked {
      invariant(row.usage == scanUsage(below: row.name), "\(row) differs from its keys")
    }
  }
}
