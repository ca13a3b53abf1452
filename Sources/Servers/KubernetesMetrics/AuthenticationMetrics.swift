internal import KeelsonPrimitives
internal import KeelsonTelemetry
internal import Synchronization

/// kube-apiserver's authentication metrics.
package final class AuthenticationMetrics: Sendable {
  private let successes = Atomic<Int>(0)
  private let failures = Atomic<Int>(0)
  private let valid = Atomic<Int>(0)
  private let stale = Atomic<Int>(0)
  private let signerKeysTime = Mutex<(@Sendable () -> Double?)?>(nil)

  /// - Parameter timestamp: returns when the external signer has read the keys that are in use.
  package func followSignerKeys(_ timestamp: @escaping @Sendable () -> Double?) {
    signerKeysTime.withLock { $0 = timestamp }
  }

  package func note(isSuccess: Bool) {
    if isSuccess {
      successes.add(1, ordering: .relaxed)
    } else {
      failures.add(1, ordering: .relaxed)
    }
  }

  /// Counts a use of a pod's token whose lifetime was extended beyond the requested one.
  /// - Parameter isStale: whether the requested lifetime has passed, which means that the pod does not reload its
  ///   token.
  package func noteRenewable(isStale: Bool) {
    if isStale { stale.add(1, ordering: .relaxed) } else { valid.add(1, ordering: .relaxed) }
  }

  func register(in registry: MetricRegistry) {
    registry.collected(
      "apiserver_externaljwt_fetch_keys_data_timestamp",
      help: "Unix time at which the external signer of tokens read the keys that are in use.",
      isCounter: false
    ) { [self] in
      guard let timestamp = signerKeysTime.withLock({ $0 })?() else { return [] }
      return [([], timestamp)]
    }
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
