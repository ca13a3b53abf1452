import KeelsonPrimitives

/// Lazy range deletion, at a few nanoseconds per key: keys are marked as deleted at once, and their tombstones are
/// written later, one leaf at a time.
extension KeyIndex {
  /// The keys that one range deletion marked as deleted in a leaf, and whose tombstones are written later.
  @safe
  struct DeletedKeys {
    let leaf: Node
    /// A bitmap of the deleted slots.
    let slots: UInt64
    /// The previous deletion with pending tombstones in this leaf, if any.
    let earlier: Node.DeletionPart?
  }

  /// Deletes all live keys in `from..<to`, and returns their positions in key order.
  mutating func delete(from: Bytes, to: Bytes?, by deletion: UInt32) -> [DeletedKeys] {
    if let to, !isOrdered(from, before: to) { return [] }
    var found: [DeletedKeys] = []
    let count = unsafe from.withUnsafeBytes { from in
      guard let to else { return unsafe delete(below: root, from, nil, by: deletion, &found) }
      return unsafe to.withUnsafeBytes {
        unsafe delete(below: root, from, $0, by: deletion, &found)
      }
    }
    liveCount -= count
    return found
  }

  /// Deletes the live keys under a node. A nil bound means that the whole node is within that bound.
  private func delete(
    below node: Node, _ from: UnsafeRawBufferPointer?, _ to: UnsafeRawBufferPointer?,
    by deletion: UInt32, _ found: inout [DeletedKeys]
  ) -> Int {
    if node.isLeaf {
      let first = unsafe from.map { unsafe node.search($0).slot } ?? 0
      let end = unsafe to.map { unsafe node.search($0).slot } ?? node.count
      let keys = node.live & Node.bits(below: end) & ~Node.bits(below: first)
      if keys == 0 { return 0 }
      found.append(node.deferTombstones(keys, to: (deletion, UInt32(found.count))))
      return keys.nonzeroBitCount
    }
    let first = unsafe from.map { unsafe node.child(for: $0) } ?? 0
    let last = unsafe to.map { unsafe node.child(for: $0) } ?? node.count
    var total = 0
    for child in first...last where unsafe node.counts[child] > 0 {
      let count = unsafe delete(
        below: node.children[child], child == first ? from : nil, child == last ? to : nil,
        by: deletion, &found)
      unsafe node.counts[child] -= UInt32(count)
      total += count
    }
    return total
  }

  /// Deletes those keys of another index that are live in this one, and returns their positions in key order.
  ///
  /// Cost: one search per leaf, and one pointer comparison per key, without reading the key.
  mutating func delete(_ keys: borrowing KeyIndex, by deletion: UInt32) -> [DeletedKeys] {
    var found: [DeletedKeys] = []
    var leaf = root
    var slot = leaf.count
    var slots: UInt64 = 0
    var next: Node? = keys.firstLeaf
    while let part = next {
      for position in 0..<part.count {
        let record = unsafe part.records[position].toOpaque()
        while slot < leaf.count, unsafe leaf.records[slot].toOpaque() != record { slot += 1 }
        if slot == leaf.count {
          markDeleted(leaf, slots, &found, deletion)
          slots = 0
          leaf = unsafe leafRecordingPath(of: part.key(at: position))
          slot = unsafe leaf.search(part.key(at: position)).slot
          let isPresent = unsafe slot < leaf.count && leaf.records[slot].toOpaque() == record
          invariant(isPresent, "an index of keys holds another version than the newest")
        }
        // An earlier deletion may already have deleted the key.
        if leaf.isLive(slot) { slots |= 1 << UInt64(slot) }
        slot += 1
      }
      next = part.next
    }
    markDeleted(leaf, slots, &found, deletion)
    return found
  }

  /// Marks the given slots as deleted in the leaf at the end of the last search path.
  private mutating func markDeleted(
    _ leaf: Node, _ slots: UInt64, _ found: inout [DeletedKeys], _ deletion: UInt32
  ) {
    if slots == 0 { return }
    found.append(leaf.deferTombstones(slots, to: (deletion, UInt32(found.count))))
    adjustLiveCounts(by: -slots.nonzeroBitCount)
  }

  private func leaf(of key: Bytes) -> Node { unsafe key.withUnsafeBytes { unsafe leaf(of: $0) } }

  /// Returns the leaf for `key` if it has pending tombstones.
  func leafWithDeferredTombstones(of key: Bytes) -> Node? {
    let leaf = leaf(of: key)
    return leaf.deleted == 0 ? nil : leaf
  }
}

extension KeyIndex.Node {
  /// Returns whether the record in `slot` is marked as deleted, with its tombstone not yet written.
  @inline(__always)
  func isDeleted(_ slot: Int) -> Bool { (deleted >> UInt64(slot)) & 1 == 1 }

  /// Marks slots as deleted, and records which deletion must write their tombstones.
  func deferTombstones(_ slots: UInt64, to deletionPart: DeletionPart) -> KeyIndex.DeletedKeys {
    let earlier = deleted == 0 ? nil : deletion
    live &= ~slots
    deleted |= slots
    deletion = deletionPart
    return KeyIndex.DeletedKeys(leaf: self, slots: slots, earlier: earlier)
  }

  /// Replaces a deleted record with its tombstone.
  func write(_ tombstone: Record, at slot: Int) {
    invariant(isDeleted(slot) && tombstone.isTombstone, "a tombstone for a key that is live")
    let old = unsafe records[slot]
    unsafe records[slot] = Unmanaged.passRetained(tombstone.storage)
    deleted &= ~(1 << UInt64(slot))
    unsafe old.release()
  }
}
