internal import Glibc
internal import NIOCore

/// Compares the Kubernetes API of a single member with a kube-apiserver and its etcd: requests, lists, watches, memory
/// and startup time.
struct KubernetesWorkload: Workload {
  let id = "kubernetes"

  private static let watchers = 300
  /// The number of alternating rounds per row.
  private static let rounds = 2

  struct Findings {
    /// The CPU time per request, by target ID.
    var microseconds: [String: Double] = [:]
    /// The memory in MiB when idle, with 5,000 pods, and after the list requests.
    var memory: [Double] = []
    /// Seconds from the start until ready, with 5,000 pods.
    var readySeconds = 0.0
  }

  /// A running server, with the address and credentials for connecting to it.
  struct Target {
    let server: KubernetesServer
    var connector: KubernetesConnector
  }

  func run(_ bench: Bench) async throws {
    // Without a kube-apiserver, its reference results are scaled by etcd's cost on this machine.
    let etcdGet = bench.apiServer == nil ? try await etcdGet(bench) : 0
    let folder = try bench.nextFolder()
    defer { SystemFile.removeFolder(folder) }
    let servers = try await servers(bench, folder)
    do {
      let (found, roles) = try await measure(bench, servers)
      if let apiServer = bench.apiServer, found.count > 1 {
        let version = try await Machine.firstLine(of: apiServer, folder)
        report(bench, found[0], against: found[1], version: version)
      } else {
        report(bench, found[0], etcdGet: etcdGet)
      }
      report(bench, roles)
    } catch {
      for server in servers { try? await server.stop(SIGKILL) }
      throw error
    }
    for server in servers { try await server.stop(SIGKILL) }
  }

  /// Describes a member and, if the program is given, a kube-apiserver. Neither is started.
  func servers(_ bench: Bench, _ folder: String) async throws -> [KubernetesServer] {
    let port = bench.clusterPort + 60
    let security = try ServerSecurity(.certificate, folder: folder)
    SystemFile.write(Self.tokens, to: folder + "/tokens")
    let member = try KubernetesServer(
      member: bench.programs[0], folder: folder, port: port, group: bench.group)
    guard let apiServer = bench.apiServer, let etcd = bench.etcd else { return [member] }
    return [
      member,
      try KubernetesServer(
        apiServer: apiServer, etcd: etcd,
        version: try await Machine.firstLine(of: etcd.path, folder), security: security,
        folder: folder, port: port + 3, group: bench.group),
    ]
  }

  /// Measures etcd's CPU time for a linearizable get of 1 KiB, in microseconds.
  private func etcdGet(_ bench: Bench) async throws -> Double {
    guard let etcd = bench.etcd else {
      throw BenchError("there is no etcd to scale kube-apiserver's figures by")
    }
    let keys = KeySpace("get", count: bench.defaultKeys, valueBytes: 1_024)
    return try await bench.withServers([etcd]) { servers in
      try await bench.fill(servers[0], keys)
      let windows = try await bench.alternate(servers, LoadShape(connections: 10, depth: 10)) {
        try await GetWorkload.traffic($0, keys, isSerializable: false, clients: 100)
      }
      return windows[0].serverMicroseconds
    }
  }

  // MARK: Measuring

  private func measure(
    _ bench: Bench, _ servers: [KubernetesServer]
  ) async throws -> ([Findings], roles: RoleCost) {
    var targets: [Target] = []
    for server in servers {
      let target = Target(
        server: server, connector: try await server.start(on: bench.loop).connector)
      let connection = try await target.connector.connect(on: bench.loop)
      try await KubernetesObjects.prepare(connection)
      connection.close()
      targets.append(target)
    }
    var found = [Findings](repeating: Findings(), count: targets.count)
    func noteMemory() {
      for (index, target) in targets.enumerated() {
        found[index].memory.append(target.server.residentMebibytes)
      }
    }
    /// Runs one load on each server in alternating rounds.
    func compare(
      _ id: String, rounds: Int = Self.rounds,
      _ cost: (Target, _ round: Int) async throws -> Cost
    ) async throws {
      var costs = [Cost](repeating: Cost(), count: targets.count)
      for round in 0..<rounds {
        for (index, target) in targets.enumerated() {
          costs[index] += try await cost(target, round)
        }
      }
      for (index, cost) in costs.enumerated() {
        found[index].microseconds[id] = cost.microseconds
      }
      bench.log("kubernetes: \(id): \(costs.map(\.microseconds.brief)) µs")
    }

    for target in targets { try await target.server.waitUntilIdle(seconds: 8) }
    noteMemory()
    let podCount = bench.isQuick ? 500 : 5_000
    try await compare("kube-create-pod", rounds: 1) { target, _ in
      // Create the first tenth of the pods unmeasured, as a warm-up.
      _ = try await cost(of: 0..<podCount / 10, bench, target, KubernetesObjects.pod)
      return try await cost(of: podCount / 10..<podCount, bench, target, KubernetesObjects.pod)
    }
    noteMemory()
    for (id, query, pods, connections, accept) in Self.reads {
      let request = KubernetesRequest("GET", KubernetesObjects.pods + query, accept: accept)
      try await compare(id) { target, _ in
        let leastBytes = (pods ?? podCount) * Self.leastPodBytes
        return try await cost(
          bench, target, connections: connections, leastBytes: leastBytes
        ) { _ in request }
      }
    }
    noteMemory()
    try await compare("kube-create-map") { target, round in
      try await cost(bench, target, connections: 16, status: 201) {
        KubernetesObjects.configMap(round * 10_000_000 + $0)
      }
    }
    try await compare("kube-event", rounds: 1) { target, _ in try await eventCost(bench, target) }
    for (index, target) in targets.enumerated() {
      try await target.server.stop()
      (targets[index].connector, found[index].readySeconds) =
        try await target.server.start(on: bench.loop)
    }
    // The remaining measurements only concern Keelson.
    for target in targets.dropFirst() { try await target.server.stop(SIGKILL) }
    return (found, try await roleCost(bench, targets[0]))
  }

  /// A lower bound on the size of a pod in any encoding.
  private static let leastPodBytes = 300

  /// A read request, with the number of pods in its response; nil for all.
  private typealias Read = (
    id: String, query: String, pods: Int?, connections: Int, accept: String
  )

  /// Full lists use resourceVersion=0, as informers do, so they are served from the server's cache.
  private static let reads: [Read] = {
    let (json, protobuf) = ("application/json", "application/vnd.kubernetes.protobuf")
    return [
      ("kube-get", "/p7", 1, 16, json), ("kube-page", "?limit=500", 500, 4, json),
      ("kube-list-protobuf", "?resourceVersion=0", nil, 2, protobuf),
      ("kube-list-json", "?resourceVersion=0", nil, 2, json),
    ]
  }()

  /// A server's CPU time, and the number of requests or events that it covers.
  struct Cost {
    var seconds = 0.0
    var count = 0

    var microseconds: Double { seconds / Double(count) * 1e6 }

    static func += (sum: inout Cost, more: Cost) {
      sum.seconds += more.seconds
      sum.count += more.count
    }
  }

  /// Measures a server's CPU time under a load of fixed duration.
  /// - Parameter leastBytes: the minimum size of a response.
  /// - Parameter request: returns the request with the given number.
  func cost(
    _ bench: Bench, _ target: Target, connections count: Int, status: Int = 200,
    leastBytes: Int = 0,
    _ request: @escaping (Int) -> KubernetesRequest
  ) async throws -> Cost {
    let connections = try await target.connector.connect(count, on: bench.loop)
    defer { for connection in connections { connection.close() } }
    var number = 0
    let load = KubernetesLoad(connections, on: bench.loop, status: status, leastBytes: leastBytes) {
      number += 1
      return request(number - 1)
    }
    load.start()
    // Double the usual durations, so that several slow lists complete.
    try await Task.sleep(for: .seconds(2 * bench.warmup))
    let before = (try await load.count(), try target.server.cpuSeconds())
    try await Task.sleep(for: .seconds(2 * bench.seconds))
    let cost = Cost(
      seconds: try target.server.cpuSeconds() - before.1, count: try await load.count() - before.0)
    try await load.stop()
    guard cost.count > 0 else { throw BenchError("\(target.server.name) has sent no response") }
    return cost
  }

  /// Measures a server's CPU time for creating objects with 8 clients.
  /// - Parameter request: returns the request that creates the object with the given number.
  private func cost(
    of numbers: Range<Int>, _ bench: Bench, _ target: Target,
    _ request: @escaping (Int) -> KubernetesRequest
  ) async throws -> Cost {
    let connections = try await target.connector.connect(8, on: bench.loop)
    defer { for connection in connections { connection.close() } }
    var rest = numbers.makeIterator()
    let before = try target.server.cpuSeconds()
    let load = KubernetesLoad(connections, on: bench.loop, status: 201) {
      rest.next().map(request)
    }
    load.start()
    try await load.wait()
    return Cost(seconds: try target.server.cpuSeconds() - before, count: numbers.count)
  }

  /// Measures a server's CPU time per watch event, including its share of the object's creation.
  private func eventCost(_ bench: Bench, _ target: Target) async throws -> Cost {
    let writer = try await target.connector.connect(on: bench.loop)
    let watches = try await target.connector.connect(Self.watchers, on: bench.loop)
    defer { for connection in watches + [writer] { connection.close() } }
    let watchGroup = try await KubernetesWatchGroup.start(watches, on: bench.loop)
    let rounds = bench.isQuick ? 10 : 60
    try await watchGroup.tell(of: 5, from: 0, by: writer)
    let before = try target.server.cpuSeconds()
    try await watchGroup.tell(of: rounds, from: 5, by: writer)
    return Cost(seconds: try target.server.cpuSeconds() - before, count: rounds * Self.watchers)
  }
}
