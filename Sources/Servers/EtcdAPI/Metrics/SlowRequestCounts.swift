internal import KeelsonPrimitives
internal import KeelsonTelemetry
internal import Synchronization

/// Counts slow requests by method and by their longest stage, which shows whether the disk, the peers or the CPU are
/// the cause. The methods and stages bound the cardinality.
final class SlowRequestCounts: Sendable {
  private struct Kind: Hashable {
    var method: String
    var step: SlowRequest.Step.Kind
  }

  private let counts = Mutex<[Kind: Int]>([:])

  func add(_ request: SlowRequest) {
    guard let step = request.longest else { return }
    let method = String(request.path.split(separator: "/").last ?? "")
    counts.withLock { $0[Kind(method: method, step: step), default: 0] += 1 }
  }

  func register(in registry: MetricRegistry) {
    registry.collected(
      "keelson_slow_requests_by_step_total",
      help: "Requests to the etcd API that were logged as slow, by the step that took longest.",
      isCounter: true
    ) { [self] in
      let sorted = counts.withLock { $0 }.sorted {
        ($0.key.method, $0.key.step.rawValue) < ($1.key.method, $1.key.step.rawValue)
      }
      return sorted.map { kind, count in
        (
          [("step", ByteString(kind.step.rawValue)), ("type", ByteString(kind.method))],
          Double(count)
        )
      }
    }
  }
}
