internal import Glibc
internal import HTTPTransport
internal import Primitives

/// Checks scalability: the time and memory per key, lease or watch must not grow with their number.
struct GrowthWorkload: Workload {
  let id = "growth"
  /// Off by default, because loading ten million keys is slow.
  let runsByDefault = false

  enum Subject: String, CaseIterable {
    case keys, leases, watches

    var counts: [Int] {
      switch self {
      case .keys: [100_000, 1_000_000, 10_000_000]
      case .leases: [10_000, 1_000_000]
      case .watches: [1_000, 100_000]
      }
    }

    /// The request that is measured after loading.
    var request: String {
      switch self {
      case .keys: "a get"
      case .leases: "a renewal"
      case .watches: "a put that none of them sees"
      }
    }
  }

  func run(_ bench: Bench) async throws {
    var section = Report.Section(
      title: "What each further key, lease and watch costs",
      text: """
        Keys have values of 100 bytes. Leases last ten minutes. Each watch has its own stream, on \
        one of ten connections. The CPU time is that of the server until it is idle again, divided \
        by the number of keys, leases or watches; the memory is how much its resident memory has \
        grown, divided by the same number. Requests come from 10 × 10 clients. The restart follows \
        a SIGTERM, and ends with the first response.
        """,
      columns: [
        "", "", "server", "CPU µs to make one", "bytes of memory for one", "request afterwards",
        "CPU µs", "restart s",
      ])
    for subject in Subject.allCases where bench.wants("\(id)-\(subject)") {
      for count in subject.counts.map({ bench.isQuick ? $0 / 100 : $0 }) {
        for program in bench.programs {
          await add(["\(count)", "\(subject)"], program, to: &section, bench) { server in
            try await measure(bench, server, subject, count)
          }
        }
      }
    }
    if !section.rows.isEmpty { bench.report.add(section) }
    if bench.wants("\(id)-events") { await measureFanOut(bench) }
  }

  /// Adds a row that is measured on a new server. A failure is reported in the row, so earlier rows are kept.
  func add(
    _ head: [String], _ program: ServerProgram, to section: inout Report.Section, _ bench: Bench,
    _ measure: (RunningServer) async throws -> [String]
  ) async {
    var row = head + [program.name]
    do {
      guard bench.hasTime else { throw BenchError("out of time") }
      row += try await bench.withServers([program]) { try await measure($0[0]) }
    } catch {
      row += ["not measured: \(error)"]
      row += [String](repeating: "–", count: section.columns.count - row.count)
    }
    bench.log("growth: \(row.joined(separator: ", "))")
    section.rows.append(row)
  }

  /// Loads `count` items, measures the server, and returns the result cells of a table row.
  private func measure(
    _ bench: Bench, _ server: RunningServer, _ subject: Subject, _ count: Int
  ) async throws -> [String] {
    let keys = KeySpace("growth", count: count, valueBytes: 100)
    let others = KeySpace("others", count: 100, valueBytes: 100)
    try await server.waitUntilIdle(seconds: 5)
    let (memory, cpu) = (server.memory.resident, try server.cpuSeconds())
    var watchGroup: WatchGroup?
    switch subject {
    case .keys: try await send(count, FillTraffic(keys, from: 0), bench, server)
    case .leases: try await send(count, GrantTraffic(), bench, server)
    case .watches:
      watchGroup = try await WatchGroup.start(server, prefix: keys.prefix, count: count, on: 10)
    }
    try await expectIdle(server)
    let seconds = try server.cpuSeconds() - cpu
    let bytes = server.memory.resident - memory
    let shape = LoadShape(connections: 10, depth: 10)
    let windows = try await bench.alternate(
      [server], shape, streamMethod: subject == .leases ? Methods.leaseKeepAlive : nil
    ) { server -> any Traffic in
      switch subject {
      case .keys:
        try await GetWorkload.traffic(server, keys, isSerializable: false, clients: 100)
      case .leases: try await RenewalTraffic.granted(on: server, clients: 100)
      case .watches: PutTraffic(others)
      }
    }
    await watchGroup?.end()
    var restart = "–"
    if subject != .watches {
      try await server.stop(SIGTERM)
      restart = try await server.start().rounded(to: 2)
    }
    if subject == .keys { try await server.expectAll(keys) }
    return [
      (seconds / Double(count) * 1e6).brief, "\(bytes / count)", subject.request,
      windows[0].serverMicroseconds.brief, restart,
    ]
  }

  /// Waits until the server is idle, because deferred work counts towards the requests' cost.
  private func expectIdle(_ server: RunningServer) async throws {
    let seconds = 180.0
    guard try await server.waitUntilIdle(seconds: seconds) else {
      throw BenchError("\(server.name) is still busy after \(Int(seconds)) s")
    }
  }

  private func send(
    _ count: Int, _ traffic: any Traffic, _ bench: Bench, _ server: RunningServer
  ) async throws {
    let connections = try await server.connect(8)
    let run = LoadRun(connections: connections, loop: bench.loop, clients: 256, traffic: traffic)
    try await run.start(requests: count)
    try await run.drain(seconds: 3_600)
    for connection in connections { await connection.close() }
  }
}
