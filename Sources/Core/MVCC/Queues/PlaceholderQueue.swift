internal import Primitives

/// A first-in, first-out queue in which a place can be kept for elements that come later than those behind it.
struct PlaceholderQueue<Element: Sendable>: Sendable {
  /// A place that was kept.
  struct Gap: Sendable { fileprivate let number: Int }

  private struct Segment: Sendable {
    var elements = ChunkedQueue<Element>()
    /// Whether it is a gap that is still being filled.
    var isGap = false
  }

  /// What lies before, in and behind each gap; one where there was none lately.
  private var segments = [Segment()]
  /// The number of the first segment, by which gaps are known whatever has left the queue before them.
  private var firstNumber = 0
  /// The number of elements.
  private(set) var count = 0

  init() {}

  /// The oldest element that is there.
  var first: Element? { segments.lazy.compactMap(\.elements.first).first }

  /// The element with `position` older ones before it, or nil.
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

  /// Takes the oldest element that is there.
  mutating func removeFirst() {
    guard let place = segments.firstIndex(where: { !$0.elements.isEmpty }) else {
      fatalError("an element of an empty queue")
    }
    segments[place].elements.removeFirst()
    count -= 1
    if segments.count > 1 { dropEmptySegments() }
  }

  private mutating func dropEmptySegments() {
    let kept = segments.firstIndex { !$0.elements.isEmpty || $0.isGap } ?? segments.count - 1
    segments.removeFirst(kept)
    firstNumber += kept
  }

  // MARK: Gaps

  /// Keeps a place behind everything that is there. `close` must be called some time.
  mutating func openGap() -> Gap {
    segments.append(Segment(isGap: true))
    segments.append(Segment())
    return Gap(number: firstNumber + segments.count - 2)
  }

  /// Adds an element at the end of what a gap holds.
  mutating func append(_ element: Element, in gap: Gap) {
    let place = gap.number - firstNumber
    invariant(segments[place].isGap, "an element for a gap that was closed")
    segments[place].elements.append(element)
    count += 1
  }

  /// Tells that nothing more comes into a gap.
  mutating func close(_ gap: Gap) {
    segments[gap.number - firstNumber].isGap = false
    dropEmptySegments()
  }

  // MARK: Searching, in a queue that is sorted

  /// The first element that does not satisfy `isBefore`.
  func first(notBefore isBefore: (Element) -> Bool) -> Element? {
    var found: Element?
    forEach(notBefore: isBefore) {
      found = $0
      return false
    }
    return found
  }

  /// Calls `body` with all elements from the first on that does not satisfy `isBefore`, until it answers false.
  ///
  /// Cost of finding it: O(log n), and a look at each segment behind it: most who search want what is new.
  func forEach(notBefore isBefore: (Element) -> Bool, _ body: (Element) -> Bool) {
    var place = segments.count - 1
    while place > 0, segments[place].elements.first.map({ !isBefore($0) }) ?? true { place -= 1 }
    var position = segments[place].elements.partition(isBefore)
    while place < segments.count {
      while position < segments[place].elements.count {
        if !body(segments[place].elements[position]) { return }
        position += 1
      }
      place += 1
      position = 0
    }
  }
}
