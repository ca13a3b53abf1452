import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonProcessHarness
import SwiftProtobuf
import KeelsonTestSupport
import Testing

/// Members that discover each other through another store, or connect over Unix sockets.
@Suite("discovery through another store", .release, .serialized)
struct MeetingTests {
  @Test(
    "three members register in another etcd or Keelson, and connect over TCP or Unix sockets",
    .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)),
    arguments: [ServerProcess.Kind.etcd, .keelson])
  func token(_ kind: ServerProcess.Kind) async throws {
    try await withServer(kind) { store in
      let folder = try TemporaryDirectory()
      let nodes = (1...4).map { Node("m\($0)", host: "127.0.0.1", in: folder.path) }
      defer { for node in nodes { node.process?.kill() } }
      func start(_ node: Node) throws {
        let url =
          kind == .keelson
          ? node.peerURL("http") : "unix://\(folder.path)/\(node.name).socket"
        try node.launch([
          "--listen-peer-urls", url, "--initial-advertise-peer-urls", url,
          "--discovery-token", "blue", "--discovery-endpoints", store.endpoint,
        ])
      }
      try start(nodes[0])
      // Without the cluster size, a member cannot know when all have registered.
      #expect(try await nodes[0].process?.wait(seconds: 30) == 1)
      #expect(nodes[0].log.contains("discovery: size key not found"))
      _ = try await store.control(["put", "/_etcd/registry/blue/_config/size", "3"])
      for node in nodes.prefix(3) { try start(node) }
      for node in nodes.prefix(3) {
        let isReady = try await node.process?.wait(seconds: 60) { _ in node.isReady }
        #expect(isReady == true, "\(node.log)")
      }
      let client = try await nodes[1].client()
      let list: Etcdserverpb_MemberListResponse = try await client.call(
        "Cluster/MemberList", Etcdserverpb_MemberListRequest())
      #expect(list.members.map(\.name).sorted() == ["m1", "m2", "m3"])
      #expect(try await client.put("a", "b").header.revision == 2)
      await client.connection.close()
      // A fourth member registers after the cluster is full.
      try start(nodes[3])
      #expect(try await nodes[3].process?.wait(seconds: 30) == 1)
      #expect(nodes[3].log.contains("discovery: cluster is full"))
    }
  }

  @Test("a member that waits for discovery exits on a signal, and leaves no registration behind")
  func stop() async throws {
    try await withServer(.keelson) { store in
      let client = try await WireClient(port: store.clientPort)
      _ = try await client.put("/_etcd/registry/red/_config/size", "3")
      await client.connection.close()
      let folder = try TemporaryDirectory()
      let node = Node("m1", host: "127.0.0.1", in: folder.path)
      try node.launch(["--discovery-token", "red", "--discovery-endpoints", store.endpoint])
      defer { node.process?.kill() }
      let isWaiting = try await node.process?.wait(seconds: 30) { _ in
        node.log.contains("waiting until all members have registered")
      }
      #expect(isWaiting == true, "\(node.log)")
      node.process?.signal(SIGTERM)
      #expect(try await node.process?.wait(seconds: 30) == 0, "\(node.log)")
      #expect(!FileManager.default.fileExists(atPath: node.dataDirectory + "/member"))
    }
  }

  @Test("a learner of a small store can be promoted when its log says that it is ready")
  func promotion() async throws {
    let cluster = try TestCluster(1, spares: 1)
    let (founder, learner) = (cluster.nodes[0], cluster.nodes[1])
    try cluster.start(founder)
    try await waits("the founder to be ready", cluster) { founder.isReady }
    let client = try await founder.client()
    _ = try await client.put("a", "b")
    let added: Etcdserverpb_MemberAddResponse = try await client.call(
      "Cluster/MemberAdd",
      Etcdserverpb_MemberAddRequest.with {
        $0.peerUrls = [learner.peerURL("http")]
        $0.isLearner = true
      })
    try cluster.start(
      learner,
      extra: [
        "--initial-cluster",
        [founder, learner].map { "\($0.name)=\($0.peerURL("http"))" }.joined(separator: ","),
        "--initial-cluster-state", "existing",
      ])
    try await waits("the learner to be ready", cluster) { learner.isReady }
    let promoted: Etcdserverpb_MemberPromoteResponse = try await client.call(
      "Cluster/MemberPromote", Etcdserverpb_MemberPromoteRequest.with { $0.id = added.member.id })
    #expect(promoted.members.map(\.isLearner) == [false, false])
    await client.connection.close()
  }
}
