internal import Synchronization
internal import Telemetry

/// Counts who is known and who is not, in kube-apiserver's metrics.
final class AuthenticationMetrics: Sendable {
  private let successes = Atomic<Int>(0)
  private let failures = Atomic<Int>(0)
  private let valid = Atomic<Int>(0)
  private let stale = Atomic<Int>(0)

  /// Counts a request, before it is looked at what it wants.
  func note(isSuccess: Bool) {
    if isSuccess {
      successes.add(1, ordering: .relaxed)
    } else {
      failures.add(1, ordering: .relaxed)
    }
  }

  /// Counts the use of a pod's token that is good for longer than was asked for.
  /// - Parameter isStale: whether that time is over, so that the program does not read new ones.
  func noteRenewable(isStale: Bool) {
    if isStale { stale.add(1, ordering: .relaxed) } else { valid.add(1, ordering: .relaxed) }
  }

  /// Adds what was counted to the metrics of a process.
  func register(in registry: MetricRegistry) {
    registry.collected(
      "authentication_attempts",
      help: "Requests to the Kubernetes API, by the result of their authentication.",
      isCounter: true
    ) { [self] in
      [
        ([("result", "success")], Double(successes.load(ordering: .relaxed))),
        ([("result", "error")], Double(failures.load(ordering: .relaxed))),
      ]
    }
    registry.computed(
      "serviceaccount_valid_tokens_total",
      help: "Requests with a pod's token that did not have to be replaced yet.", isCounter: true
    ) { [self] in Double(valid.load(ordering: .relaxed)) }
    registry.computed(
      "serviceaccount_stale_tokens_total",
      help: "Requests with an outdated token of a pod. The pod has not read the newer one from its"
        + " token file.",
      isCounter: true
    ) { [self] in Double(stale.load(ordering: .relaxed)) }
  }
}
