internal import DequeModule
internal import KeelsonPrimitives

/// A `Deque` for millions of elements, indexed from 0 for the oldest. It grows and shrinks by chunks, because a single
/// buffer would be copied under the store's lock, and would never be freed.
struct ChunkedQueue<Element: Sendable>: Sendable {
  private static var chunkLength: Int { 1_024 }

  private var chunks = Deque<Deque<Element>>()
  /// The number of elements that have been removed from the first chunk.
  private var head = 0
  private(set) var count = 0

  var isEmpty: Bool { count == 0 }
  var first: Element? { chunks.first?.first }

  subscript(position: Int) -> Element {
    get {
      let (chunk, index) = place(of: position)
      return chunks[chunk][index]
    }
    set {
      let (chunk, index) = place(of: position)
      chunks[chunk][index] = newValue
    }
  }

  private func place(of position: Int) -> (chunk: Int, index: Int) {
    let (chunk, index) = (head + position).quotientAndRemainder(dividingBy: Self.chunkLength)
    return (chunk, chunk == 0 ? position : index)
  }

  mutating func append(_ element: Element) {
    if head + count == chunks.count * Self.chunkLength {
      chunks.append(Deque(minimumCapacity: Self.chunkLength))
    }
    chunks[chunks.count - 1].append(element)
    count += 1
  }

  mutating func removeFirst() {
    chunks[0].removeFirst()
    count -= 1
    head = (head + 1) % Self.chunkLength
    if head == 0 { chunks.removeFirst() }
  }

  /// Returns the first position whose element does not satisfy `isBefore`. The queue must be partitioned by it.
  func partition(_ isBefore: (Element) -> Bool) -> Int {
    (0..<count).partitioningIndex { !isBefore(self[$0]) }
  }
}
