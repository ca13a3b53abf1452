internal import Glibc
internal import KeelsonDescriptors
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import NIOCore
internal import NIOPosix

/// The state that all workloads share: the server programs, the measurement durations, and the report.
final class Bench {
  /// The server programs: Keelson first, then the baseline.
  let programs: [ServerProgram]
  /// Whether to use short windows and few keys, with imprecise results.
  let isQuick: Bool
  let group: MultiThreadedEventLoopGroup
  var report = Report()
  /// The working directory of servers and workloads.
  let folder: String
  /// The path of keelsonctl, if given.
  let control: String?
  /// The path of kube-apiserver, if given.
  let apiServer: String?
  private let only: [String]
  private let firstPort: Int
  private let deadline: Double
  private var folders = 0

  init(
    programs: [ServerProgram], control: String? = nil, apiServer: String? = nil, folder: String,
    only: [String], isQuick: Bool, port: Int, deadline: Double
  ) {
    self.programs = programs
    self.control = control
    self.apiServer = apiServer
    self.folder = folder
    self.only = only
    self.isQuick = isQuick
    self.deadline = deadline
    firstPort = port
    group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
  }

  /// The etcd program; nil if only Keelson is measured.
  var etcd: ServerProgram? { programs.first { $0.name == "etcd" } }

  /// The one event loop of the load generator.
  var loop: any EventLoop { group.next() }

  /// The number of measurement windows per server and report row.
  var windows: Int { isQuick ? 1 : 3 }
  /// The length of a measurement window.
  var seconds: Double { isQuick ? 0.3 : 1.5 }
  /// Seconds of unmeasured load before each window.
  var warmup: Double { isQuick ? 0.1 : 0.4 }
  var defaultKeys: Int { isQuick ? 1_000 : 10_000 }

  /// Returns whether `--only` selects a report row or a group of rows.
  func wants(_ row: String) -> Bool {
    only.isEmpty || only.contains { row.hasPrefix($0) || $0.hasPrefix(row + "-") || $0 == row }
  }

  /// Whether the time limit has not been reached. Workloads check this before each row.
  var hasTime: Bool { ProcessClock.now < deadline }

  /// Prints a progress line to standard error.
  func log(_ line: String) {
    _ = Descriptor.write(Bytes((line + "\n").utf8), to: STDERR_FILENO)
  }

  // MARK: Servers

  /// Starts a server of each program with an empty data directory, and kills and removes them after `body`.
  func withServers<Result>(
    _ programs: [ServerProgram]? = nil, _ body: ([RunningServer]) async throws -> Result
  ) async throws -> Result {
    try await withFolder { folder in
      let servers = try (programs ?? self.programs).enumerated().map { index, program in
        let own = "\(folder)/\(program.name)"
        try SystemFile.makeFolder(own)
        return RunningServer(
          program, folder: own, port: firstPort + 4 * (folders % 100) + 2 * index, group: group)
      }
      return try await killing(servers) {
        for server in servers { try await server.start() }
        return try await body(servers)
      }
    }
  }

  /// Like `withServers`, with three members of each program.
  func withClusters<Result>(
    _ programs: [ServerProgram]? = nil, _ body: ([RunningCluster]) async throws -> Result
  ) async throws -> Result {
    try await withFolder { folder in
      let clusters = try (programs ?? self.programs).enumerated().map { index, program in
        try RunningCluster(program, folder: folder, port: clusterPort + 10 * index, group: group)
      }
      return try await killing(clusters.flatMap(\.members)) {
        for cluster in clusters { try await cluster.start() }
        return try await body(clusters)
      }
    }
  }

  /// Runs `body`, and then kills those of the servers that run, even if it has failed.
  func killing<Result>(
    _ servers: [RunningServer], after body: () async throws -> Result
  ) async throws -> Result {
    let outcome: Swift.Result<Result, any Error>
    do { outcome = .success(try await body()) } catch { outcome = .failure(error) }
    for server in servers.reversed() { try? await server.stop(SIGKILL) }
    return try outcome.get()
  }

  /// The first port for clusters, above the ports of standalone servers.
  var clusterPort: Int { firstPort + 500 }

  /// Creates a directory for server data, and removes it after `body`.
  func withFolder<Result>(_ body: (String) async throws -> Result) async throws -> Result {
    folders += 1
    let own = "\(folder)/\(folders)"
    try SystemFile.makeFolder(own)
    defer { SystemFile.removeFolder(own) }
    return try await body(own)
  }

  // MARK: Loads

  /// Puts each key of a key space once.
  func fill(_ server: some MeasuredTarget, _ keys: KeySpace) async throws {
    try await send(keys.count, of: PutTraffic(keys, isSequential: true), to: server)
  }

  /// Sends a number of writes as fast as the server takes them.
  func send(_ count: Int, of writes: any Traffic, to server: some MeasuredTarget) async throws {
    let before = try await server.revision()
    let connections = try await server.connect(8)
    let run = LoadRun(connections: connections, loop: loop, clients: 256, traffic: writes)
    try await run.start(requests: count)
    try await run.drain(seconds: 600)
    for connection in connections { await connection.close() }
    try await expectGrowth(server, before, by: count)
  }

  /// Checks that the revision has grown by the number of acknowledged writes.
  func expectGrowth(_ server: some MeasuredTarget, _ before: Int64, by count: Int) async throws {
    let grown = try await server.revision() - before
    guard grown == Int64(count) else {
      throw BenchError("\(server.name): the revision grew by \(grown), for \(count) writes")
    }
  }

  /// Runs one load on each server, in alternating windows.
  /// - Parameter traffic: creates the requests for a server; called once, before its first window.
  /// - Returns: the windows of each server.
  /// - Throws: `BenchError` if a call fails, a response is wrong, or the revision does not match the writes.
  func alternate<Target: MeasuredTarget>(
    _ servers: [Target], _ shape: LoadShape, _ pace: Pace = .closed, windows: Int? = nil,
    seconds: Double? = nil,
    _ traffic: (Target) async throws -> any Traffic
  ) async throws -> [Windows] {
    var loads: [Load] = []
    do {
      for server in servers {
        let connections = try await server.connect(shape.connections)
        let run = LoadRun(
          connections: connections, loop: loop, clients: shape.clients,
          pace: pace,
          traffic: try await traffic(server))
        loads.append(Load(server: server, connections: connections, run: run))
      }
      let results = try await alternate(
        loads, windows: windows ?? self.windows, seconds: seconds ?? self.seconds)
      await Self.end(loads)
      return results
    } catch {
      await Self.end(loads)
      throw error
    }
  }

  /// A load on one server, with its connections.
  private struct Load {
    let server: any MeasuredTarget
    let connections: [ClientConnection]
    let run: LoadRun
  }

  private static func end(_ loads: [Load]) async {
    for load in loads {
      await load.run.abandon()
      for connection in load.connections { await connection.close() }
    }
  }

  private func alternate(
    _ loads: [Load], windows: Int, seconds: Double
  ) async throws -> [Windows] {
    var before: [Int64] = []
    for load in loads { before.append(try await load.server.revision()) }
    var results = [Windows](repeating: Windows(list: []), count: loads.count)
    for _ in 0..<windows {
      for (index, load) in loads.enumerated() {
        try await load.run.start()
        try await Task.sleep(for: .seconds(warmup))
        results[index].list.append(try await window(load.run, load.server, seconds: seconds))
        try await load.run.stop()
      }
    }
    for (load, before) in zip(loads, before) {
      try await expectGrowth(load.server, before, by: try await load.run.writes())
    }
    return results
  }

  /// Measures a running load for one time window.
  func window(
    _ run: LoadRun, _ server: any MeasuredTarget, seconds: Double
  ) async throws -> Window {
    _ = try await run.take()
    let (begin, cpuBefore) = (ProcessClock.now, try server.cpuSeconds())
    try await Task.sleep(for: .seconds(seconds))
    let counts = try await run.take()
    let window = Window(
      seconds: ProcessClock.now - begin, responses: counts.responses,
      serverSeconds: try server.cpuSeconds() - cpuBefore, latencies: counts.latencies,
      memory: server.memory)
    try await run.check()
    guard window.responses > 0 else { throw BenchError("\(server.name): no responses") }
    return window
  }
}
