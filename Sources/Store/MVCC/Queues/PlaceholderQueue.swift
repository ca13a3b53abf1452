internal import KeelsonPrimitives

/// A FIFO queue in which a gap can be reserved, and filled after later elements have been appended.
struct PlaceholderQueue<Element: Sendable>: Sendable {
  /// A reserved position in the queue.
  struct Gap: Sendable { fileprivate let number: Int }

  private struct Segment: Sendable {
    var elements = ChunkedQueue<Element>()
    /// Whether the segment is a reserved position that is still being filled.
    var isGap = false
  }

  /// The queue's segments, oldest first. Each `openGap` adds one for the placeholder, and one for the elements after
  /// it.
  private var segments = [Segment()]
  /// The sequence number of the first segment, which keeps `Gap` handles valid as segments are removed.
  private var firstNumber = 0
  private(set) var count = 0

  init() {}

  /// The oldest element, skipping reserved positions that are still empty.
  var first: Element? { segments.lazy.compactMap(\.elements.first).first }

  /// Returns the element at `position`, counted from the oldest, or nil.
  func element(at position: Int) -> Element? {
    var position = position
    for segment in segments {
      if position < segment.elements.count { return segment.elements[position] }
      position -= segment.elements.count
    }
    return nil
  }

  mutating func append(_ element: Element) {
    segments[segments.count - 1].elements.append(element)
    count += 1
  }

  /// Removes the oldest element, skipping reserved positions that are still empty.
  mutating func removeFirst() {
    guard let index = segments.firstIndex(where: { !$0.elements.isEmpty }) else {
      fatalError("an element of an empty queue")
    }
    segments[index].elements.removeFirst()
    count -= 1
    if segments.count > 1 { dropEmptySegments() }
  }

  private mutating func dropEmptySegments() {
    let kept = segments.firstIndex { !$0.elements.isEmpty || $0.isGap } ?? segments.count - 1
    segments.removeFirst(kept)
    firstNumber += kept
  }

  // MARK: Gaps

  /// Reserves a position at the end of the queue for elements added later. The caller must eventually `close` it.
  mutating func openGap() -> Gap {
    segments.append(Segment(isGap: true))
    segments.append(Segment())
    return Gap(number: firstNumber + segments.count - 2)
  }

  /// Appends an element at a position that `openGap` reserved.
  mutating func append(_ element: Element, in gap: Gap) {
    let index = gap.number - firstNumber
    invariant(segments[index].isGap, "an element for a gap that was closed")
    segments[index].elements.append(element)
    count += 1
  }

  /// Marks a reserved position as completely filled.
  mutating func close(_ gap: Gap) {
    segments[gap.number - firstNumber].isGap = false
    dropEmptySegments()
  }

  // MARK: Searching, in a queue that is sorted

  /// Returns the first element that does not satisfy `isBefore`.
  func first(notBefore isBefore: (Element) -> Bool) -> Element? {
    var found: Element?
    forEach(notBefore: isBefore) {
      found = $0
      return false
    }
    return found
  }

  /// Replaces the first element that does not satisfy `isBefore`, if there is one.
  mutating func replaceFirst(notBefore isBefore: (Element) -> Bool, by element: Element) {
    for index in segments.indices {
      let position = segments[index].elements.partition(isBefore)
      guard position < segments[index].elements.count else { continue }
      segments[index].elements[position] = element
      return
    }
  }

  /// Iterates from the first element that does not satisfy `isBefore`, until `body` returns false.
  ///
  /// Cost of the search: O(log n), plus one step per later segment. It starts at the end, because most callers want
  /// recent elements.
  func forEach(notBefore isBefore: (Element) -> Bool, _ body: (Element) -> Bool) {
    var index = segments.count - 1
    while index > 0, segments[index].elements.first.map({ !isBefore($0) }) ?? true { index -= 1 }
    var position = segments[index].elements.partition(isBefore)
    while index < segments.count {
      while position < segments[index].elements.count {
        if !body(segments[index].elements[position]) { return }
        position += 1
      }
      index += 1
      position = 0
    }
  }
}
