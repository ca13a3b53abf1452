package import KeelsonPrimitives
internal import KeelsonTelemetry
internal import Synchronization

/// kube-apiserver's metrics of impersonation. There are five modes, which bounds the number of series.
///
/// Source: https://kubernetes.io/docs/reference/instrumentation/metrics.
package final class ImpersonationMetrics: Sendable {
  /// One decision, and the time that it took.
  package struct Decision: Sendable {
    /// Empty for a request that no mode allows.
    let mode: ByteString
    let isAllowed: Bool
    package let time: Duration

    package init(mode: ByteString, isAllowed: Bool, time: Duration) {
      self.mode = mode
      self.isAllowed = isAllowed
      self.time = time
    }
  }

  /// The decision on a request, and those of the authorizer that led to it.
  package final class Attempt: Sendable {
    package let result: Decision
    let checks: [Decision]

    package init(_ result: Decision, after checks: [Decision]) {
      self.result = result
      self.checks = checks
    }
  }

  /// The keys are the values of `labels`.
  private struct Family {
    var counts: [[ByteString]: Int] = [:]
    var times: [[ByteString]: HistogramSample] = [:]

    mutating func add(_ decision: Decision) {
      let series = [decision.isAllowed ? "allowed" : "denied", decision.mode]
      counts[series, default: 0] += 1
      times[series, default: HistogramSample(bounds: ImpersonationMetrics.bounds)].add(
        seconds: decision.time / .seconds(1))
    }
  }

  private struct State {
    var attempts = Family()
    var checks = Family()
  }

  private static let labels: [String] = ["decision", "mode"]
  private static let bounds = [0.001, 0.004, 0.016, 0.064, 0.256, 1.024, 4.096, 16.384]

  private let state = Mutex(State())

  package func note(_ attempt: Attempt) {
    state.withLock { state in
      state.attempts.add(attempt.result)
      for check in attempt.checks { state.checks.add(check) }
    }
  }

  func register(in registry: MetricRegistry) {
    register("attempts", "Requests that impersonate a user", in: registry) { $0.attempts }
    register("authorization_attempts", "Permission checks for impersonation", in: registry) {
      $0.checks
    }
  }

  private func register(
    _ name: String, _ subject: String, in registry: MetricRegistry,
    _ family: @escaping @Sendable (State) -> Family
  ) {
    let prefix: String = "apiserver_impersonation_\(name)"
    registry.collected("\(prefix)_total", help: "\(subject).", isCounter: true) { [self] in
      state.withLock { family($0).counts }.map { values, count in
        (zip(Self.labels, values).map { ($0, $1) }, Double(count))
      }
    }
    registry.collectedHistograms(
      "\(prefix)_duration_seconds", help: "\(subject), by the time of the decision in seconds."
    ) { [self] in
      state.withLock { family($0).times }.map { values, times in
        times.labeled(zip(Self.labels, values).map { ($0, $1) })
      }
    }
  }
}
