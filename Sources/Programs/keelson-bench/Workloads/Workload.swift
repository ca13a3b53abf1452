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
}
