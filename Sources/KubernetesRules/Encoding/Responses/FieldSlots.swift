internal import KeelsonPrimitives

/// A stack of field locations, with one frame for each message that is being transcoded.
@safe
struct FieldSlots: ~Copyable {
  /// The location of a field in the input.
  struct Slot: BitwiseCopyable {
    /// The field's byte range, from the tag of its first occurrence to the end of its last.
    var start: Int
    var end: Int
    /// The offset of the last occurrence's payload, which extends to `end`.
    var contentStart: Int
    var wireType: UInt8

    var content: Range<Int> { contentStart..<end }
  }

  private var memory: UnsafeMutablePointer<Slot>
  private var capacity = 128
  private var count = 0

  init() { unsafe memory = .allocate(capacity: capacity) }

  deinit { unsafe memory.deallocate() }

  /// Pushes a frame of uninitialized slots, and returns the index of the first one.
  @inline(__always)
  mutating func open(_ fields: Int) -> Int {
    let first = count
    count &+= fields
    if count > capacity { grow() }
    return first
  }

  /// Pops the frame that starts at index `first`.
  @inline(__always)
  mutating func close(_ first: Int) { count = first }

  subscript(index: Int) -> Slot {
    @inline(__always) get {
      if index >= count { Self.missing(index) }
      return unsafe memory[index]
    }
    @inline(__always) set {
      if index >= count { Self.missing(index) }
      unsafe memory[index] = newValue
    }
  }

  @inline(never)
  private static func missing(_ index: Int) -> Never {
    fatalError("invariant violated: no message that is being written has a field at \(index)")
  }

  @inline(never)
  private mutating func grow() {
    let larger = UnsafeMutablePointer<Slot>.allocate(capacity: 2 * count)
    unsafe larger.update(from: memory, count: capacity)
    unsafe memory.deallocate()
    unsafe memory = larger
    capacity = 2 * count
  }
}
