internal import Glibc
internal import KeelsonPrimitives
internal import KeelsonTelemetry
internal import Synchronization

/// Keeps half an hour of the most important metrics, so that an operator who opens the web page after an incident can
/// see how it started.
final class RecentMetrics: Sendable {
  /// Metrics that are sampled with their labels. For histograms, only the count and the sum are kept.
  private static let single: Set = [
    "etcd_debugging_mvcc_current_revision", "etcd_debugging_mvcc_events_total",
    "etcd_debugging_mvcc_keys_total", "etcd_debugging_mvcc_slow_watcher_total",
    "etcd_debugging_mvcc_watcher_total", "keelson_quota_used_bytes",
    "etcd_mvcc_delete_total", "etcd_mvcc_put_total", "etcd_mvcc_range_total",
    "etcd_network_active_peers", "etcd_network_peer_round_trip_time_seconds",
    "etcd_server_has_leader", "etcd_server_id", "etcd_server_is_leader", "etcd_server_is_learner",
    "etcd_server_leader_changes_seen_total", "etcd_server_quota_backend_bytes",
    "keelson_build_info", "keelson_slow_requests_by_step_total", "keelson_slow_requests_total",
    "process_cpu_seconds_total", "process_resident_memory_bytes", "process_start_time_seconds",
  ]
  /// The histograms that are sampled per bucket, summed over all other labels.
  private static let summed: Set = [
    "etcd_disk_wal_fsync_duration_seconds", "etcd_server_request_duration_seconds",
  ]
  /// The metrics that are sampled for `MetricThresholds` and the web page, but have no history.
  private static let current: Set = [
    "keelson_local_archive_restorable_since_timestamp_seconds",
    "keelson_etcd_port_unauthenticated",
    "keelson_archive_enabled", "keelson_archive_active", "keelson_archive_restorable_age_seconds",
    "keelson_archive_last_backup_timestamp_seconds", "keelson_archive_backup_overdue_seconds",
    "keelson_archive_last_drill_timestamp_seconds", "keelson_archive_last_drill_failed",
    "keelson_archive_restorable_revision", "keelson_archive_upload_failures_total",
    "keelson_archive_backup_failures_total",
    "etcd_debugging_mvcc_compact_revision", "etcd_debugging_mvcc_db_compaction_last",
  ]

  private let metrics: MetricRegistry
  private let history = Mutex(MetricHistory())

  init(_ metrics: MetricRegistry) { self.metrics = metrics }

  /// Adds a sample of the registry, and returns it.
  func takeSample() -> [String: Double] {
    var now = timespec()
    unsafe clock_gettime(CLOCK_REALTIME, &now)
    let values = add(
      metrics.exposition(of: Self.single.union(Self.summed)),
      at: Int64(now.tv_sec) * 1_000 + Int64(now.tv_nsec) / 1_000_000)
    let current = Self.values(in: metrics.exposition(of: Self.current))
    return values.merging(current) { $1 }
  }

  /// Adds a sample from a Prometheus text exposition, and returns its values.
  @discardableResult
  func add(_ exposition: String, at time: Int64) -> [String: Double] {
    let values = Self.values(in: exposition)
    history.withLock { $0.add(values, at: time) }
    return values
  }

  /// Returns the samples after a time, in the JSON format of `MetricHistory`.
  func text(after time: Int64, problems: [Problem] = []) -> String {
    // This metric reads files, so it is not sampled.
    let names = Self.current.union(["keelson_certificate_end_timestamp_seconds"])
    let current = Self.values(in: metrics.exposition(of: names))
    return history.withLock { $0 }.text(after: time, current: current, problems: problems)
  }

  /// Parses an exposition into values by series. It works on bytes, because `Character` operations would dominate an
  /// idle member's CPU time.
  private static func values(in exposition: String) -> [String: Double] {
    var values: [String: Double] = [:]
    for line in exposition.utf8.split(separator: UInt8(ascii: "\n"))
    where line.first != UInt8(ascii: "#") {
      guard let space = line.lastIndex(of: UInt8(ascii: " ")),
        let value = Double(Substring(line[line.index(after: space)...]))
      else { continue }
      let series = line[..<space]
      let name = series.prefix { $0 != UInt8(ascii: "{") }
      if summed.contains(where: { name.starts(with: $0.utf8) }) {
        values[withoutLabels(series, name), default: 0] += value
      } else if !name.reversed().starts(with: "_bucket".utf8.reversed()) {
        values[String(Substring(series))] = value
      }
    }
    return values
  }

  /// Returns a histogram series without its labels, except for `le`, which is always the last.
  private static func withoutLabels(
    _ series: Substring.UTF8View, _ name: Substring.UTF8View
  ) -> String {
    let name = String(Substring(name))
    let comma = series.lastIndex { $0 == UInt8(ascii: ",") || $0 == UInt8(ascii: "{") }
    guard let comma else { return name }
    let last = series[series.index(after: comma)...]
    return last.starts(with: "le=".utf8) ? "\(name){\(Substring(last))" : name
  }
}
