import Dispatch
import KeelsonHTTPServer
import KeelsonHTTPTransport
import KeelsonMember
import KeelsonPrimitives
import KeelsonRaft
import KeelsonReplicaCore
import KeelsonTelemetry
import KeelsonTestPeers
import KeelsonTestSupport
import Synchronization
import Testing

@testable import KeelsonPeerTransport

@Suite("The peer transport")
struct PeerTransportTests {
  /// Two members that know each other.
  private func pair(
    _ first: TestMember = TestMember(1), _ second: TestMember = TestMember(2),
    _ body: (TestMember, TestMember) async throws -> Void
  ) async throws {
    try await first.listen()
    try await second.listen()
    let members = [first.description(), second.description()]
    first.transport.update(members)
    second.transport.update(members)
    second.peerHandler.state.withLock { $0.members = members }
    try await body(first, second)
    await first.stop()
    await second.stop()
  }

  @Test("messages arrive in order, those with entries among themselves")
  func order() async throws {
    try await pair { first, second in
      let terms = (1...2_000).map { UInt64($0) }
      for start in stride(from: 0, to: 2_000, by: 10) {
        first.transport.send(
          terms[start..<start + 10].flatMap { term in
            var append = PeerSendQueueTests.append(100)
            append.term = Term(term)
            return [first.message(to: second.id, term: term), append]
          })
      }
      try await waitUntil("4000 messages") {
        second.peerHandler.state.withLock { $0.messages.count } == 4_000
      }
      let messages = second.peerHandler.state.withLock { $0.messages }
      let heartbeats = messages.filter {
        if case .heartbeat = $0.content { return true }
        return false
      }
      #expect(heartbeats.map(\.term.rawValue) == terms)
      let appends = messages.filter { message in
        if case .append = message.content { return true }
        return false
      }
      #expect(appends.map(\.term.rawValue) == terms)
      #expect(first.peerHandler.state.withLock { $0.unreachable.isEmpty })
    }
  }

  @Test("a large call outlasts a pause that is shorter than the election timeout")
  func pausedPeer() async throws {
    let patient = TestMember(1) { $0.electionTimeout = .seconds(30) }
    try await pair(patient) { first, second in
      second.peerHandler.state.withLock { $0.pauseSeconds = 5 }
      let payload = Bytes(repeating: 1, count: 2 * PeerLimits.peerShortCallBytes)
      let response = try await first.sendRequest(second.id, .proposeInTerm, payload).get()
      #expect(response.count == payload.count)
    }
  }

  /// A leader announces that a removal is committed only after it has applied it.
  @Test("a removed member still receives the messages sent at that time, and none after a while")
  func removalGracePeriod() async throws {
    try await pair { first, second in
      try await waitUntil("a connection") { first.transport.peers.first?.isConnected == true }
      first.transport.update([first.description()])
      #expect(first.transport.peers.isEmpty)
      var append = PeerSendQueueTests.append(0)
      append.term = Term(7)
      first.transport.send([append])
      try await waitUntil("the message") {
        second.peerHandler.state.withLock { $0.messages.contains { $0.term == Term(7) } }
      }
      try await waitUntil("the connections to close") {
        second.metrics.openConnections.load(ordering: .relaxed) == 0
      }
      append.term = Term(8)
      first.transport.send([append])
      // No connection is left on which a sentinel could follow.
      try await Task.sleep(for: .milliseconds(100))
      #expect(second.peerHandler.state.withLock { $0.messages.count } == 1)
    }
  }

  @Test("a removed leader is rejected, but may still transfer its leadership")
  func lastWord() async throws {
    // The first frame after the removal ends the stream. A transport also sends pings, one of which
    // could be that frame, so this test writes the frames itself.
    let (leader, member) = (MemberID(1), TestMember(2))
    try await member.listen()
    let connection = try await ClientConnection.connect(
      to: PeerURL(member.description().peerURLs[0])!.endpoint)
    let identity = StreamIdentity(
      cluster: ClusterID(7), from: leader, to: member.id,
      protocolNumber: PeerProtocol.supported.upperBound)
    let stream = try await connection.openStream(
      PeerPath.messages, headers: [(ByteString(StreamIdentity.header), ByteString(identity.text))])
    try await stream.send(PeerFrame.encode([.request(number: 1, .proposeInTerm, [1])]))
    #expect(try await stream.receive() != nil)
    member.peerHandler.state.withLock { $0.removed = [leader] }
    let messages = [
      Message(from: leader, to: member.id, term: Term(7), content: .campaignNow),
      Message(from: leader, to: member.id, term: Term(7), content: .hasBegun),
    ]
    await #expect(throws: CallStatus(.failedPrecondition, PeerRefusal.removed.message)) {
      try await stream.send(PeerFrame.encode(messages.map { .message($0) }))
      _ = try await stream.receive()
    }
    let contents = member.peerHandler.state.withLock { $0.messages.map(\.content) }
    #expect(contents == [.campaignNow])
    await connection.close()
    await member.stop()
  }

  @Test("a changed introduction precedes later messages, and decides whether they arrive")
  func introductions() async throws {
    let (first, second) = (TestMember(1), TestMember(2))
    second.peerHandler.state.withLock { $0.introduction.timeline = TimelineID(rawValue: 5) }
    try await pair(first, second) { first, second in
      func send(term: UInt64, timeline: UInt64?) async -> Result<Bytes, PeerCallError> {
        first.peerHandler.state.withLock {
          $0.introduction.timeline = timeline.map(TimelineID.init(rawValue:))
        }
        first.transport.update([second.description()])
        first.transport.send([first.message(to: second.id, term: term)])
        return await first.sendRequest(second.id, .proposeInTerm, [1])
      }
      #expect(await send(term: 1, timeline: nil) == .success([1]))
      #expect(await send(term: 2, timeline: 5) == .success([1]))
      #expect(await send(term: 3, timeline: 6) != .success([1]))
      try await waitUntil("a refused greeting") {
        first.peerHandler.state.withLock { $0.refusals.first?.code } == .otherHistory
      }
      #expect(second.peerHandler.state.withLock { $0.messages.map(\.term) } == [Term(2)])
    }
  }

  @Test("a member is reached at any of its URLs, and gets entries of any size")
  func furtherURLs() async throws {
    try await pair { first, second in
      var moved = second.description()
      moved.peerURLs.insert(TestMember(3).description().peerURLs[0], at: 0)
      let third = TestMember(3)
      third.transport.update([moved])
      try await waitUntil("a connection") { third.transport.peers.first?.isConnected == true }
      third.transport.send([PeerSendQueueTests.append(20_000_000)])
      try await waitUntil("the entry") {
        second.peerHandler.state.withLock { !$0.messages.isEmpty }
      }
      await third.stop()
    }
  }

  @Test("short and long requests get responses, many at once; rejections have a reason")
  func calls() async throws {
    try await pair { first, second in
      await withTaskGroup(of: Void.self) { group in
        for number in 0..<200 {
          group.addTask {
            let payload = Bytes(repeating: UInt8(number), count: number * 300) + [1]
            let reply = await first.sendRequest(second.id, .proposeInTerm, payload)
            #expect(reply == .success(payload.reversed()))
          }
        }
      }
      #expect(
        await first.sendRequest(second.id, .hash, [])
          == .failure(.refused(PeerRefusal(.unknownMethod, "the method is not known"))))
      #expect(await first.sendRequest(MemberID(77), .proposeInTerm, []) == .failure(.unreachable))
      #expect(
        await first.sendRequest(second.id, .leases, [], timeout: .milliseconds(80))
          == .failure(.timeout))
    }
  }

  @Test("a broken connection is re-established, and the lost messages are reported")
  func reconnection() async throws {
    try await pair { first, second in
      #expect(await first.sendRequest(second.id, .proposeInTerm, [1]) == .success([1]))
      await second.stopReading()
      try await waitUntil("a report") {
        first.transport.send([first.message(to: second.id, term: 1)])
        return first.peerHandler.state.withLock { $0.unreachable.contains(second.id) }
      }
      try await waitUntil("a refusal to try") { first.transport.peers.first?.isConnected == false }
      // The two connections fail one after the other. A call on the one that is still open is lost.
      try await waitUntil("calls to be refused") {
        await first.sendRequest(second.id, .proposeInTerm, [1]) == .failure(.unreachable)
      }
      try await second.listen()
      try await waitUntil("a connection") { first.transport.peers.first?.isConnected == true }
      #expect(await first.sendRequest(second.id, .proposeInTerm, [2]) == .success([2]))
      let status = try #require(first.transport.peers.first)
      #expect(status.version == Version.keelson)
      #expect(status.protocolNumber == PeerProtocol.supported.upperBound)
    }
  }

  @Test("a member is reported down only when it refuses connections and has closed its own")
  func down() async throws {
    try await pair { first, second in
      #expect(await second.sendRequest(first.id, .proposeInTerm, [1]) == .success([1]))
      #expect(await first.sendRequest(second.id, .proposeInTerm, [1]) == .success([1]))
      await second.stopReading()
      try await waitUntil("calls to be refused") {
        await first.sendRequest(second.id, .proposeInTerm, [1]) == .failure(.unreachable)
      }
      // Several attempts to reconnect fail meanwhile.
      try await Task.sleep(for: .milliseconds(200))
      #expect(first.peerHandler.state.withLock { $0.down }.isEmpty)

      await second.transport.stop()
      try await waitUntil("a report") {
        first.peerHandler.state.withLock { $0.down.contains(second.id) }
      }
    }
  }

  @Test("a member that repeats its handshake does not cause as many connection attempts")
  func greetings() async throws {
    let start = ContinuousClock.now
    let member = TestMember(1)
    try await member.listen()
    // Another server listens at the peer's address.
    let (server, metrics) = (HTTPServer(), TransportMetrics())
    var configuration = ServerConfiguration()
    configuration.metrics = metrics
    let address = try await server.bind(
      to: .tcp(host: "127.0.0.1", port: 0), configuration: configuration)
    member.transport.update([
      ClusterMember(
        id: MemberID(2), name: "m2", peerURLs: ["http://\(address)"], clientURLs: [],
        isLearner: false)
    ])
    try await waitUntil("an attempt") { metrics.acceptedConnections.load(ordering: .relaxed) > 0 }
    let connection = try await ClientConnection.connect(
      to: PeerURL(member.description().peerURLs[0])!.endpoint)
    let hello = PeerHello(
      cluster: ClusterID(7), from: MemberID(2), to: MemberID(1), protocols: PeerProtocol.supported,
      version: "")
    for _ in 0..<400 {
      let reply = try await connection.unary(PeerPath.hello, message: hello.encoded())
      guard case .success = try PeerWelcome.decode(reply) else {
        Issue.record("the greeting is refused")
        break
      }
      // Leaves time for a backoff to start, which a handshake could cut short.
      try await Task.sleep(for: .milliseconds(1))
    }
    // Each of the two connections restarts its backoff at most once a second, and then makes
    // fewer than ten attempts within that second.
    let attempts = metrics.acceptedConnections.load(ordering: .relaxed)
    #expect(attempts < 20 * (Int((ContinuousClock.now - start) / .seconds(1)) + 2))
    await connection.close()
    await member.stop()
    await server.shutdown(graceSeconds: 0)
  }

  @Test("a member of another cluster, of another identity or removed is refused by name")
  func refusals() async throws {
    for (stranger, told, code) in [
      (TestMember(1, cluster: 8), MemberID(2), PeerRefusal.Code.clusterMismatch),
      (TestMember(1), MemberID(3), .memberMismatch),
      (TestMember(2), MemberID(2), .memberMismatch), (TestMember(9), MemberID(2), .removed),
    ] {
      let member = TestMember(2)
      member.peerHandler.state.withLock { $0.removed = [MemberID(9)] }
      try await member.listen()
      var description = member.description()
      description.id = told
      if stranger.id == told {
        // The member's own address is not in its member list under its own ID.
        let connection = try await ClientConnection.connect(
          to: PeerURL(description.peerURLs[0])!.endpoint)
        let hello = PeerHello(
          cluster: ClusterID(7), from: told, to: told, protocols: 1...1, version: "")
        let reply = try await connection.unary(PeerPath.hello, message: hello.encoded())
        guard case .failure(let refusal) = try PeerWelcome.decode(reply) else {
          Issue.record("a member may call itself")
          continue
        }
        #expect(refusal.code == code)
        await connection.close()
      } else {
        stranger.transport.update([description])
        try await waitUntil("\(code)") {
          stranger.peerHandler.state.withLock { $0.refusals.first?.code } == code
        }
      }
      await stranger.stop()
      await member.stop()
    }
  }

  @Test("members without a common protocol version reject each other and report their versions")
  func protocols() async throws {
    let member = TestMember(2)
    try await member.listen()
    let connection = try await ClientConnection.connect(
      to: PeerURL(member.description().peerURLs[0])!.endpoint)
    let hello = PeerHello(
      cluster: ClusterID(7), from: MemberID(1), to: MemberID(2), protocols: 8...9, version: "9")
    let reply = try await connection.unary(PeerPath.hello, message: hello.encoded())
    let refusal = try #require(throws: PeerRefusal.self) { try PeerWelcome.decode(reply).get() }
    #expect(refusal.message.contains("this one speaks 4 to 4, the other 8 to 9"))
    await connection.close()
    await member.stop()
  }

  @Test(
    "a release before 0.4.0 is refused in both directions, with the way to go",
    arguments: [("0.1.0", 3 as UInt32), ("0.3.0", 4)])
  func outdated(release: String, number: UInt32) async throws {
    let advice = "upgrade all members to 0.4.0 first"
    let member = TestMember(2)
    try await member.listen()
    var old = ServerConfiguration()
    old.calls.registerUnary(PeerPath.hello) { call, _ in
      call.finish(
        PeerWelcome.encode(.success(PeerWelcome(protocolNumber: number, version: release))))
    }
    let server = HTTPServer()
    let address = try await server.bind(to: .tcp(host: "127.0.0.1", port: 0), configuration: old)
    var route = TestMember(1).description()
    route.peerURLs = ["http://\(address)"]
    member.transport.update([route])
    try await waitUntil("the refusal") {
      member.peerHandler.state.withLock { $0.refusals.first }?.message.hasSuffix(advice) == true
    }

    let connection = try await ClientConnection.connect(
      to: try #require(PeerURL(member.description().peerURLs[0])).endpoint)
    let hello = PeerHello(
      cluster: ClusterID(7), from: route.id, to: member.id, protocols: 1...number, version: release)
    // These releases end the handshake earlier.
    let response = try await connection.unary(
      PeerPath.hello, message: Bytes(hello.encoded().dropLast()))
    let refusal = try #require(throws: PeerRefusal.self) { try PeerWelcome.decode(response).get() }
    #expect(refusal.message.hasSuffix(advice))
    #expect(PeerProtocol.refusal(of: "0.4.0", speaking: 1...4) == nil)
    await connection.close()
    await member.stop()
    await server.shutdown(graceSeconds: 0)
  }

  @Test("a snapshot arrives complete, and one at a time")
  func states() async throws {
    try await pair { first, second in
      #expect(await first.sendSnapshot(to: second.id, chunks: 50) == LogIndex(99))
      let sink = try #require(second.peerHandler.state.withLock { $0.sinks.first })
      let taken = sink.state.withLock { $0 }
      #expect(taken.isFinished && taken.chunks.map(\.number) == Array(0..<50))
      #expect(taken.chunks.allSatisfy { $0.isIntact })
      second.peerHandler.state.withLock { $0.refusesStates = true }
      #expect(await first.sendSnapshot(to: second.id, chunks: 5) == nil)
      #expect(await first.sendSnapshot(to: MemberID(5), chunks: 5) == nil)
    }
  }

  @Test("a snapshot transfer resumes where the connection broke")
  func resumption() async throws {
    try await pair { first, second in
      let isHalfway = Atomic<Bool>(false)
      let halfway = Flag(isHalfway)
      async let sent = first.sendSnapshot(to: second.id, chunks: 40) { number in
        if number == 20 { halfway.raiseAndWait() }
      }
      try await waitUntil("half of the state") { halfway.isRaised }
      await second.stopReading()
      halfway.letGo()
      // The outage lasts long enough for some attempts to fail.
      try await Task.sleep(for: .milliseconds(50))
      try await second.listen()
      #expect(await sent == LogIndex(99))
      let sinks = second.peerHandler.state.withLock { $0.sinks }
      #expect(sinks.count == 1)
      #expect(sinks.first?.state.withLock { $0.chunks.map(\.number) } == Array(0..<40))
    }
  }

  @Test("any client can get the member list, and the rest of the port behaves like etcd's")
  func probes() async throws {
    try await pair { first, second in
      let url = second.description().peerURLs[0]
      let reply = try await ClusterProbe.cluster(at: url, tls: nil, timeout: .seconds(30))
      #expect(reply == [1])
      await #expect(throws: TransportError.self) {
        try await ClusterProbe.cluster(at: "m2:1", tls: nil, timeout: .seconds(30))
      }
      let version = try await HTTPResponse.fetch("/version", from: PeerURL(url)!.endpoint)
      #expect(String(decoding: version.body, as: UTF8.self).contains("\"etcdcluster\""))
      let members = try await HTTPResponse.fetch("/members", from: PeerURL(url)!.endpoint)
      #expect(String(decoding: members.body, as: UTF8.self).hasPrefix("[{\"id\":1,\"peerURLs\":"))
    }
  }

  @Test("traffic is counted under etcd's names")
  func metrics() async throws {
    try await pair { first, second in
      let registry = MetricRegistry()
      first.transport.register(in: registry)
      #expect(await first.sendRequest(second.id, .proposeInTerm, [1]) == .success([1]))
      try await waitUntil("both connections") { first.transport.peers.first?.isConnected == true }
      try await waitUntil("a ping") { first.transport.peers.first?.roundTrip != nil }
      let text = registry.exposition()
      for line in [
        "etcd_network_peer_sent_bytes_total{To=\"2\"} ",
        "etcd_network_peer_received_bytes_total{From=\"2\"} ",
        "etcd_network_peer_sent_failures_total{To=\"2\"} 0",
        "etcd_network_active_peers{Local=\"1\",Remote=\"2\"} 1",
        "etcd_network_peer_round_trip_time_seconds_bucket{To=\"2\",le=\"0.0001\"} ",
      ] {
        #expect(text.contains(line), "\(line) is missing")
      }
    }
  }

  @Test("a certificate from another CA is rejected on both sides")
  func certificates() async throws {
    let (ours, theirs) = (try Certificates(), try Certificates())
    func client(_ certificates: Certificates, trusting: Certificates) -> TLSConfiguration {
      .client(
        authorityFile: trusting.path("ca.pem"), certificateFile: certificates.path("client.pem"),
        privateKeyFile: certificates.path("client.key"))
    }
    let member = TestMember(2) {
      $0.refusal = { peer, _ in
        peer.certificates.isEmpty ? PeerRefusal(.forbidden, "no certificate") : nil
      }
    }
    try await member.listen(
      tls: .server(
        certificateFile: ours.path("server.pem"), privateKeyFile: ours.path("server.key"),
        clientCAFile: ours.path("ca.pem"), clientCertificates: .require))
    for (tls, isWelcome) in [
      (client(ours, trusting: ours), true), (client(theirs, trusting: ours), false),
      (client(ours, trusting: theirs), false),
    ] {
      let other = TestMember(1) { $0.clientTLS = tls }
      other.transport.update([member.description(isSecure: true)])
      let reply = await other.sendRequest(member.id, .proposeInTerm, [1])
      #expect(reply == (isWelcome ? .success([1]) : .failure(.unreachable)))
      await other.stop()
    }
    await member.stop()
  }
}

/// Blocks a thread until the test releases it.
private final class Flag: Sendable {
  private let raised: Atomic<Bool>
  private let gone = DispatchSemaphore(value: 0)

  init(_ raised: consuming Atomic<Bool>) { self.raised = raised }

  var isRaised: Bool { raised.load(ordering: .acquiring) }

  func raiseAndWait() {
    raised.store(true, ordering: .releasing)
    gone.wait()
    gone.signal()
  }

  func letGo() { gone.signal() }
}
