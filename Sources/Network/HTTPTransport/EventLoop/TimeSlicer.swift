package import NIOCore

/// Runs the time slices of all long-running work on an event loop one at a time, and lets the loop poll its sockets
/// before each.
///
/// The loop runs all due tasks before it polls. With one timer for each kind of work, one would always become due
/// during another's slice and starve the sockets, so all share a single timer.
///
/// `@unchecked Sendable`: confined to the event loop.
package final class TimeSlicer: @unchecked Sendable {
  private struct Slice {
    let run: () -> Void
  }

  /// The event loop. If it is nil, no time slice ever runs.
  package let eventLoop: (any EventLoop)?
  /// A FIFO queue with at most one entry for each kind of work.
  private var waiting = CircularBuffer<Slice>()
  private var isScheduled = false
  /// Longer than the loop takes to check for more tasks.
  private let delay: TimeAmount

  package init(_ eventLoop: (any EventLoop)?, delay: TimeAmount = .microseconds(20)) {
    self.eventLoop = eventLoop
    self.delay = delay
  }

  /// Calls `run` after the slices that are already queued, and after a poll of the sockets.
  package func wait(_ run: @escaping () -> Void) {
    eventLoop?.assertInEventLoop()
    waiting.append(Slice(run: run))
    schedule()
  }

  private func schedule() {
    guard let eventLoop, !isScheduled, !waiting.isEmpty else { return }
    isScheduled = true
    // The slice must not be due yet when the loop checks for more tasks. SwiftNIO runs a batch of tasks and only then
    // releases their captures, such as a closed connection, which takes time. So the delay starts two batches later.
    eventLoop.execute {
      eventLoop.execute { eventLoop.scheduleTask(in: self.delay) { self.run() } }
    }
  }

  private func run() {
    waiting.removeFirst().run()
    // Schedule only now, so that the delay counts from the end of this slice.
    isScheduled = false
    schedule()
  }
}
