struct IdleWorkload: Workload {
  let id = "idle"

  func run(_ bench: Bench) async throws {
    let seconds = bench.isQuick ? 2.0 : 15.0
    let keys = KeySpace("idle", count: bench.defaultKeys, valueBytes: 1_024)
    let shares = try await bench.withServers { servers in
      var watchGroup: [WatchGroup] = []
      for server in servers {
        try await bench.fill(server, keys)
        watchGroup.append(
          try await WatchGroup.start(server, prefix: keys.prefix, count: 50, on: 10))
        try await server.waitUntilIdle(seconds: bench.isQuick ? 1 : 10)
      }
      let before = try servers.map { try $0.cpuSeconds() }
      try await Task.sleep(for: .seconds(seconds))
      let shares = try zip(servers, before).map { server, used in
        (try server.cpuSeconds() - used) / seconds * 1e3
      }
      for follower in watchGroup { await follower.end() }
      return shares
    }
    var section = Report.Section(
      title: "Idle",
      text: """
        Each server has \(keys.count) keys, and 10 connections with 50 watches. There are no \
        requests for \(Int(seconds)) s. Both servers run at the same time.
        """,
      columns: ["", "CPU ms per second"])
    for (program, share) in zip(bench.programs, shares) {
      section.rows.append([program.name, share.rounded(to: 2)])
    }
    bench.log("idle: \(section.rows)")
    bench.report.add(section)
    if shares.count == 2 {
      bench.report.note("idle-cpu", ours: shares[0], theirs: shares[1], unit: "ms/s")
    }
  }
}
