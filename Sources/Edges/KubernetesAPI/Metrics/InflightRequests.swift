internal import Synchronization
internal import Telemetry

/// Counts requests that are being answered, in kube-apiserver's metric.
final class InflightRequests: Sendable {
  private let readOnly = Atomic<Int>(0)
  private let mutations = Atomic<Int>(0)

  /// Takes note that a request has come.
  func begin(method: String) { add(1, method) }

  /// Takes note that its answer has begun, or that nobody waits for it any more.
  func end(method: String) { add(-1, method) }

  private func add(_ count: Int, _ method: String) {
    switch method {
    case "GET", "HEAD", "OPTIONS": readOnly.add(count, ordering: .relaxed)
    default: mutations.add(count, ordering: .relaxed)
    }
  }

  /// Adds what is counted to the metrics of a process.
  func register(in registry: MetricRegistry) {
    registry.collected(
      "apiserver_current_inflight_requests",
      help: "Requests to the Kubernetes API whose answer has not begun."
    ) { [self] in
      [
        ([("request_kind", "mutating")], Double(mutations.load(ordering: .relaxed))),
        ([("request_kind", "readOnly")], Double(readOnly.load(ordering: .relaxed))),
      ]
    }
  }
}
