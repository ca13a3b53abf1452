internal import Synchronization

/// Tells a peer whose process has ended from one with a bad link (ADR 55). Thread-safe.
///
/// The kernel closes a dead process's connections in both directions, and refuses new ones. A link
/// that resets connections accepts the next one, and a peer behind a closed port goes on sending.
final class PeerPresence: Sendable {
  enum Observation {
    case frameArrived
    case incomingStreamEnded
    case connected
    case connectionFailed
  }

  private struct State {
    /// Whether a frame has arrived since a stream last ended. Open streams are not counted,
    /// because one that a partition has broken may never end.
    var isSending = false
    var acceptsConnections = true
  }

  private let state = Mutex(State())

  /// Records an observation, and returns whether the peer seems to be down.
  @discardableResult
  func note(_ observation: Observation) -> Bool {
    state.withLock { state in
      switch observation {
      case .frameArrived: state.isSending = true
      case .incomingStreamEnded: state.isSending = false
      case .connected: state.acceptsConnections = true
      case .connectionFailed: state.acceptsConnections = false
      }
      return !state.isSending && !state.acceptsConnections
    }
  }
}
