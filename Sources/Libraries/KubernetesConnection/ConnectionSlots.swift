internal import Synchronization

/// Bounds the requests of a client that run at once, and so its connections. Others wait in order.
final class ConnectionSlots: Sendable {
  static let count = 16

  private struct State {
    var free = ConnectionSlots.count
    /// At most one for each task of the caller.
    var waiting: [(ticket: Int, wake: AsyncStream<Void>.Continuation)] = []
    var lastTicket = 0
  }

  private let state = Mutex(State())

  /// Returns false if the deadline passes or the task is cancelled first. Otherwise call `release`.
  func take(until deadline: ContinuousClock.Instant) async -> Bool {
    let (signal, wake) = AsyncStream<Void>.makeStream()
    let ticket: Int? = state.withLock { state in
      guard state.free == 0 else {
        state.free -= 1
        return nil
      }
      state.lastTicket += 1
      state.waiting.append((state.lastTicket, wake))
      return state.lastTicket
    }
    guard let ticket else { return true }

    let timer = Task {
      try await Task.sleep(until: deadline)
      wake.finish()
    }
    for await _ in signal {}
    timer.cancel()
    // `release` has handed over its slot if it has removed the ticket.
    let isServed = state.withLock { state in
      state.waiting.firstIndex { $0.ticket == ticket }.map { state.waiting.remove(at: $0) } == nil
    }
    guard isServed, Task.isCancelled else { return isServed }
    release()
    return false
  }

  func release() {
    let next = state.withLock { state in
      if state.waiting.isEmpty { state.free += 1 }
      return state.waiting.isEmpty ? nil : state.waiting.removeFirst()
    }
    next?.wake.finish()
  }
}
