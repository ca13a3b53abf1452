internal import NIOCore

/// Compares the Kubernetes API of a single member with a kube-apiserver and its etcd: requests, lists, watches, memory
/// and startup time.
struct KubernetesWorkload: Workload {
  let id = "kubernetes"

  private static let watchers = 300
  /// The number of alternating rounds per row.
  private static let rounds = 2

  /// A running server, with the address and credentials for connecting to it.
  struct Target {
    let server: KubernetesServer
    let connector: KubernetesConnector

    /// Starts a server, and creates the namespace of the loads.
    init(starting server: KubernetesServer, on loop: any EventLoop) async throws {
      self.server = server
      connector = try await server.start(on: loop).connector
      let connection = try await connector.connect(on: loop)
      defer { connection.close() }
      try await KubernetesObjects.prepare(connection)
    }
  }

  func run(_ bench: Bench) async throws {
    try await bench.withFolder { folder in
      let servers = try await servers(bench, folder)
      let rows = try await bench.killing(servers.flatMap(\.processes)) {
        try await measure(bench, servers)
      }
      bench.report.addComparison(
        title: "The Kubernetes API",
        text: """
          One member of Keelson and a kube-apiserver each serve small pods over TLS. The kube-apiserver stores \
          them in etcd, and its figures for CPU time and memory include etcd's. Both servers run at the same time, and \
          take turns in each row. Both authenticate clients by certificate, authorize with RBAC, and write no audit log. \
          kube-apiserver and etcd have the flags that kubeadm gives them, except those about kubelets and aggregated APIs.
          """, rows: rows)
    }
  }

  /// Describes a member and, if the program is given, a kube-apiserver. Neither is started.
  func servers(_ bench: Bench, _ folder: String) async throws -> [KubernetesServer] {
    let port = bench.clusterPort + 60
    let security = try ServerSecurity(folder: folder)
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

  // MARK: Measuring

  private func measure(_ bench: Bench, _ servers: [KubernetesServer]) async throws -> [ComparedRow]
  {
    var targets: [Target] = []
    for server in servers { targets.append(try await Target(starting: server, on: bench.loop)) }
    var rows: [ComparedRow] = []
    func addMemory(_ time: String) {
      let finding = Finding(values: servers.map(\.residentMebibytes), unit: "MiB")
      rows.append(ComparedRow(title: "resident memory \(time)", finding: finding))
    }
    /// Runs one load on each server in alternating rounds.
    func compare(
      _ title: String, id: String? = nil, rounds: Int = Self.rounds,
      _ cost: (Target, _ round: Int) async throws -> Cost
    ) async throws {
      var costs = [Cost](repeating: Cost(), count: targets.count)
      for round in 0..<rounds {
        for (index, target) in targets.enumerated() {
          costs[index] += try await cost(target, round)
        }
      }
      let finding = Finding(values: costs.map(\.microseconds), unit: "µs")
      rows.append(ComparedRow(id: id, title: title, finding: finding))
      bench.log("kubernetes: \(title): \(finding.cells)")
    }

    for server in servers { try await server.waitUntilIdle(seconds: 8) }
    addMemory("when idle")
    let podCount = bench.isQuick ? 500 : 5_000
    try await compare("create a pod, 8 connections", id: "kube-create-pod", rounds: 1) {
      target, _ in
      // Create the first tenth of the pods unmeasured, as a warm-up.
      _ = try await creationCost(ofPods: 0..<podCount / 10, bench, target)
      return try await creationCost(ofPods: podCount / 10..<podCount, bench, target)
    }
    addMemory("with 5,000 pods")

    for read in Self.reads {
      let request = KubernetesRequest(
        "GET", KubernetesObjects.pods + read.query, accept: read.accept)
      let leastBytes = (read.pods ?? podCount) * Self.leastPodBytes
      try await compare("\(read.title), \(read.connections) connections", id: read.id) {
        target, _ in
        try await cost(bench, target, connections: read.connections, leastBytes: leastBytes) { _ in
          request
        }
      }
    }
    addMemory("after the lists")

    try await compare("create a ConfigMap of 1 KiB, 16 connections") { target, round in
      try await cost(bench, target, connections: 16, status: 201) {
        KubernetesObjects.configMap(round * 10_000_000 + $0)
      }
    }
    try await compare("an event to each of \(Self.watchers) watchers", rounds: 1) { target, _ in
      try await eventCost(bench, target)
    }

    var ready = Finding(values: [], unit: "s")
    for server in servers {
      try await server.stop()
      ready.values.append(try await server.start(on: bench.loop).seconds)
    }
    return rows + [
      ComparedRow(title: "from the start until ready, with 5,000 pods", finding: ready)
    ]
  }

  /// A lower bound on the size of a pod in any encoding.
  private static let leastPodBytes = 300

  private struct Read {
    var id: String?
    var title: String
    var query: String
    /// The number of pods in the response; nil for all.
    var pods: Int?
    var connections: Int
    var accept = "application/json"
  }

  /// Full lists use resourceVersion=0, as informers do, so they are served from the server's cache.
  private static let reads = [
    Read(id: "kube-get", title: "get a pod", query: "/p7", pods: 1, connections: 16),
    Read(title: "a page of 500 pods, JSON", query: "?limit=500", pods: 500, connections: 4),
    Read(
      title: "5,000 pods, protobuf", query: "?resourceVersion=0", connections: 2,
      accept: KubernetesClient.protobuf),
    Read(title: "5,000 pods, JSON", query: "?resourceVersion=0", connections: 2),
  ]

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

  /// Measures a server's CPU time for creating pods with 8 clients.
  private func creationCost(ofPods numbers: Range<Int>, _ bench: Bench, _ target: Target)
    async throws -> Cost
  {
    let connections = try await target.connector.connect(8, on: bench.loop)
    defer { for connection in connections { connection.close() } }
    var rest = numbers.makeIterator()
    let before = try target.server.cpuSeconds()
    let load = KubernetesLoad(connections, on: bench.loop, status: 201) {
      rest.next().map(KubernetesObjects.pod)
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
