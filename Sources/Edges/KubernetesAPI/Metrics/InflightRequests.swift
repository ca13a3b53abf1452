internal import Synchronization
internal import Telemetry

/// Counts requests that are being answered, in kube-apiserver's metric.
final class InflightRequests: Sendable {
  private let reading = Atomic<Int>(0)
  private let changing = Atomic<Int>(0)

  /// Takes note that a request has come.
  func begin(method: String) { add(1, method) }

  /// Takes note that its answer has begun, or that nobody waits for it any more.
  func end(method: String) { add(-1, method) }

  private func add(_ count: Int, _ method: String) {
    switch method {
    case "GET", "HEAD", "OPTIONS": reading.add(count, ordering: .relaxed)
    default: changing.add(count, ordering: .relaxed)
    }
  }

  /// Adds what is counted to the metrics of a process.
  func register(in registry: MetricRegistry) {
    registry.collected(
      "apiserver_current_inflight_requests",
      help: "Requests to the Kubernetes API whose answer has not begun."
    ) { [self] in
      [
        ([("request_kind", "mutating")], Double(changing.load(ordering: .relaxed))),
        ([("request_kind", "readOnly")], Double(reading.load(ordering: .relaxed))),
      ]
    }
  }
}
