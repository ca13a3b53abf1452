internal import KeelsonHTTPTransport
internal import KeelsonTelemetry
internal import NIOCore

/// The metrics that the services record themselves, for events that are much rarer than KV requests.
struct ServiceCounters: Sendable {
  let leasesGranted = Counter()
  let leasesRenewed = Counter()
  let leasesRevoked = Counter()
  /// The histogram of granted lease TTLs.
  let leaseTimes = Histogram(firstBoundMicroseconds: 1_000_000)
  let hashes = Histogram(firstBoundMicroseconds: 10_000)
  let hashesOfRevisions = Histogram(firstBoundMicroseconds: 10_000)
  let snapshots = Histogram(firstBoundMicroseconds: 10_000)
  let watchEvents = Histogram(firstBoundMicroseconds: 1_000)
  let watchEventsEach = Histogram(firstBoundMicroseconds: 1_000)
  let watchControls = Histogram(firstBoundMicroseconds: 1_000)
  let watchProgress = Histogram(firstBoundMicroseconds: 1_000)
  let slowRequests = Counter()
  let slowSteps = SlowRequestCounts()
  let promotions = Counter()
  let failedReadIndexes = Counter()
  let slowReadIndexes = Counter()

  func register(in registry: MetricRegistry) {
    slowSteps.register(in: registry)
    for (name, help, counter) in [
      ("etcd_debugging_lease_granted_total", "Leases granted.", leasesGranted),
      ("etcd_debugging_lease_renewed_total", "Renewals of leases.", leasesRenewed),
      ("etcd_debugging_lease_revoked_total", "Leases revoked by clients.", leasesRevoked),
      (
        "keelson_slow_requests_total", "Requests to the etcd API that were logged as slow.",
        slowRequests
      ),
      (
        "etcd_server_learner_promote_successes",
        "Learners that were promoted by a call to this member.",
        promotions
      ),
      (
        "etcd_server_read_indexes_failed_total",
        "Linearizable reads of the etcd API that failed because no majority confirmed the leader.",
        failedReadIndexes
      ),
      (
        "etcd_server_slow_read_indexes_total",
        "Linearizable reads of the etcd API that timed out.",
        slowReadIndexes
      ),
    ] {
      registry.computed(name, help: help, isCounter: true) { Double(counter.value) }
    }
    for (name, help, histogram) in [
      ("etcd_debugging_lease_ttl_total", "Times to live of leases, in seconds.", leaseTimes),
      ("etcd_mvcc_hash_duration_seconds", "Time of a Hash call, in seconds.", hashes),
      (
        "etcd_mvcc_hash_rev_duration_seconds", "Time of a HashKV call, in seconds.",
        hashesOfRevisions
      ),
      (
        "etcd_disk_backend_snapshot_duration_seconds",
        "Time to send a snapshot, in seconds.", snapshots
      ),
    ] + watchLoop {
      registry.histogram(name, help: help, histogram)
    }
  }

  /// etcd's metrics of the watch send loop, measured here for each response that a stream sends.
  private var watchLoop: [(String, String, Histogram)] {
    let prefix = "etcd_debugging_server_watch_send_loop_"
    return [
      (
        prefix + "watch_stream_duration_seconds",
        "Time to build and write a response with events, in seconds.",
        watchEvents
      ),
      (
        prefix + "watch_stream_duration_per_event_seconds",
        "Time to send a response, divided by the number of its events, in seconds.",
        watchEventsEach
      ),
      (
        prefix + "control_stream_duration_seconds",
        "Time to handle a request that creates or cancels a watch, in seconds.",
        watchControls
      ),
      (
        prefix + "progress_duration_seconds",
        "Time to write a progress notification, in seconds.", watchProgress
      ),
    ]
  }
}

extension Histogram {
  func observe(since begin: NIODeadline) { observe(nanoseconds: (.now() - begin).nanoseconds) }
}
