internal import Documents

/// A text that is looked up byte by byte.
///
/// Swift's strings call texts equal that are written differently (one letter with an accent, or a letter and an accent);
/// here that would let one user pass for another.
struct ExactString: Hashable, Sendable {
  let text: String

  init(_ text: String) { self.text = text }

  static func == (left: ExactString, right: ExactString) -> Bool { isSame(left.text, right.text) }

  func hash(into hasher: inout Hasher) {
    let isHashed: Void? = unsafe text.utf8.withContiguousStorageIfAvailable {
      unsafe hasher.combine(bytes: UnsafeRawBufferPointer($0))
    }
    if isHashed == nil { for byte in text.utf8 { hasher.combine(byte) } }
    // So that two texts behind one another are not taken for others with the same bytes.
    hasher.combine(0xFF as UInt8)
  }
}

/// Elements by their places, which they keep while others come and go.
struct SlotList<Element: Sendable>: Sendable {
  private var elements: [Element?] = []
  private var free: [Int] = []

  /// The element at a place where there is one.
  subscript(slot: Int) -> Element {
    get {
      guard let element = elements[slot] else { fatalError("slot \(slot) is empty") }
      return element
    }
    _modify {
      guard var element = elements[slot].take() else {
        fatalError("slot \(slot) is empty")
      }
      defer { elements[slot] = element }
      yield &element
    }
  }

  /// Adds an element, and tells its place.
  mutating func insert(_ element: Element) -> Int {
    if let slot = free.popLast() {
      elements[slot] = element
      return slot
    }
    elements.append(element)
    return elements.count - 1
  }

  /// Takes the element at a place away.
  mutating func remove(_ slot: Int) {
    elements[slot] = nil
    free.append(slot)
  }
}
