import KeelsonPrimitives

/// The ordered map from each key to its newest record: a live version, or a tombstone that older readers
/// still need. It counts live keys exactly, in any range, in O(log n).
///
/// It is a B+ tree with its own allocator. Each leaf slot holds the eight key bytes that follow the leaf's common
/// prefix, and a retained reference to the record, so a search reads whole keys only when those bytes tie. Inner nodes
/// hold truncated separators and the number of live keys under each child.
///
/// Not thread-safe: the owner must hold a lock. Lookups and in-place updates do not allocate.
@safe
struct KeyIndex: ~Copyable {
  /// A node on the path from the root to a leaf, and the index of the child that the path follows.
  @safe
  struct Step {
    var node: Node
    var child: Int
  }

  /// The maximum number of inner levels. The minimum fan-out is 16.
  static let heightMax = 15

  /// The root node. It is a leaf, possibly empty, while all keys fit in one leaf.
  var root: Node
  /// The number of levels of inner nodes.
  var height = 0
  /// The number of keys, including those whose newest record is a tombstone.
  var keyCount = 0
  /// The number of keys whose newest record is a live version.
  var liveCount = 0
  /// The total size in bytes of all separators.
  var separatorBytes = 0
  var leaves = Slab(nodeBytes: Node.leafBytes)
  var inners = Slab(nodeBytes: Node.innerBytes)
  /// The last search path: the `height` steps from the root to the leaf that is being mutated.
  let path: UnsafeMutablePointer<Step>

  init() {
    root = unsafe Node.makeLeaf(in: leaves.allocate())
    unsafe path = .allocate(capacity: KeyIndex.heightMax)
  }

  deinit {
    var leaf: Node? = firstLeaf
    while let node = leaf {
      for slot in 0..<node.count { unsafe node.records[slot].release() }
      leaf = node.next
    }
    KeyIndex.freeSeparators(below: root)
    unsafe path.deallocate()
  }

  private static func freeSeparators(below node: Node) {
    if node.isLeaf { return }
    for slot in 0..<node.count { unsafe node.separators[slot].free() }
    for child in 0...node.count { unsafe freeSeparators(below: node.children[child]) }
  }

  /// The approximate size of the index in bytes, excluding the records.
  var memoryFootprint: Int {
    leaves.byteCount + inners.byteCount + separatorBytes
      + KeyIndex.heightMax * MemoryLayout<Step>.stride
  }

  // MARK: Looking up

  /// Returns the newest record of `key`, which may be a tombstone.
  func newest(_ key: Bytes) -> Record? { unsafe key.withUnsafeBytes { unsafe newest($0) } }

  func newest(_ key: UnsafeRawBufferPointer) -> Record? {
    let leaf = unsafe leaf(of: key)
    let position = unsafe leaf.search(key)
    return position.found ? leaf.record(at: position.slot) : nil
  }

  /// Returns the newest record of `key`, unless it is a tombstone.
  func live(_ key: UnsafeRawBufferPointer) -> Record? {
    let leaf = unsafe leaf(of: key)
    let position = unsafe leaf.search(key)
    return position.found && leaf.isLive(position.slot) ? leaf.record(at: position.slot) : nil
  }

  /// Returns the leaf whose key range covers `key`.
  @inline(__always)
  func leaf(of key: UnsafeRawBufferPointer) -> Node {
    var node = root
    for _ in 0..<height {
      unsafe node = node.children[node.child(for: key)]
    }
    return node
  }

  /// Like `leaf(of:)`, but also records the path to the leaf.
  @inline(__always)
  func leafRecordingPath(of key: UnsafeRawBufferPointer) -> Node {
    var node = root
    for level in 0..<height {
      let child = unsafe node.child(for: key)
      unsafe path[level] = Step(node: node, child: child)
      unsafe node = node.children[child]
    }
    return node
  }

  // MARK: Changing

  /// Makes `record` the newest of its key, and returns the one that it replaced.
  @discardableResult
  mutating func insert(_ record: Record) -> Record? {
    unsafe record.withKey { unsafe insert(record, key: $0) }
  }

  private mutating func insert(_ record: Record, key: UnsafeRawBufferPointer) -> Record? {
    let leaf = unsafe leafRecordingPath(of: key)
    let position = unsafe leaf.search(key)
    let isLive = !record.isTombstone
    let reference = unsafe Unmanaged.passRetained(record.storage)
    if position.found {
      let old = unsafe leaf.records[position.slot]
      unsafe leaf.records[position.slot] = reference
      leaf.hasValues = true
      if leaf.isLive(position.slot) != isLive {
        leaf.setLive(isLive, at: position.slot)
        adjustLiveCounts(by: isLive ? 1 : -1)
      }
      return Record(storage: unsafe old.takeRetainedValue())
    }
    invariant(leaf.deleted == 0, "a key moves in a leaf with pending tombstones")
    keyCount += 1
    if isLive { adjustLiveCounts(by: 1) }
    if leaf.count < Node.leafSlots {
      unsafe leaf.fitPrefix(to: key)
      unsafe leaf.insert(reference, key: key, isLive: isLive, at: position.slot)
    } else {
      unsafe splitLeaf(leaf, adding: reference, key: key, isLive: isLive, at: position.slot)
    }
    return nil
  }

  /// Removes `key`, and returns its newest record.
  @discardableResult
  mutating func remove(_ key: Bytes) -> Record? {
    unsafe key.withUnsafeBytes { unsafe remove($0) }
  }

  @discardableResult
  mutating func remove(_ key: UnsafeRawBufferPointer) -> Record? {
    let leaf = unsafe leafRecordingPath(of: key)
    let position = unsafe leaf.search(key)
    guard position.found else { return nil }
    invariant(leaf.deleted == 0, "a key moves in a leaf with pending tombstones")
    keyCount -= 1
    if leaf.isLive(position.slot) { adjustLiveCounts(by: -1) }
    let old = unsafe leaf.removeRecord(at: position.slot)
    if height > 0, leaf.count < Node.leafSlotsMin { refill(level: height) }
    return Record(storage: unsafe old.takeRetainedValue())
  }

  /// Adjusts the live-key counts of the nodes on the last search path.
  mutating func adjustLiveCounts(by change: Int) {
    liveCount += change
    for level in 0..<height {
      let step = unsafe path[level]
      unsafe step.node.counts[step.child] = UInt32(Int(step.node.counts[step.child]) + change)
    }
  }
}
