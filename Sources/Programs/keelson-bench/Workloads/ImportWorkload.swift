/// Measures the client's and the server's CPU time, and the client's memory, for `keelsonctl apply` of many manifests:
/// first new ones, then unchanged ones.
struct ImportWorkload: Workload {
  let id = "import"

  /// One run of the command.
  private struct Finding: Sendable {
    var seconds: Double
    var clientSeconds: Double
    var serverSeconds: Double
    var peakBytes: Int
  }

  private struct Row: Sendable {
    var count: Int
    var what: String
    var concurrency: Int
    var server: String
    var finding: Finding

    var microseconds: Double {
      (finding.clientSeconds + finding.serverSeconds) / Double(count) * 1e6
    }
  }

  func run(_ bench: Bench) async throws {
    guard let control = bench.control else {
      throw BenchError("--keelsonctl names no program")
    }
    let count = bench.isQuick ? 2_000 : 50_000
    let few = count / 10
    let (many, average) = try file(bench, count)
    let (some, _) = try file(bench, few)
    var rows: [Row] = []
    for program in bench.programs {
      // Only Keelson is also measured with fewer objects, for memory growth, and at other concurrencies.
      let isOurs = program.name == bench.programs.first?.name
      let shapes = isOurs ? [(some, few, 16), (many, count, 16)] : [(many, count, 16)]
      for (path, count, concurrency) in shapes
        + (isOurs ? [(many, count, 1), (many, count, 64)] : [])
      {
        guard bench.hasTime else { throw BenchError("out of time") }
        rows += try await bench.withServers([program]) { servers in
          try await measure(
            bench, servers[0], control, path, count: count, concurrency: concurrency)
        }
      }
    }
    add(rows, to: bench, average: average)
  }

  /// Writes the manifests, and returns their path and average size.
  private func file(_ bench: Bench, _ count: Int) throws -> (path: String, average: Int) {
    let path = "\(bench.folder)/manifests-\(count).yaml"
    return (path, try ManifestSet(count: count).write(to: path) / count)
  }

  private func measure(
    _ bench: Bench, _ server: RunningServer, _ control: String, _ path: String, count: Int,
    concurrency: Int
  ) async throws -> [Row] {
    var rows: [Row] = []
    for (what, summary) in [
      ("new", "\(count) created, 0 configured, 0 unchanged, 0 failed"),
      ("unchanged", "0 created, 0 configured, \(count) unchanged, 0 failed"),
    ] {
      let revision = try await server.revision()
      let before = try server.cpuSeconds()
      let begin = ProcessClock.now
      let log = "\(bench.folder)/import.log"
      SystemFile.write("", to: log)
      let pid = try ChildProcesses.start(
        control,
        [
          "--endpoints", server.address, "--command-timeout", "60s", "apply", "-f", path,
          "--concurrency", "\(concurrency)",
        ], log: log)
      let usage = try await ChildProcesses.wait(for: pid)
      let seconds = ProcessClock.now - begin
      let lines = SystemFile.read(log).split(separator: "\n")
      guard usage.code == 0, let last = lines.last, last == summary else {
        throw BenchError("keelsonctl apply: \(lines.suffix(3).joined(separator: "; "))")
      }
      // Wait until the server is idle, so that its CPU time includes its background work.
      try await server.waitUntilIdle(seconds: bench.isQuick ? 2 : 20)
      let finding = Finding(
        seconds: seconds, clientSeconds: usage.seconds,
        serverSeconds: try server.cpuSeconds() - before, peakBytes: usage.peakBytes)
      try await bench.expectGrowth(server, revision, by: what == "new" ? count : 0)
      rows.append(
        Row(
          count: count, what: what, concurrency: concurrency, server: server.name,
          finding: finding))
      bench.log(
        "import \(count) \(what), \(concurrency) at a time, \(server.name): "
          + "\(rows[rows.count - 1].microseconds.brief) µs an object, "
          + "\((Double(count) / seconds).rounded(to: 0))/s, peak \(usage.peakBytes >> 10) KiB")
    }
    return rows
  }

  private func add(_ rows: [Row], to bench: Bench, average: Int) {
    var section = Report.Section(
      title: "Import of manifests",
      text: """
        `keelsonctl apply` imports one YAML file into an empty store, and then the same file \
        again, which changes nothing. An object has \(average) bytes on average. There are config \
        maps, secrets, pods, deployments, services, roles and role bindings, ingresses, volume \
        claims and custom resources, in 50 namespaces and in random order.

        The client's CPU time includes its start. The server's CPU time is counted until it is \
        idle again. The memory is the client's largest resident memory, with its program and \
        libraries.
        """,
      columns: [
        "objects", "", "server", "objects at a time", "CPU µs per object", "client's CPU µs",
        "server's CPU µs", "objects per second", "client's peak memory KiB",
      ])
    for row in rows {
      let count = Double(row.count)
      section.rows.append([
        "\(row.count)", row.what, row.server, "\(row.concurrency)", row.microseconds.brief,
        (row.finding.clientSeconds / count * 1e6).brief,
        (row.finding.serverSeconds / count * 1e6).brief,
        (count / row.finding.seconds).rounded(to: 0), "\(row.finding.peakBytes >> 10)",
      ])
    }
    bench.report.add(section)
    func found(_ server: String?, _ isMany: Bool) -> Row? {
      let sizes = rows.map(\.count)
      return rows.first {
        $0.server == server && $0.what == "new" && $0.concurrency == 16
          && $0.count == (isMany ? sizes.max() : sizes.min())
      }
    }
    let name = bench.programs.first?.name
    guard let large = found(name, true), let small = found(name, false) else { return }
    let theirs = bench.programs.count == 2 ? found(bench.programs[1].name, true) : nil
    bench.report.note(
      "import-cpu", ours: large.microseconds, theirs: theirs?.microseconds ?? .nan, unit: "µs")
    let grown = Double(large.finding.peakBytes - small.finding.peakBytes)
    bench.report.note(
      "import-memory", ours: max(0, grown) / Double(large.count - small.count), theirs: .nan,
      unit: "B")
  }
}
