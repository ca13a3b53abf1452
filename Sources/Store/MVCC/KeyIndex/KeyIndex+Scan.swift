import KeelsonPrimitives

extension KeyIndex {
  /// A slot of a leaf, or the end of the leaf.
  private typealias Position = (leaf: Node, slot: Int)

  /// Returns the position of `key`, or its insertion point.
  private func position(of key: Bytes) -> Position {
    unsafe key.withUnsafeBytes {
      let leaf = unsafe leaf(of: $0)
      return unsafe (leaf, leaf.search($0).slot)
    }
  }

  var firstLeaf: Node {
    var node = root
    for _ in 0..<height { unsafe node = node.children[0] }
    return node
  }

  private var end: Position {
    var node = root
    for _ in 0..<height { unsafe node = node.children[node.count] }
    return (node, node.count)
  }

  // MARK: Walking

  /// Calls `body` with the newest record of each key in `from..<to`, in ascending order, until it returns false. A nil
  /// `to` means no upper bound.
  func forEach(from: Bytes, to: Bytes?, _ body: (Record) -> Bool) {
    walk(from: from, to: to) { leaf, slot in
      unsafe leaf.records[slot]._withUnsafeGuaranteedRef { body(Record(storage: $0)) }
    }
  }

  /// Like `forEach`, but only for live records. The cost does not depend on the number of deleted keys between them.
  func forEachLive(from: Bytes, to: Bytes?, _ body: (Record) -> Bool) {
    if let to, !isOrdered(from, before: to) { return }
    var (leaf, slot) = position(of: from)
    let last = to.map { position(of: $0) } ?? end
    while true {
      let stop = leaf == last.leaf ? last.slot : leaf.count
      var slots = leaf.live & Node.bits(below: stop) & ~Node.bits(below: slot)
      while slots != 0 {
        let shouldContinue = unsafe leaf.records[slots.trailingZeroBitCount]
          ._withUnsafeGuaranteedRef {
            body(Record(storage: $0))
          }
        if !shouldContinue { return }
        slots &= slots - 1
      }
      guard leaf != last.leaf, let next = leaf.next else { return }
      (leaf, slot) = (next, 0)
      if next.live != 0 || next == last.leaf { continue }
      // The next live key may be far away, so seek to it by rank.
      let passed = liveCount(before: unsafe Bytes(next.key(at: 0)))
      guard let key = key(atLiveOffset: passed), to.map({ isOrdered(key, before: $0) }) ?? true
      else { return }
      (leaf, slot) = position(of: key)
    }
  }

  /// Like `forEach`, but also passes the record's leaf and slot.
  func forEach(from: Bytes, to: Bytes?, _ body: (Record, Node, _ slot: Int) -> Bool) {
    walk(from: from, to: to) { leaf, slot in
      unsafe leaf.records[slot]._withUnsafeGuaranteedRef {
        body(Record(storage: $0), leaf, slot)
      }
    }
  }

  /// Appends up to `limit` newest records of `keys` in ascending order, including tombstones. Returns the key to resume
  /// from, or nil at the end. The index may change between calls.
  func records(in keys: KeyRange, limit: Int, into records: inout [Record]) -> Bytes? {
    if keys.isSingleKey, limit > 0 {
      if let record = newest(keys.key) { records.append(record) }
      return nil
    }
    var left = limit
    var next: Bytes?
    walk(from: keys.key, to: keys.upperBound) { leaf, slot in
      if left <= 0 {
        next = unsafe Bytes(leaf.key(at: slot))
        return false
      }
      left -= 1
      records.append(leaf.record(at: slot))
      return true
    }
    return next
  }

  @inline(__always)
  private func walk(from: Bytes, to: Bytes?, _ body: (Node, Int) -> Bool) {
    if let to, !isOrdered(from, before: to) { return }
    var (leaf, slot) = position(of: from)
    let last = to.map { position(of: $0) } ?? end
    while true {
      let stop = leaf == last.leaf ? last.slot : leaf.count
      while slot < stop {
        if !body(leaf, slot) { return }
        slot += 1
      }
      guard leaf != last.leaf, let next = leaf.next else { return }
      leaf = next
      slot = 0
    }
  }

  // MARK: Counting

  /// Returns the number of live keys in `keys`. Cost: O(log n).
  func liveCount(in keys: KeyRange) -> Int {
    if keys.isSingleKey {
      return unsafe keys.key.withUnsafeBytes { key in
        let leaf = unsafe leaf(of: key)
        let position = unsafe leaf.search(key)
        return position.found && leaf.isLive(position.slot) ? 1 : 0
      }
    }
    let before = liveCount(before: keys.key)
    return max(0, (keys.isOpen ? liveCount : liveCount(before: keys.end)) - before)
  }

  /// Returns the number of live keys before `key`. Cost: O(log n).
  func liveCount(before key: Bytes) -> Int {
    unsafe key.withUnsafeBytes { key in
      var node = root
      var total = 0
      for _ in 0..<height {
        let child = unsafe node.child(for: key)
        let counts = unsafe node.counts
        for before in 0..<child { unsafe total &+= Int(counts[before]) }
        unsafe node = node.children[child]
      }
      return unsafe total + node.liveCount(before: node.search(key).slot)
    }
  }

  /// Returns the live key with rank `offset`, or nil if `offset` is past the last live key. Cost: O(log n).
  func key(atLiveOffset offset: Int) -> Bytes? {
    guard offset >= 0, offset < liveCount else { return nil }
    var left = offset
    var node = root
    for _ in 0..<height {
      var child = 0
      while left >= Int(unsafe node.counts[child]) {
        left -= Int(unsafe node.counts[child])
        child += 1
      }
      unsafe node = node.children[child]
    }
    var live = node.live
    for _ in 0..<left { live &= live - 1 }
    return unsafe Bytes(node.key(at: live.trailingZeroBitCount))
  }
}
