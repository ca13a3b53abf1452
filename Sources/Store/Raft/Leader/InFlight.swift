internal import DequeModule
internal import KeelsonPrimitives

/// A sliding window of unacknowledged batches of entries and their sizes, for flow control.
///
/// Cost: amortized O(1). Memory is kept for reuse.
struct InFlight: Sendable {
  private struct Batch: Sendable {
    var last: LogIndex
    var bytes: Int
  }

  private var batches: Deque<Batch> = []
  /// The total size of the unacknowledged batches.
  private(set) var bytes = 0

  var count: Int { batches.count }

  /// Adds a batch that ends at `last`.
  mutating func add(through last: LogIndex, bytes: Int) {
    batches.append(Batch(last: last, bytes: bytes))
    self.bytes += bytes
  }

  /// Removes the batches that end at or before `index`.
  mutating func remove(through index: LogIndex) {
    while let first = batches.first, first.last <= index { removeFirst() }
  }

  mutating func removeFirst() {
    bytes -= batches.popFirst()?.bytes ?? 0
  }

  mutating func removeAll() {
    batches.removeAll(keepingCapacity: true)
    bytes = 0
  }
}
