internal import KeelsonHTTPTransport
internal import NIOCore
internal import Synchronization

/// Runs a health check that may hang, with a deadline, for any number of HTTP requests.
///
/// Probes are unauthenticated, so they must not fill the queues that clients need. At most one check is in flight, and
/// requests that arrive meanwhile share its result. While it is overdue, they fail immediately.
public final class SharedHealthCheck: Sendable {
  /// Receives the reason for a failure, or nil if the check has passed.
  public typealias Completion = @Sendable (_ failure: String?) -> Void

  private struct State {
    /// The deadline of the check in flight.
    var deadline: NIODeadline?
    var waiters: [Completion] = []
    var lastFailure: String? = SharedHealthCheck.overdue
  }

  private enum Step {
    case start, wait
    case complete(failure: String?)
  }

  private static let overdue = "context deadline exceeded"

  private let timeout: TimeAmount
  private let check: @Sendable (@escaping Completion) -> Void
  private let state = Mutex(State())

  /// - Parameter check: must not block, and calls its argument at most once, on any thread.
  public init(timeout: Duration, _ check: @escaping @Sendable (@escaping Completion) -> Void) {
    self.timeout = TimeAmount(timeout)
    self.check = check
  }

  /// Calls `completion` once, within the timeout. Call it on the responder's event loop, where `completion` also runs.
  public func run(for responder: HTTPResponder, completion: @escaping Completion) {
    let now = NIODeadline.now()
    let step = state.withLock { state -> Step in
      let deadline = state.deadline ?? now + timeout
      if deadline <= now { return .complete(failure: Self.overdue) }
      // With too many waiters, reuse the last result, or a flood of probes could make a healthy server look down.
      if state.waiters.count >= TransportLimits.waitingProbes {
        return .complete(failure: state.lastFailure)
      }
      // Each request has its own timer, because another request's event loop may be blocked by the same disk.
      let timer = responder.mailbox.eventLoop?.scheduleTask(deadline: deadline) {
        self.expire(deadline)
      }
      state.waiters.append { failure in
        responder.execute {
          timer?.cancel()
          completion(failure)
        }
      }
      defer { state.deadline = deadline }
      return state.deadline == nil ? .start : .wait
    }
    switch step {
    case .start: check { self.finish($0) }
    case .wait: break
    case .complete(let failure): completion(failure)
    }
  }

  private func finish(_ failure: String?) {
    let waiters = state.withLock { state in
      defer { state = State(lastFailure: failure) }
      return state.waiters
    }
    for waiter in waiters { waiter(failure) }
  }

  private func expire(_ deadline: NIODeadline) {
    let waiters = state.withLock { state -> [Completion] in
      guard state.deadline == deadline else { return [] }
      defer { state = State(deadline: deadline) }
      return state.waiters
    }
    for waiter in waiters { waiter(Self.overdue) }
  }
}
