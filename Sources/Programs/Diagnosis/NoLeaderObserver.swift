package import KeelsonClient
package import KeelsonCommandRuntime
internal import KeelsonDocuments
internal import Synchronization

/// Detects calls that hang because the cluster has no leader, and reports this on standard error and in the call's
/// error.
package final class NoLeaderObserver: ClientObserver {
  private struct Calls {
    var waiting = 0
    /// The number of completed calls.
    var ended: UInt64 = 0
    /// Whether the monitoring task is running.
    var isWatched = false
    /// The diagnosis of why calls hang, if any.
    var reason: String?
  }

  private let connector: any ClusterConnector
  private let calls = Mutex(Calls())

  /// The initial delay before probing the members.
  private static let delay = Duration.milliseconds(400)
  /// The initial probe timeout. A member without a leader delays a new connection by half a second.
  private static let timeout = Duration.milliseconds(800)
  /// The upper bound of both the delay and the probe timeout.
  private static let maxTimeout = Duration.seconds(10)

  package init(_ connector: any ClusterConnector) { self.connector = connector }

  package func observe<Value: Sendable>(
    _ method: String,
    _ perform: ([(name: String, value: String)]) async throws(KeelsonError) -> Value
  ) async throws(KeelsonError) -> Value {
    let isWatched = calls.withLock { calls in
      calls.waiting += 1
      defer { calls.isWatched = true }
      return calls.isWatched
    }
    // One task monitors all calls, because thousands may complete before its first check.
    if !isWatched { Task { await self.watch() } }
    do throws(KeelsonError) {
      let value = try await perform([])
      end { $0.reason = nil }
      return value
    } catch {
      let reason = calls.withLock { $0.reason }
      end { _ in }
      guard let reason, Self.codes.contains(error.code) else { throw error }
      var failure = error
      failure.message = reason
      if failure.outcome == .unknown {
        failure.message += "; whether the request was carried out is not known"
      }
      throw failure
    }
  }

  private func end(_ note: (inout Calls) -> Void) {
    calls.withLock { calls in
      calls.waiting -= 1
      calls.ended += 1
      note(&calls)
    }
  }

  package func note(_ event: ClientEvent) {}

  private static let codes: Set<KeelsonError.Code> = [
    .deadlineExceeded, .unavailable, .connectionFailed,
  ]

  /// Monitors progress until no call is in flight.
  private func watch() async {
    var ended = calls.withLock { $0.ended }
    while true {
      if await !hasSilence(since: ended) { return }
      ended = calls.withLock { $0.ended }
    }
  }

  /// Probes the members until there is a diagnosis, with backoff so that a slow store is not slowed down further.
  /// - Returns: true when a call has completed; false if no call is in flight any more.
  private func hasSilence(since ended: UInt64) async -> Bool {
    var triesLeft = 3
    var pause = Self.delay
    var timeout = Self.timeout
    while true {
      try? await Task.sleep(for: pause)
      let (isOver, hasMoved) = calls.withLock { calls in
        if calls.waiting == 0 { calls.isWatched = false }
        return (calls.waiting == 0, calls.ended != ended)
      }
      if isOver { return false }
      if hasMoved { return true }
      // The diagnosis has already been printed.
      if triesLeft == 0 { continue }
      let probe = await LeaderProbe.sendRequest(connector, timeout: timeout)
      // Allow more time for the next probe, because the machine may be busy.
      timeout = min(timeout * 2, Self.maxTimeout)
      guard let found = probe.reason, calls.withLock({ $0.ended == ended }) else {
        pause = min(pause * 3 / 2, Self.maxTimeout)
        continue
      }
      // Probe again to get the member list, so that the message can name the missing members.
      triesLeft -= 1
      if !probe.knowsMembers, triesLeft > 0 { continue }
      triesLeft = 0
      calls.withLock { $0.reason = found }
      Output.writeError("Waiting: \(found)\n")
    }
  }
}
