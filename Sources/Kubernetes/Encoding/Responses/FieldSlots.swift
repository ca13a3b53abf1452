/// Where the fields lie of the messages that are being written: those of inner messages behind those of the outer ones.
@safe
struct FieldSlots: ~Copyable {
  /// Where a field lies.
  struct Slot: BitwiseCopyable {
    /// The tag of the first time that it occurs, and the end of the last.
    var start: Int
    var end: Int
    /// Where the content of the last time begins, which goes on to the end.
    var contentStart: Int
    var wireType: UInt8

    var content: Range<Int> { contentStart..<end }
  }

  private var memory: UnsafeMutablePointer<Slot>
  private var capacity = 128
  private var count = 0

  init() { unsafe memory = .allocate(capacity: capacity) }

  deinit { unsafe memory.deallocate() }

  /// Makes room for the fields of a further message.
  /// - Returns: the place of the first one. What lies there is not to be read before it is written.
  @inline(__always)
  mutating func open(_ fields: Int) -> Int {
    let first = count
    count &+= fields
    if count > capacity { grow() }
    return first
  }

  /// Takes away the fields of the innermost message, of which the first one is given.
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
