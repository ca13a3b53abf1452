/// A FIFO queue backed by an array.
///
/// Cost: amortized O(1) per element. The memory of removed elements is freed in large steps.
struct FIFOQueue<Element> {
  private var elements: [Element] = []
  private var head = 0

  var count: Int { elements.count - head }

  var isEmpty: Bool { head == elements.count }

  var first: Element? { isEmpty ? nil : elements[head] }

  var last: Element? { isEmpty ? nil : elements[elements.count - 1] }

  /// The queued elements, oldest first.
  var waiting: ArraySlice<Element> { elements[head...] }

  mutating func append(_ element: Element) { elements.append(element) }

  mutating func popFirst() -> Element? {
    guard let element = first else { return nil }
    removeFirst(1)
    return element
  }

  mutating func removeFirst(_ count: Int) {
    head += count
    if head == elements.count {
      if head > 64 { elements = [] } else { elements.removeAll(keepingCapacity: true) }
      head = 0
    } else if head > 64, head * 2 > elements.count {
      elements.removeFirst(head)
      head = 0
    }
  }

  mutating func removeAll() {
    elements = []
    head = 0
  }

  func filtered(_ condition: (Element) -> Bool) -> FIFOQueue {
    var kept = FIFOQueue()
    kept.elements = waiting.filter(condition)
    return kept
  }
}

extension FIFOQueue: Sendable where Element: Sendable {}
