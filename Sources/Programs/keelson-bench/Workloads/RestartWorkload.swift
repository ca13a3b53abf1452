internal import Glibc
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import NIOCore
internal import Synchronization

/// Repeatedly restarts the leader under load, and measures what the other members' clients notice.
struct RestartWorkload: Sendable {
  private static let clients = 30

  func run(_ bench: Bench) async throws {
    let restarts = bench.isQuick ? 2 : 15
    var table = Table(
      title: "Planned restarts",
      text: """
        The leader of three members is stopped (SIGTERM) and started again, while \(Self.clients) \
        clients write at the other two, each 5 to 50 ms after its last response. A client repeats a put \
        that fails or takes a second. The pause of a restart is its slowest put, with repetitions.
        """,
      columns: ["", "restarts", "failed puts", "median pause ms", "longest pause ms"])
    for program in bench.programs {
      let findings = try await bench.withClusters([program]) { clusters in
        var findings: [[SteadyClient.Finding]] = []
        for _ in 0..<restarts { findings.append(try await restartLeader(of: clusters[0])) }
        return findings
      }
      let pauses = findings.compactMap { $0.map { $0.longest * 1_000 }.max() }.sorted()
      let failures = findings.joined().reduce(0) { $0 + $1.failures }
      table.rows.append(
        [program.name, "\(restarts)", "\(failures)"]
          + [pauses.median, pauses[restarts - 1]].map { $0.rounded(to: 0) })
    }
    bench.log("restarts: \(table.rows)")
    bench.report.add(table)
  }

  private func restartLeader(of cluster: RunningCluster) async throws -> [SteadyClient.Finding] {
    let keys = KeySpace("restart", count: 1_000, valueBytes: 1_024)
    let leader = cluster.members[try await cluster.leader()]
    let others = cluster.members.filter { $0 !== leader }
    let isRunning = Atomic(true)
    let client = SteadyClient { isRunning.load(ordering: .relaxed) }

    return try await withThrowingTaskGroup(of: SteadyClient.Finding.self) { group in
      defer { isRunning.store(false, ordering: .relaxed) }
      for number in 0..<Self.clients {
        let connection = try await others[number % others.count].connect()
        group.addTask {
          let finding = await client.run { _ in
            _ = try await connection.unary(
              Methods.put, message: Requests.put(keys.key(number), keys.value),
              deadline: .now() + .seconds(1))
          }
          await connection.close()
          return finding
        }
        // All clients have the same intervals, and must not write in step.
        try await Task.sleep(for: .milliseconds(10))
      }
      try await leader.stop(SIGTERM)
      try leader.launch()
      try await leader.waitUntilServing()
      isRunning.store(false, ordering: .relaxed)
      return try await group.reduce(into: []) { $0.append($1) }
    }
  }
}
