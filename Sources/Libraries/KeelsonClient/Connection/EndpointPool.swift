internal import KeelsonHTTPTransport
internal import Synchronization

/// The endpoints of a client. It sticks to one while that works, and fails over round-robin.
final class EndpointPool: Sendable {
  private struct State {
    var preferred = 0
    var isClosed = false
  }

  private let slots: [EndpointSlot]
  private let waitsForConnection: Bool
  private let dialTimeout: Duration
  private let state = Mutex(State())

  init(_ configuration: Configuration) throws(KeelsonError) {
    guard !configuration.endpoints.isEmpty else {
      throw KeelsonError(.invalidConfiguration, "no endpoint is given")
    }
    var slots: [EndpointSlot] = []
    for text in configuration.endpoints {
      let address = try ServerAddress(text)
      slots.append(
        EndpointSlot(
          address: address, settings: Self.settings(configuration, for: address),
          observer: configuration.observer))
    }
    self.slots = slots
    waitsForConnection = configuration.waitsForConnection
    dialTimeout = configuration.dialTimeout
  }

  var first: EndpointSlot { slots[0] }
  var count: Int { slots.count }

  private static func settings(
    _ configuration: Configuration, for address: ServerAddress
  ) -> ClientConfiguration {
    var settings = ClientConfiguration()
    if address.isEncrypted ?? (configuration.tls != nil && configuration.encryptsWithoutScheme) {
      let tls = configuration.tls ?? Configuration.TLS()
      settings.tls = .client(
        authorityFile: tls.authorityFile, certificateFile: tls.certificateFile,
        privateKeyFile: tls.keyFile, serverName: tls.serverName,
        verification: tls.skipsVerification ? .none : .require)
    }
    settings.connectSeconds = configuration.dialTimeout.inSeconds
    settings.maxMessageBytes = configuration.maxResponseBytes
    settings.keepaliveIntervalSeconds = configuration.keepaliveInterval?.inSeconds
    settings.keepaliveTimeoutSeconds = configuration.keepaliveTimeout.inSeconds
    // Disabling keepalive also disables the pings that probe a silent server.
    settings.probesSilentServers = configuration.keepaliveInterval != nil
    settings.userAgent = "keelson-client"
    return settings
  }

  /// Returns an open connection and its endpoint.
  ///
  /// If there is none, tries the endpoints starting at the preferred one, with those in backoff last. Each gets a share
  /// of the time, so a hung endpoint cannot use it all. If all fail, repeats until the deadline, unless
  /// `waitsForConnection` is off.
  /// - Throws: `connectionFailed`, `deadlineExceeded` or `cancelled`. No request was sent.
  func connection(
    within deadline: Deadline
  ) async throws(KeelsonError) -> (connection: ClientConnection, slot: EndpointSlot) {
    var failures: [Int: KeelsonError] = [:]
    while true {
      let (preferred, isClosed) = state.withLock { ($0.preferred, $0.isClosed) }
      if isClosed { throw .clientClosed }
      let slot = slots[preferred]
      if slot.backoffUntil == nil, let connection = slot.openConnection {
        return (connection, slot)
      }

      var late: KeelsonError?
      let candidates = candidates(from: preferred).filter { index in
        waitsForConnection || failures[index] == nil
      }
      for (place, index) in candidates.enumerated() {
        do throws(KeelsonError) {
          let connection = try await slots[index].connect(
            within: deadline.share(of: candidates.count - place, longest: dialTimeout))
          state.withLock { $0.preferred = index }
          return (connection, slots[index])
        } catch {
          switch error.code {
          case .connectionFailed: failures[index] = error
          // The dial continues in the background, and is checked again in the next pass over the endpoints.
          case .deadlineExceeded: late = error
          default: throw error
          }
        }
      }
      if deadline.hasPassed || (late == nil && !waitsForConnection) {
        if failures.isEmpty, let late { throw late }
        throw merged(failures)
      }
      if late != nil { continue }
      let wakeUp = slots.compactMap(\.backoffUntil).min() ?? .now
      try await deadline.sleep(max(.milliseconds(10), wakeUp - .now))
    }
  }

  /// Returns whether a retry, possibly on another endpoint, may succeed.
  func isTransient(_ error: KeelsonError) -> Bool {
    if error.code == .unavailable || error.code == .connectionFailed { return true }
    // As in etcd's client, a call does not wait for the promotion of its only endpoint.
    return error.message == KeelsonError.learnerRefusal ? count > 1 : error.isRefusal
  }

  /// Fails over from an endpoint on which a call failed.
  func reportFailure(of slot: EndpointSlot) {
    slot.reportFailure()
    state.withLock { state in
      if slots[state.preferred] === slot { state.preferred = (state.preferred + 1) % slots.count }
    }
  }

  func close() async {
    state.withLock { $0.isClosed = true }
    for slot in slots { await slot.close() }
  }

  /// Returns the endpoints in the order to try them. Those in backoff come last, ordered by the end of their backoff.
  private func candidates(from preferred: Int) -> [Int] {
    let now = ContinuousClock.now
    let ring = slots.indices.map { (preferred + $0) % slots.count }
    let rests = ring.map { slots[$0].backoffUntil.flatMap { $0 > now ? $0 : nil } }
    let ready = zip(ring, rests).filter { $0.1 == nil }.map(\.0)
    let resting = zip(ring, rests).compactMap { index, until in until.map { (index, $0) } }
      .sorted { $0.1 < $1.1 }.map(\.0)
    return ready + resting
  }

  private func merged(_ failures: [Int: KeelsonError]) -> KeelsonError {
    let texts = slots.indices.compactMap { failures[$0]?.message }
    var error = KeelsonError(
      .connectionFailed, "cannot connect to " + texts.joined(separator: "; "))
    for failure in failures.values {
      error.connectionErrors.merge(failure.connectionErrors) { first, _ in first }
    }
    return error
  }
}
