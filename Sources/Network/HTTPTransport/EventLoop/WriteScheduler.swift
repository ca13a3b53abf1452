internal import NIOCore

/// Schedules an event loop's busy connections round-robin, in time slices of about a millisecond. The loop polls its
/// sockets before each slice.
///
/// `@unchecked Sendable`: confined to the event loop.
package final class WriteScheduler: @unchecked Sendable {
  private struct Slice {
    let run: () -> Void
  }

  /// The size of one socket write.
  package static let writeBytes = 131_072
  /// The number of bytes written in one time slice.
  package static let sliceBytes = 524_288

  private let slicer: TimeSlicer
  private var waiting = CircularBuffer<Slice>()
  private var isScheduled = false

  package init(_ slicer: TimeSlicer) { self.slicer = slicer }

  /// The number of bytes that a connection may write before yielding: `sliceBytes`, or one write if others are queued.
  package var bytesAtOnce: Int { waiting.isEmpty ? Self.sliceBytes : Self.writeBytes }

  /// Queues `run` behind the other connections that wait for the event loop.
  package func wait(_ run: @escaping () -> Void) {
    slicer.eventLoop?.assertInEventLoop()
    waiting.append(Slice(run: run))
    schedule()
  }

  private func schedule() {
    if isScheduled || waiting.isEmpty { return }
    isScheduled = true
    slicer.wait {
      self.waiting.removeFirst().run()
      self.isScheduled = false
      self.schedule()
    }
  }
}
