/// An array whose elements keep their indices across insertions and removals. Free slots are reused.
struct SlotList<Element: Sendable>: Sendable {
  private var elements: [Element?] = []
  private var free: [Int] = []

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

  mutating func insert(_ element: Element) -> Int {
    if let slot = free.popLast() {
      elements[slot] = element
      return slot
    }
    elements.append(element)
    return elements.count - 1
  }

  mutating func remove(_ slot: Int) {
    elements[slot] = nil
    free.append(slot)
  }
}
