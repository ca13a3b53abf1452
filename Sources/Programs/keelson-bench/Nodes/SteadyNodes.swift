internal import Synchronization

/// Runs a large cluster at the rates of real kubelets: undisturbed, under a flood of lists, and across restarts.
final class SteadyNodes: Sendable {
  /// The latencies of one phase.
  private struct Latencies {
    var writes = Histogram()
    var reads = Histogram()
  }

  private let fleet: NodeFleet
  private let server: KubernetesServer
  private let latencies = Mutex(Latencies())
  /// The number of concurrent lists in a flood.
  private static let floodWidth = 64
  /// The number of kubelets that reconnect at a time. One thread does the handshakes of all, so with
  /// more of them its own backlog could exceed the server's handshake timeout.
  private static let reconnectWidth = 1_000

  init(_ fleet: NodeFleet, _ server: KubernetesServer) {
    (self.fleet, self.server) = (fleet, server)
  }

  func run(_ bench: Bench) async throws -> Table {
    let seconds = bench.isQuick ? 1.0 : 300
    var rows: [[String]] = []
    func add(_ title: String, _ figure: Double, _ unit: String) {
      rows.append([title, "\(figure.brief) \(unit)"])
      bench.log("cluster: \(title): \(figure.brief) \(unit)")
    }
    let administrator = try await fleet.connect()
    try await startInformers(administrator)
    let before = try server.cpuSeconds()
    let steady = try await load(seconds: seconds)
    add("CPU", (try server.cpuSeconds() - before) / seconds, "cores")
    add("resident memory at the end", server.residentMebibytes, "MiB")
    add("p99 of writes", steady.writes.quantile(0.99) / 1_000, "ms")
    add("p99 of gets", steady.reads.quantile(0.99) / 1_000, "ms")

    let revision = try await administrator.resourceVersion("GET", "/api/v1/pods?limit=1")
    async let rejected = flood(seconds: seconds / 10, by: administrator)
    let flooded = try await load(seconds: seconds / 10)
    add(
      "during a flood of lists: p99 of the kubelets' writes", flooded.writes.quantile(0.99) / 1_000,
      "ms")
    add("the same: the flood's lists that got 429", 100 * (try await rejected), "%")

    let resumed = try await restart(bench, resumingAfter: revision)
    add("from a restart until all watches have resumed", resumed.all, "s")
    let relisted = try await restart(bench, resumingAfter: nil)
    add(
      "from a restart until all nodes have listed, and watch again", relisted.all, "s")
    add("from a restart until all Leases are renewed", max(resumed.leases, relisted.leases), "s")
    return Table(
      title: "A cluster of \(fleet.count) nodes",
      text: """
        One member serves \(fleet.count) kubelets with \(fleet.podCount) pods for \(Int(seconds)) s, in an open loop. Each \
        renews its Lease every 10 s, and patches its Node every five minutes. 100 times a second, one gets a pod and patches \
        its status. Two informers each watch all pods, Nodes and Leases.

        The load then continues for \(Int(seconds / 10)) s, while one user keeps \(Self.floodWidth) lists in flight that scan \
        all pods. Afterwards the member restarts twice, and the kubelets reconnect, \(Self.reconnectWidth) at a time, and \
        renew their Leases. The first time, they resume their watches from before the flood. The second time, they list first.
        """,
      columns: ["", "keelson"], rows: rows)
  }

  private func startInformers(_ client: KubernetesClient) async throws {
    for path in ["/api/v1/pods", "/api/v1/nodes", "/apis/coordination.k8s.io/v1/leases"] {
      let revision = try await client.resourceVersion("GET", path + "?limit=1")
      for _ in 0..<2 {
        try await client.call("GET", path + "?resourceVersion=0")
        try await client.watch(path + "?allowWatchBookmarks=1", after: revision) {}
      }
    }
  }

  /// Sends the kubelets' requests, and checks that each change reaches its node.
  private func load(seconds: Double) async throws -> Latencies {
    let (events, nodes) = (fleet.events.load(ordering: .relaxed), Double(fleet.count))
    async let leases = send(perSecond: nodes / 10, seconds: seconds, to: \.writes, fleet.renewLease)
    async let statuses = send(
      perSecond: nodes / 300, seconds: seconds, to: \.writes, fleet.patchNodeStatus)
    async let pods = send(perSecond: 100, seconds: seconds, to: \.writes, fleet.patchPodStatus)
    async let gets = send(perSecond: 100, seconds: seconds, to: \.reads) { [fleet] in
      try await fleet.kubelet($0).call("GET", fleet.pod($0))
    }
    _ = try await (leases, gets)
    try await fleet.expectEvents(events + statuses + pods)
    return latencies.withLock { exchange(&$0, with: Latencies()) }
  }

  /// Sends requests at a fixed rate, and records their latencies from when they were due. Returns their number.
  private func send(
    perSecond rate: Double, seconds: Double,
    to histogram: any WritableKeyPath<Latencies, Histogram> & Sendable,
    _ request: @escaping @Sendable (Int) async throws -> Void
  ) async throws -> Int {
    let (start, count) = (ProcessClock.now, Int(rate * seconds))
    try await withThrowingDiscardingTaskGroup { group in
      for number in 0..<count {
        let due = start + Double(number) / rate
        try await Task.sleep(for: .seconds(max(0, due - ProcessClock.now)))
        group.addTask {
          try await request(number)
          self.latencies.withLock {
            $0[keyPath: histogram].add(Int64((ProcessClock.now - due) * 1e9))
          }
        }
      }
    }
    return count
  }

  /// Sends lists that no index serves. Returns the share of them that was rejected.
  private func flood(seconds: Double, by client: KubernetesClient) async throws -> Double {
    let rejected = Atomic<Int>(0)
    let sent = try await NodeFleet.forEach(.max, width: Self.floodWidth, seconds: seconds) { _ in
      do { try await client.call("GET", "/api/v1/pods?labelSelector=tier!%3Dfront") } catch let
        error as KubernetesClient.StatusError where error.status == 429
      {
        rejected.add(1, ordering: .relaxed)
        try await Task.sleep(for: .seconds(1))
      }
    }
    return Double(rejected.load(ordering: .relaxed)) / Double(sent)
  }

  /// Restarts the server, and reconnects all kubelets. Any failed request fails the run.
  /// - Returns: the seconds from the start of the process until all Leases were renewed, and until all watches were open.
  private func restart(_ bench: Bench, resumingAfter revision: String?) async throws -> (
    leases: Double, all: Double
  ) {
    try await server.stop()
    await fleet.disconnect()
    let start = ProcessClock.now
    _ = try await server.start(on: bench.loop)
    let lastRenewal = Mutex(start)
    try await NodeFleet.forEach(fleet.count, width: Self.reconnectWidth) { [fleet] node in
      try await fleet.connect(node: node)
      try await fleet.renewLease(node)
      lastRenewal.withLock { $0 = ProcessClock.now }
      if let revision { return try await fleet.watch(node: node, after: revision) }
      for path in fleet.lists(of: node) {
        let client = try fleet.kubelet(node)
        try await client.watch(path, after: client.resourceVersion("GET", path)) {}
      }
    }
    return (lastRenewal.withLock { $0 } - start, ProcessClock.now - start)
  }
}
