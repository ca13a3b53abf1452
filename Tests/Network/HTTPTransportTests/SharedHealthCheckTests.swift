import KeelsonPrimitives
import KeelsonTestSupport
import Synchronization
import Testing

@testable import KeelsonHTTPServer
@testable import KeelsonHTTPTransport

@Suite("a health check that probes share")
struct SharedHealthCheckTests {
  /// Runs a check that only the test completes, as often as the request's query asks.
  private final class Probes: HTTPHandler {
    final class Record: Sendable {
      let checks = Mutex<[SharedHealthCheck.Completion]>([])
      let failures = Mutex<[String?]>([])
    }

    private let record = Record()
    private let check: SharedHealthCheck

    init(timeout: Duration) {
      check = SharedHealthCheck(timeout: timeout) { [record] done in
        record.checks.withLock { $0.append(done) }
      }
    }

    var checks: [SharedHealthCheck.Completion] { record.checks.withLock { $0 } }
    var failures: [String?] { record.failures.withLock { $0 } }

    func handle(_ request: HTTPRequest, responder: HTTPResponder) {
      for _ in 0..<(Int(request.query ?? "") ?? 0) {
        check.run(for: responder) { [record] failure in
          record.failures.withLock { $0.append(failure) }
        }
      }
      responder.respond(status: 200)
    }
  }

  private func probe(_ echo: EchoServer, times: Int) async throws {
    _ = try await HTTPResponse.fetch("/?\(times)", from: echo.endpoint, seconds: 60)
  }

  @Test("runs once for concurrent probes, and those beyond the limit get the previous result")
  func bounded() async throws {
    let probes = Probes(timeout: .seconds(600))
    let echo = try await EchoServer.start { $0.http = probes }
    try await probe(echo, times: 1)
    probes.checks[0](nil)
    try await waitUntil("the first result") { probes.failures == [nil] }
    let limit = TransportLimits.waitingProbes
    try await probe(echo, times: limit + 2)
    #expect(probes.checks.count == 2 && probes.failures == [nil, nil, nil])
    probes.checks.last?("broken")
    try await waitUntil("the shared result") { probes.failures.count { $0 == "broken" } == limit }
    await echo.server.shutdown()
  }

  @Test("fails at its deadline, and then immediately until the check returns")
  func overdue() async throws {
    let probes = Probes(timeout: .milliseconds(50))
    let echo = try await EchoServer.start { $0.http = probes }
    try await probe(echo, times: 2)
    try await waitUntil("the deadline") { probes.failures.count == 2 }
    try await probe(echo, times: 3)
    #expect(probes.failures == Array(repeating: "context deadline exceeded", count: 5))
    #expect(probes.checks.count == 1)
    probes.checks[0](nil)
    try await probe(echo, times: 1)
    #expect(probes.checks.count == 2)
    await echo.server.shutdown()
  }
}
