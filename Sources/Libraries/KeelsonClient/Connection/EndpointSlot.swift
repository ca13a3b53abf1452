internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import Synchronization

/// One endpoint and its current connection. Concurrent callers share one dial attempt.
final class EndpointSlot: Sendable {
  /// A draining connection: it accepts no new calls, and lives until its open calls finish.
  private struct Former {
    weak var connection: ClientConnection?
  }

  private struct State {
    var connection: ClientConnection?
    var former: [Former] = []
    var attempt: Task<Result<ClientConnection, KeelsonError>, Never>?
    var failures = 0
    var backoffUntil: ContinuousClock.Instant?
    var isClosed = false
  }

  let address: ServerAddress
  let settings: ClientConfiguration
  private let observer: (any ClientObserver)?
  private let state = Mutex(State())

  init(
    address: ServerAddress, settings: ClientConfiguration, observer: (any ClientObserver)? = nil
  ) {
    self.address = address
    self.settings = settings
    self.observer = observer
  }

  /// The connection that accepts new calls, if there is one.
  var openConnection: ClientConnection? {
    state.withLock { $0.connection }.flatMap { $0.isOpen && $0.hasRoom ? $0 : nil }
  }

  /// The end of this endpoint's backoff; nil if it has none.
  var backoffUntil: ContinuousClock.Instant? { state.withLock { $0.backoffUntil } }

  /// Returns the open connection, or dials a new one.
  /// - Throws: `connectionFailed` if dialing fails; `deadlineExceeded` if it is still in progress at the deadline.
  func connect(within deadline: Deadline) async throws(KeelsonError) -> ClientConnection {
    if let connection = openConnection { return connection }
    let attempt = state.withLock { state -> Task<Result<ClientConnection, KeelsonError>, Never> in
      if let attempt = state.attempt { return attempt }
      let attempt = Task { await self.dial() }
      state.attempt = attempt
      return attempt
    }
    return try await deadline.outcome(
      of: attempt,
      late: KeelsonError(
        .deadlineExceeded, "the deadline passed while connecting to \(address.text)",
        outcome: .notApplied))
  }

  /// Records a failure that is attributable to this endpoint, and starts or extends its backoff.
  func reportFailure() {
    state.withLock { Self.noteFailure(&$0) }
  }

  /// Records a successful call, which resets the backoff.
  func reportSuccess() {
    state.withLock {
      $0.failures = 0
      $0.backoffUntil = nil
    }
  }

  /// Closes the connections; later attempts fail.
  func close() async {
    let (connections, attempt) = state.withLock { state in
      state.isClosed = true
      return ([state.connection] + state.former.map(\.connection), state.attempt)
    }
    for connection in connections { await connection?.close() }
    attempt?.cancel()
  }

  private func dial() async -> Result<ClientConnection, KeelsonError> {
    let outcome: Result<ClientConnection, KeelsonError>
    do throws(TransportError) {
      outcome = .success(
        try await ClientConnection.connect(to: address.endpoint, configuration: settings))
    } catch {
      outcome = .failure(KeelsonError(error, endpoint: address.text))
    }
    let isUnwanted = state.withLock { state in
      state.attempt = nil
      switch outcome {
      case .success(let connection):
        state.former = state.former.filter { $0.connection != nil }
        if let old = state.connection { state.former.append(Former(connection: old)) }
        state.connection = connection
        state.failures = 0
        state.backoffUntil = nil
      case .failure: Self.noteFailure(&state)
      }
      return state.isClosed
    }
    if isUnwanted {
      if case .success(let connection) = outcome { await connection.close() }
      return .failure(.clientClosed)
    }
    switch outcome {
    case .success: observer?.note(.connected(endpoint: address.text))
    case .failure(let error):
      observer?.note(.failed(endpoint: address.text, reason: error.message))
    }
    return outcome
  }

  private static let backoff = Backoff(from: .milliseconds(50), to: .seconds(3), hasJitter: true)

  private static func noteFailure(_ state: inout State) {
    state.backoffUntil = .now + backoff.delay(state.failures)
    state.failures += 1
  }
}
