internal import NIOCore

/// Runs the turns of all kinds of long work on an event loop one after the other, and has the loop look at its sockets before
/// each.
///
/// A loop runs all tasks that are due before it looks at them. With a timer for each kind of work, one would become due during
/// the turn of the other, for as long as both have work. So there is one timer.
///
/// `@unchecked`: used on the loop only.
final class LoopTurns: @unchecked Sendable {
  private struct Turn {
    let take: () -> Void
  }

  /// The loop; without one no turn comes.
  let eventLoop: (any EventLoop)?
  /// In order; at most one for each kind of work.
  private var waiting = CircularBuffer<Turn>()
  private var isScheduled = false

  init(_ eventLoop: (any EventLoop)?) { self.eventLoop = eventLoop }

  /// Calls `take` after the turns that wait already, and after a look at the sockets.
  func wait(_ take: @escaping () -> Void) {
    waiting.append(Turn(take: take))
    schedule()
  }

  private func schedule() {
    guard let eventLoop, !isScheduled, !waiting.isEmpty else { return }
    isScheduled = true
    // The turn must not be due yet when the loop asks for more tasks. swift-nio takes all tasks that wait, runs them, and only
    // then frees what they held: a connection that was closed, for example. So the pause begins in the batch after the next.
    eventLoop.execute {
      eventLoop.execute { eventLoop.scheduleTask(in: .microseconds(20)) { self.take() } }
    }
  }

  private func take() {
    waiting.removeFirst().take()
    // Only now: the time before the next turn begins when this one has ended.
    isScheduled = false
    schedule()
  }
}
