package import KeelsonAPIMachinery
internal import KeelsonPrimitives
internal import Synchronization

/// Tracks the open watches and streamed lists, so that they can be ended when the member stops or is cut off.
package final class OpenStreams: Sendable {
  package typealias Token = UInt64

  private struct Stream: Sendable {
    var end: @Sendable () -> Void
    var onRecheck: (@Sendable () -> Void)?
  }

  private struct State {
    var open: [Token: Stream] = [:]
    var last: Token = 0
    var isClosed = false
    var watchRefusal: APIError?
  }

  private let state = Mutex(State())

  package init() {}

  /// Whether the server is shutting down.
  package var isClosed: Bool { state.withLock { $0.isClosed } }

  package var count: Int { state.withLock { $0.open.count } }

  /// Registers a stream. Both closures may be called on any thread.
  /// - Parameter onRecheck: ends the stream if its client is no longer authorized. Nil for a short-lived stream.
  /// - Throws: if the server is shutting down, refuses watches, or has too many streams.
  package func add(
    _ end: @escaping @Sendable () -> Void, onRecheck: (@Sendable () -> Void)? = nil
  ) throws(APIError) -> Token {
    try state.withLock { (state) throws(APIError) in
      if state.isClosed { throw .stopping }
      if onRecheck != nil, let refusal = state.watchRefusal { throw refusal }
      if state.open.count >= KubernetesLimits.openObjectStreams { throw .tooManyRequests }
      state.last += 1
      state.open[state.last] = Stream(end: end, onRecheck: onRecheck)
      return state.last
    }
  }

  package func remove(_ token: Token) {
    // Release the stream's closures outside the lock.
    _ = state.withLock { $0.open.removeValue(forKey: token) }
  }

  /// Makes all watches recheck their clients' credentials and permissions.
  package func recheckAll() {
    for stream in state.withLock({ Array($0.open.values) }) { stream.onRecheck?() }
  }

  /// Sets the error with which new watches are rejected; nil accepts them again.
  package func refuseWatches(with error: APIError?) { state.withLock { $0.watchRefusal = error } }

  package func endWatches() {
    for stream in state.withLock({ Array($0.open.values) }) where stream.onRecheck != nil {
      stream.end()
    }
  }

  /// Ends all streams, and rejects new ones.
  package func endAll() {
    let open = state.withLock { state in
      state.isClosed = true
      defer { state.open = [:] }
      return Array(state.open.values)
    }
    for stream in open { stream.end() }
  }
}
