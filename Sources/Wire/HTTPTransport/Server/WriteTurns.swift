internal import NIOCore

/// Gives the connections of an event loop that have much to write or read time slices of about a millisecond, in
/// round-robin order. The loop polls its sockets before each slice.
///
/// `@unchecked Sendable`: confined to the event loop.
final class WriteTurns: @unchecked Sendable {
  private struct Turn {
    let take: () -> Void
  }

  /// The size of one socket write.
  static let writeBytes = 131_072
  /// The bytes written in one time slice.
  static let turnBytes = 524_288

  private let turns: LoopTurns
  private var waiting = CircularBuffer<Turn>()
  private var isScheduled = false

  init(_ turns: LoopTurns) { self.turns = turns }

  /// The bytes that a connection may write without waiting: a whole slice, or a single write if others are queued.
  var bytesAtOnce: Int { waiting.isEmpty ? Self.turnBytes : Self.writeBytes }

  /// Queues `take` for a time slice.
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
