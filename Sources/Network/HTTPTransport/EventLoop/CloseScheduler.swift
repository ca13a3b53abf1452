internal import NIOCore

/// Closes an event loop's disconnected connections in small batches.
///
/// Closing one costs as much as several requests, and thousands of clients may disconnect at once, so the loop polls
/// its sockets between batches. The number of open connections bounds the queue.
///
/// `@unchecked Sendable`: confined to the event loop.
package final class CloseScheduler: @unchecked Sendable {
  private struct Closing {
    let run: () -> Void
  }

  /// The number of connections closed in one time slice, which takes about half a millisecond.
  static let closesPerSlice = 16

  private let slicer: TimeSlicer
  private var waiting = CircularBuffer<Closing>()
  private var isScheduled = false

  package init(_ slicer: TimeSlicer) { self.slicer = slicer }

  /// Queues `close`, to run after the currently ready sockets and all earlier entries.
  package func wait(_ close: @escaping () -> Void) {
    slicer.eventLoop?.assertInEventLoop()
    waiting.append(Closing(run: close))
    if isScheduled { return }
    isScheduled = true
    slicer.eventLoop?.execute { self.take() }
  }

  private func take() {
    for _ in 0..<min(waiting.count, Self.closesPerSlice) { waiting.removeFirst().run() }
    isScheduled = !waiting.isEmpty
    if isScheduled { slicer.wait { self.take() } }
  }
}
