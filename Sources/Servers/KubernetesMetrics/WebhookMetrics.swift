package import KeelsonAdmission
internal import KeelsonPrimitives
internal import KeelsonTelemetry
internal import Synchronization

/// kube-apiserver's metrics of admission webhooks.
///
/// Source: https://kubernetes.io/docs/reference/instrumentation/metrics.
package final class WebhookMetrics: Sendable {
  /// The labels of one time series.
  private struct Series: Hashable {
    var webhook: ByteString
    /// `admit` for a mutating webhook, and otherwise `validating`.
    var step: ByteString
    var operation: ByteString

    var labels: MetricRegistry.Labels { [("name", webhook), ("type", step)] }
  }

  private struct Counts {
    var outcomes: [WebhookReply.Outcome: Int] = [:]
    var admitted = HistogramSample(bounds: WebhookMetrics.bounds)
    var rejected = HistogramSample(bounds: WebhookMetrics.bounds)
  }

  /// kube-apiserver's bucket bounds.
  private static let bounds = [0.005, 0.025, 0.1, 0.5, 1, 2.5, 10, 25]
  /// The cardinality limit. Further webhooks are counted with an empty name.
  private static let seriesMax = 1_024

  private let counts = Mutex<[Series: Counts]>([:])
  package let conversions = ConversionMetrics()

  package func note(_ reply: WebhookReply, seconds: Double) {
    let outcome = reply.outcome
    var series = Series(
      webhook: reply.webhook, step: reply.isMutating ? "admit" : "validating",
      operation: reply.operation)
    counts.withLock { counts in
      if counts.count >= Self.seriesMax, counts[series] == nil { series.webhook = "" }
      counts[series, default: Counts()].outcomes[outcome, default: 0] += 1
      if outcome.isRejection {
        counts[series]?.rejected.add(seconds: seconds)
      } else {
        counts[series]?.admitted.add(seconds: seconds)
      }
    }
  }

  func register(in registry: MetricRegistry) {
    conversions.register(in: registry)
    registry.collectedHistograms(
      "apiserver_admission_webhook_admission_duration_seconds",
      help: "Time that calls of admission webhooks took, in seconds."
    ) { [self] in
      counts.withLock { $0 }.flatMap { series, counts in
        [("false", counts.admitted), ("true", counts.rejected)].map { isRejection, durations in
          durations.labeled(
            series.labels + [("operation", series.operation), ("rejected", isRejection)])
        }
      }
    }
    add("apiserver_admission_webhook_request_total", "Calls of admission webhooks.", to: registry) {
      $0.labels + [
        ("operation", $0.operation), ("code", "\($1.code)"), ("rejected", "\($1.isRejection)"),
      ]
    }
    add(
      "apiserver_admission_webhook_rejection_count",
      "Requests that were refused because an admission webhook denied them, or failed.",
      to: registry
    ) { series, outcome in
      guard outcome.isRejection else { return nil }
      let isDenial = if case .denied = outcome { true } else { false }
      return series.labels + [
        ("operation", series.operation), ("rejection_code", "\(outcome.code)"),
        ("error_type", isDenial ? "no_error" : "calling_webhook_error"),
      ]
    }
    add(
      "apiserver_admission_webhook_fail_open_count",
      "Requests that went on although an admission webhook failed, because its failure policy is"
        + " Ignore.",
      to: registry
    ) {
      if case .failed(_, isIgnored: true) = $1 { $0.labels } else { nil }
    }
  }

  /// Registers a counter.
  /// - Parameter labels: returns the labels of an outcome, or nil to omit it.
  private func add(
    _ name: String, _ help: String, to registry: MetricRegistry,
    _ labels: @escaping @Sendable (Series, WebhookReply.Outcome) -> MetricRegistry.Labels?
  ) {
    registry.collected(name, help: help, isCounter: true) { [self] in
      var sums: [[ByteString]: (labels: MetricRegistry.Labels, value: Double)] = [:]
      for (series, counts) in counts.withLock({ $0 }) {
        for (outcome, count) in counts.outcomes {
          guard let labels = labels(series, outcome) else { continue }
          sums[labels.map(\.value), default: (labels, 0)].value += Double(count)
        }
      }
      return Array(sums.values)
    }
  }
}

extension WebhookReply.Outcome {
  fileprivate var isRejection: Bool {
    switch self {
    case .allowed, .failed(_, isIgnored: true): false
    case .denied, .failed: true
    }
  }

  /// The `code` label, capped at 600.
  fileprivate var code: Int {
    switch self {
    case .allowed: 200
    case .denied(let code), .failed(let code, _): min(code, 600)
    }
  }
}
