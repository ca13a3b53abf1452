internal import NIOCore

/// Closes the connections of an event loop whose clients have gone, some at a time.
///
/// To close one takes as long as to answer several requests, and thousands of clients may go at the same moment. So the loop
/// looks at its other sockets in between. What waits here is bounded by the connections that are open.
///
/// `@unchecked`: used on the loop only.
final class ClosingTurns: @unchecked Sendable {
  private struct Closing {
    let run: () -> Void
  }

  /// Connections that are closed in one turn: about half a millisecond.
  static let closingsAtOnce = 16

  private let turns: LoopTurns
  /// What waits, in order.
  private var waiting = CircularBuffer<Closing>()
  private var isScheduled = false

  init(_ turns: LoopTurns) { self.turns = turns }

  /// Calls `close` once the loop has looked at the sockets that are ready now, and when those that wait already have had
  /// their turns.
  func wait(_ close: @escaping () -> Void) {
    waiting.append(Closing(run: close))
    if isScheduled { return }
    isScheduled = true
    turns.eventLoop?.execute { self.take() }
  }

  private func take() {
    for _ in 0..<min(waiting.count, Self.closingsAtOnce) { waiting.removeFirst().run() }
    isScheduled = !waiting.isEmpty
    if isScheduled { turns.wait { self.take() } }
  }
}
