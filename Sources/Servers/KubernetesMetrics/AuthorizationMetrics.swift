package import KeelsonPrimitives
internal import KeelsonTelemetry
internal import Synchronization

/// kube-apiserver's metrics of a chain of authorizers with webhooks. The member's configuration
/// names all authorizers, which bounds the number of series.
///
/// Source: https://kubernetes.io/docs/reference/instrumentation/metrics.
package final class AuthorizationMetrics: Sendable {
  package enum CallResult: ByteString, Sendable { case success, timeout, error }

  /// Each dictionary's keys are the values of a metric's labels.
  private struct State {
    var decisions: [[ByteString]: Int] = [:]
    var calls: [[ByteString]: Int] = [:]
    var ignoredFailures: [[ByteString]: Int] = [:]
    var exclusions: [[ByteString]: Int] = [:]
    var conditionErrors: [[ByteString]: Int] = [:]
    var callTimes: [[ByteString]: HistogramSample] = [:]
    var conditionTimes: [[ByteString]: HistogramSample] = [:]
  }

  private static let prefix: String = "apiserver_authorization_"
  private static let callBounds = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10]
  private static let conditionBounds = [0.001, 0.005, 0.01, 0.025, 0.1, 0.2, 0.25]

  private let state = Mutex(State())

  package func noteDecision(isAllowed: Bool, type: ByteString, name: ByteString) {
    state.withLock {
      $0.decisions[[isAllowed ? "allowed" : "denied", name, type], default: 0] += 1
    }
  }

  /// - Parameter failsOpen: whether the later authorizers decide after a failure.
  package func noteCall(
    of name: ByteString, _ result: CallResult, _ time: Duration, failsOpen: Bool
  ) {
    let series = [name, result.rawValue]
    state.withLock { state in
      state.calls[series, default: 0] += 1
      state.callTimes[series, default: HistogramSample(bounds: Self.callBounds)].add(
        seconds: time / .seconds(1))
      if failsOpen, result != .success {
        state.ignoredFailures[series, default: 0] += 1
      }
    }
  }

  /// - Parameter isMatch: nil if a condition has failed.
  package func noteConditions(of name: ByteString, isMatch: Bool?, _ time: Duration) {
    let series = [name, "Webhook"]
    state.withLock { state in
      state.conditionTimes[series, default: HistogramSample(bounds: Self.conditionBounds)].add(
        seconds: time / .seconds(1))
      switch isMatch {
      case nil: state.conditionErrors[series, default: 0] += 1
      case false?: state.exclusions[series, default: 0] += 1
      case true?: break
      }
    }
  }

  func register(in registry: MetricRegistry) {
    func counter(
      _ name: String, _ labels: [String], _ help: String,
      _ series: @escaping @Sendable (State) -> [[ByteString]: Int]
    ) {
      registry.collected(Self.prefix + name, help: help, isCounter: true) { [self] in
        series(state.withLock { $0 }).map { values, count in
          (zip(labels, values).map { ($0, $1) }, Double(count))
        }
      }
    }
    func histogram(
      _ name: String, _ labels: [String], _ help: String,
      _ series: @escaping @Sendable (State) -> [[ByteString]: HistogramSample]
    ) {
      registry.collectedHistograms(Self.prefix + name, help: help) { [self] in
        series(state.withLock { $0 }).map { values, times in
          times.labeled(zip(labels, values).map { ($0, $1) })
        }
      }
    }

    counter(
      "decisions_total", ["decision", "name", "type"],
      "Decisions of each authorizer. They are counted only if there is an authorization webhook.",
      \.decisions)
    counter(
      "match_condition_evaluation_errors_total", ["name", "type"],
      "Failures of the match conditions of authorization webhooks.", \.conditionErrors)
    histogram(
      "match_condition_evaluation_seconds", ["name", "type"],
      "Time that the match conditions of authorization webhooks took, in seconds.", \.conditionTimes
    )
    counter(
      "match_condition_exclusions_total", ["name", "type"],
      "Decisions for which a match condition skipped an authorization webhook.", \.exclusions)
    histogram(
      "webhook_duration_seconds", ["name", "result"],
      "Time that calls of authorization webhooks took with their retries, in seconds.", \.callTimes)
    counter(
      "webhook_evaluations_fail_open_total", ["name", "result"],
      "Failed calls of authorization webhooks whose failure policy is NoOpinion.", \.ignoredFailures
    )
    counter(
      "webhook_evaluations_total", ["name", "result"], "Calls of authorization webhooks.", \.calls)
  }
}
