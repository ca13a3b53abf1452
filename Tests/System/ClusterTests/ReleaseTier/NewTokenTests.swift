import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonTestSupport
import SwiftProtobuf
import Testing

@Suite("a token that another member has just issued", .release)
struct NewTokenTests {
  private static let key = Data("key".utf8)
  private static let lease: Int64 = 7

  /// Calls that check the token in different places. The first response of each is enough.
  private static var calls: [(method: String, request: any Message)] {
    let serializable = Etcdserverpb_RangeRequest.with {
      $0.key = key
      $0.serializable = true
    }
    let lock = V3lockpb_LockRequest.with {
      $0.name = Data("lock".utf8)
      $0.lease = lease
    }
    return [
      ("KV/Put", Etcdserverpb_PutRequest.with { $0.key = Data("other".utf8) }),
      ("KV/Range", serializable),
      ("Lease/LeaseKeepAlive", Etcdserverpb_LeaseKeepAliveRequest.with { $0.id = lease }),
      ("Maintenance/Snapshot", Etcdserverpb_SnapshotRequest()),
      ("/v3lockpb.Lock/Lock", lock),
      ("/v3electionpb.Election/Observe", V3electionpb_LeaderRequest.with { $0.name = key }),
    ]
  }

  @Test("is accepted by every call at a member that lags behind", arguments: [false, true])
  func laggingMember(isSigned: Bool) async throws {
    let folder = try TemporaryDirectory()
    let secret = folder.path + "/secret"
    try String(repeating: "s", count: 64).write(toFile: secret, atomically: true, encoding: .utf8)
    let tokens = isSigned ? "jwt,sign-method=HS256,priv-key=\(secret)" : "simple"
    let cluster = try TestCluster(3, flags: ["--bcrypt-cost=4", "--auth-token=\(tokens)"])

    // The last member lags behind while the relay of its peer traffic is paused.
    let lagging = cluster.nodes[2]
    let port = LoopbackPorts.next()
    let script = Programs.packageRoot + "/Tests/System/Python/mocks/slow_link.py"
    let relay = try ChildProcess(
      "/usr/bin/python3", [script, lagging.host, "\(lagging.peerPort)", "\(port)", "0"],
      in: folder.path)
    try cluster.start(lagging, extra: ["--listen-peer-urls", "http://\(lagging.host):\(port)"])
    for node in cluster.nodes.prefix(2) { try cluster.start(node) }
    try await cluster.waitUntilReady()
    try await cluster.moveLeader(to: cluster.nodes[0], among: cluster.nodes)

    let leader = try await cluster.nodes[0].client()
    let client = try await lagging.client()
    let grant = Etcdserverpb_LeaseGrantRequest.with {
      $0.id = Self.lease
      $0.ttl = 600
    }
    let _: Google_Protobuf_Empty = try await client.call("Lease/LeaseGrant", grant)
    try await client.put("key/candidate", "1")
    for name in ["root", "ann"] {
      let user = Etcdserverpb_AuthUserAddRequest.with {
        $0.name = name
        $0.password = name
      }
      let _: Google_Protobuf_Empty = try await client.call("Auth/UserAdd", user)
    }
    try await Self.grantRoot(to: "root", at: client)
    let _: Google_Protobuf_Empty = try await client.call(
      "Auth/AuthEnable", Etcdserverpb_AuthEnableRequest())
    let root = try await Self.logIn("root", at: leader)

    try await relay.pause()
    try await Self.grantRoot(to: "ann", at: leader, headers: [("token", ByteString(root))])
    let token = try await Self.logIn("ann", at: leader)
    let headers: Headers = [("token", ByteString(token))]

    let creations = (1...2).map { #"{"create_request": {"key": "a2V5", "watch_id": \#($0)}}"# }
    let words = [
      "-svN", "--noproxy", "*", "-H", "Authorization: \(token)", "-d", creations.joined(),
      "http://\(lagging.endpoint)/v3/watch",
    ]
    let gateway = try ChildProcess("/usr/bin/curl", words, in: folder.path)
    try await waitUntil("curl to send its request") { gateway.errors.contains("> POST") }

    var streams: [ClientStream] = []
    for (method, request) in Self.calls {
      let stream = try await client.stream(method, headers: headers)
      try await stream.send(try request.serializedBytes())
      stream.halfClose()
      streams.append(stream)
    }
    let watch = WatchCall(stream: try await client.stream("Watch/Watch", headers: headers))
    for id: Int64 in 1...2 {
      try await watch.create {
        $0.key = Self.key
        $0.watchID = id
      }
      try await watch.send(.with { $0.cancelRequest.watchID = id })
    }
    // The member has seen the earlier calls of this connection when it responds.
    let _: Google_Protobuf_Empty = try await client.call(
      "/grpc.health.v1.Health/Check", Google_Protobuf_Empty())
    relay.signal(SIGCONT)

    for (call, stream) in zip(Self.calls, streams) {
      await #expect(throws: Never.self, "\(call.method)") { try await stream.receive() }
    }
    for (id, isCreation) in [(1, true), (1, false), (2, true), (2, false)] {
      let response = try await watch.next()
      try #require(response.watchID == id, "\(response)")
      #expect(response.created == isCreation)
    }
    try await waitUntil("two responses") { gateway.output.count { $0 == "\n" } >= 2 }
    let lines = gateway.output
    #expect(lines.matches(of: /"watch_id":"(-?\d)"/).map(\.1) == ["1", "2"], "\(lines)")

    // A token that no member knows is still refused.
    let error = await #expect(throws: CallStatus.self) {
      let _: Google_Protobuf_Empty = try await client.call(
        "KV/Put", Etcdserverpb_PutRequest.with { $0.key = Self.key }, headers: [("token", "x.1")])
    }
    #expect(error?.code == .unauthenticated)
    withExtendedLifetime((cluster, relay, folder)) {}
  }

  private static func grantRoot(
    to name: String, at client: WireClient, headers: Headers = []
  ) async throws {
    let role = Etcdserverpb_AuthUserGrantRoleRequest.with {
      $0.user = name
      $0.role = "root"
    }
    let _: Google_Protobuf_Empty = try await client.call(
      "Auth/UserGrantRole", role, headers: headers)
  }

  private static func logIn(_ name: String, at client: WireClient) async throws -> String {
    let request = Etcdserverpb_AuthenticateRequest.with {
      $0.name = name
      $0.password = name
    }
    let response: Etcdserverpb_AuthenticateResponse = try await client.call(
      "Auth/Authenticate", request)
    return response.token
  }
}
