/// The report on how a large request delays other clients.
struct NeighboursReport {
  struct Server {
    var name: String
    /// The runs for each kind of large request.
    var kinds: [[NeighbourFinding]]

    /// For each kind, the run with the median p99, or the worse of two runs.
    var medians: [NeighbourFinding] {
      kinds.map { runs in runs.sorted { $0.worst < $1.worst }[runs.count / 2] }
    }
  }

  /// The results of each server, with Keelson first.
  var servers: [Server]

  /// The threshold for a slow sync in seconds, which is a bucket boundary of both servers.
  private static let slowSync = 0.016

  /// Records the results for the targets.
  func note(in report: inout Report) {
    let all = servers.map { $0.medians.filter { $0.neighbour != .quiet } }
    let worst = all.map { $0.map(\.worst).max() ?? .nan }
    report.note(
      "neighbours-p99", ours: worst[0], theirs: worst.count == 2 ? worst[1] : .nan, unit: "ms")
    guard all.count == 2 else { return }
    let behind = zip(all[0], all[1]).count { $0.worst > $1.worst }
    report.note(
      "neighbours-behind", ours: Double(behind), theirs: .nan, unit: "of \(all[0].count)")
  }

  func latencies(_ amounts: NeighboursWorkload.Amounts) -> Report.Section {
    let runs = servers.first?.kinds.first?.count ?? 0
    return Report.Section(
      title: "How a large request delays other clients",
      text: """
        One client gets and puts a key of 100 bytes, every 5 ms. Meanwhile another client does one \
        of these things:

        - `nobody`: nothing.
        - `list`: it lists \(amounts.keys) keys of 1 KiB in pages of 100,000.
        - `silent`: it opens 50 connections, requests 20 MB ten times on each, and reads no \
        response.
        - `snapshot`: it reads a snapshot.
        - `connect`: it opens \(amounts.connections) connections, and closes them.
        - `delete`: it deletes the \(amounts.keys) keys with one request.
        - `compact`: it compacts the history.
        - `revoke`: it revokes a lease with \(amounts.leased) keys.

        Latencies are in milliseconds. A call that is refused, or not answered, counts as one that \
        takes forever.

        After each of these things, the benchmark sends a put and a get. The last column says how \
        long the server took to answer them. A server that does not answer within \
        \(Int(NeighboursWorkload.timeout)) s is restarted with the same data. The next thing \
        begins when the server is idle, or after ten seconds.

        \(Self.method(runs: runs))
        """,
      columns: [
        "", "took s", "get p50", "p99", "p99.9", "put p50", "p99", "p99.9", "answers again after s",
      ],
      rows: servers.flatMap { server in
        zip(server.medians, server.kinds).map { Self.row(server.name, $0, of: $1) }
      })
  }

  private static func method(runs: Int) -> String {
    guard runs > 1 else { return "Each server is measured once." }
    return """
      The servers are measured in turn, \(runs) times each. The p99 of a run is that of gets or of \
      puts, whichever is higher. For each kind of request, the table shows the run with the \
      \(runs == 2 ? "higher" : "median") p99. The greatest p99 of all runs is in parentheses.
      """
  }

  private static func row(
    _ name: String, _ finding: NeighbourFinding, of runs: [NeighbourFinding]
  ) -> [String] {
    let times = [\NeighbourFinding.gets, \.puts].flatMap { calls in
      let greatest = runs.map { NeighbourFinding.p99($0[keyPath: calls]) }.max() ?? .nan
      var cells = [0.5, 0.99, 0.999].map {
        time(finding[keyPath: calls].quantile($0) / 1_000)
      }
      if runs.count > 1 { cells[1] += " (\(time(greatest)))" }
      return cells
    }
    let recovery =
      switch finding.recovery {
      case .responded(let seconds): seconds.brief
      case .restarted: "started anew"
      case .gone: "never"
      }
    let problem = finding.problem.map { " (\($0))" } ?? ""
    return ["\(name), \(finding.neighbour.rawValue)\(problem)", finding.seconds.brief] + times
      + [recovery]
  }

  private static func time(_ milliseconds: Double) -> String {
    milliseconds == .infinity ? "never" : milliseconds.brief
  }

  /// The section on fsyncs; nil if none was slow.
  var disk: Report.Section? {
    let syncs = servers.flatMap(\.kinds).joined().compactMap(\.syncs)
    if syncs.allSatisfy({ $0.count(above: Self.slowSync) == 0 }) { return nil }
    let ours = servers.first?.kinds.flatMap { $0 } ?? []
    let slow = ours.reduce(0) { $0 + $1.slow.count }
    let held = ours.reduce(0) { $0 + ($1.held ?? 0) }
    let least = ours.contains(where: \.hasUnlogged) ? "at least " : ""
    let words =
      slow == 0
      ? "None of its gets and puts took more than 25 ms."
      : "Of its \(slow) gets and puts that took more than 25 ms, \(least)\(held) would have taken less"
        + " without the time in these syncs."
    return Report.Section(
      title: "What the disk did during these requests",
      text: """
        A put waits until the log is synced, and so may a get. The syncs are those of all runs of \
        the part above, as `etcd_disk_wal_fsync_duration_seconds` counts them on both servers.

        Keelson also logs when each sync of more than 10 ms was. \(words) The last column has the \
        same number for each kind of request.
        """,
      columns: [
        "", "log syncs", "above 16 ms", "the longest, ms at most", "gets and puts above 25 ms",
        "held up by syncs",
      ],
      rows: servers.flatMap { server in server.kinds.map { Self.diskRow(server.name, $0) } })
  }

  private static func diskRow(_ name: String, _ runs: [NeighbourFinding]) -> [String] {
    let counts = runs.compactMap(\.syncs)
    let syncs = counts.dropFirst().reduce(counts.first) { sum, next in sum.map { $0 + next } }
    let held = runs.compactMap(\.held)
    return [
      "\(name), \(runs.first?.neighbour.rawValue ?? "")", syncs.map { "\($0.count)" } ?? "–",
      syncs.map { "\($0.count(above: slowSync))" } ?? "–",
      syncs.map { ($0.longest * 1_000).rounded(to: 0) } ?? "–",
      "\(runs.reduce(0) { $0 + $1.slow.count })",
      held.isEmpty ? "–" : "\(held.reduce(0, +))",
    ]
  }
}
