import KeelsonPrimitives

extension KeyIndex {
  /// A pointer to a tree node in a slab. It is valid as long as the tree links to the node.
  ///
  /// Layout: a header of one cache line, eight-byte excerpts of the keys (`heads`), and then the record references of a
  /// leaf, or the separators, children and live-key counts of an inner node.
  @safe
  struct Node: Equatable {
    static let leafSlots = 64
    /// The minimum number of keys in a leaf other than the root.
    static let leafSlotsMin = 16
    static let childrenMax = 64
    /// The minimum number of children of an inner node. The root needs only two.
    static let childrenMin = 16
    /// Two siblings with at most this many keys or children in total are merged.
    static let mergedMax = 48

    /// The number of 8-byte words of each separator that an inner node caches. 32 bytes rarely tie, so a search seldom
    /// dereferences the separator. A leaf caches one word per key.
    static let innerColumns = 4

    private static let columnBytes = 64 * 8
    private static let headsOffset = 64
    private static let recordsOffset = headsOffset + columnBytes
    private static let separatorsOffset = headsOffset + innerColumns * columnBytes
    private static let childrenOffset = separatorsOffset + 64 * 8
    private static let countsOffset = childrenOffset + 64 * 8
    private static let tagsOffset = recordsOffset + 64 * 8
    static let leafBytes = tagsOffset + 64
    static let innerBytes = countsOffset + 64 * 4

    @safe
    private struct Header {
      var count: Int32 = 0
      var prefix: Int32 = 0
      var isLeaf: Bool
      var checksPrefix = true
      var hasValues = true
      var live: UInt64 = 0
      var next: UnsafeMutableRawPointer?
      var deleted: UInt64 = 0
      var deletion: UInt32 = 0
      var part: UInt32 = 0
    }

    let base: UnsafeMutableRawPointer

    init(base: UnsafeMutableRawPointer) { unsafe self.base = base }

    static func makeLeaf(in memory: UnsafeMutableRawPointer) -> Node {
      let node = unsafe Node(base: memory)
      unsafe node.header.initialize(to: Header(isLeaf: true))
      return node
    }

    static func makeInner(in memory: UnsafeMutableRawPointer) -> Node {
      let node = unsafe Node(base: memory)
      unsafe node.header.initialize(to: Header(isLeaf: false))
      return node
    }

    static func == (left: Node, right: Node) -> Bool { unsafe left.base == right.base }

    // MARK: Fields

    @inline(__always)
    private var header: UnsafeMutablePointer<Header> {
      unsafe base.assumingMemoryBound(to: Header.self)
    }

    /// The number of keys: of records in a leaf, of separators in an inner node.
    @inline(__always)
    var count: Int {
      get { Int(unsafe header.pointee.count) }
      nonmutating set { unsafe header.pointee.count = Int32(newValue) }
    }

    /// The length of the prefix that all keys of the node share. The cached key bytes (`heads`) start after it.
    @inline(__always)
    var prefix: Int {
      get { Int(unsafe header.pointee.prefix) }
      nonmutating set { unsafe header.pointee.prefix = Int32(newValue) }
    }

    /// Whether a search must compare the node's common key prefix. True at the edges of the tree; elsewhere the
    /// separators that bound the node guarantee a match.
    @inline(__always)
    var checksPrefix: Bool {
      get { unsafe header.pointee.checksPrefix }
      nonmutating set { unsafe header.pointee.checksPrefix = newValue }
    }

    /// Whether a leaf may have records whose values can be evicted to the engine.
    @inline(__always)
    var hasValues: Bool {
      get { unsafe header.pointee.hasValues }
      nonmutating set { unsafe header.pointee.hasValues = newValue }
    }

    @inline(__always)
    var isLeaf: Bool { unsafe header.pointee.isLeaf }

    /// A bitmap of a leaf's live records.
    @inline(__always)
    var live: UInt64 {
      get { unsafe header.pointee.live }
      nonmutating set { unsafe header.pointee.live = newValue }
    }

    /// A bitmap of a leaf's records that are deleted but whose tombstones are still pending. While any bit is set, no
    /// slot of the leaf may move.
    @inline(__always)
    var deleted: UInt64 {
      get { unsafe header.pointee.deleted }
      nonmutating set { unsafe header.pointee.deleted = newValue }
    }

    /// The ID of a range deletion with unwritten tombstones, and this leaf's index in that deletion's list of leaves.
    typealias DeletionPart = (number: UInt32, part: UInt32)

    /// The latest deletion with pending tombstones in this leaf. Earlier ones are linked from it.
    var deletion: DeletionPart {
      get { unsafe (header.pointee.deletion, header.pointee.part) }
      nonmutating set {
        unsafe header.pointee.deletion = newValue.number
        unsafe header.pointee.part = newValue.part
      }
    }

    /// A leaf's right sibling.
    var next: Node? {
      get { unsafe header.pointee.next.map { unsafe Node(base: $0) } }
      nonmutating set { unsafe header.pointee.next = newValue?.base }
    }

    /// The number of 8-byte words that the node caches of each key.
    @inline(__always)
    var columns: Int { isLeaf ? 1 : Node.innerColumns }

    /// Eight bytes of each key as an integer, for fast comparisons. Column 0 has the bytes right after the common
    /// prefix.
    @inline(__always)
    func heads(_ column: Int) -> UnsafeMutablePointer<UInt64> {
      unsafe (base + Node.headsOffset + column * Node.columnBytes)
        .assumingMemoryBound(to: UInt64.self)
    }

    /// Caches the bytes of `key` that follow the node's common prefix, in `heads` at `slot`.
    @inline(__always)
    func setHeads(of key: UnsafeRawBufferPointer, at slot: Int) {
      for column in 0..<columns {
        unsafe heads(column)[slot] = Node.head(of: key, behind: prefix + 8 * column)
      }
    }

    /// Shifts the cached key bytes from `slot` on by `distance` slots.
    private func moveHeads(from slot: Int, by distance: Int) {
      for column in 0..<columns {
        let heads = unsafe heads(column) + slot
        unsafe (heads + distance).update(from: heads, count: count - slot)
      }
    }

    /// A leaf's records; the leaf owns a reference to each.
    @inline(__always)
    var records: UnsafeMutablePointer<Unmanaged<Record.Storage>> {
      unsafe (base + Node.recordsOffset).assumingMemoryBound(to: Unmanaged<Record.Storage>.self)
    }

    /// A one-byte hash of each key in a leaf, to find a key among those with equal cached bytes without reading them
    /// all.
    @inline(__always)
    var tags: UnsafeMutablePointer<UInt8> {
      unsafe (base + Node.tagsOffset).assumingMemoryBound(to: UInt8.self)
    }

    /// An inner node's separators. The keys under child `i` are in `separators[i - 1]..<separators[i]`.
    @inline(__always)
    var separators: UnsafeMutablePointer<Separator> {
      unsafe (base + Node.separatorsOffset).assumingMemoryBound(to: Separator.self)
    }

    /// An inner node's children, one more than separators.
    @inline(__always)
    var children: UnsafeMutablePointer<Node> {
      unsafe (base + Node.childrenOffset).assumingMemoryBound(to: Node.self)
    }

    /// The number of live keys below each child.
    @inline(__always)
    var counts: UnsafeMutablePointer<UInt32> {
      unsafe (base + Node.countsOffset).assumingMemoryBound(to: UInt32.self)
    }

    // MARK: Slots

    /// Returns the key at `slot`, borrowed from its record or separator.
    @inline(__always)
    func key(at slot: Int) -> UnsafeRawBufferPointer {
      if isLeaf {
        return unsafe records[slot]._withUnsafeGuaranteedRef {
          unsafe Record(storage: $0).withKey { unsafe $0 }
        }
      }
      return unsafe separators[slot].bytes
    }

    /// Returns a strong reference to the record at a leaf's `slot`.
    @inline(__always)
    func record(at slot: Int) -> Record {
      Record(storage: unsafe records[slot].takeUnretainedValue())
    }

    @inline(__always)
    func isLive(_ slot: Int) -> Bool { (live >> UInt64(slot)) & 1 == 1 }

    func setLive(_ isLive: Bool, at slot: Int) {
      let bit: UInt64 = 1 << UInt64(slot)
      live = isLive ? live | bit : live & ~bit
    }

    /// Returns the number of live records before a leaf's `slot`.
    func liveCount(before slot: Int) -> Int {
      (live & Node.bits(below: slot)).nonzeroBitCount
    }

    /// The number of live keys in a leaf, or below an inner node.
    var totalLive: Int {
      if isLeaf { return live.nonzeroBitCount }
      var total = 0
      for child in 0...count { total += Int(unsafe counts[child]) }
      return total
    }

    /// Returns a mask of the `count` lowest bits.
    static func bits(below count: Int) -> UInt64 { ~(~0 << UInt64(count)) }

    /// Inserts a record into a leaf that is not full. The leaf takes ownership of the reference.
    func insert(
      _ reference: Unmanaged<Record.Storage>, key: UnsafeRawBufferPointer, isLive: Bool,
      at slot: Int
    ) {
      let moved = count - slot
      moveHeads(from: slot, by: 1)
      unsafe (records + slot + 1).update(from: records + slot, count: moved)
      unsafe (tags + slot + 1).update(from: tags + slot, count: moved)
      unsafe setHeads(of: key, at: slot)
      unsafe records[slot] = reference
      hasValues = true
      unsafe tags[slot] = Node.tag(of: key)
      let below = Node.bits(below: slot)
      live = (live & below) | ((live & ~below) << 1)
      if isLive { live |= 1 << UInt64(slot) }
      count += 1
    }

    /// Removes a record from a leaf. The caller takes ownership of the reference.
    func removeRecord(at slot: Int) -> Unmanaged<Record.Storage> {
      let reference = unsafe records[slot]
      let moved = count - slot - 1
      moveHeads(from: slot + 1, by: -1)
      unsafe (records + slot).update(from: records + slot + 1, count: moved)
      unsafe (tags + slot).update(from: tags + slot + 1, count: moved)
      let below = Node.bits(below: slot)
      live = (live & below) | ((live >> 1) & ~below)
      count -= 1
      if count == 0 { prefix = 0 }
      return unsafe reference
    }

    /// Inserts a separator and its right child into an inner node.
    func insert(_ separator: Separator, child: Node, live: Int, at slot: Int) {
      let moved = count - slot
      moveHeads(from: slot, by: 1)
      unsafe (separators + slot + 1).update(from: separators + slot, count: moved)
      unsafe (children + slot + 2).update(from: children + slot + 1, count: moved)
      unsafe (counts + slot + 2).update(from: counts + slot + 1, count: moved)
      unsafe setHeads(of: separator.bytes, at: slot)
      unsafe separators[slot] = separator
      unsafe children[slot + 1] = child
      unsafe counts[slot + 1] = UInt32(live)
      count += 1
    }

    /// Removes a separator and its right child from an inner node.
    func removeSeparator(at slot: Int) -> Separator {
      let separator = unsafe separators[slot]
      let moved = count - slot - 1
      moveHeads(from: slot + 1, by: -1)
      unsafe (separators + slot).update(from: separators + slot + 1, count: moved)
      unsafe (children + slot + 1).update(from: children + slot + 2, count: moved)
      unsafe (counts + slot + 1).update(from: counts + slot + 2, count: moved)
      count -= 1
      if count == 0 { prefix = 0 }
      return separator
    }
  }
}
