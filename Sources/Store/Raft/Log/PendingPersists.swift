internal import KeelsonPrimitives

/// The `persist` effects that have not completed, with the messages that are held until they do.
struct PendingPersists: Sendable {
  struct Pending: Sendable {
    var number: PersistNumber
    /// The last entry that is durable once this effect completes.
    var through: LogIndex
    var heldMessages: [Message]
  }

  private var pending: [Pending] = []
  private var lastNumber = PersistNumber(rawValue: 0)

  var isEmpty: Bool { pending.isEmpty }

  /// Adds an effect and returns its number.
  mutating func add(through: LogIndex, heldMessages: [Message]) -> PersistNumber {
    lastNumber = PersistNumber(rawValue: lastNumber.rawValue + 1)
    pending.append(Pending(number: lastNumber, through: through, heldMessages: heldMessages))
    return lastNumber
  }

  /// Holds messages until the most recently requested log write (`persist` effect) is durable.
  mutating func attach(_ heldMessages: [Message]) {
    pending[pending.count - 1].heldMessages.append(contentsOf: heldMessages)
  }

  /// Accounts for a truncation: earlier effects must not mark the replacement entries from `index` on as durable.
  mutating func truncate(from index: LogIndex) {
    for slot in pending.indices {
      pending[slot].through = min(pending[slot].through, LogIndex(index.rawValue - 1))
    }
  }

  /// Removes and returns the oldest effect, if its number is at most `number`.
  mutating func next(through number: PersistNumber) -> Pending? {
    guard let first = pending.first, first.number <= number else { return nil }
    invariant(number <= lastNumber, "persist \(number.rawValue) was never requested")
    return pending.removeFirst()
  }
}
