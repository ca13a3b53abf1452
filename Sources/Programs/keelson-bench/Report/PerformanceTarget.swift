/// A performance target for Keelson, usually relative to etcd.
struct PerformanceTarget: Sendable {
  enum Limit: Sendable {
    /// The upper bound on the ratio of Keelson's result to the baseline's.
    case ratioAtMost(Double)
    /// The lower bound on the ratio of Keelson's result to the baseline's.
    case ratioAtLeast(Double)
    /// The upper bound on Keelson's result.
    case atMost(Double)
  }

  /// The ID under which workloads report their result.
  let id: String
  let what: String
  /// The human-readable description of the limit.
  let demand: String
  let limit: Limit

  /// Returns whether the results meet the target.
  func isMet(ours: Double, theirs: Double) -> Bool {
    switch limit {
    case .ratioAtMost(let most): ours <= theirs * most
    case .ratioAtLeast(let least): ours >= theirs * least
    case .atMost(let most): ours <= most
    }
  }

  /// All targets, in the order of the table.
  static let all: [PerformanceTarget] = [
    most("transport-1x32", "server CPU per serializable Range of a small key, 1 × 32", 6),
    most("transport-16x32", "the same, 16 × 32", 6),
    most("cpu-put-10x10", "server CPU per put, 1 KiB, 10 × 10", 5),
    most("cpu-put-100x1", "the same, 100 × 1", 3),
    most("cpu-put-1x1", "the same, 1 × 1", 2.5),
    most("cpu-get-10x10", "server CPU per linearizable get, 10 × 10", 8),
    most("cpu-get-100x1", "the same, 100 × 1", 4),
    most("cpu-tls-put", "server CPU per put under TLS, 10 × 10", 2),
    most("cpu-tls-get", "server CPU per get under TLS, 10 × 10", 2),
    most("cpu-certificate-put", "the same put of a user with a client certificate", 2),
    most("cpu-certificate-get", "the same get of a user with a client certificate", 2),
    most("cpu-jwt-put", "the same put of a user with a signed token, without TLS", 2),
    most("cpu-jwt-get", "the same get of a user with a signed token, without TLS", 2),
    PerformanceTarget(
      id: "rate-put", what: "put throughput, 100 clients (10 × 10)", demand: "at least 3 × etcd's",
      limit: .ratioAtLeast(3)),
    PerformanceTarget(
      id: "latency-p50", what: "put latency, 1 client: p50, median ratio",
      demand: "at most 1.1", limit: .atMost(1.1)),
    PerformanceTarget(
      id: "latency-p99", what: "put latency, 1 client: p99, median ratio",
      demand: "at most 1.1", limit: .atMost(1.1)),
    PerformanceTarget(
      id: "rate-get", what: "get throughput, 100 clients (10 × 10)", demand: "at least 4 × etcd's",
      limit: .ratioAtLeast(4)),
    most("cpu-range-500", "CPU per Range of 500 keys of 1 KiB", 3),
    most("list-memory", "list of 100,000 keys of 1 KiB: peak memory added", 4),
    most("list-time", "the same: time", 2),
    most("watch-latency", "watch: p99 from a put to its event at one of 1,000 watchers", 2),
    most("watch-cpu", "watch: CPU per event", 4),
    most("lease-cpu-open", "CPU per renewal of a lease, 100 × 1, open loop, 1,000/s", 6),
    most("lease-cpu", "the same, 10 × 10, closed loop", 6),
    below("memory-load", "resident memory, 1,000,000 × 1 KiB keys, after the load"),
    below("memory-load-anonymous", "anonymous memory, after the load"),
    below("memory-restart", "resident memory, after a restart"),
    below("memory-restart-anonymous", "anonymous memory, after a restart"),
    most("restart-term", "restart with 1,000,000 keys, after SIGTERM", 3),
    most("restart-kill", "restart with 1,000,000 keys, after SIGKILL", 3),
    PerformanceTarget(
      id: "device-bytes", what: "bytes written to disk per put of 1 KiB, with 1,000,000 keys",
      demand: "below etcd's", limit: .ratioAtMost(1)),
    PerformanceTarget(
      id: "compaction-ratio",
      what: "p99 at 2,000 puts/s while 300,000 revisions are compacted, divided by the usual p99",
      demand: "at most 1.25", limit: .atMost(1.25)),
    most("compaction-rise", "the same: how much it rises", 3),
    PerformanceTarget(
      id: "neighbours-p99",
      what: "p99 of small gets and puts during a large request: the worst of seven kinds",
      demand: "at most 25 ms", limit: .atMost(25)),
    PerformanceTarget(
      id: "neighbours-behind",
      what: "the same: kinds of large request for which etcd's p99 is lower",
      demand: "none", limit: .atMost(0)),
    PerformanceTarget(
      id: "stress",
      what: "longest wait for a small get or put, with 512 MiB and heavy clients of all kinds",
      demand: "at most 5 s", limit: .atMost(5)),
    PerformanceTarget(
      id: "import-cpu", what: "import of 50,000 manifests: CPU of client and server per object",
      demand: "at most 200 µs", limit: .atMost(200)),
    PerformanceTarget(
      id: "import-memory", what: "the same: client's peak memory, for each further document",
      demand: "at most 64 bytes", limit: .atMost(64)),
    PerformanceTarget(
      id: "idle-cpu", what: "idle CPU", demand: "at most etcd's", limit: .ratioAtMost(1)),
    most("kube-get", "Kubernetes API, against kube-apiserver: CPU to get a pod", 15),
    most("kube-create-pod", "the same: to create a pod", 10),
    most("kube-create-map", "the same: to create a ConfigMap of 1 KiB", 15),
    most("kube-page", "the same: for a page of 500 pods, JSON", 8),
    most("kube-list-json", "the same: for 5,000 pods, JSON", 8),
    most("kube-list-protobuf", "the same: for 5,000 pods, protobuf", 15),
    most("kube-event", "the same: for an event to each of 300 watchers", 8),
    most("kube-memory-idle", "the same: resident memory when idle", 5),
    most("kube-memory-pods", "the same: with 5,000 pods", 5),
    most("kube-memory-lists", "the same: after lists of them", 5),
    PerformanceTarget(
      id: "kube-ready", what: "the Kubernetes API: from the start until ready, with 5,000 pods",
      demand: "at most 0.4 s", limit: .atMost(0.4)),
    PerformanceTarget(
      id: "kube-roles",
      what: "the Kubernetes API: CPU to get a pod as a user with roles, against an administrator's",
      demand: "at most 1.05 ×", limit: .atMost(1.05)),
    PerformanceTarget(
      id: "cluster-rate-put", what: "three members: put throughput, 100 clients (10 × 10)",
      demand: "at least 2 × etcd's", limit: .ratioAtLeast(2)),
    PerformanceTarget(
      id: "cluster-tail-put", what: "the same: p99, median ratio", demand: "at most 1.1",
      limit: .atMost(1.1)),
    most("cluster-cpu-put", "the same: CPU of all members per put", 3),
    PerformanceTarget(
      id: "cluster-rate-get", what: "three members: linearizable gets, 100 clients (10 × 10)",
      demand: "at least 3 × etcd's", limit: .ratioAtLeast(3)),
    PerformanceTarget(
      id: "cluster-failover", what: "from the leader's SIGKILL to the first write: median",
      demand: "at most 1.5 election timeouts", limit: .atMost(1.5)),
    PerformanceTarget(
      id: "cluster-failover-most", what: "the same: p98 of 50 kills",
      demand: "at most 2 election timeouts plus 0.5 s", limit: .atMost(2.5)),
    PerformanceTarget(
      id: "cluster-restart", what: "the longest pause of writes while the leader is restarted",
      demand: "at most 100 ms", limit: .atMost(100)),
    PerformanceTarget(
      id: "cluster-join",
      what: "p99 of puts while a member joins a cluster with 1 GB, divided by the usual p99",
      demand: "at most 2", limit: .atMost(2)),
    most("kube-nodes-pods", "1,000 nodes: CPU to list the pods of one node", 8),
    most("kube-nodes-name", "the same: to list one Node by name", 10),
    most("kube-nodes-label", "the same: to list 30 pods by label", 100),
    most("kube-nodes-pod-status", "the same: to patch a pod's status", 12),
    most("kube-nodes-node-status", "the same: to patch a Node's status", 10),
    most("kube-nodes-lease", "the same: to renew a Lease", 15),
    most("kube-nodes-create", "the same: to create a pod", 12),
    most("kube-nodes-connect", "the same: to connect a node", 4),
    most("kube-nodes-memory", "the same: resident memory", 10),
    bound(
      "nodes-growth", "from 500 to 5,000 nodes: the largest growth of a request's CPU", 1.5, "×"),
    bound("nodes-cpu", "5,000 nodes: CPU", 0.5, "cores"),
    bound("nodes-memory", "the same: resident memory", 1_024, "MiB"),
    bound("nodes-writes", "the same: p99 of writes", 50, "ms"),
    bound("nodes-reads", "the same: p99 of gets", 50, "ms"),
    bound("nodes-restart", "the same: all list and watch after a restart", 60, "s"),
  ]

  private static func most(_ id: String, _ what: String, _ part: Double) -> PerformanceTarget {
    let text = part == part.rounded() ? part.rounded(to: 0) : part.rounded(to: 1)
    let peer = id.hasPrefix("kube-") ? "kube-apiserver's" : "etcd's"
    return PerformanceTarget(
      id: id, what: what, demand: "at most 1/\(text) of \(peer)", limit: .ratioAtMost(1 / part))
  }

  private static func bound(_ id: String, _ what: String, _ limit: Double, _ unit: String)
    -> PerformanceTarget
  {
    PerformanceTarget(
      id: id, what: what, demand: "at most \(limit.brief) \(unit)", limit: .atMost(limit))
  }

  private static func below(_ id: String, _ what: String) -> PerformanceTarget {
    PerformanceTarget(
      id: id, what: what, demand: "below etcd's resident memory after a restart",
      limit: .ratioAtMost(1))
  }
}
