internal import NIOCore

/// Has the connections of an event loop that write much, or have much to read, do so one after the other, in turns of about a
/// millisecond. The loop looks at all its sockets before each.
///
/// `@unchecked`: used on the loop only.
final class WriteTurns: @unchecked Sendable {
  private struct Turn {
    let take: () -> Void
  }

  /// Output that is gathered for one write.
  static let writeBytes = 131_072
  /// Bytes that are written in one turn.
  static let turnBytes = 524_288

  private let turns: LoopTurns
  /// Who waits, in order.
  private var waiting = CircularBuffer<Turn>()
  private var isScheduled = false

  init(_ turns: LoopTurns) { self.turns = turns }

  /// What a connection may write without waiting: a turn's bytes, or where others wait for theirs a single write.
  var bytesAtOnce: Int { waiting.isEmpty ? Self.turnBytes : Self.writeBytes }

  /// Calls `take` when those who wait already have had their turns.
  func wait(_ take: @escaping () -> Void) {
    waiting.append(Turn(take: take))
    schedule()
  }

  private func schedule() {
    if isScheduled || waiting.isEmpty { return }
    isScheduled = true
    turns.wait {
      self.waiting.removeFirst().take()
      self.isScheduled = false
      self.schedule()
    }
  }
}
