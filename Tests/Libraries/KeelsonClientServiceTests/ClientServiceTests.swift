import InMemoryTracing
import Instrumentation
import KeelsonClient
import KeelsonClientService
import KeelsonProcessHarness
import Logging
import Metrics
import MetricsTestKit
import ServiceLifecycle
import ServiceLifecycleTestKit
import Synchronization
import Testing
import Tracing

/// The client as a service of a program that logs, measures and traces.
@Suite("the client as a service", .serialized)
struct ClientServiceTests {
  @Test("calls are measured and traced, and a graceful shutdown closes the client")
  func telemetry() async throws {
    let metrics = TestMetrics()
    MetricsSystem.bootstrap(metrics)
    let tracer = InMemoryTracer()
    InstrumentationSystem.bootstrap(tracer)
    try await withServer(.keelson) { server in
      var configuration = KeelsonClient.Configuration(endpoints: ["127.0.0.1:1", server.endpoint])
      configuration.observer = ClientTelemetry(logger: Logger(label: "store"))
      let client = try StoreClient(configuration)
      try await testGracefulShutdown { trigger in
        try await withThrowingTaskGroup(of: Void.self) { group in
          group.addTask { try await client.run() }
          try await client.put("k", "1")
          await #expect(throws: KeelsonError.self) { try await client.put("", "1") }
          trigger.triggerGracefulShutdown()
          try await group.waitForAll()
        }
      }
      await #expect(throws: KeelsonError.self) { try await client.get("k") }
    }
    let put = "/etcdserverpb.KV/Put"
    for outcome in ["ok", "invalidArgument"] {
      let timer = try metrics.expectTimer(
        "keelson_client_call_duration", [("method", put), ("outcome", outcome)])
      #expect(timer.values.count == 1)
    }
    let failures = try metrics.expectCounter(
      "keelson_client_connection_failures", [("endpoint", "127.0.0.1:1")])
    #expect(failures.values.reduce(0, +) >= 1)
    let spans = tracer.finishedSpans.filter { $0.operationName == "etcdserverpb.KV/Put" }
    #expect(spans.count == 2 && spans.count { !$0.errors.isEmpty } == 1)
  }
}
