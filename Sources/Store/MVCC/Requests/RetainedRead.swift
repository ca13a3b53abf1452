package import KeelsonPrimitives
internal import Synchronization

/// Keeps some keys readable at one revision until it is released, even if that is compacted.
///
/// Compaction is neither postponed nor changed, so it stays the same on all members. Before it
/// drops versions, it copies those that the read needs into memory. Unchanged keys cost nothing.
/// Beyond the limits in `StoreLimits`, or after a snapshot install, a read throws `compacted`.
package final class RetainedRead: Sendable {
  package let revision: Revision
  private let store: Store

  /// - Parameter ranges: the keys that will be read.
  package init(of ranges: [KeyRange], at revision: Revision, in store: Store) {
    (self.store, self.revision) = (store, revision)
    let versions = RetainedVersions(
      owner: ObjectIdentifier(self), ranges: ranges, revision: revision, floor: revision.rawValue)
    store.state.withLock { state in
      guard revision.rawValue >= state.floor, state.retained.count < StoreLimits.retainedReads
      else { return }
      state.retained.append(versions)
    }
  }

  deinit {
    let owner = ObjectIdentifier(self)
    // The records are freed outside the lock.
    _ = store.state.withLock { state in
      state.retained.firstIndex { $0.owner == owner }.map { state.retained.remove(at: $0) }
    }
  }

  /// Returns the record of a key. May block on the engine.
  package func record(_ key: Bytes) throws(StoreError) -> Record? {
    if let current = store.get(key, in: key.indices).record, current.revision.main <= revision,
      !current.lacksValue
    {
      return current
    }
    return try slice(from: key, to: key + [0], maxRecords: 1, maxBytes: .max).records.first
  }

  /// Returns the first records of a range, and its unread rest. May block on the engine.
  /// - Parameter maxLoadedBytes: bounds the part of `maxBytes` that must be read from the engine.
  package func records(in keys: KeyRange, maxRecords: Int, maxBytes: Int, maxLoadedBytes: Int)
    throws(StoreError) -> (records: [Record], rest: KeyRange?)
  {
    let slice = try slice(
      from: keys.key, to: keys.upperBound, maxRecords: maxRecords, maxBytes: maxBytes,
      maxLoadedBytes: maxLoadedBytes)
    return (slice.records, slice.next.map { KeyRange($0, end: keys.end) })
  }

  private func slice(
    from: Bytes, to: Bytes?, maxRecords: Int, maxBytes: Int, maxLoadedBytes: Int = .max
  ) throws(StoreError) -> RangeSlice {
    let owner = ObjectIdentifier(self)
    for _ in 0..<Store.attempts {
      var (slice, saved) = try store.state.withLockForSlice(pause: store.configuration.pause) {
        (state) throws(StoreError) -> (RangeSlice, [Record]) in
        let saved =
          revision.rawValue < state.floor ? state.retained.first { $0.owner == owner }?.records : []
        guard let saved else { throw .compacted }
        // A key's versions are dropped oldest first, so this finds the right one or none.
        var slice = RangeSlice()
        state.collect(
          from: from, to: to, at: revision, maxRecords: maxRecords,
          maxVisited: store.configuration.rangeSliceRecords, maxBytes: maxBytes,
          maxMissingBytes: maxLoadedBytes, wantsValues: true, into: &slice)
        return (slice, saved)
      }
      do throws(StoreError) { try store.resolve(&slice, at: revision) } catch {
        // A version that was purged meanwhile has been saved by now.
        if error == .compacted { continue }
        throw error
      }
      if !saved.isEmpty {
        let end = (slice.next ?? to).map(saved.position) ?? saved.count
        slice.merge(saved[..<end].dropFirst(saved.position(of: from)), maxRecords, maxBytes)
      }
      return slice
    }
    throw .compacted
  }
}

extension RangeSlice {
  /// Adds sorted records, which may repeat its own, and ends earlier if it then exceeds a limit.
  fileprivate mutating func merge(_ saved: ArraySlice<Record>, _ maxRecords: Int, _ maxBytes: Int) {
    let all = (records + saved.prefix(maxRecords + 1)).sorted { $0.hasKey(before: $1) }
    (records, bytes) = ([], 0)
    for record in all where record.revision != records.last?.revision {
      if records.count >= maxRecords || bytes >= maxBytes {
        next = record.key
        return
      }
      records.append(record)
      bytes += record.byteCount
    }
  }
}

extension [Record] {
  /// Returns the number of these sorted records that precede a key.
  fileprivate func position(of key: Bytes) -> Int {
    indices.partitioningIndex { !isOrdered(self[$0].key, before: key) }
  }
}
