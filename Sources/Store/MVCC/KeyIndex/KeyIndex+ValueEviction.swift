import KeelsonPrimitives

extension KeyIndex {
  /// A record that was in the index, and its replacement: the same version with or without the value.
  typealias Exchange = (old: Record, new: Record)

  /// Evicts values of at least `minimum` bytes, starting at `key`, from the records that the predicate accepts. Stops
  /// after examining about `limit` records. Returns the key to resume from, or nil at the end.
  ///
  /// Cost: O(1) for each leaf without evictable values.
  mutating func evictValues(
    from key: Bytes, atMost limit: Int, minimum: Int, canEvict: (Record) -> Bool,
    into exchanges: inout [Exchange]
  ) -> Bytes? {
    var next: Node? = unsafe key.withUnsafeBytes { unsafe leaf(of: $0) }
    var left = limit
    while let leaf = next {
      if left <= 0 { return leaf.count == 0 ? nil : unsafe Bytes(leaf.key(at: 0)) }
      next = leaf.next
      left -= 1
      // Skip leaves with pending tombstones: the tombstone writer reads their records directly.
      guard leaf.hasValues, leaf.deleted == 0 else { continue }
      left -= leaf.count
      var hasRemainingValues = false
      for slot in 0..<leaf.count where leaf.isLive(slot) {
        let record = leaf.record(at: slot)
        guard record.hasEvictableValue(from: minimum) else { continue }
        guard canEvict(record), let bare = record.withoutValue(from: minimum) else {
          hasRemainingValues = true
          continue
        }
        exchanges.append((record, bare))
        exchange(leaf, slot, bare)
      }
      leaf.hasValues = hasRemainingValues
    }
    return nil
  }

  /// Restores an evicted value from a record that was read from the engine. Returns nil if the record is no longer the
  /// newest of its key, if the value is already in memory, or if the predicate rejects the record in the index.
  mutating func takeValue(of record: Record, if isWanted: (Record) -> Bool) -> Exchange? {
    unsafe record.withKey { key in
      let leaf = unsafe leaf(of: key)
      let position = unsafe leaf.search(key)
      guard position.found, leaf.isLive(position.slot) else { return nil }
      let old = leaf.record(at: position.slot)
      guard old.lacksValue, old.revision == record.revision, isWanted(old) else { return nil }
      var whole = record
      if record.previous !== old.previous {
        // If the record has another `KeyHistory`, it was read before a snapshot was installed, and is stale.
        guard record.previous == nil, let history = old.previous else { return nil }
        whole = record.following(history)
      }
      exchange(leaf, position.slot, whole)
      leaf.hasValues = true
      return (old, whole)
    }
  }

  private func exchange(_ leaf: Node, _ slot: Int, _ record: Record) {
    record.use = leaf.record(at: slot).use
    let old = unsafe leaf.records[slot]
    unsafe leaf.records[slot] = Unmanaged.passRetained(record.storage)
    unsafe old.release()
  }
}
