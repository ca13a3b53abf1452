internal import KeelsonPrimitives

/// Measures throughput, failover and restarts, with a three-member cluster on one machine, and then the load of a
/// large Kubernetes cluster.
struct ClusterWorkload: Workload {
  let id = "cluster"

  func run(_ bench: Bench) async throws {
    try await loads(bench)
    if bench.wants("cluster-failover") { try await FailoverWorkload().run(bench) }
    if bench.wants("cluster-restart") { try await RestartWorkload().run(bench) }
    if bench.wants("cluster-nodes") { try await NodesWorkload().run(bench) }
  }

  // MARK: Loads

  private func loads(_ bench: Bench) async throws {
    let keys = KeySpace("cluster", count: bench.defaultKeys, valueBytes: 1_024)
    let puts = [
      LoadRow("cluster-put", "put", 1, 1), LoadRow("cluster-put", "put", 10, 10, windows: 9),
      LoadRow("cluster-put", "put", 100, 1),
    ]
    let gets = [
      LoadRow("cluster-get", "get, linearizable", 1, 1),
      LoadRow("cluster-get", "get, linearizable", 10, 10, windows: 5),
    ]
    guard (puts + gets).contains(where: { bench.wants($0.id) }) else { return }
    var table = Table(
      title: "Three members: puts and gets",
      text: """
        Each server has three members on this machine, without TLS. The connections are spread \
        over the members, so two thirds of the requests reach a member that is not the leader. CPU \
        time and memory are the sums of all three members.
        """)
    try await bench.withClusters { clusters in
      await bench.measure(puts, clusters, into: &table) { _, _ in PutTraffic(keys) }
      for cluster in clusters { try await bench.fill(cluster, keys) }
      await bench.measure(gets, clusters, into: &table) { shape, cluster in
        try await ClusterReadTraffic(cluster, keys, shape)
      }
    }
    bench.report.add(table)
  }
}

/// Reads against a cluster. Response headers name the member, so each client expects those of its connection's member.
private final class ClusterReadTraffic: Traffic {
  private let parts: [ReadTraffic]
  private let connections: Int
  let writes = 0

  init(_ cluster: RunningCluster, _ keys: KeySpace, _ shape: LoadShape) async throws {
    var parts: [ReadTraffic] = []
    for member in cluster.members {
      parts.append(try await GetWorkload.traffic(member, keys, clients: shape.clients))
    }
    self.parts = parts
    connections = shape.connections
  }

  private func part(_ client: Int) -> ReadTraffic { parts[client % connections % parts.count] }

  func request(_ client: Int) -> (method: String, message: Bytes) { part(client).request(client) }

  func isCorrect(_ response: Bytes, _ client: Int) -> Bool {
    part(client).isCorrect(response, client)
  }
}
