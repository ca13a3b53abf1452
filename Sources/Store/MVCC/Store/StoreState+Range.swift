internal import KeelsonPrimitives

/// The part of a range that was read under one acquisition of the store lock.
struct RangeSlice: Sendable {
  /// Sorted by key. The records listed in `missing` are placeholders.
  var records: [Record] = []
  /// The positions of records that are newer than the read revision or lack a needed value, each with the version to
  /// load.
  var missing: [(position: Int, revision: SubRevision)] = []
  /// The stored size of the missing versions.
  var missingBytes = 0
  /// The memory reservation for loaded versions, if the reader retains them.
  var memory: MemoryShare?
  /// The stored size of all versions in the slice.
  var bytes = 0
  /// The number of live keys, in a count-only read.
  var count = 0
  /// The key to resume from, or nil at the end of the range.
  var next: Bytes?
}

extension StoreState {
  /// Resolves a requested revision, where 0 means the current one. Throws if it is compacted or in the future.
  func pin(_ revision: Revision) throws(StoreError) -> Revision {
    if revision > self.revision { throw .futureRevision }
    let pin = revision.rawValue <= 0 ? self.revision : revision
    if pin.rawValue < floor { throw .compacted }
    return pin
  }

  /// For a read of only the last keys of a range at the current revision, returns the key to start at. Nil means the
  /// start of the range. Cost: O(log n).
  func start(of plan: RangePlan, in keys: KeyRange) -> Bytes? {
    guard let wanted = plan.fetchLast, !keys.isSingleKey else { return nil }
    let live = index.liveCount(in: keys)
    guard live > wanted else { return nil }
    return index.key(atLiveOffset: index.liveCount(before: keys.key) + live - wanted)
  }

  /// Reads the keys in `from..<to` at revision `pin`, until it has `maxRecords` records or `maxBytes` bytes, or has
  /// visited `maxVisited` keys.
  func collect(
    from: Bytes, to: Bytes?, at pin: Revision, maxRecords: Int, maxVisited: Int,
    maxBytes: Int = .max, maxMissingBytes: Int = .max, countOnly: Bool = false, wantsValues: Bool,
    into slice: inout RangeSlice
  ) {
    slice.next = nil
    var visited = 0
    func visit(_ record: Record, isDeleted: Bool) -> Bool {
      let isFull = slice.bytes >= maxBytes || slice.missingBytes >= maxMissingBytes
      if visited >= maxVisited || slice.records.count >= maxRecords || isFull {
        slice.next = record.key
        return false
      }
      visited += 1
      if isDeleted { return true }
      if record.revision.main <= pin {
        if record.isTombstone { return true }
        if countOnly {
          slice.count += 1
          return true
        }
        if wantsValues, record.lacksValue {
          slice.missing.append((slice.records.count, record.revision))
          slice.missingBytes += record.byteCount
        } else if wantsValues {
          noteRead(of: record)
        }
        slice.records.append(record)
        slice.bytes += record.byteCount
        return true
      }
      guard let older = record.previous?.newest(atOrBelow: pin), !older.isTombstone else {
        return true
      }
      if countOnly {
        slice.count += 1
      } else {
        slice.missing.append((slice.records.count, older.revision))
        slice.missingBytes += Int(older.byteCount)
        slice.records.append(record)
        slice.bytes += Int(older.byteCount)
      }
      return true
    }
    // Skip tombstones where possible: they may far outnumber the live keys.
    if pin >= effectiveRevision {
      return index.forEachLive(from: from, to: to) { visit($0, isDeleted: false) }
    }
    if deletions.isEmpty {
      return index.forEach(from: from, to: to) { visit($0, isDeleted: false) }
    }
    index.forEach(from: from, to: to) { record, leaf, slot in
      visit(record, isDeleted: leaf.isDeleted(slot) && isDeleted(slot, in: leaf, by: pin))
    }
  }
}
