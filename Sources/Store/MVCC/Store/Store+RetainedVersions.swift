internal import KeelsonPrimitives
internal import Synchronization

/// The superseded versions that compaction has saved for a `RetainedRead`.
struct RetainedVersions: Sendable {
  let owner: ObjectIdentifier
  let ranges: [KeyRange]
  let revision: Revision
  /// The revision up to which compaction may drop versions without saving more.
  var floor: Int64
  /// Sorted by key.
  var records: [Record] = []
  var byteCount = 0
}

extension Store {
  /// Saves what a read would lose by a compaction up to `floor`, or else gives the read up.
  func save(_ old: RetainedVersions, beforeCompacting floor: Int64) {
    let limit = min(StoreLimits.retainedReadBytes, configuration.engineReadBytes)
    let used = state.withLock { $0.retained.reduce(0) { $0 + $1.byteCount } }
    let new = (try? unsavedVersions(of: old, maxBytes: limit - used)).map { added in
      var new = old
      new.floor = floor
      new.records = (old.records + added).sorted { $0.hasKey(before: $1) }
      new.byteCount = added.reduce(old.byteCount) { $0 + $1.byteCount }
      return new
    }
    state.withLock { state in
      // Nothing was dropped during the scan, unless another thread has saved the same read first.
      guard
        let index = state.retained.firstIndex(where: {
          $0.owner == old.owner && $0.floor == old.floor
        })
      else { return }
      if let new { state.retained[index] = new } else { state.retained.remove(at: index) }
    }
  }

  private func unsavedVersions(of read: RetainedVersions, maxBytes: Int) throws(StoreError)
    -> [Record]
  {
    let saved = Set(read.records.map(\.revision))
    var (found, byteCount) = ([Record](), 0)
    for range in read.ranges {
      var next: Bytes? = range.key
      while let from = next {
        let slice = state.withLockForSlice(pause: configuration.pause) { state in
          var slice = RangeSlice()
          state.collect(
            from: from, to: range.upperBound, at: read.revision, maxRecords: .max,
            maxVisited: configuration.rangeSliceRecords, maxBytes: Self.fetchedBytes,
            wantsValues: false, into: &slice)
          return slice
        }
        for record in try records(at: slice.missing.map(\.revision).filter { !saved.contains($0) })
        {
          guard let record else { throw .compacted }
          byteCount += record.byteCount
          if byteCount > maxBytes { throw .noMemory }
          found.append(record)
        }
        next = slice.next
      }
    }
    return found
  }
}
