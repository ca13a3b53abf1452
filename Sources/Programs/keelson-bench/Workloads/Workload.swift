/// A part of the benchmark, which measures the servers and adds to the report.
protocol Workload: Sendable {
  /// The ID for `--only`, and the prefix of its rows' IDs.
  var id: String { get }
  /// Whether the workload runs without `--only`.
  var runsByDefault: Bool { get }
  /// Runs the measurements. Throws if there are no results, in which case the report shows the error.
  func run(_ bench: Bench) async throws
}

extension Workload {
  var runsByDefault: Bool { true }
}

extension Bench {
  /// All workloads, in the order of the document.
  static let workloads: [any Workload] = [
    PutWorkload(), GetWorkload(), SizeWorkload(), KubernetesWorkload(), EncryptionWorkload(),
    ClusterWorkload(), SlowDiskWorkload(), BackupWorkload(),
  ]

  /// The names that `--only` took in earlier releases, and what measures or checks their subject now.
  static let replacements: KeyValuePairs<String, String> = [
    "transport": "`--only get-serializable`",
    "latency": "`--only put-1k-1x1`",
    "range": "`--only kubernetes`, which lists and pages",
    "txn": "`keelson-bench drive --kind update`",
    "mixed": "`--only cluster-nodes`",
    "watch": "`keelson-bench drive --kind watch`",
    "lease": "`keelson-bench drive --kind renew`",
    "security": "`--only kubernetes`, whose clients use TLS and certificates",
    "compaction": "`keelsonctl check perf` while `keelsonctl compaction` runs",
    "neighbours": "`scripts/bench/overload`",
    "import": "`scripts/bench/manifests`",
    "idle": "the metric `process_cpu_seconds_total` of an idle member",
    "cluster-join": "`keelsonctl check perf` while a member joins",
    "stress": "`make test-long FILTER=SmallMemoryTests`",
    "growth": "`--only size`, and `keelsonctl check datascale`",
  ]
}
