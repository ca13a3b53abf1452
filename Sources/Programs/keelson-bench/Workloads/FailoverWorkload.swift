internal import Glibc
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import NIOCore
internal import Synchronization

/// Repeatedly kills or freezes the leader under load, and measures how long writes are unavailable.
struct FailoverWorkload: Sendable {
  private enum Fault: String, CaseIterable {
    case crash
    /// Like a machine without power, a stopped process closes no connection.
    case freeze

    var signal: Int32 { self == .crash ? SIGKILL : SIGSTOP }
  }

  private struct Pause {
    var milliseconds: Double
    var failedPuts: Int
  }

  /// The time between two puts, and so the resolution of the measurement.
  private static let intervalMilliseconds = 5

  func run(_ bench: Bench) async throws {
    var table = Table(
      title: "Failover",
      text: """
        The leader of three members is killed (SIGKILL) or frozen (SIGSTOP), and later started \
        again. A client starts a put at one of the other members every \
        \(Self.intervalMilliseconds) ms, without waiting for earlier ones. The pause lasts from \
        the signal until a put that began after it has succeeded. A put has failed if it gets an \
        error, or no response within \(SteadyPuts.timeoutSeconds) s. The election timeout is \
        \(RunningCluster.electionMilliseconds) ms.
        """,
      columns: [
        "", "fault", "between members", "rounds", "least ms", "median ms", "greatest ms",
        "failed puts",
      ])
    let rounds = bench.isQuick ? 1 : 7
    for link in PeerLink.allCases {
      for program in bench.programs {
        try await withCluster(bench, program, link) { cluster in
          for fault in Fault.allCases {
            var pauses: [Pause] = []
            for _ in 0..<rounds {
              guard bench.hasTime else { throw BenchError("out of time for failovers") }
              pauses.append(try await measure(fault, in: cluster))
            }
            let times = pauses.map(\.milliseconds).sorted()
            table.rows.append(
              [program.name, fault.rawValue, link.rawValue, "\(rounds)"]
                + [times[0], times.median, times[rounds - 1]].map { $0.rounded(to: 0) }
                + ["\(pauses.reduce(0) { $0 + $1.failedPuts })"])
          }
        }
      }
    }
    bench.log("failover: \(table.rows)")
    bench.report.add(table)
  }

  private func withCluster(
    _ bench: Bench, _ program: ServerProgram, _ link: PeerLink,
    _ body: (RunningCluster) async throws -> Void
  ) async throws {
    var relays: [any Channel] = []
    defer { for relay in relays { relay.close(promise: nil) } }
    for port in RunningCluster.clientPorts(from: bench.clusterPort) where link == .delayed {
      let relay = try await DelayingRelay.listen(
        on: port + 1 + PeerLink.relayOffset, to: port + 1,
        delay: .milliseconds(PeerLink.delayMilliseconds), group: bench.group)
      relays.append(relay)
    }

    try await bench.withFolder { folder in
      var program = program
      program.link = link
      if link == .tls {
        program.flags += try ServerSecurity(folder: folder).peerFlags
      }
      try await bench.withClusters([program]) { try await body($0[0]) }
    }
    for relay in exchange(&relays, with: []) { try await relay.close() }
  }

  private func measure(_ fault: Fault, in cluster: RunningCluster) async throws -> Pause {
    // The member that was started last may still be connecting.
    try await Task.sleep(for: .seconds(1))
    let leader = cluster.members[try await cluster.leader()]
    var connections: [ClientConnection] = []
    for member in cluster.members where member !== leader {
      connections.append(try await member.connect())
    }

    let puts = SteadyPuts()
    let client = Task { [connections] in
      await puts.run(on: connections, every: .milliseconds(Self.intervalMilliseconds))
    }
    defer { client.cancel() }
    try await Task.sleep(for: .milliseconds(300))
    try leader.signal(fault.signal)
    puts.noteFault()
    let seconds = try await puts.pause(atMostSeconds: 60)

    let failedPuts = await client.value
    for connection in connections { await connection.close() }
    try await leader.stop(SIGKILL)
    try await leader.start()
    return Pause(milliseconds: seconds * 1_000, failedPuts: failedPuts)
  }
}

/// Starts puts at a fixed rate, until one that began after a fault has succeeded.
private final class SteadyPuts: Sendable {
  private struct State {
    var fault: Double?
    var pause: Double?
  }

  /// Long enough for an election after twice the election timeout.
  static let timeoutSeconds: Int64 = 3

  private let state = Mutex(State())

  func noteFault() { state.withLock { $0.fault = ProcessClock.now } }

  /// Returns the number of failed puts, once all have ended.
  func run(on connections: [ClientConnection], every interval: Duration) async -> Int {
    let keys = KeySpace("failover", count: 1_000, valueBytes: 1_024)
    return await withTaskGroup(of: Bool.self) { group in
      var number = 0
      while !Task.isCancelled, state.withLock({ $0.pause == nil }) {
        let connection = connections[number % connections.count]
        let request = Requests.put(keys.key(number % keys.count), keys.value)
        group.addTask { await self.put(request, on: connection) }
        number += 1
        try? await Task.sleep(for: interval)
      }
      return await group.reduce(0) { $0 + ($1 ? 0 : 1) }
    }
  }

  private func put(_ request: Bytes, on connection: ClientConnection) async -> Bool {
    let begin = ProcessClock.now
    let response = try? await connection.unary(
      Methods.put, message: request, deadline: .now() + .seconds(Self.timeoutSeconds))
    guard response != nil else { return false }
    state.withLock { state in
      guard state.pause == nil, let fault = state.fault, begin >= fault else { return }
      state.pause = ProcessClock.now - fault
    }
    return true
  }

  /// Waits for the end of the pause, and returns its seconds.
  func pause(atMostSeconds seconds: Double) async throws -> Double {
    let deadline = ProcessClock.now + seconds
    while ProcessClock.now < deadline {
      if let pause = state.withLock({ $0.pause }) { return pause }
      try await Task.sleep(for: .milliseconds(5))
    }
    throw BenchError("no put succeeds \(Int(seconds)) s after the loss of the leader")
  }
}
