package import NIOCore

/// The connection timers of one event loop, nearly all of which are cancelled before they fire.
///
/// SwiftNIO cancels a timer in linear time, so with thousands of connections a burst of closes would stall the loop. A
/// timer is therefore passed to SwiftNIO only for its last second, and is cheap to cancel until then.
///
/// `@unchecked Sendable`: confined to the event loop.
package final class ConnectionTimers: @unchecked Sendable {
  /// `@unchecked Sendable`: confined to the event loop.
  package final class Timer: @unchecked Sendable {
    fileprivate let deadline: NIODeadline
    /// The timer's action. It is released when the timer fires or is cancelled, because it usually retains its owner.
    fileprivate var body: (() -> Void)?
    fileprivate var scheduled: Scheduled<Void>?

    fileprivate init(_ deadline: NIODeadline, _ body: @escaping () -> Void) {
      self.deadline = deadline
      self.body = body
    }
  }

  /// The interval between scans, and the remaining time at which a timer moves to SwiftNIO.
  private static let interval = TimeAmount.seconds(1)

  private let eventLoop: (any EventLoop)?
  private let now: () -> NIODeadline
  /// The timers that have not been passed to SwiftNIO yet.
  private var far: [ObjectIdentifier: Timer] = [:]
  private var isCheckScheduled = false

  /// Without an event loop, timers never fire.
  package init(_ eventLoop: (any EventLoop)?, now: @escaping () -> NIODeadline = { .now() }) {
    self.eventLoop = eventLoop
    self.now = now
  }

  package func set(for deadline: NIODeadline, _ body: @escaping () -> Void) -> Timer {
    eventLoop?.assertInEventLoop()
    let timer = Timer(deadline, body)
    if deadline <= now() + Self.interval {
      schedule(timer)
    } else {
      far[ObjectIdentifier(timer)] = timer
      if !isCheckScheduled { scheduleScan() }
    }
    return timer
  }

  /// Cancels a timer. Does nothing if it has already fired.
  package func cancel(_ timer: Timer?) {
    guard let timer else { return }
    if timer.body.take() == nil { return }
    timer.scheduled?.cancel()
    far[ObjectIdentifier(timer)] = nil
  }

  private func schedule(_ timer: Timer) {
    timer.scheduled = eventLoop?.scheduleTask(deadline: timer.deadline) { timer.body.take()?() }
  }

  private func scheduleScan() {
    isCheckScheduled = true
    eventLoop?.scheduleTask(in: Self.interval) {
      self.isCheckScheduled = false
      let end = self.now() + Self.interval
      let near = self.far.filter { $0.value.deadline <= end }
      for (name, timer) in near {
        self.far[name] = nil
        self.schedule(timer)
      }
      if !self.far.isEmpty { self.scheduleScan() }
    }
  }
}
