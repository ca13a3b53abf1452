import Foundation
import KeelsonPrimitives
import KeelsonTestSupport
import NIOCore
import Testing

@testable import KeelsonHTTPServer
@testable import KeelsonHTTPTransport

/// How a client handles a server that sends nothing.
@Suite("a silent server")
struct SilentServerTests {
  private func pair() -> SessionPair {
    var server = ServerConfiguration()
    server.calls = EchoServer.router()
    var client = ClientConfiguration()
    client.keepaliveIntervalSeconds = 10
    client.keepaliveTimeoutSeconds = 6
    client.probesSilentServers = true
    let pair = SessionPair(server: server, client: client)
    pair.pump()
    return pair
  }

  /// Advances the client's clock. Its bytes are either dropped or delivered to the server.
  private func pass(_ seconds: Int, _ pair: SessionPair, isReached: Bool = false) {
    for _ in 0..<seconds * 10 {
      pair.clock.now = pair.clock.now + .milliseconds(100)
      if pair.client.nextWake <= pair.clock.now { pair.client.tick() }
      if isReached { pair.pump() } else { while pair.client.produce(limit: 65_536) {} }
    }
  }

  @Test("fails a retryable call at half of its timeout, and other calls at their deadline")
  func probes() {
    let pair = pair()
    let read = pair.call("/test.Echo/Unary", [[1]], timeout: .seconds(4))
    read.call.isRepeatable = true
    let write = pair.call("/test.Echo/Unary", [[1]], timeout: .seconds(4))
    pass(1, pair)
    #expect(read.status == nil && !pair.client.isUnresponsive)
    pass(2, pair)
    #expect(read.status?.code == .unavailable && pair.client.isUnresponsive)
    #expect(write.status == nil)
    pass(2, pair)
    #expect(write.status?.code == .deadlineExceeded)
    // No call is left, and the ping is still unacknowledged.
    pass(5, pair)
    #expect(pair.client.failure == "the server does not respond to a ping")
  }

  @Test("is not one that is merely slow: that acknowledges pings, which are not too frequent")
  func slowResponses() {
    let pair = pair()
    for _ in 0..<5 {
      let call = pair.call("/test.Echo/Never", [[1]], timeout: .seconds(6))
      call.call.isRepeatable = true
      pass(7, pair, isReached: true)
      #expect(call.status?.code == .deadlineExceeded)
    }
    #expect(!pair.client.isUnresponsive && pair.client.goAway == nil)
  }

  @Test("that accepts connections and sends no settings does not count as connected")
  func acceptsOnly() async throws {
    let listener = try RawListener()
    defer { withExtendedLifetime(listener) {} }
    var configuration = ClientConfiguration()
    configuration.connectSeconds = 1
    let endpoint = Endpoint.tcp(host: "127.0.0.1", port: listener.port)
    let error = await #expect(throws: TransportError.self) {
      try await ClientConnection.connect(to: endpoint, configuration: configuration)
    }
    #expect(error?.message.contains("not served") == true)
  }

  @Test("is not one that has responded while the client's task waited to be scheduled")
  func busyClient() async {
    await #expect(processExitsWith: .success) {
      let echo = try await EchoServer.start()
      var configuration = ClientConfiguration()
      configuration.connectSeconds = 2
      // Any task has to wait for all of these first, which exceeds the timeout.
      let threads = ProcessInfo.processInfo.activeProcessorCount
      let others = (0..<16 * threads).map { _ in
        Task.detached {
          while !Task.isCancelled {
            usleep(200_000)
            await Task.yield()
          }
        }
      }
      let connection = try await ClientConnection.connect(
        to: echo.endpoint, configuration: configuration)
      for other in others { other.cancel() }
      let response = try await connection.unary("/test.Echo/Unary", message: [1])
      exit(response == [1] ? 0 : 1)
    }
  }

  @Test("a call that the server refuses, or that was never sent, counts as not started")
  func unsentCalls() {
    let pair = pair()
    let responded = pair.call("/test.Echo/Never", [[1]])
    pair.pump()
    #expect(responded.call.isSent)
    pair.server.announceShutdown()
    pair.pump()
    let late = pair.call("/test.Echo/Unary", [[1]])
    #expect(late.status?.code == .unavailable && !late.call.isSent)
  }
}
