internal import KeelsonPrimitives

/// An open-addressing hash table of a connection's open streams, by stream ID.
///
/// Clients assign stream IDs sequentially, so a mask replaces the hash function. The table grows with the number of
/// concurrent streams, and shrinks when it becomes empty.
@safe
final class StreamTable<Stream> {
  private struct Slot {
    /// The stream ID, or 0 for a free slot.
    var number: Int32
    var stream: Stream?
  }

  private var slots: UnsafeMutableBufferPointer<Slot>
  private(set) var count = 0

  private static var minimumSlots: Int { 16 }

  init() { unsafe slots = Self.allocate(Self.minimumSlots) }

  deinit { unsafe Self.free(slots) }

  /// Accesses a stream by its ID. Setting nil removes the stream.
  subscript(number: Int32) -> Stream? {
    get {
      let slot = find(number)
      return unsafe slots[slot].stream
    }
    set {
      let slot = find(number)
      let isOpen = unsafe slots[slot].number != 0
      if let newValue {
        invariant(number > 0, "stream \(number)")
        unsafe slots[slot] = Slot(number: number, stream: newValue)
        if isOpen { return }
        count += 1
        if unsafe count * 2 > slots.count { unsafe rebuild(slots: slots.count * 2) }
      } else if isOpen {
        remove(slot)
      }
    }
  }

  func removeValue(forKey number: Int32) -> Stream? {
    let slot = find(number)
    guard let stream = unsafe slots[slot].stream else { return nil }
    remove(slot)
    return stream
  }

  /// The IDs of the open streams, in ascending order.
  var numbers: [Int32] {
    var found: [Int32] = []
    found.reserveCapacity(count)
    for slot in unsafe slots.indices where unsafe slots[slot].number != 0 {
      unsafe found.append(slots[slot].number)
    }
    return found.sorted()
  }

  /// Returns the slot of a stream, or the free slot where it belongs.
  @inline(__always)
  private func find(_ number: Int32) -> Int {
    let mask = unsafe slots.count - 1
    var slot = home(of: number, mask)
    while unsafe slots[slot].number != number, unsafe slots[slot].number != 0 {
      slot = (slot + 1) & mask
    }
    return slot
  }

  /// Returns a stream's home slot. The lowest bit of the ID is dropped, because client stream IDs are odd.
  @inline(__always)
  private func home(of number: Int32, _ mask: Int) -> Int { Int(number >> 1) & mask }

  private func remove(_ slot: Int) {
    count -= 1
    if count == 0, unsafe slots.count > Self.minimumSlots {
      rebuild(slots: Self.minimumSlots)
      return
    }
    // Backward-shift deletion: move later entries into the hole, unless that would put them before their home slot.
    let mask = unsafe slots.count - 1
    var hole = slot
    var next = (slot + 1) & mask
    while unsafe slots[next].number != 0 {
      let distance = unsafe (next - home(of: slots[next].number, mask)) & mask
      if distance >= (next - hole) & mask {
        unsafe slots[hole] = slots[next]
        hole = next
      }
      next = (next + 1) & mask
    }
    unsafe slots[hole] = Slot(number: 0, stream: nil)
  }

  /// Rehashes into a table of a new size. If `count` is 0, the stream that `remove` is deleting is dropped.
  private func rebuild(slots newCount: Int) {
    let old = unsafe slots
    unsafe slots = Self.allocate(newCount)
    if count > 0 {
      for slot in old.indices where unsafe old[slot].number != 0 {
        let target = unsafe find(old[slot].number)
        unsafe slots[target] = old[slot]
      }
    }
    unsafe Self.free(old)
  }

  private static func allocate(_ count: Int) -> UnsafeMutableBufferPointer<Slot> {
    let slots = UnsafeMutableBufferPointer<Slot>.allocate(capacity: count)
    unsafe slots.initialize(repeating: Slot(number: 0, stream: nil))
    return unsafe slots
  }

  private static func free(_ slots: UnsafeMutableBufferPointer<Slot>) {
    unsafe slots.deinitialize()
    unsafe slots.deallocate()
  }
}
