internal import Glibc
internal import HTTPTransport
internal import NIOCore
internal import NIOPosix
internal import Primitives
internal import Synchronization

/// Checks that a member with little memory keeps serving small requests while other clients overload it, do not read
/// their responses, or never finish their requests.
struct StressWorkload: Workload {
  let id = "stress"
  /// Off by default, because the workload must run long enough to reveal memory growth.
  let runsByDefault = false

  private static let memoryBytes = 512 << 20
  /// How long clients retry a request by default: `Configuration.requestTimeout`, and etcdctl's `--command-timeout`.
  private static let retrySeconds = 5.0

  func run(_ bench: Bench) async throws {
    do { try await measure(bench) } catch {
      bench.failure = "\(id): \(error)"
      throw error
    }
  }

  private func measure(_ bench: Bench) async throws {
    let limit = MemoryLimit(bytes: Self.memoryBytes)
    defer { limit.remove() }
    let folder = try bench.nextFolder()
    defer { SystemFile.removeFolder(folder) }
    let port = bench.clusterPort + 70
    let program = bench.programs[0]
    let words =
      limit.entering + [program.path] + program.arguments(folder: folder + "/data", port: port)
      + ["--listen-kube-urls", "https://127.0.0.1:\(port + 2)"]
    let server = RunningServer(
      ServerProgram(name: program.name, path: words[0]), folder: folder, port: port,
      group: bench.group, arguments: Array(words.dropFirst()))
    do {
      try await server.start()
      let (connector, _) = try await KubernetesConnector.whenReady(on: bench.loop) {
        try KubernetesConnector(data: folder + "/data", port: port + 2)
      }
      // Load more data than the member's memory budget for values, which is half of its memory.
      let keys = KeySpace("large", count: bench.isQuick ? 70_000 : 120_000, valueBytes: 4_096)
      try await NeighboursWorkload.fill(bench, server, keys)
      let heavy = HeavyClients(server: server, connector: connector, loop: bench.loop, keys: keys)
      try await heavy.prepareObjects()
      bench.log("stress: \(keys.count) keys, \(server.memory.anonymous >> 20) MiB")
      let finding = try await press(bench, server, heavy)
      try await server.stop(SIGTERM)
      report(bench, keys, heavy.counts, finding, limit)
    } catch {
      let ending = server.isRunning ? "" : "the member has ended; "
      bench.log(server.log.split(separator: "\n").suffix(5).joined(separator: "\n"))
      try? await server.stop(SIGKILL)
      throw BenchError(
        "\(ending)\(limit.kills ?? 0) processes were OOM-killed: \(error)")
    }
  }

  // MARK: Measuring

  private struct Finding: Sendable {
    var seconds = 0.0
    /// The results of each small client.
    var small: [(title: String, finding: SteadyClient.Finding)] = []
    /// The member's anonymous memory at its peak, and after all clients have disconnected.
    var peakBytes = 0
    var restBytes = 0
  }

  /// Signals to the small clients when to stop.
  private final class Progress: Sendable {
    let isFinished = Atomic<Bool>(false)
  }

  private func press(
    _ bench: Bench, _ server: RunningServer, _ heavy: HeavyClients
  ) async throws -> Finding {
    // The small clients get their own thread, so that the heavy clients' reads do not delay them.
    let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    let progress = Progress()
    let clients = SmallClients(
      endpoint: server.endpoint, connector: heavy.connector, loop: group.next(),
      client: SteadyClient { !progress.isFinished.load(ordering: .relaxed) })
    try await clients.prepare()
    var finding = Finding()
    let begin = ProcessClock.now
    let crowd = Task { await heavy.run() }
    let small = Task { await clients.run() }
    let seconds = bench.isQuick ? 20.0 : 600
    var nextNote = 30.0
    while server.isRunning, bench.hasTime, ProcessClock.now - begin < seconds {
      finding.peakBytes = max(finding.peakBytes, server.memory.anonymous)
      finding.seconds = ProcessClock.now - begin
      if finding.seconds > nextNote {
        nextNote += 30
        bench.log(
          "stress: \(finding.seconds.rounded(to: 0)) s, \(server.memory.anonymous >> 20) MiB")
      }
      try await Task.sleep(for: .milliseconds(100))
    }
    progress.isFinished.store(true, ordering: .relaxed)
    finding.small = await small.value
    crowd.cancel()
    await crowd.value
    guard server.isRunning else { throw BenchError("it did so after \(finding.seconds.brief) s") }
    try await clients.expectLastValues()
    try await server.waitUntilIdle(seconds: 30)
    finding.restBytes = server.memory.anonymous
    try await group.shutdownGracefully()
    return finding
  }

  // MARK: Reporting

  private func report(
    _ bench: Bench, _ keys: KeySpace, _ heavy: HeavyRequestCounts, _ finding: Finding,
    _ limit: MemoryLimit
  ) {
    let peak = limit.peakBytes.map {
      " With the page cache of its files, it had at most \($0 >> 20) MiB."
    }
    var section = Report.Section(
      title: "A member with 512 MiB under heavy and hostile clients",
      text: """
        One member may use 512 MiB of memory (\(limit.source)). It has \(keys.count) keys of 4 \
        KiB, and 1,000 ConfigMaps of 100 KB. For \(finding.seconds.rounded(to: 0)) s, other \
        clients make the requests listed in the next part, all kinds at the same time. Meanwhile, \
        small clients make the requests in the table below, and pause for 5 to 50 ms after each \
        response. A request that fails is repeated, and its time includes all attempts. Keelson's \
        client and `etcdctl` repeat requests for \(Int(Self.retrySeconds)) s by default.

        The member was not restarted, and the kernel's OOM killer ended \(limit.kills.map { "\($0)" } ?? "no") \
        processes. The member's own memory was at most \
        \(finding.peakBytes >> 20) MiB, and \(finding.restBytes >> 20) MiB after the other clients \
        had gone.\(peak ?? "") At the end, all keys had the last value that was acknowledged.
        """,
      columns: ["", "responses", "failed attempts", "median ms", "p99 ms", "longest ms"])
    for (title, client) in finding.small {
      section.rows.append(
        [title, "\(client.waits.count)", "\(client.failures)"]
          + [0.5, 0.99, 1].map { (client.waits.quantile($0) / 1e3).brief })
      if let problem = client.problem { bench.log("stress: \(title): \(problem)") }
    }
    bench.report.add(section)
    bench.report.add(
      Report.Section(
        title: "What the other clients asked for",
        text: """
          Some clients do not read their responses, or never finish their requests. They close the \
          connection after 10 s. A request that the member has not refused by then counts as \
          answered.
          """,
        columns: ["", "served", "refused or cut off"],
        rows: HeavyRequest.allCases.map { heavy.row($0) }))
    let longest = finding.small.map(\.finding.longest).max() ?? .infinity
    bench.report.note("stress", ours: longest, theirs: .nan, unit: "s")
    if longest > Self.retrySeconds {
      bench.failure = "stress: a small request took \(longest.brief) s"
    }
    if let kills = limit.kills, kills > 0 {
      bench.failure = "stress: the kernel has OOM-killed \(kills) processes"
    }
  }
}
