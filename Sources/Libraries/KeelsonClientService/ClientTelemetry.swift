internal import CoreMetrics
internal import Instrumentation
public import KeelsonClient
public import Logging
internal import Synchronization
internal import Tracing

/// Reports a client's activity to swift-log, swift-metrics and swift-distributed-tracing.
///
/// ```swift
/// var configuration = Configuration(endpoints: endpoints)
/// configuration.observer = ClientTelemetry(logger: logger)
/// ```
/// - Logs: connections (debug), endpoints that can't be reached (warning), lost leases (error).
/// - Metrics: the timer `keelson_client_call_duration` with `method` and `outcome` (`ok`, or the error's code), and the
///   counter `keelson_client_connection_failures` with `endpoint`.
/// - Traces: a client span for each call, named after the method. Its context is propagated in the call's metadata.
///
/// It uses the backends that the program has bootstrapped. The others cost almost nothing.
public final class ClientTelemetry: ClientObserver {
  private struct Outcome: Hashable {
    var method: String
    var code: KeelsonError.Code?
  }

  private let logger: Logger?
  /// Cached timers, because creating one per call would cost more than the call.
  private let timers = Mutex<[Outcome: Timer]>([:])

  /// - Parameter logger: nil disables logging.
  public init(logger: Logger? = nil) { self.logger = logger }

  /// Measures a call, and traces it.
  public func observe<Value: Sendable>(
    _ method: String,
    _ perform: ([(name: String, value: String)]) async throws(KeelsonError) -> Value
  ) async throws(KeelsonError) -> Value {
    let begin = ContinuousClock.now
    // gRPC's tracing conventions omit the leading slash from the span name.
    let span = startSpan(String(method.dropFirst()), ofKind: .client)
    defer { span.end() }
    var fields: [(name: String, value: String)] = []
    InstrumentationSystem.instrument.inject(span.context, into: &fields, using: FieldInjector())
    do throws(KeelsonError) {
      let value = try await perform(fields)
      record(Outcome(method: method), since: begin)
      return value
    } catch {
      record(Outcome(method: method, code: error.code), since: begin)
      span.recordError(error)
      span.setStatus(SpanStatus(code: .error, message: error.message))
      throw error
    }
  }

  /// Logs an event, and counts failures.
  public func note(_ event: ClientEvent) {
    switch event {
    case .connected(let endpoint):
      logger?.debug("connected to the store", metadata: ["endpoint": "\(endpoint)"])
    case .failed(let endpoint, let reason):
      Counter(label: "keelson_client_connection_failures", dimensions: [("endpoint", endpoint)])
        .increment()
      logger?.warning(
        "an endpoint of the store cannot be reached",
        metadata: ["endpoint": "\(endpoint)", "reason": "\(reason)"])
    case .leaseLost(let lease, let reason):
      logger?.error(
        "a lease is lost, and what was held with it",
        metadata: ["lease": "\(lease)", "reason": "\(reason)"])
    }
  }

  private func record(_ outcome: Outcome, since begin: ContinuousClock.Instant) {
    let (seconds, attoseconds) = (ContinuousClock.now - begin).components
    let timer = timers.withLock { timers in
      if let timer = timers[outcome] { return timer }
      let timer = Timer(
        label: "keelson_client_call_duration",
        dimensions: [("method", outcome.method), ("outcome", outcome.code?.rawValue ?? "ok")])
      timers[outcome] = timer
      return timer
    }
    timer.recordNanoseconds(seconds * 1_000_000_000 + attoseconds / 1_000_000_000)
  }
}

/// Injects a trace context into a call's metadata.
private struct FieldInjector: Injector {
  func inject(
    _ value: String, forKey key: String, into carrier: inout [(name: String, value: String)]
  ) {
    // HTTP/2 header names must be lowercase.
    carrier.append((key.lowercased(), value))
  }
}
