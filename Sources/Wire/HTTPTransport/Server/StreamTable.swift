internal import Primitives

/// An open-addressing hash table of a connection's open streams, by stream ID.
///
/// Clients assign stream IDs sequentially, so a mask replaces the hash function. The table grows with the number of
/// concurrent streams, and shrinks when it becomes empty.
@safe
final class StreamTable<Stream> {
  private struct Place {
    /// The stream ID, or 0 for a free slot.
    var number: Int32
    var stream: Stream?
  }

  private var places: UnsafeMutableBufferPointer<Place>
  private(set) var count = 0

  private static var fewestPlaces: Int { 16 }

  init() { unsafe places = Self.allocate(Self.fewestPlaces) }

  deinit { unsafe Self.free(places) }

  /// Setting nil removes the stream.
  subscript(number: Int32) -> Stream? {
    get {
      let place = find(number)
      return unsafe places[place].stream
    }
    set {
      let place = find(number)
      let isOpen = unsafe places[place].number != 0
      if let newValue {
        invariant(number > 0, "stream \(number)")
        unsafe places[place] = Place(number: number, stream: newValue)
        if isOpen { return }
        count += 1
        if unsafe count * 2 > places.count { unsafe rebuild(places: places.count * 2) }
      } else if isOpen {
        remove(place)
      }
    }
  }

  func removeValue(forKey number: Int32) -> Stream? {
    let place = find(number)
    guard let stream = unsafe places[place].stream else { return nil }
    remove(place)
    return stream
  }

  /// The IDs of the open streams, in ascending order.
  var numbers: [Int32] {
    var found: [Int32] = []
    found.reserveCapacity(count)
    for place in unsafe places.indices where unsafe places[place].number != 0 {
      unsafe found.append(places[place].number)
    }
    return found.sorted()
  }

  /// Returns the slot of a stream, or the free slot where it belongs.
  @inline(__always)
  private func find(_ number: Int32) -> Int {
    let mask = unsafe places.count - 1
    var place = home(of: number, mask)
    while unsafe places[place].number != number, unsafe places[place].number != 0 {
      place = (place + 1) & mask
    }
    return place
  }

  /// Drops the lowest bit, because client stream IDs are odd.
  @inline(__always)
  private func home(of number: Int32, _ mask: Int) -> Int { Int(number >> 1) & mask }

  private func remove(_ place: Int) {
    count -= 1
    if count == 0, unsafe places.count > Self.fewestPlaces {
      rebuild(places: Self.fewestPlaces)
      return
    }
    // Backward-shift deletion: move later entries into the hole, unless that would put them before their home slot.
    let mask = unsafe places.count - 1
    var hole = place
    var next = (place + 1) & mask
    while unsafe places[next].number != 0 {
      let distance = unsafe (next - home(of: places[next].number, mask)) & mask
      if distance >= (next - hole) & mask {
        unsafe places[hole] = places[next]
        hole = next
      }
      next = (next + 1) & mask
    }
    unsafe places[hole] = Place(number: 0, stream: nil)
  }

  /// Rehashes into a table of a new size. If `count` is 0, the stream that `remove` is deleting is dropped.
  private func rebuild(places newCount: Int) {
    let old = unsafe places
    unsafe places = Self.allocate(newCount)
    if count > 0 {
      for place in old.indices where unsafe old[place].number != 0 {
        let target = unsafe find(old[place].number)
        unsafe places[target] = old[place]
      }
    }
    unsafe Self.free(old)
  }

  private static func allocate(_ count: Int) -> UnsafeMutableBufferPointer<Place> {
    let places = UnsafeMutableBufferPointer<Place>.allocate(capacity: count)
    unsafe places.initialize(repeating: Place(number: 0, stream: nil))
    return unsafe places
  }

  private static func free(_ places: UnsafeMutableBufferPointer<Place>) {
    unsafe places.deinitialize()
    unsafe places.deallocate()
  }
}
