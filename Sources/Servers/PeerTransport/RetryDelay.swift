internal import Synchronization

/// The delay between reconnect attempts, which can be cut short when the peer is known to be up.
///
/// That happens at most once per maximum backoff. Otherwise two members whose connections keep failing would trigger
/// each other's reconnects in a tight loop.
final class RetryDelay: Sendable {
  private struct State {
    var sleeper: Task<Void, any Error>?
    var lastEnd: ContinuousClock.Instant?
  }

  private let state = Mutex(State())

  /// Sleeps, and returns whether `end` or cancellation has cut the delay short.
  func sleep(for time: Duration) async -> Bool {
    let sleeper = Task { try await Task.sleep(for: time) }
    state.withLock { $0.sleeper = sleeper }
    let result = await withTaskCancellationHandler {
      await sleeper.result
    } onCancel: {
      sleeper.cancel()
    }
    state.withLock { $0.sleeper = nil }
    return (try? result.get()) == nil
  }

  /// Ends the current delay, if any.
  func end() {
    let now = ContinuousClock.Instant.now
    state.withLock { state in
      guard let sleeper = state.sleeper else { return }
      if let last = state.lastEnd, last.duration(to: now) < PeerTimes.maxBackoff { return }
      state.lastEnd = now
      sleeper.cancel()
    }
  }
}
