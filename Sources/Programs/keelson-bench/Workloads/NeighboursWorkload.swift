internal import Glibc
internal import HTTPTransport
internal import NIOCore
internal import NIOPosix

/// Measures the noisy neighbour effect: the latency of a small get and put every 5 ms, while another client lists,
/// deletes, revokes, compacts, connects, or never reads.
struct NeighboursWorkload: Workload {
  let id = "neighbours"

  private static let rate = 200

  /// The large requests, in execution order: the keys are listed before they are deleted.
  enum Neighbour: String, Sendable, CaseIterable {
    case quiet = "nobody"
    case list
    case silent
    case snapshot
    case connect
    case delete
    case compact
    case revoke
  }

  /// The key counts and other size parameters of the workload.
  struct Amounts {
    var keys: Int
    var leased: Int
    var connections: Int
  }

  /// Seconds that a server may take to respond again.
  static let timeout = 10.0
  /// The maximum number of runs per server, and the time budget for all runs.
  private static let runsMax = 3
  private static let secondsMax = 570.0

  func run(_ bench: Bench) async throws {
    let amounts =
      bench.isQuick
      ? Amounts(keys: 10_000, leased: 2_000, connections: 200)
      : Amounts(keys: 1_000_000, leased: 300_000, connections: 10_000)
    // The large requests get their own thread, so that reading their responses does not delay the measuring client.
    let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    var runs = [[[NeighbourFinding]]](repeating: [], count: bench.programs.count)
    let begin = ProcessClock.now
    for round in 0..<(bench.isQuick ? 1 : Self.runsMax) {
      let spent = ProcessClock.now - begin
      if round > 0, spent * Double(round + 1) / Double(round) > Self.secondsMax { break }
      for (index, var program) in bench.programs.enumerated() {
        if index == 0 { program.flags = NeighbourFinding.flags }
        runs[index].append(
          try await bench.withServers([program]) { servers in
            try await measure(bench, servers[0], amounts, group)
          })
      }
    }
    try await group.shutdownGracefully()
    let report = NeighboursReport(
      servers: zip(bench.programs, runs).map { program, runs in
        NeighboursReport.Server(
          name: program.name,
          kinds: Neighbour.allCases.indices.map { kind in runs.map { $0[kind] } })
      })
    bench.report.add(report.latencies(amounts))
    if let disk = report.disk { bench.report.add(disk) }
    report.note(in: &bench.report)
  }

  private func measure(
    _ bench: Bench, _ server: RunningServer, _ amounts: Amounts, _ group: any EventLoopGroup
  ) async throws -> [NeighbourFinding] {
    let keys = KeySpace("neighbours", count: amounts.keys, valueBytes: 1_024)
    try await Self.fill(bench, server, keys)
    let lease = try await Self.lease(bench, server, amounts.leased)
    try await server.waitUntilIdle(seconds: bench.isQuick ? 1 : 10)
    var findings: [NeighbourFinding] = []
    for neighbour in Neighbour.allCases {
      var finding = NeighbourFinding(neighbour: neighbour)
      if !bench.hasTime {
        finding.problem = "not measured: out of time"
      } else if !server.isRunning {
        finding.problem = "not measured: the server does not run any more"
      } else {
        await measure(&finding, bench, server) {
          let connection = try await ClientConnection.connect(to: server.endpoint, group: group)
          try await Self.act(neighbour, on: connection, to: server, in: group, keys, lease, amounts)
          await connection.close()
        }
        finding.recovery = await Self.recovery(of: server, bench)
      }
      bench.log("neighbours: \(server.name), \(finding)")
      findings.append(finding)
    }
    if !server.program.flags.isEmpty {
      let syncs = SlowSyncs(log: server.log)
      for index in findings.indices { findings[index].explain(by: syncs) }
    }
    return findings
  }

  /// Measures gets and puts while `act` runs, and for at least two seconds.
  private func measure(
    _ finding: inout NeighbourFinding, _ bench: Bench, _ server: RunningServer,
    beside act: @escaping @Sendable () async throws -> Void
  ) async {
    var connections: [ClientConnection] = []
    var runs: [LoadRun] = []
    let earlierSyncs = await server.logSyncs()
    do {
      connections = try await server.connect(2)
      let small = KeySpace("small", count: 100, valueBytes: 100)
      _ = try await server.call(Methods.put, small.put(0, template: small.putTemplate))
      let get = GetOneTraffic(Requests.range(small.key(0), limit: 1))
      for (connection, traffic) in zip(connections, [get, PutTraffic(small)] as [any Traffic]) {
        runs.append(
          LoadRun(
            connections: [connection], loop: bench.loop, clients: 20_000,
            pace: .open(perSecond: Self.rate),
            slowCall: .milliseconds(Int64(NeighbourFinding.slowCall * 1_000)), traffic: traffic))
      }
      for run in runs { try await run.start() }
      try await Task.sleep(for: .milliseconds(300))
      for run in runs { _ = try await run.take() }
      let begin = ProcessClock.now
      do { try await act() } catch { finding.problem = "the large request failed: \(error)" }
      let seconds = ProcessClock.now - begin
      finding.seconds = seconds
      let least = bench.isQuick ? 0.3 : 2.0
      if seconds < least { try await Task.sleep(for: .seconds(least - seconds)) }
      let end = ProcessClock.now + Self.timeout
      for run in runs {
        do { try await run.stop(seconds: max(0, end - ProcessClock.now)) } catch {
          finding.problem = finding.problem ?? "\(error)"
        }
      }
    } catch { finding.problem = "\(error)" }
    // Closing the connections fails the outstanding calls, which are then counted.
    for connection in connections { await connection.close() }
    for (index, run) in runs.enumerated() {
      guard let counts = try? await run.take() else { continue }
      var latencies = counts.latencies
      latencies.addIncomplete(counts.failures)
      if index == 0 { finding.gets = latencies } else { finding.puts = latencies }
      finding.note(slow: counts.slow)
    }
    if let earlierSyncs, let syncs = await server.logSyncs() {
      finding.syncs = syncs.since(earlierSyncs)
    }
  }

  /// Waits until a server serves a put and a get and is idle. Restarts it if it does not respond.
  private static func recovery(
    of server: RunningServer, _ bench: Bench
  ) async -> NeighbourFinding.Recovery {
    let idleSeconds = bench.isQuick ? 1.0 : 10
    let small = KeySpace("small", count: 100, valueBytes: 100)
    let begin = ProcessClock.now
    while server.isRunning, ProcessClock.now - begin < timeout {
      do {
        _ = try await server.call(
          Methods.put, small.put(0, template: small.putTemplate), seconds: 5)
        _ = try await server.call(Methods.range, Requests.range(small.key(0)), seconds: 5)
        let seconds = ProcessClock.now - begin
        try await server.waitUntilIdle(seconds: idleSeconds)
        return .responded(seconds: seconds)
      } catch { try? await Task.sleep(for: .milliseconds(50)) }
    }
    do {
      try await server.stop(SIGKILL)
      try await server.start()
      try await server.waitUntilIdle(seconds: idleSeconds)
      return .restarted
    } catch {
      bench.log("neighbours: \(error)")
      return .gone
    }
  }
}
