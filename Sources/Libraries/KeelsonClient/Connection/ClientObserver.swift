public import KeelsonPrimitives

/// Observes a client's calls and connections, for logs, metrics and traces. Set it as `Configuration.observer`.
///
/// The module `KeelsonClientService` has one for swift-log, swift-metrics and swift-distributed-tracing.
public protocol ClientObserver: Sendable {
  /// Wraps a call, which may take several attempts. It must call `perform` exactly once, and return its result.
  ///
  /// Streams (watches, renewals, snapshots) are not calls in this sense.
  /// - Parameters:
  ///   - method: the path of the gRPC method, such as `/etcdserverpb.KV/Put`.
  ///   - perform: executes the call with additional gRPC metadata, such as a trace ID.
  func observe<Value: Sendable>(
    _ method: String,
    _ perform: ([(name: String, value: String)]) async throws(KeelsonError) -> Value
  ) async throws(KeelsonError) -> Value

  /// Receives an event that is not part of a call. Must not block.
  func note(_ event: ClientEvent)
}

/// A connection or lease event of a client.
public enum ClientEvent: Sendable {
  /// A new connection to an endpoint was established.
  case connected(endpoint: String)
  /// An endpoint could not be reached; the next is tried.
  case failed(endpoint: String, reason: String)
  /// The lease of `withLease`, a lock or a leadership was lost.
  case leaseLost(LeaseID, reason: KeelsonError)
}
