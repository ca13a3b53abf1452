import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonProcessHarness
import KeelsonTestSupport
import SwiftProtobuf
import Testing

@Suite("a member that was down during a membership change", .release, .serialized)
struct MissedChangeTests {
  @Test("follows a leader that was added meanwhile, and forms a majority with it")
  func replacement() async throws {
    let cluster = try await TestCluster.withData(
      3, spares: 1, flags: ["--strict-reconfig-check=false"])
    let nodes = cluster.nodes
    let (replaced, witness, absent, new) = (nodes[0], nodes[1], nodes[2], nodes[3])
    try await absent.terminate()
    _ = try await cluster.join(new, by: witness)
    try await waits("the new member", cluster) { new.isReady }
    try await cluster.moveLeader(to: new, among: [replaced, witness, new])
    try await cluster.remove(try await replaced.memberID, by: new)
    replaced.process?.kill()
    witness.process?.kill()
    try cluster.start(absent)
    try await absent.control("put", "key", "value")
    try cluster.start(witness)
    try await cluster.servesData([witness, absent, new])
  }

  @Test("reaches a member at the peer URL to which it has moved meanwhile")
  func move() async throws {
    let cluster = try await TestCluster.withData(3)
    let (moved, witness, absent) = (cluster.nodes[0], cluster.nodes[1], cluster.nodes[2])
    try await absent.terminate()
    let url = "http://127.0.0.1:\(LoopbackPorts.next())"
    let id = String(try await moved.memberID, radix: 16)
    try await moved.control("member", "update", id, "--peer-urls", url)
    try await moved.terminate()
    witness.process?.kill()
    try cluster.start(moved, extra: ["--listen-peer-urls", url])
    try cluster.start(absent)
    try await absent.control("put", "key", "value")
  }

  @Test("is not left behind by default: no learner is added while one of three voters is down")
  func strictCheck() async throws {
    let cluster = try await TestCluster.withData(3)
    let leader = try await cluster.leader()
    try await #require(cluster.nodes.first { $0 !== leader }).terminate()
    try await waits("the lost connection", cluster) {
      leader.log.contains("the connection ended")
    }
    let request = Etcdserverpb_MemberAddRequest.with {
      ($0.peerUrls, $0.isLearner) = (["http://127.0.0.1:1"], true)
    }
    let client = try await leader.client()
    let refusal = await #expect(throws: CallStatus.self) {
      try await client.call("Cluster/MemberAdd", request, as: Etcdserverpb_MemberAddResponse.self)
    }
    #expect(refusal?.message == "etcdserver: unhealthy cluster")
  }

  @Test(
    "additions at several members at once keep the learner limit and unique peer URLs",
    arguments: [false, true])
  func simultaneousAdditions(sharesURL: Bool) async throws {
    let cluster = try await TestCluster.withData(
      3, flags: ["--max-learners", sharesURL ? "9" : "1"])
    let leader = try await cluster.leader().client()
    for _ in 0..<TestSettings.size(5, long: 100) {
      let added = try await withThrowingTaskGroup(of: UInt64?.self) { group in
        for (index, node) in cluster.nodes.enumerated() {
          let client = try await node.client()
          let request = Etcdserverpb_MemberAddRequest.with {
            ($0.peerUrls, $0.isLearner) = (["http://127.0.0.1:\(sharesURL ? 1 : index + 1)"], true)
          }
          group.addTask {
            let response = try? await client.call(
              "Cluster/MemberAdd", request, as: Etcdserverpb_MemberAddResponse.self)
            await client.connection.close()
            return response?.member.id
          }
        }
        return try await group.reduce(into: [UInt64]()) { if let id = $1 { $0.append(id) } }
      }
      let list: Etcdserverpb_MemberListResponse = try await leader.call(
        "Cluster/MemberList", Etcdserverpb_MemberListRequest.with { $0.linearizable = true })
      try #require(added.count == 1 && list.members.count == 4, "\(list)")
      try await cluster.remove(added[0], by: cluster.nodes[0])
    }
  }
}
