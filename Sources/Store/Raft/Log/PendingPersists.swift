internal import DequeModule
internal import KeelsonPrimitives

/// The `persist` effects that have not completed, with the messages that are held until they do.
struct PendingPersists: Sendable {
  struct Pending: Sendable {
    var number: PersistNumber
    /// The last entry that is durable once this effect completes.
    var through: LogIndex
    /// The hard state that is durable once this effect completes.
    var hardState: HardState
    /// The memory that the effect's entries use.
    var bytes: Int
    var heldMessages: [Message]
  }

  /// The maximum number of messages that wait for one effect. More are dropped, as a network might.
  private static let heldMessagesMax = 1_024

  private var pending: Deque<Pending> = []
  private var lastNumber = PersistNumber(rawValue: 0)
  /// The memory that the entries of all effects use.
  private(set) var bytes = 0
  /// The number of ticks for which effects have been pending, and none has completed.
  private(set) var waitTicks = 0

  var isEmpty: Bool { pending.isEmpty }

  /// Adds an effect and returns its number.
  mutating func add(
    through: LogIndex, hardState: HardState, bytes: Int, heldMessages: [Message]
  ) -> PersistNumber {
    lastNumber = PersistNumber(rawValue: lastNumber.rawValue + 1)
    self.bytes += bytes
    pending.append(
      Pending(
        number: lastNumber, through: through, hardState: hardState, bytes: bytes,
        heldMessages: heldMessages))
    return lastNumber
  }

  /// Holds messages until the most recently requested log write (`persist` effect) is durable.
  mutating func attach(_ heldMessages: [Message]) {
    let last = pending.count - 1
    for message in heldMessages where pending[last].heldMessages.count < Self.heldMessagesMax {
      pending[last].heldMessages.append(merging: message)
    }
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
    bytes -= first.bytes
    waitTicks = 0
    return pending.removeFirst()
  }

  mutating func tick() {
    if !isEmpty { waitTicks += 1 }
  }
}

extension [Message] {
  /// Appends a message. Of two consecutive acknowledgements to one leader, only the higher one is kept.
  mutating func append(merging message: Message) {
    guard let last, last.to == message.to, last.term == message.term,
      case .appendResponse(.accepted(let earlier)) = last.content,
      case .appendResponse(.accepted(let later)) = message.content
    else { return append(message) }
    if later > earlier {
      self[count - 1] = message
    }
  }
}
