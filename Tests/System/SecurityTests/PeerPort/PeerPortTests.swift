import Foundation
import KeelsonAccess
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonProcessHarness
import KeelsonRaft
import KeelsonReplicaCore
import KeelsonTestSupport
import SwiftProtobuf
import Synchronization
import Testing

@testable import KeelsonMember
@testable import KeelsonPeerTransport
@testable import KeelsonPrimitives

/// A member whose peer port uses TLS, with the same CA that signs client certificates.
private final class PeerPort: Sendable {
  let authority: TestAuthority
  let server: ServerProcess

  init() async throws {
    // Certificates for a member, a user, and another machine of the same owner.
    authority = try await TestAuthority()
    try await authority.issue("member", names: "IP:127.0.0.1")
    try await authority.issue("ann", names: "")
    try await authority.issue("other", names: "DNS:elsewhere.example")
    let port = LoopbackPorts.next()
    let url = "https://127.0.0.1:\(port)"
    server = try ServerProcess(
      .keelson,
      flags: [
        "--listen-peer-urls", url, "--initial-advertise-peer-urls", url, "--initial-cluster",
        "m1=\(url)", "--peer-cert-file", authority.path("member.pem"), "--peer-key-file",
        authority.path("member.key"), "--peer-trusted-ca-file", authority.path("ca.pem"),
        "--peer-client-cert-auth",
      ])
    self.port = port
    try await server.start()
  }

  private let port: Int

  func connect(as certificate: String?) async throws -> ClientConnection {
    let tls = TLSConfiguration.client(
      authorityFile: authority.path("ca.pem"),
      certificateFile: certificate.map { authority.path($0 + ".pem") },
      privateKeyFile: certificate.map { authority.path($0 + ".key") })
    return try await ClientConnection.connect(
      to: .tcp(host: "127.0.0.1", port: port), configuration: ClientConfiguration(tls: tls))
  }

  func call<Response: SwiftProtobuf.Message>(
    _ method: String, _ request: any SwiftProtobuf.Message
  ) async throws -> Response {
    let client = try await WireClient(host: "127.0.0.1", port: server.clientPort)
    let response: Response = try await client.call(method, request)
    await client.connection.close()
    return response
  }
}

/// A client of the peer port, and its identity.
private struct Caller {
  let name: String
  let certificate: String?
  let cluster: ClusterID
  let from: MemberID
}

@Suite("The peer port", .serialized)
struct PeerPortTests {
  /// Returns a call's status message, up to its first variable part.
  private static func words(_ text: String) -> String {
    if text.contains("CERTIFICATE_REQUIRED") { return "no certificate" }
    return text.split(separator: " ").prefix(9).map { word in
      UInt64(word.filter(\.isHexDigit), radix: 16) ?? 0 > 1 << 32 ? "ID" : String(word)
    }.joined(separator: " ")
  }

  private static func greet(_ caller: Caller, _ port: PeerPort, _ to: MemberID) async -> String {
    do {
      let connection = try await port.connect(as: caller.certificate)
      let hello = PeerHello(
        cluster: caller.cluster, from: caller.from, to: to, protocols: PeerProtocol.supported,
        version: "test")
      let response = try await connection.unary(PeerPath.hello, message: hello.encoded())
      await connection.close()
      switch try PeerWelcome.decode(response) {
      case .success: return "welcome"
      case .failure(let refusal): return "\(refusal.code): \(words(refusal.message))"
      }
    } catch { return "no certificate" }
  }

  private static func members(_ caller: Caller, _ port: PeerPort) async -> String {
    do {
      let connection = try await port.connect(as: caller.certificate)
      let response = try await connection.unary(PeerPath.members, message: [])
      await connection.close()
      let state = try ClusterState.decode(response)
      return state.members.allSatisfy { $0.instance == .unknown } ? "the list" : "secrets"
    } catch let status as CallStatus { return words(status.message) } catch {
      return "no certificate"
    }
  }

  /// Opens a stream, with or without a preceding handshake, and returns its status if it ends at once.
  private static func open(
    _ path: String, _ caller: Caller, _ port: PeerPort, _ to: MemberID, greets: Bool
  ) async -> String {
    do {
      let connection = try await port.connect(as: caller.certificate)
      if greets {
        let hello = PeerHello(
          cluster: caller.cluster, from: caller.from, to: to, protocols: PeerProtocol.supported,
          version: "test")
        _ = try await connection.unary(PeerPath.hello, message: hello.encoded())
      }
      let identity = StreamIdentity(
        cluster: caller.cluster, from: caller.from, to: to, protocolNumber: 4)
      let ended = Mutex<String?>(nil)
      let stream = connection.openStream(
        path, headers: [(ByteString(StreamIdentity.header), ByteString(identity.text))],
        onSent: { _ in },
        onMessage: { _ in }, onEnd: { status in ended.withLock { $0 = words(status.message) } })
      // A refusal arrives before the response to a later call on the same connection.
      let sentinel = await #expect(throws: CallStatus.self) {
        try await connection.unary("/test.Sentinel/None", message: [])
      }
      if sentinel?.code != .unimplemented {
        try await waitUntil("the stream to end with its connection") {
          ended.withLock { $0 } != nil
        }
      }
      let end = ended.withLock { $0 } ?? "open"
      stream.cancel()
      await connection.close()
      return end
    } catch { return "no certificate" }
  }

  @Test("accepts only members of the cluster, by their certificates")
  func table() async throws {
    let port = try await PeerPort()
    let list: Etcdserverpb_MemberListResponse = try await port.call(
      "Cluster/MemberList", Etcdserverpb_MemberListRequest())
    func add(_ host: String) async throws -> UInt64 {
      let request = Etcdserverpb_MemberAddRequest.with {
        $0.peerUrls = [host]
        $0.isLearner = true
      }
      let response: Etcdserverpb_MemberAddResponse = try await port.call(
        "Cluster/MemberAdd", request)
      return response.member.id
    }
    let removed = try await add("https://127.0.0.1:1")
    let _: Etcdserverpb_MemberRemoveResponse = try await port.call(
      "Cluster/MemberRemove", Etcdserverpb_MemberRemoveRequest.with { $0.id = removed })
    let member = MemberID(try await add("https://127.0.0.1:2"))
    let (cluster, to) = (ClusterID(list.header.clusterID), MemberID(list.header.memberID))
    let callers = [
      Caller(name: "nobody", certificate: nil, cluster: cluster, from: member),
      Caller(
        name: "a client of the same authority", certificate: "ann", cluster: cluster, from: member),
      Caller(
        name: "another host's certificate", certificate: "other", cluster: cluster, from: member),
      Caller(
        name: "a member of another cluster", certificate: "member", cluster: ClusterID(7),
        from: member),
      Caller(
        name: "a removed member", certificate: "member", cluster: cluster, from: MemberID(removed)),
      Caller(
        name: "a member nobody added", certificate: "member", cluster: cluster, from: MemberID(9)),
      Caller(name: "a member", certificate: "member", cluster: cluster, from: member),
    ]
    var lines: [String] = []
    for caller in callers {
      lines.append(caller.name)
      lines.append("  Hello      " + (await Self.greet(caller, port, to)))
      for (name, path) in [("Messages", PeerPath.messages), ("State   ", PeerPath.state)] {
        let without = await Self.open(path, caller, port, to, greets: false)
        let with = await Self.open(path, caller, port, to, greets: true)
        lines.append(
          "  \(name)   \(with)" + (without == with ? "" : "; without a greeting: \(without)"))
      }
      lines.append("  Members    " + (await Self.members(caller, port)))
    }
    try Golden("peer-port.txt").expect(lines.joined(separator: "\n") + "\n")
  }

  @Test(
    "executes no request that a member makes in its own name instead of for a user",
    .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
  func forwardedCommand() async throws {
    let port = try await PeerPort()
    for line in ["user add root:secret", "user grant-role root root", "auth enable"] {
      let done = try await port.server.control(line.split(separator: " ").map(String.init))
      #expect(done.code == 0, "\(line): \(done.errors)")
    }
    let sendRequest = ["--user", "root:secret", "member", "add", "m2", "--learner", "--peer-urls"]
    let added = try await port.server.control(sendRequest + ["https://127.0.0.1:2"])
    let found = try #require(
      added.output.firstMatch(of: /Member +([0-9a-f]+) added to cluster +([0-9a-f]+)/))
    let member = MemberID(try #require(UInt64(found.output.1, radix: 16)))
    let cluster = ClusterID(try #require(UInt64(found.output.2, radix: 16)))
    let status = try await port.server.control(["--user", "root:secret", "endpoint", "status"])
    let fields = status.output.split(separator: ", ")
    let to = MemberID(try #require(fields.count > 1 ? UInt64(fields[1], radix: 16) : nil))

    let json = try await port.server.control(
      ["--user", "root:secret", "endpoint", "status", "-w", "json"])
    let digits = try #require(json.output.firstMatch(of: /"raftTerm":(\d+)/)).output.1
    let term = Term(try #require(UInt64(digits)))

    let connection = try await port.connect(as: "member")
    let hello = PeerHello(
      cluster: cluster, from: member, to: to, protocols: PeerProtocol.supported, version: "test")
    _ = try await connection.unary(PeerPath.hello, message: hello.encoded())
    let identity = StreamIdentity(cluster: cluster, from: member, to: to, protocolNumber: 4)
    let responded = Mutex(false)
    let stream = connection.openStream(
      PeerPath.messages, headers: [(ByteString(StreamIdentity.header), ByteString(identity.text))],
      onSent: { _ in },
      onMessage: { _ in responded.withLock { $0 = true } }, onEnd: { _ in })
    let command = Command.access(.disable).encoded(by: .member)
    let call = PeerCallCodec.encode([command], term: term)
    stream.send(PeerFrame.encode([.request(number: 1, .proposeInTerm, call)]))
    try await waitUntil("a response") { responded.withLock { $0 } }
    await connection.close()
    let refused = try await port.server.control(["put", "key", "value"])
    #expect(refused.errors.contains("user name is empty"), "authentication is off: \(refused)")
  }
}
