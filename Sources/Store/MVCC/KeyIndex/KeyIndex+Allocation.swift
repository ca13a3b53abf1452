import KeelsonPrimitives

extension KeyIndex {
  /// A slab allocator for nodes of one size, whose blocks grow with the tree. Freed nodes are reused first, so memory
  /// stays at the tree's peak size. Blocks are deallocated with the slab.
  @safe
  struct Slab: ~Copyable {
    private static let firstBlockNodes = 8
    private static let blockNodesMax = 1024

    private let nodeBytes: Int
    private var blocks: [UnsafeMutableRawPointer] = unsafe []
    private var blockNodes = 0
    private var blockNodesUsed = 0
    /// The head of the intrusive free list.
    private var freeList: UnsafeMutableRawPointer? = nil
    private(set) var nodesInUse = 0
    /// The total size of all blocks.
    private(set) var byteCount = 0

    init(nodeBytes: Int) { self.nodeBytes = nodeBytes }

    deinit {
      for position in unsafe blocks.indices { unsafe blocks[position].deallocate() }
    }

    /// Allocates uninitialized memory for one node, aligned to a cache line.
    mutating func allocate() -> UnsafeMutableRawPointer {
      nodesInUse += 1
      if let node = unsafe freeList {
        unsafe freeList = node.load(as: UnsafeMutableRawPointer?.self)
        return unsafe node
      }
      if blockNodesUsed == blockNodes {
        blockNodes = max(Slab.firstBlockNodes, min(blockNodes * 2, Slab.blockNodesMax))
        blockNodesUsed = 0
        unsafe blocks.append(.allocate(byteCount: blockNodes * nodeBytes, alignment: 64))
        byteCount += blockNodes * nodeBytes
      }
      blockNodesUsed += 1
      return unsafe blocks[blocks.count - 1] + (blockNodesUsed - 1) * nodeBytes
    }

    mutating func free(_ node: UnsafeMutableRawPointer) {
      nodesInUse -= 1
      unsafe node.storeBytes(of: freeList, as: UnsafeMutableRawPointer?.self)
      unsafe freeList = node
    }
  }

  /// A heap-allocated key or key prefix that separates two adjacent children.
  @safe
  struct Separator {
    private let base: UnsafeMutableRawPointer

    /// Creates the shortest separator with `left < separator <= right`.
    init(between left: UnsafeRawBufferPointer, and right: UnsafeRawBufferPointer) {
      let count = unsafe Node.shared(left, right) + 1
      unsafe base = .allocate(byteCount: 4 + count, alignment: 4)
      unsafe base.storeBytes(of: UInt32(count), as: UInt32.self)
      unsafe UnsafeMutableRawBufferPointer(start: base + 4, count: count)
        .copyMemory(from: UnsafeRawBufferPointer(rebasing: right.prefix(count)))
    }

    @inline(__always)
    var bytes: UnsafeRawBufferPointer {
      unsafe UnsafeRawBufferPointer(start: base + 4, count: Int(base.load(as: UInt32.self)))
    }

    var byteCount: Int { unsafe bytes.count + 4 }

    func free() { unsafe base.deallocate() }
  }
}
