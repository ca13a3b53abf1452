internal import Glibc

/// Measures CPU time, memory and restart time for different numbers of keys, one server at a time.
struct SizeWorkload: Workload {
  let id = "size"

  /// The results of one server with one number of keys.
  private struct Figures {
    var loadedMebibytes = 0.0
    var restartedMebibytes = 0.0
    var scanMicroseconds = 0.0
    var getMicroseconds = 0.0
    var putMicroseconds = 0.0
    var restartAfterTerm: [Double] = []
    var restartAfterKill: [Double] = []

    var cells: [String] {
      [loadedMebibytes, restartedMebibytes].map { $0.rounded(to: 0) }
        + [scanMicroseconds, getMicroseconds, putMicroseconds].map(\.brief)
        + [restartAfterTerm.median, restartAfterKill.median].map(\.brief)
    }
  }

  func run(_ bench: Bench) async throws {
    var table = Table(
      title: "How the figures grow with the keys",
      text: """
        Each key of 1 KiB is put once, in order, by 8 × 32 clients. A scan then reads each value once, \
        in pages of 1,000. Then linearizable gets of 1,000 keys, and puts of all, are measured at 10 × 10.

        A restart is measured from the start of the program to its first response to a read, with \
        all keys. The table has the median of several rounds. Memory is that of the idle server, \
        after a scan. The loaded server first rests for 40 s.
        """,
      columns: [
        "keys", "", "resident MiB, loaded", "restarted", "scan: CPU µs for a key", "get: CPU µs",
        "put: CPU µs", "restart after SIGTERM, s", "after SIGKILL, s",
      ])
    let names = ["size-10k", "size-100k", "size-1m"]
    let counts = bench.isQuick ? [1_000, 10_000, 30_000] : [10_000, 100_000, 1_000_000]
    table.isPartial = !names.allSatisfy(bench.wants)

    for (name, count) in zip(names, counts) where bench.wants(name) {
      var results: [Figures] = []
      for program in bench.programs {
        guard bench.hasTime else { throw BenchError("out of time before \(count) keys") }
        let figures = try await bench.withServers([program]) {
          try await measure(bench, $0[0], keys: count)
        }
        bench.log("size \(count), \(program.name): \(figures.cells)")
        table.rows.append(["\(count)", program.name] + figures.cells)
        results.append(figures)
      }
      bench.report.findings["\(name)-memory"] = Finding(
        values: results.map(\.restartedMebibytes), unit: "MiB")
      bench.report.findings["\(name)-restart"] = Finding(
        values: results.map(\.restartAfterTerm.median), unit: "s")
    }
    bench.report.add(table)
  }

  private func measure(_ bench: Bench, _ server: RunningServer, keys count: Int) async throws
    -> Figures
  {
    var figures = Figures()
    let keys = KeySpace("size", count: count, valueBytes: 1_024)
    let idleSeconds = bench.isQuick ? 2.0 : 20
    try await bench.fill(server, keys)
    try await server.waitUntilIdle(seconds: idleSeconds)

    let beforeScan = try server.cpuSeconds()
    try await server.readAll(keys)
    figures.scanMicroseconds = (try server.cpuSeconds() - beforeScan) * 1e6 / Double(count)

    // Both servers return unused memory to the system only after a while.
    try await Task.sleep(for: .seconds(2 * idleSeconds))
    figures.loadedMebibytes = server.memory.residentMebibytes

    let shape = LoadShape(connections: 10, depth: 10)
    let gets = try await bench.alternate([server], shape, windows: 2) {
      try await GetWorkload.traffic($0, keys, clients: shape.clients)
    }
    let puts = try await bench.alternate([server], shape, windows: 2) { _ in PutTraffic(keys) }
    figures.getMicroseconds = gets[0].serverMicroseconds
    figures.putMicroseconds = puts[0].serverMicroseconds

    func restart(after signal: Int32) async throws -> Double {
      try await server.stop(signal)
      let seconds = try await server.start()
      try await server.expectAll(keys)
      return seconds
    }
    for _ in 0..<(bench.isQuick ? 1 : 2) {
      figures.restartAfterTerm.append(try await restart(after: SIGTERM))
      try await server.readAll(keys)
      // A server may start serving before it has loaded everything into memory.
      try await server.waitUntilIdle(seconds: idleSeconds)
      figures.restartedMebibytes = server.memory.residentMebibytes
      figures.restartAfterKill.append(try await restart(after: SIGKILL))
    }
    return figures
  }
}
