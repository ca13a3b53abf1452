internal import Glibc
internal import Synchronization

/// Measures the requests of kubelets beside a kube-apiserver, and then a larger cluster at the kubelets' real rates.
struct NodesWorkload {
  /// The CPU time per request in microseconds, and the memory in MiB, by row ID.
  private typealias Figures = [String: Double]

  private static let rows = [
    ("kube-nodes-pods", "list the pods of one node"), ("kube-nodes-name", "list one Node by name"),
    ("kube-nodes-label", "list 30 pods by label, in all namespaces"),
    ("kube-nodes-pod-status", "patch a pod's status, and notify its node"),
    ("kube-nodes-node-status", "patch a Node's status, and notify it"),
    ("kube-nodes-lease", "renew a node's Lease"),
    ("kube-nodes-create", "create a pod"),
    ("kube-nodes-apply", "change a custom resource by server-side apply"),
    ("kube-nodes-connect", "a node connects, and opens three watches"),
    ("kube-nodes-memory", "resident memory at the end"),
  ]

  func run(_ bench: Bench) async throws {
    // Each kubelet needs a file descriptor.
    var limit = rlimit()
    let resource = __rlimit_resource_t(RLIMIT_NOFILE.rawValue)
    if unsafe getrlimit(resource, &limit) == 0 {
      limit.rlim_cur = limit.rlim_max
      unsafe setrlimit(resource, &limit)
    }
    let nodes = bench.isQuick ? 20 : 1_000
    var results = [try await measure(bench, nodes: nodes)]
    if bench.apiServer != nil, bench.etcd != nil {
      results.append(try await measure(bench, nodes: nodes, isPeer: true))
    }
    let rows = Self.rows.map { id, title in
      let unit = id == "kube-nodes-memory" ? "MiB" : "µs"
      return ComparedRow(
        id: id, title: title, finding: Finding(values: results.compactMap { $0[id] }, unit: unit))
    }
    bench.report.addComparison(
      title: "Kubelets in a cluster of \(nodes) nodes",
      text: """
        Each node has 30 small pods, its own client certificate, and one HTTP/2 connection with three watches: its pods, its \
        Node and a ConfigMap. The Node authorizer and NodeRestriction apply. Requests are JSON, and responses are protobuf, \
        except those for Leases and custom resources. The servers run one after the other, with the flags of the part "The Kubernetes API". Eight \
        requests are in flight. The figures are the server's CPU time for one, after a first request that builds any index. \
        The lists by label are consistent reads, for which kube-apiserver scans all pods: in its cache, or in etcd if that is \
        older than 3.5.13.
        """,
      rows: rows)

    guard bench.wants("cluster-nodes-sizes") else { return }
    _ = try await measure(bench, nodes: bench.isQuick ? 50 : 5_000) {
      let table = try await SteadyNodes($0, $1).run(bench)
      bench.report.add(table)
    }
  }

  /// Starts a server, fills it, and measures all rows. `rest` runs afterwards, with the kubelets still connected.
  private func measure(
    _ bench: Bench, nodes: Int, isPeer: Bool = false,
    then rest: (NodeFleet, KubernetesServer) async throws -> Void = { _, _ in }
  ) async throws -> Figures {
    try await bench.withFolder { folder in
      let server = try await KubernetesWorkload().servers(bench, folder)[isPeer ? 1 : 0]
      let fleet = try NodeFleet(count: nodes, of: server, folder: folder, on: bench.loop)
      return try await bench.killing(server.processes) {
        _ = try await server.start(on: bench.loop)
        let figures = try await measure(bench, fleet, server)
        try await rest(fleet, server)
        await fleet.disconnect()
        return figures
      }
    }
  }

  private func measure(_ bench: Bench, _ fleet: NodeFleet, _ server: KubernetesServer) async throws
    -> Figures
  {
    var figures: Figures = [:]
    /// Sends `count` requests, or else as many as fit into a window.
    func row(
      _ id: String, count: Int? = nil, hasEvents: Bool = false,
      _ request: @escaping @Sendable (Int) async throws -> Void
    ) async throws {
      let events = fleet.events.load(ordering: .relaxed)
      try await request(0)
      try await server.waitUntilIdle(seconds: bench.seconds)
      let before = try server.cpuSeconds()
      let sent = try await NodeFleet.forEach(
        (count ?? .max) - 1, seconds: count == nil ? 3 * bench.seconds : .infinity
      ) { try await request($0 + 1) }
      if hasEvents { try await fleet.expectEvents(events + sent + 1) }
      let microseconds = (try server.cpuSeconds() - before) / Double(sent) * 1e6
      figures[id] = microseconds
      bench.log(
        "cluster: \(server.name), \(fleet.count) nodes: \(id): \(microseconds.brief) µs, \(server.residentMebibytes.brief) MiB"
      )
    }
    /// Lists objects, and checks the response's size, since an empty list would be cheap.
    @Sendable func list(_ path: String, objects: Int, by client: KubernetesClient) async throws {
      let bytes = try await client.call("GET", path).count
      guard (objects * 100..<objects * 2_000).contains(bytes) else {
        throw BenchError("\(path): a list of \(bytes) bytes")
      }
    }

    let administrator = try await fleet.connect()
    try await fleet.prepare(by: administrator)
    try await row("kube-nodes-create", count: fleet.podCount) {
      try await fleet.createPod($0, by: administrator)
    }
    // kube-apiserver's Node authorizer learns of pods asynchronously.
    try await server.waitUntilIdle(seconds: 2 * bench.seconds)
    let revision = try await administrator.resourceVersion("GET", "/api/v1/pods?limit=1")
    try await row("kube-nodes-connect", count: fleet.count) {
      try await fleet.connect(node: $0)
      try await fleet.watch(node: $0, after: revision)
    }
    for (index, id) in ["kube-nodes-pods", "kube-nodes-name"].enumerated() {
      try await row(id) {
        try await list(
          fleet.lists(of: $0)[index] + "&resourceVersion=0",
          objects: index == 0 ? NodeFleet.podsPerNode : 1, by: fleet.kubelet($0))
      }
    }
    try await row("kube-nodes-label") {
      try await list(
        "/api/v1/pods?labelSelector=app%3Dapp-\($0 % fleet.count)", objects: NodeFleet.podsPerNode,
        by: administrator)
    }
    // A renewal needs the resourceVersion of the previous one, so two renewals of one Lease must not overlap.
    let renewals = Mutex<Set<Int>>([])
    try await row("kube-nodes-lease") { number in
      while !renewals.withLock({ $0.insert(number % fleet.count).inserted }) {
        try await Task.sleep(for: .milliseconds(1))
      }
      defer { renewals.withLock { _ = $0.remove(number % fleet.count) } }
      try await fleet.renewLease(number)
    }
    try await row("kube-nodes-pod-status", hasEvents: true, fleet.patchPodStatus)
    try await row("kube-nodes-node-status", hasEvents: true, fleet.patchNodeStatus)
    let databases = try await AppliedDatabases(count: fleet.count, by: administrator)
    try await row("kube-nodes-apply", databases.change)
    figures["kube-nodes-memory"] = server.residentMebibytes
    await administrator.close()
    return figures
  }
}
