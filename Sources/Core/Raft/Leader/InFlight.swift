internal import Primitives

/// A sliding window of unacknowledged batches of entries and their sizes, for flow control.
///
/// Cost: amortized O(1). Memory is kept for reuse.
struct InFlight: Sendable {
  private struct Portion: Sendable {
    var last: LogIndex
    var bytes: Int
  }

  private var portions: [Portion] = []
  private var head = 0
  /// The total size of the batches.
  private(set) var bytes = 0

  var count: Int { portions.count - head }

  /// Adds a batch that ends at `last`.
  mutating func add(through last: LogIndex, bytes: Int) {
    portions.append(Portion(last: last, bytes: bytes))
    self.bytes += bytes
  }

  /// Removes the batches that end at or before `index`.
  mutating func remove(through index: LogIndex) {
    while head < portions.count, portions[head].last <= index { removeFirst() }
  }

  mutating func removeFirst() {
    guard head < portions.count else { return }
    bytes -= portions[head].bytes
    head += 1
    if head == portions.count {
      portions.removeAll(keepingCapacity: true)
      head = 0
    } else if head >= 64, head * 2 >= portions.count {
      portions.removeFirst(head)
      head = 0
    }
  }

  mutating func removeAll() {
    portions.removeAll(keepingCapacity: true)
    head = 0
    bytes = 0
  }
}
