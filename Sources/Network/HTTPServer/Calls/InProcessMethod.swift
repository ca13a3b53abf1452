internal import KeelsonPrimitives

/// A gRPC method for in-process calls, as from the JSON gateway or from composite methods. It uses the same handler as
/// remote calls, so the same checks apply.
public struct InProcessMethod: Sendable {
  let route: Route
  /// The per-client-version call counter. In-process calls count as version `unknown`.
  let client: ClientVersionCounter?

  /// Looks up a method, or returns nil.
  /// - Parameters:
  ///   - path: `/package.Service/Method`.
  ///   - metrics: counts the calls. Nil for nested calls, whose outer call is already counted.
  public init?(_ path: String, of calls: CallRouter, metrics: TransportMetrics? = nil) {
    route = Route(bytes: Bytes(path.utf8), calls: calls, metrics: metrics)
    client = metrics?.clients.calls(of: ByteString(ClientVersions.unknown))
    guard case .success = route.resolution else { return nil }
  }
}
