internal import APIMachinery
internal import Primitives
internal import Synchronization

/// Answers that go on until somebody ends them, and long lists, which nobody can finish without the store: a server that
/// stops ends them all.
final class OpenStreams: Sendable {
  /// Names one answer.
  typealias Token = UInt64

  private struct Stream: Sendable {
    var end: @Sendable () -> Void
    var onRecheck: (@Sendable () -> Void)?
  }

  private struct State {
    var open: [Token: Stream] = [:]
    var last: Token = 0
    var isClosed = false
  }

  private let state = Mutex(State())

  /// Whether none may begin any more.
  var isClosed: Bool { state.withLock { $0.isClosed } }

  /// How many are open.
  var count: Int { state.withLock { $0.open.count } }

  /// Adds an answer.
  /// - Parameter end: ends it; called on any thread.
  /// - Parameter onRecheck: has it end if its client may have no more of it; called on any thread. Nil: it ends soon anyway.
  /// - Throws: if the server stops, or has too many.
  func add(
    _ end: @escaping @Sendable () -> Void, onRecheck: (@Sendable () -> Void)? = nil
  ) throws(APIError) -> Token {
    try state.withLock { (state) throws(APIError) in
      if state.isClosed { throw .stopping }
      if state.open.count >= KubernetesLimits.openObjectStreams { throw .tooManyRequests }
      state.last += 1
      state.open[state.last] = Stream(end: end, onRecheck: onRecheck)
      return state.last
    }
  }

  /// Forgets an answer that has ended.
  func remove(_ token: Token) {
    // Whatever it holds is let go of without the lock.
    _ = state.withLock { $0.open.removeValue(forKey: token) }
  }

  /// Has all look whether their clients may have more of them.
  func recheckAll() {
    for stream in state.withLock({ Array($0.open.values) }) { stream.onRecheck?() }
  }

  /// Ends all, and lets none begin.
  func endAll() {
    let open = state.withLock { state in
      state.isClosed = true
      defer { state.open = [:] }
      return Array(state.open.values)
    }
    for stream in open { stream.end() }
  }
}
