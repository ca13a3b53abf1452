public import KeelsonClient
public import ServiceLifecycle

/// Runs the client in a `ServiceGroup`. The group shuts it down after the services listed after it, which may still
/// need it.
///
/// ```swift
/// let store = try StoreClient(configuration)
/// let group = ServiceGroup(
///   services: [store, server], gracefulShutdownSignals: [.sigterm], logger: logger)
/// try await group.run()
/// ```
extension StoreClient: Service {
  /// Returns when the group shuts down gracefully or the task is cancelled, with all connections closed. Calls can be made
  /// before it runs.
  public func run() async throws {
    // `gracefulShutdown` throws on cancellation, which must shut the client down too.
    try? await gracefulShutdown()
    await shutdown()
  }
}
