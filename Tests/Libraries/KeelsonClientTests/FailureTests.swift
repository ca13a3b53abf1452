import Foundation
import KeelsonClient
import KeelsonHTTPServer
import KeelsonHTTPTransport
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

/// How a client handles failures, with real Keelson and etcd processes.
@Suite("when a server fails", .serialized)
struct FailureTests {
  static let kinds = ServerProcess.Kind.all

  private func client(
    _ endpoints: [String], timeout: Duration = .seconds(30),
    _ adjust: (inout KeelsonClient.Configuration) -> Void = { _ in }
  ) throws -> StoreClient {
    var configuration = Configuration(endpoints: endpoints)
    configuration.requestTimeout = timeout
    adjust(&configuration)
    return try StoreClient(configuration)
  }

  @Test(
    "the client fails over from a hung member within a call's timeout, and no lease is lost",
    arguments: kinds)
  func hungMember(_ kind: ServerProcess.Kind) async throws {
    let cluster = try TestCluster(3, of: kind)
    try cluster.start()
    try await cluster.waitUntilReady()
    defer { withExtendedLifetime(cluster) {} }
    let client = try client(cluster.nodes.map(\.endpoint), timeout: .seconds(10))
    try await client.put("k", "1")
    let lease = try await client.grantLease(seconds: 12).lease
    let renewals = client.keepAlive(lease)
    var replies = renewals.makeAsyncIterator()
    #expect(try await replies.next() != nil)
    try await cluster.nodes[0].pause()
    let begin = ContinuousClock.now
    for _ in 0..<20 { #expect(try await client.get("k")?.valueText == "1") }
    try await client.put("k", "2")
    // Longer than the lease's TTL, and than a renewal takes to find another member.
    try await Task.sleep(until: begin + .seconds(14), clock: .continuous)
    #expect(try await client.timeToLive(of: lease).exists)
    // A new client meets the hung member first, which accepts its connection.
    let other = try self.client(cluster.nodes.map(\.endpoint), timeout: .seconds(8))
    #expect(try await other.get("k")?.valueText == "2")
    cluster.nodes[0].process?.signal(SIGCONT)
    withExtendedLifetime(renewals) {}
    await client.shutdown()
    await other.shutdown()
  }

  @Test(
    "a keep-alive whose server dies before the first response reports that in time",
    arguments: kinds)
  func deadBeforeFirstResponse(_ kind: ServerProcess.Kind) async throws {
    try await withServer(kind) { server in
      let client = try client([server.endpoint], timeout: .seconds(5))
      let grant = try await client.grantLease(seconds: 2)
      server.kill()
      let error = await #expect(throws: KeelsonError.self) {
        for try await _ in client.keepAlive(grant.lease) {}
      }
      #expect(error?.code == .leaseNotFound)
      await client.shutdown()
    }
  }

  @Test("a watch leaves a member that has no leader", arguments: kinds)
  func leaderlessMember(_ kind: ServerProcess.Kind) async throws {
    let cluster = try TestCluster(2, of: kind)
    try cluster.start()
    try await cluster.waitUntilReady()
    defer { withExtendedLifetime(cluster) {} }
    cluster.nodes[1].process?.kill()
    try await withServer(kind) { healthy in
      let writer = try client([healthy.endpoint])
      // Two endpoints: a live member without a leader, and a store that stands in for the rest of its cluster.
      let client = try client([cluster.nodes[0].endpoint, healthy.endpoint], timeout: .seconds(5))
      let first = try await writer.put("k", "1").header.revision
      let seen = Task {
        for try await response in client.watch(.key("k"), from: first) {
          return response.events.map(\.record.valueText)
        }
        return []
      }
      #expect(try await seen.value == ["1"])
      await client.shutdown()
      await writer.shutdown()
    }
  }

  @Test("a login takes no longer than the call that needs it, and ends with it", arguments: kinds)
  func hungLogin(_ kind: ServerProcess.Kind) async throws {
    try await withServer(kind) { server in
      // A call that waited for the login's own timeout would exceed the suite's time limit.
      let client = try client([server.endpoint], timeout: .seconds(600)) {
        $0.credentials = Configuration.Credentials(user: "ann", password: "secret")
      }
      try await server.process?.pause()
      let late = await #expect(throws: KeelsonError.self) {
        try await client.put("k", "1", timeout: .after(.milliseconds(300)))
      }
      #expect(late?.code == .deadlineExceeded && late?.outcome == .notApplied)
      let task = Task { try await client.put("k", "1") }
      // Time for the call to start waiting. An earlier cancellation has the same result.
      try await Task.sleep(for: .milliseconds(50))
      task.cancel()
      let cancelled = await #expect(throws: KeelsonError.self) { try await task.value }
      #expect(cancelled?.code == .cancelled && cancelled?.outcome == .notApplied)
      server.process?.signal(SIGCONT)
      await client.shutdown()
    }
  }

  @Test("a login that a reachable server never responds to ends with the call")
  func silentLogin() async throws {
    var configuration = ServerConfiguration()
    configuration.calls.register("/etcdserverpb.Auth/Authenticate") { call in
      call.onMessage = { _ in }
    }
    let server = HTTPServer()
    let endpoint = try await server.bind(
      to: .tcp(host: "127.0.0.1", port: 0), configuration: configuration)
    let client = try client(["\(endpoint)"], timeout: .seconds(30)) {
      $0.credentials = Configuration.Credentials(user: "ann", password: "secret")
    }
    let late = await #expect(throws: KeelsonError.self) {
      try await client.put("k", "1", timeout: .after(.milliseconds(200)))
    }
    #expect(late?.code == .deadlineExceeded && late?.outcome == .notApplied)
    await client.shutdown()
    await server.shutdown()
  }

  @Test("an abandoned write reports whether it may have been applied", arguments: kinds)
  func outcomes(_ kind: ServerProcess.Kind) async throws {
    try await withServer(kind) { server in
      let client = try client([server.endpoint])
      try await client.put("k", "1")
      try await server.process?.pause()
      let put = Task { try await client.put("k", String(repeating: "v", count: 1_000)) }
      try await waitUntil("the request to reach the server's socket") {
        try TCPSocket.all().contains { $0.localPort == server.clientPort && $0.unreadBytes > 1_000 }
      }
      put.cancel()
      let given = await #expect(throws: KeelsonError.self) { try await put.value }
      #expect(given?.code == .cancelled && given?.outcome == .unknown)
      let late = await #expect(throws: KeelsonError.self) {
        try await client.put("k", "3", timeout: .after(.milliseconds(400)))
      }
      #expect(late?.code == .deadlineExceeded)
      let early = await #expect(throws: KeelsonError.self) {
        try await client.get("k", timeout: .after(.milliseconds(400)))
      }
      #expect(early?.outcome == .notApplied)
      server.process?.signal(SIGCONT)
      await client.shutdown()
      let refused = await #expect(throws: KeelsonError.self) { try await client.put("k", "4") }
      #expect(refused?.outcome == .notApplied)
    }
  }

  @Test("a lock waiter learns at once that its lease is gone", arguments: kinds)
  func waiterWithoutLease(_ kind: ServerProcess.Kind) async throws {
    try await withServer(kind) { server in
      let client = try client([server.endpoint])
      let first = try await client.grantLease(seconds: 60).lease
      let second = try await client.grantLease(seconds: 60).lease
      _ = try await client.waitForTurn("l", lease: first)
      let waiting = Task { try await client.waitForTurn("l", lease: second) }
      try await waitUntil("the waiter's key") {
        try await client.range(RangeRequest(.prefix("l/"))).count == 2
      }
      try await client.revokeLease(second)
      let told = await #expect(throws: KeelsonError.self) { try await waiting.value }
      #expect(told?.code == .leaseNotFound)
      // The first client still holds the lock.
      #expect(try await client.range(RangeRequest(.prefix("l/"))).count == 1)
      await client.shutdown()
    }
  }

  @Test("watches beyond a connection's stream limit leave room for calls")
  func manyWatches() async throws {
    try await withServer(.keelson, flags: ["--max-concurrent-streams", "32"]) { server in
      let client = try client([server.endpoint])
      let announced = AsyncStream<Void>.makeStream()
      try await withThrowingTaskGroup(of: Void.self) { group in
        for _ in 0..<100 {
          group.addTask {
            var request = WatchRequest(.key("k"))
            request.announcesCreation = true
            for try await response in client.watch(request) {
              if response.isCreation { announced.continuation.yield() } else { return }
            }
            Issue.record("a watch ended without its event")
          }
        }
        var left = 100
        for await _ in announced.stream {
          left -= 1
          if left == 0 { break }
        }
        try await client.put("k", "1")
        // Each watch gets its event.
        try await group.waitForAll()
      }
      await client.shutdown()
    }
  }

  @Test("clients that are dropped leave no sockets", arguments: kinds)
  func droppedClients(_ kind: ServerProcess.Kind) async throws {
    try await withServer(kind) { server in
      // Only those to this server: other tests open sockets in this process too.
      func sockets() throws -> Int {
        try TCPSocket.own().count { $0.remotePort == server.clientPort }
      }
      for round in 0..<20 {
        let client = try client([server.endpoint])
        try await client.put("k", "\(round)")
        if round == 0 {
          try await waitUntil("the first client's socket") { try sockets() > 0 }
          withExtendedLifetime(client) {}
        }
        if round % 2 == 0 {
          let lease = try await client.grantLease(seconds: 60).lease
          for try await _ in client.keepAlive(lease) { break }
          for try await _ in client.watch(.key("k"), from: Revision(1)) { break }
        }
      }
      try await waitUntil("the sockets to close") { try sockets() == 0 }
    }
  }

  @Test("two tasks on one watch, or on one lease's renewals, do not interfere")
  func sharedSequences() async throws {
    try await withServer(.keelson) { server in
      let client = try client([server.endpoint])
      let watch = client.watch(.key("k"), from: Revision(1))
      let errors = Shared<[KeelsonError]>([])
      await withTaskGroup(of: Void.self) { group in
        for _ in 0..<2 {
          group.addTask {
            do throws(KeelsonError) {
              var responses = watch.makeAsyncIterator()
              while let response = try await responses.next(), response.events.isEmpty {}
            } catch {
              errors.withLock { $0.append(error) }
            }
          }
        }
        await group.next()
        await #expect(throws: Never.self) { try await client.put("k", "1") }
        await group.waitForAll()
      }
      #expect(errors.withLock { $0.map(\.code) } == [.failedPrecondition])
      let renewals = client.keepAlive(try await client.grantLease(seconds: 6).lease)
      try await withThrowingTaskGroup(of: Bool.self) { group in
        for _ in 0..<2 {
          group.addTask {
            var replies = renewals.makeAsyncIterator()
            return try await replies.next() != nil
          }
        }
        for try await hasReply in group { #expect(hasReply) }
      }
      await client.shutdown()
    }
  }
}
