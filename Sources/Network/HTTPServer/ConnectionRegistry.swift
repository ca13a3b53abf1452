package import KeelsonHTTPTransport
internal import Synchronization

/// The open connections of a server, and whether it wants clients.
final class ConnectionRegistry: Sendable {
  private enum Reception {
    case open
    /// Clients are sent away, but those that ask this server in particular are served.
    case sendingAway
    case shuttingDown
  }

  private struct State {
    var connections: [ObjectIdentifier: any ServerConnection] = [:]
    var reception = Reception.open
  }

  private let state = Mutex(State())

  var count: Int { state.withLock { $0.connections.count } }

  var isSendingAway: Bool { state.withLock { $0.reception == .sendingAway } }

  /// Adds a connection. Returns false if the server is shutting down, in which case the caller must close the
  /// connection.
  func add(_ connection: any ServerConnection) -> Bool {
    state.withLock { state in
      state.connections[ObjectIdentifier(connection)] = connection
      return state.reception != .shuttingDown
    }
  }

  func remove(_ connection: any ServerConnection) {
    _ = state.withLock { $0.connections.removeValue(forKey: ObjectIdentifier(connection)) }
  }

  func sendAway() {
    for connection in change(to: .sendingAway) { connection.sendAway() }
  }

  func takeBack() {
    for connection in change(to: .open) { connection.takeBack() }
  }

  func shutdown() {
    for connection in change(to: .shuttingDown) { connection.beginShutdown() }
  }

  /// Returns the connections that must learn of the change. A shutdown is final.
  private func change(to reception: Reception) -> [any ServerConnection] {
    state.withLock { state in
      guard state.reception != reception, state.reception != .shuttingDown else { return [] }
      state.reception = reception
      return Array(state.connections.values)
    }
  }

  func endStalledRequests() {
    for connection in state.withLock({ Array($0.connections.values) }) {
      connection.endStalledRequests()
    }
  }

  func closeAll() {
    for connection in state.withLock({ Array($0.connections.values) }) { connection.closeNow() }
  }
}

/// The server's handle on one connection. Thread-safe.
protocol ServerConnection: AnyObject, Sendable {
  /// Asks the client to use another connection for its further requests.
  func sendAway()
  /// Lets a client in that has connected while clients were sent away.
  func takeBack()
  /// Closes the connection once its open calls have ended.
  func beginShutdown()
  /// Rejects requests whose upload has stalled.
  func endStalledRequests()
  func closeNow()
}

extension ServerConnection {
  // Only HTTP/2 can ask a client to leave between requests. Closing an idle connection could fail a request in transit.
  func sendAway() {}
  func takeBack() {}
}

extension CallStatus {
  /// Ends a call that had no effect, or a stream that can be resumed, so that the client repeats it at another server.
  ///
  /// etcd's Go client repeats a write only after this text, which it knows from old versions of grpc-go.
  package static let sentAway = CallStatus(.unavailable, "there is no connection available")
}
