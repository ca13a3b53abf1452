import KeelsonClient
import KeelsonHTTPServer
import KeelsonHTTPTransport
import KeelsonProcessHarness
import Synchronization
import Testing

/// How a client handles responses that are late, too long, or for a call that has finished.
@Suite("outcomes", .serialized)
struct OutcomeTests {
  /// Runs a body with a client of a mock server that responds as specified.
  private func withResponses(
    _ methods: [String: @Sendable (ServerCall, Bytes) -> Void],
    _ adjust: (inout KeelsonClient.Configuration) -> Void = { _ in },
    _ body: (StoreClient) async throws -> Void
  ) async throws {
    var configuration = ServerConfiguration()
    for (path, response) in methods {
      configuration.calls.register("/etcdserverpb." + path) { call in
        call.onMessage = { response(call, $0) }
      }
    }
    let server = HTTPServer()
    let endpoint = try await server.bind(
      to: .tcp(host: "127.0.0.1", port: 0), configuration: configuration)
    var settings = KeelsonClient.Configuration(endpoints: ["\(endpoint)"])
    adjust(&settings)
    let client = try StoreClient(settings)
    try await body(client)
    await client.shutdown()
    await server.shutdown()
  }

  @Test("a write whose response is too long for the client may have been applied")
  func longReply() async throws {
    try await withServer(.keelson) { server in
      var configuration = KeelsonClient.Configuration(endpoints: [server.endpoint])
      configuration.maxResponseBytes = 1_000
      let client = try StoreClient(configuration)
      try await client.put("k", String(repeating: "v", count: 5_000))
      let error = await #expect(throws: KeelsonError.self) {
        try await client.delete(DeleteRequest(.key("k"), returnsPrevious: true))
      }
      #expect(error?.code == .resourceExhausted && error?.outcome == .unknown)
      #expect(try await client.get("k") == nil)
      await client.shutdown()
    }
  }

  @Test("a rejected attempt does not hide an earlier one that may have been applied")
  func earlierAttempt() async throws {
    let attempts = Shared(0)
    let response = { @Sendable (call: ServerCall, _: Bytes) in
      let isFirst = attempts.withLock { count in
        count += 1
        return count == 1
      }
      call.finish(
        CallStatus(
          .unavailable, isFirst ? "etcdserver: leader changed" : "etcdserver: no leader"))
    }
    try await withResponses(["KV/Txn": response], { $0.requestTimeout = .seconds(5) }) {
      client in
      let error = await #expect(throws: KeelsonError.self) {
        try await client.waitForTurn("l", lease: LeaseID(7))
      }
      #expect(attempts.withLock { $0 } > 1)
      #expect(error?.outcome == .unknown)
    }
  }

  @Test("a write that a member has sent away is repeated")
  func sentAway() async throws {
    let attempts = Shared(0)
    let response = { @Sendable (call: ServerCall, _: Bytes) in
      let attempt = attempts.withLock { count in
        count += 1
        return count
      }
      if attempt == 1 { call.finish(.sentAway) } else { call.finish(Bytes()) }
    }
    try await withResponses(["KV/Put": response]) { client in try await client.put("k", "1") }
    #expect(attempts.withLock { $0 } == 2)
  }

  @Test("a lease that is granted after its task was cancelled is revoked")
  func lateGrant() async throws {
    let requested = AsyncStream<ServerCall>.makeStream()
    let revoked = AsyncStream<Bytes>.makeStream()
    try await withResponses([
      "Lease/LeaseGrant": { call, _ in requested.continuation.yield(call) },
      "Lease/LeaseRevoke": { call, request in
        revoked.continuation.yield(request)
        call.finish([] as Bytes)
      },
    ]) { client in
      let work = Task { try await client.withLease { _ in Issue.record("the body runs") } }
      for await call in requested.stream {
        work.cancel()
        await #expect(throws: KeelsonError.self) { try await work.value }
        // Lease 7, for 10 seconds.
        call.execute { call.finish([0x10, 7, 0x18, 10] as Bytes) }
        break
      }
      var revocations = revoked.stream.makeAsyncIterator()
      let request = await revocations.next()
      #expect(request == [0x08, 7])
    }
  }

  @Test("a call with a longer timeout than a login waits for the next login")
  func secondLogin() async throws {
    let logins = Shared(0)
    try await withResponses(
      [
        "Auth/Authenticate": { call, _ in
          let isFirst = logins.withLock { count in
            count += 1
            return count == 1
          }
          // The token "t".
          if !isFirst { call.finish([0x12, 1, 0x74] as Bytes) }
        },
        "KV/Put": { call, _ in call.finish([] as Bytes) },
      ],
      {
        $0.requestTimeout = .seconds(5)
        $0.credentials = KeelsonClient.Configuration.Credentials(user: "ann", password: "secret")
      }
    ) { client in
      try await client.put("k", "1", timeout: .after(.seconds(30)))
      #expect(logins.withLock { $0 } == 2)
    }
  }

  @Test(
    "a write is repeated only if it was certainly not applied, and waiting can help",
    arguments: [
      (CallStatus(.resourceExhausted, "etcdserver: too many requests"), true),
      (CallStatus(.unavailable, "etcdserver: the member has not joined its cluster yet"), true),
      (CallStatus(.unavailable, "etcdserver: server stopped"), false),
      (CallStatus(.resourceExhausted, "etcdserver: mvcc: database space exceeded"), false),
      (CallStatus(.failedPrecondition, "etcdserver: rpc not supported for learner"), false),
    ])
  func repetition(status: CallStatus, isRepeated: Bool) async throws {
    let refusal = Shared<CallStatus?>(status)
    let response = { @Sendable (call: ServerCall, _: Bytes) in
      guard let status = refusal.withLock({ $0.take() }) else { return call.finish([] as Bytes) }
      call.finish(status)
    }
    try await withResponses(["KV/Put": response], { $0.requestTimeout = .seconds(30) }) { client in
      let result = try? await client.put("k", "1")
      #expect((result != nil) == isRepeated)
    }
  }
}
