internal import KeelsonPrimitives
package import KeelsonRequests
internal import KeelsonTelemetry
internal import Synchronization

/// kube-apiserver's metrics of conversion webhooks.
///
/// Source: https://kubernetes.io/docs/reference/instrumentation/metrics.
package final class ConversionMetrics: Sendable {
  /// kube-apiserver's bucket bounds.
  private static let bounds = [
    0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 20, 30, 45, 60,
  ]

  /// The webhook latencies by failure type, which is empty for success.
  private let durations = Mutex<[ByteString: HistogramSample]>([:])

  package func note(_ reply: ConversionReply, seconds: Double) {
    durations.withLock {
      $0[reply.failure?.rawValue ?? "", default: HistogramSample(bounds: Self.bounds)]
        .add(seconds: seconds)
    }
  }

  func register(in registry: MetricRegistry) {
    registry.collectedHistograms(
      "apiserver_conversion_webhook_duration_seconds",
      help: "Time that calls of conversion webhooks took, in seconds."
    ) { [self] in
      durations.withLock { $0 }.map { $1.labeled(Self.labels($0)) }
    }
    registry.collected(
      "apiserver_conversion_webhook_request_total", help: "Calls of conversion webhooks.",
      isCounter: true
    ) { [self] in
      durations.withLock { $0 }.map { (Self.labels($0), Double($1.count)) }
    }
  }

  private static func labels(_ failure: ByteString) -> MetricRegistry.Labels {
    [("failure_type", failure), ("result", failure.isEmpty ? "success" : "failure")]
  }
}
