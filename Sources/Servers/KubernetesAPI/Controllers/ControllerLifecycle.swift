internal import KeelsonMember
internal import Synchronization

/// Orders the start and the stop of the controllers.
///
/// A member may stop just before they start. They must not start then, because they would use a closed store.
final class ControllerLifecycle: Sendable {
  private enum State {
    case idle
    case running(ControllerThread)
    case stopped
  }

  private let state = Mutex(State.idle)

  /// Starts the controller thread. Returns false if `stop` was called before.
  func start(
    _ thread: ControllerThread, onReady: @escaping @Sendable () -> Void
  ) throws(MemberError) -> Bool {
    try state.withLock { (state) throws(MemberError) in
      if case .stopped = state { return false }
      try thread.start(onReady: onReady)
      state = .running(thread)
      return true
    }
  }

  var thread: ControllerThread? {
    state.withLock { if case .running(let thread) = $0 { thread } else { nil } }
  }

  func stop() {
    let thread = state.withLock { state in
      defer { state = .stopped }
      return if case .running(let thread) = state { thread } else { nil as ControllerThread? }
    }
    thread?.stop()
  }
}
