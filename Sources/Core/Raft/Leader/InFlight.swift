internal import Primitives

/// A sliding window of unacknowledged batches of entries and their sizes, for flow control.
///
/// Cost: amortized O(1). Memory is kept for reuse.
struct InFlight: Sendable {
  private struct Batch: Sendable {
    var last: LogIndex
    var bytes: Int
  }

  private var batches: [Batch] = []
  private var head = 0
  /// The total size of the batches.
  private(set) var bytes = 0

  var count: Int { batches.count - head }

  /// Adds a batch that ends at `last`.
  mutating func add(through last: LogIndex, bytes: Int) {
    batches.append(Batch(last: last, bytes: bytes))
    self.bytes += bytes
  }

  /// Removes the batches that end at or before `index`.
  mutating func remove(through index: LogIndex) {
    while head < batches.count, batches[head].last <= index { removeFirst() }
  }

  mutating func removeFirst() {
    guard head < batches.count else { return }
    bytes -= batches[head].bytes
    head += 1
    if head == batches.count {
      batches.removeAll(keepingCapacity: true)
      head = 0
    } else if head >= 64, head * 2 >= batches.count {
      batches.removeFirst(head)
      head = 0
    }
  }

  mutating func removeAll() {
    batches.removeAll(keepingCapacity: true)
    head = 0
    bytes = 0
  }
}
