internal import KeelsonAccess
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import KeelsonTelemetry
internal import Synchronization

/// The metrics of a member under etcd's names, so that existing alerts and dashboards find them.
struct ServerMetrics {
  let member: Member
  let transport: TransportMetrics

  func register(in registry: MetricRegistry) {
    ProcessMetrics.register(in: registry)
    registerServer(in: registry)
    registerProposals(in: registry)
    registerStore(in: registry)
    registerMemory(in: registry)
    registerUsage(in: registry)
    registerUpgrade(in: registry)
    registerWatches(in: registry)
    registerTransport(in: registry)
    registerRequests(in: registry)
    registerCompactions(in: registry)
  }

  private func registerServer(in registry: MetricRegistry) {
    let member = member
    registry.computed("etcd_server_has_leader", help: "Whether the member knows a leader.") {
      member.status.leader == .none ? 0 : 1
    }
    registry.computed("etcd_server_is_leader", help: "Whether the member leads.") {
      member.status.leader == member.id ? 1 : 0
    }
    registry.collected("keelson_timeline_info", help: "The identity of the store's history.") {
      member.timeline.map { [([("timeline", "\($0)")], 1)] } ?? []
    }
    registry.computed("keelson_quota_used_bytes", help: "Bytes that count towards the quota.") {
      Double(member.quotaUsedBytes)
    }
    registry.computed("etcd_server_is_learner", help: "Whether the member is a learner.") {
      member.status.isLearner ? 1 : 0
    }
    registry.computed(
      "etcd_server_snapshot_apply_in_progress_total",
      help: "Whether a snapshot that the leader sent is being installed."
    ) { member.isInstallingSnapshot ? 1 : 0 }
    registry.computed(
      "etcd_server_leader_changes_seen_total",
      help: "Changes of the leader that the member has seen.",
      isCounter: true
    ) { Double(member.statistics.leaderChanges) }
    registry.computed(
      "etcd_server_heartbeat_send_failures_total",
      help: "Heartbeats that the leader sent more than one interval late.", isCounter: true
    ) { Double(member.statistics.lateHeartbeats) }
    registry.computed(
      "etcd_server_version", help: "The API level that is served.",
      labels: [("server_version", ByteString(Version.etcdAPI))]
    ) { 1 }
    registry.computed(
      "etcd_server_feature_enabled",
      help: "Whether a feature gate is on. Gates without an effect are left out.",
      labels: [("name", "InitialCorruptCheck"), ("stage", "ALPHA")]
    ) { member.configuration.comparesHistoryAtStart ? 1 : 0 }
    registry.computed(
      "etcd_cluster_version", help: "The API level of the cluster.",
      labels: [("cluster_version", "\(Version.etcdCluster.dropLast(2))")]
    ) { 1 }
    registry.computed(
      "etcd_server_id", help: "The identifier of the member.",
      labels: [("server_id", "\(member.id)")]
    ) { 1 }
    registry.computed(
      "keelson_build_info", help: "The release.", labels: [("version", ByteString(Version.keelson))]
    ) { 1 }
  }

  private func registerProposals(in registry: MetricRegistry) {
    let member = member
    registry.computed(
      "etcd_server_proposals_applied_total", help: "Entries applied."
    ) { Double(member.status.appliedIndex.rawValue) }
    registry.computed(
      "etcd_server_proposals_committed_total", help: "Entries committed."
    ) { Double(member.status.commitIndex.rawValue) }
    registry.computed(
      "etcd_server_proposals_pending",
      help: "Proposals that wait for the replica thread, or for RocksDB."
    ) { Double(member.statistics.pendingProposals) }
    registry.computed(
      "etcd_server_proposals_failed_total",
      help: "Proposals that were refused or timed out.",
      isCounter: true
    ) { Double(member.statistics.refusedProposals) }
    registry.computed(
      "etcd_server_slow_apply_total",
      help: "Batches of writes that took longer to apply than --warning-unary-request-duration.",
      isCounter: true
    ) { Double(member.statistics.slowApplies) }
    registry.computed("etcd_server_quota_backend_bytes", help: "The quota, in bytes.") {
      Double(member.status.quotaBytes)
    }
    registry.computed(
      "etcd_debugging_server_lease_expired_total",
      help: "Leases that expired.",
      isCounter: true
    ) { Double(member.statistics.expiredLeases) }
    registry.histogram(
      "etcd_disk_wal_fsync_duration_seconds",
      help: "Time to write a batch to the log and sync it, in seconds.", member.logSyncDurations)
    registry.histogram(
      "etcd_disk_backend_commit_duration_seconds",
      help: "Time to hand a batch of records to the engine, in seconds.",
      member.engineWriteDurations)
    registry.computed("etcd_debugging_auth_revision", help: "The revision of users and roles.") {
      Double(member.access.revision.rawValue)
    }
    registry.computed(
      "keelson_log_batches_total",
      help: "Batches of writes that this member has proposed.", isCounter: true
    ) { Double(member.statistics.batches) }
    registry.computed(
      "keelson_log_sync_seconds_total", help: "Time that batches waited for the log.",
      isCounter: true
    ) { Double(member.statistics.logSyncNanoseconds) / 1e9 }
    registry.computed(
      "keelson_engine_flush_seconds_total", help: "Time that flushes of the engine took.",
      isCounter: true
    ) { Double(member.statistics.engineFlushNanoseconds) / 1e9 }
  }

  private func registerStore(in registry: MetricRegistry) {
    let member = member
    registry.computed(
      "etcd_mvcc_db_total_size_in_bytes",
      help: "Bytes of the engine's files, or the size in use if that is larger."
    ) { Double(member.status.sizeOnDiskBytes) }
    registry.computed(
      "etcd_mvcc_db_total_size_in_use_in_bytes",
      help: "Bytes of keys and values that are not compacted, old versions included."
    ) { Double(member.status.logicalBytes) }
    registry.computed(
      "etcd_debugging_mvcc_total_put_size_in_bytes",
      help: "Bytes of keys and values that were put since the start."
    ) { Double(member.putBytes) }
    registry.computed(
      "keelson_store_memory_bytes", help: "Memory for keys and their newest values, approximately."
    ) { Double(member.store.statistics.memoryBytes) }
    registry.computed(
      "keelson_values_on_disk", help: "Keys whose newest value is only on disk, not in memory."
    ) { Double(member.store.statistics.valuesInEngine) }
    registry.computed("etcd_debugging_mvcc_keys_total", help: "Live keys.") {
      Double(member.store.statistics.keys)
    }
    registry.computed("etcd_debugging_mvcc_current_revision", help: "The present revision.") {
      Double(member.store.currentRevision.rawValue)
    }
    registry.computed(
      "etcd_debugging_mvcc_compact_revision", help: "The revision that was last compacted."
    ) { Double(max(0, member.store.compactedRevision.rawValue)) }
    let counters: [(String, String, @Sendable (StoreStatistics) -> Int64)] = [
      ("etcd_mvcc_put_total", "Keys written.", { $0.puts }),
      ("etcd_mvcc_delete_total", "Keys deleted.", { $0.deletes }),
      ("etcd_mvcc_range_total", "Ranges read.", { $0.ranges }),
      ("etcd_mvcc_txn_total", "Transactions.", { $0.transactions }),
      (
        "etcd_debugging_mvcc_db_compaction_keys_total", "Versions that compaction dropped.",
        { $0.compactedVersions }
      ),
    ]
    for (name, help, value) in counters {
      registry.computed(name, help: help, isCounter: true) {
        Double(value(member.store.statistics))
      }
    }
  }

  private func registerWatches(in registry: MetricRegistry) {
    let watches = member.watches
    registry.computed("etcd_debugging_mvcc_watch_stream_total", help: "Open watch streams.") {
      Double(watches.statistics.streams)
    }
    registry.computed("etcd_debugging_mvcc_watcher_total", help: "Open watches.") {
      Double(watches.statistics.watches)
    }
    registry.computed(
      "etcd_debugging_mvcc_slow_watcher_total",
      help: "Watches that are behind, and read older changes."
    ) { Double(watches.statistics.slowWatches) }
    registry.computed(
      "etcd_debugging_mvcc_pending_events_total", help: "Events that wait to be sent."
    ) { Double(watches.statistics.pendingEvents) }
    registry.computed(
      "etcd_debugging_mvcc_events_total", help: "Events sent.", isCounter: true
    ) { Double(watches.statistics.deliveredEvents) }
  }

  private func registerTransport(in registry: MetricRegistry) {
    let transport = transport
    registry.computed(
      "etcd_network_client_grpc_received_bytes_total", help: "Bytes received from clients.",
      isCounter: true
    ) { Double(transport.receivedBytes.load(ordering: .relaxed)) }
    registry.computed(
      "etcd_network_client_grpc_sent_bytes_total", help: "Bytes sent to clients.",
      isCounter: true
    ) { Double(transport.sentBytes.load(ordering: .relaxed)) }
    registry.computed(
      "keelson_refused_connections_total",
      help: "Connections that were refused because there were too few file"
        + " descriptors.", isCounter: true
    ) { Double(transport.refusedConnections.load(ordering: .relaxed)) }
    registry.computed(
      "keelson_stalled_connections_total",
      help: "Connections that were closed because the client did not read its"
        + " responses.", isCounter: true
    ) { Double(transport.stalledConnections.load(ordering: .relaxed)) }
    registry.collected(
      "grpc_server_started_total", help: "Calls started.", isCounter: true
    ) {
      Self.perMethod(transport) { [($0, Double($1.started.load(ordering: .relaxed)))] }
    }
    registry.collected(
      "grpc_server_msg_received_total", help: "Messages received.", isCounter: true
    ) {
      Self.perMethod(transport) { [($0, Double($1.receivedMessages.load(ordering: .relaxed)))] }
    }
    registry.collected("grpc_server_msg_sent_total", help: "Messages sent.", isCounter: true) {
      Self.perMethod(transport) { [($0, Double($1.sentMessages.load(ordering: .relaxed)))] }
    }
    registry.collectedHistograms(
      "grpc_server_handling_seconds", help: "Time from a call's arrival to its end, in seconds."
    ) {
      Self.perMethod(transport) { labels, method in
        [
          HistogramSample(
            labels: labels, bounds: CallDurations.bounds, counts: method.durations.counts,
            sum: method.durations.sum)
        ]
      }
    }
    registry.collected(
      "grpc_server_handled_total", help: "Calls that ended, by status.", isCounter: true
    ) {
      Self.perMethod(transport) { labels, method in
        // Export the OK series from the start, so that its first increase is visible.
        method.handled.merging([.ok: 0]) { count, _ in count }.sorted {
          $0.key.rawValue < $1.key.rawValue
        }.map {
          ([("grpc_code", ByteString($0.key.prometheusName))] + labels, Double($0.value))
        }
      }
    }
  }

  private typealias Sample = (labels: MetricRegistry.Labels, value: Double)

  private static func perMethod<Result>(
    _ transport: TransportMetrics, _ body: (MetricRegistry.Labels, MethodMetrics) -> [Result]
  ) -> [Result] {
    transport.methods.sorted { $0.key < $1.key }.flatMap { path, method in
      let parts = ByteString(path).split(separator: "/").map(ByteString.init)
      return body(
        [
          ("grpc_method", parts.last ?? ""), ("grpc_service", parts.first ?? ""),
          ("grpc_type", ByteString(Self.kind(of: path))),
        ], method)
    }
  }

  /// Returns a method's `grpc_type` label.
  static func kind(of path: String) -> String {
    switch path {
    case "/etcdserverpb.Watch/Watch", "/etcdserverpb.Lease/LeaseKeepAlive": "bidi_stream"
    case "/etcdserverpb.KV/RangeStream", "/etcdserverpb.Maintenance/Snapshot",
      "/v3electionpb.Election/Observe",
      "/grpc.health.v1.Health/Watch":
      "server_stream"
    default: "unary"
    }
  }
}

extension StatusCode {
  /// The status code's name in go-grpc-prometheus labels.
  fileprivate var prometheusName: String {
    let names = [
      "OK", "Canceled", "Unknown", "InvalidArgument", "DeadlineExceeded", "NotFound",
      "AlreadyExists", "PermissionDenied", "ResourceExhausted", "FailedPrecondition", "Aborted",
      "OutOfRange", "Unimplemented", "Internal", "Unavailable", "DataLoss", "Unauthenticated",
    ]
    return names.indices.contains(rawValue) ? names[rawValue] : "Code\(rawValue)"
  }
}
