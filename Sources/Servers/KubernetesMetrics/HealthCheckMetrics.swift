internal import KeelsonAPIMachinery
internal import KeelsonKubernetesRuntime
package import KeelsonPrimitives
internal import Synchronization

/// The results of the health checks, which `/metrics/slis` serves under kube-apiserver's metric names.
package final class HealthCheckMetrics: Sendable {
  private struct Results {
    var isHealthy = true
    var successes = 0
    var errors = 0
  }

  /// The results by check and endpoint. Both come from fixed lists.
  private let results = Mutex<[[ByteString]: Results]>([:])
  private let startSeconds = RequestStamp.currentSeconds

  package init() {}

  package func note(_ check: ByteString, of endpoint: ByteString, isHealthy: Bool) {
    results.withLock { all in
      var results = all[[check, endpoint]] ?? Results()
      results.isHealthy = isHealthy
      if isHealthy { results.successes += 1 } else { results.errors += 1 }
      all[[check, endpoint]] = results
    }
  }

  package var exposition: ByteString {
    var gauges = """
      # HELP kubernetes_healthcheck 1 if the last run of a health check passed.
      # TYPE kubernetes_healthcheck gauge

      """
    var counters = """
      # HELP kubernetes_healthchecks_total Runs of a health check, by result.
      # TYPE kubernetes_healthchecks_total counter

      """
    for (key, results) in results.withLock({ $0 }).sorted(by: {
      $0.key.lexicographicallyPrecedes($1.key)
    }) {
      let (name, type) = (#"name="\#(key[0])""#, #"type="\#(key[1])""#)
      gauges += "kubernetes_healthcheck{\(name),\(type)} \(results.isHealthy ? 1 : 0)\n"
      for (status, count) in [("error", results.errors), ("success", results.successes)]
      where count > 0 {
        counters += "kubernetes_healthchecks_total{\(name),status=\"\(status)\",\(type)} \(count)\n"
      }
    }
    return gauges + counters + """
      # HELP process_start_time_seconds When the Kubernetes API started, in seconds since 1970.
      # TYPE process_start_time_seconds gauge
      process_start_time_seconds \(startSeconds)

      """
  }
}
