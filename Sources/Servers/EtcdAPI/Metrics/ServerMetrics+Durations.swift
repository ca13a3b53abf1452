internal import KeelsonHTTPServer
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonTelemetry
internal import Synchronization

// etcd's request and compaction metrics, in addition to the gRPC metrics.

extension ServerMetrics {
  func registerRequests(in registry: MetricRegistry) {
    let transport = transport
    registry.collected(
      "etcd_server_client_requests_total",
      help: "Calls, by the version of the API that the client names.", isCounter: true
    ) {
      var samples: [(labels: MetricRegistry.Labels, value: Double)] = []
      for (version, calls) in transport.clientVersions.sorted(by: { $0.key < $1.key }) {
        let counts = [
          ("stream", calls.streams.load(ordering: .relaxed)),
          ("unary", calls.unary.load(ordering: .relaxed)),
        ]
        for (kind, count) in counts {
          samples.append(
            (
              [("client_api_version", ByteString(version)), ("type", ByteString(kind))],
              Double(count)
            ))
        }
      }
      return samples
    }
    registry.collectedHistograms(
      "etcd_server_request_duration_seconds",
      help: "Time from a request's arrival to its response, in seconds."
    ) {
      var samples: [HistogramSample] = []
      for (path, method) in transport.methods.sorted(by: { $0.key < $1.key })
      where Self.isRequest(path) {
        samples += Self.outcomes(of: method, [("type", ByteString(Self.name(of: path)))])
      }
      return samples
    }
    registry.collectedHistograms(
      "etcd_server_range_duration_seconds",
      help: "Time from the arrival of a request for a range to its response, in seconds."
    ) { transport.methods["/etcdserverpb.KV/Range"].map { Self.outcomes(of: $0, []) } ?? [] }
  }

  /// Returns whether a path is a unary method of the KV, Lease or Auth service.
  private static func isRequest(_ path: String) -> Bool {
    let services = ["KV/", "Lease/", "Auth/"].map { "/etcdserverpb." + $0 }
    return services.contains { path.hasPrefix($0) } && kind(of: path) == "unary"
  }

  private static func name(of path: String) -> String {
    String(path.split(separator: "/").last ?? "")
  }

  /// Returns the histograms of successful and failed calls, omitting empty ones.
  private static func outcomes(
    of method: MethodMetrics, _ labels: MetricRegistry.Labels
  ) -> [HistogramSample] {
    let (all, failed) = (method.durations, method.failedDurations)
    let failures = failed.counts
    // The two histograms are not read atomically, so clamp the difference at zero.
    let successes = zip(all.counts, failures).map { max(0, $0 - $1) }
    let outcomes = [
      ("false", failures, failed.sum), ("true", successes, max(0, all.sum - failed.sum)),
    ]
    var samples: [HistogramSample] = []
    for (success, counts, sum) in outcomes where counts.contains(where: { $0 > 0 }) {
      samples.append(
        HistogramSample(
          labels: [("success", ByteString(success))] + labels, bounds: CallDurations.bounds,
          counts: counts, sum: sum))
    }
    return samples
  }

  func registerCompactions(in registry: MetricRegistry) {
    let times = member.compactionTimes
    registry.computed(
      "etcd_debugging_mvcc_db_compaction_last",
      help: "When the last compaction ended, Unix time; 0 if there was none since the start."
    ) { Double(times.lastEnd) }
    for (name, help, histogram) in [
      (
        "index_compaction_pause",
        "Time for which one part of a compaction delayed writes, in milliseconds.",
        times.indexPauses
      ),
      (
        "db_compaction_pause",
        "Time to hand one part of a compaction to the engine, in milliseconds.",
        times.enginePauses
      ),
      (
        "db_compaction_total",
        "Time from the beginning of a compaction to its end, in milliseconds.",
        times.totals
      ),
    ] {
      registry.collectedHistograms(
        "etcd_debugging_mvcc_\(name)_duration_milliseconds", help: help
      ) { [histogram.sample(labels: [], unitsPerSecond: 1_000)] }
    }
    registry.histogram(
      "etcd_disk_backend_defrag_duration_seconds",
      help: "Time to free the disk space of old versions, in seconds.", times.reclaims)
    registry.computed(
      "etcd_disk_defrag_inflight", help: "Whether the disk space of old versions is being freed."
    ) { times.isReclaiming ? 1 : 0 }
  }
}
