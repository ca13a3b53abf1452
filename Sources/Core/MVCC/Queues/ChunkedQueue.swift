internal import Primitives

/// A FIFO queue, indexed from 0 for the oldest element. It grows and shrinks by chunks, so elements never move.
struct ChunkedQueue<Element: Sendable>: Sendable {
  private static var chunkLength: Int { 1_024 }

  private var chunks: [[Element?]] = []
  /// The number of elements that have been dequeued from the first chunk.
  private var head = 0
  private(set) var count = 0

  init() {}

  var isEmpty: Bool { count == 0 }
  var first: Element? { count == 0 ? nil : self[0] }

  /// The element at `position`, counted from the oldest.
  subscript(position: Int) -> Element {
    invariant(position >= 0 && position < count, "position \(position) of \(count)")
    let index = head + position
    guard let element = chunks[index / Self.chunkLength][index % Self.chunkLength] else {
      fatalError("an empty slot inside a queue")
    }
    return element
  }

  mutating func append(_ element: Element) {
    if head + count == chunks.count * Self.chunkLength {
      var chunk: [Element?] = []
      chunk.reserveCapacity(Self.chunkLength)
      chunks.append(chunk)
    }
    chunks[chunks.count - 1].append(element)
    count += 1
  }

  @discardableResult
  mutating func removeFirst() -> Element {
    let element = self[0]
    chunks[0][head] = nil
    head += 1
    count -= 1
    if head == Self.chunkLength {
      chunks.removeFirst()
      head = 0
    }
    return element
  }

  /// Returns the first position whose element does not satisfy `isBefore`. The queue must be partitioned by it.
  func partition(_ isBefore: (Element) -> Bool) -> Int {
    var low = 0
    var high = count
    while low < high {
      let middle = (low + high) / 2
      if isBefore(self[middle]) { low = middle + 1 } else { high = middle }
    }
    return low
  }
}
