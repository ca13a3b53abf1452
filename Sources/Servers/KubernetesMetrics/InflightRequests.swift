package import KeelsonPrimitives
internal import KeelsonTelemetry
internal import Synchronization

/// kube-apiserver's gauge of in-flight requests.
package final class InflightRequests: Sendable {
  private let readOnly = Atomic<Int>(0)
  private let mutations = Atomic<Int>(0)

  package func begin(method: ByteString) { add(1, method) }

  /// Stops counting a request, when its response starts or it is abandoned.
  package func end(method: ByteString) { add(-1, method) }

  private func add(_ count: Int, _ method: ByteString) {
    switch method {
    case "GET", "HEAD", "OPTIONS": readOnly.add(count, ordering: .relaxed)
    default: mutations.add(count, ordering: .relaxed)
    }
  }

  func register(in registry: MetricRegistry) {
    registry.collected(
      "apiserver_current_inflight_requests",
      help: "Requests to the Kubernetes API whose response has not started."
    ) { [self] in
      [
        ([("request_kind", "mutating")], Double(mutations.load(ordering: .relaxed))),
        ([("request_kind", "readOnly")], Double(readOnly.load(ordering: .relaxed))),
      ]
    }
  }
}
