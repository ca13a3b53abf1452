import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonProcessHarness
import SwiftProtobuf
import Testing

@Suite("a member that was removed while it was down", .serialized)
struct RemovedMemberTests {
  @Test(
    "and restarts with its old data learns of it, even from members that have restarted since, and exits"
  )
  func comesBack() async throws {
    let cluster = try TestCluster()
    try await cluster.bootstrap()
    let leader = try await cluster.leader()
    let gone = try #require(cluster.nodes.first { $0.name != leader.name })
    let id = try #require(await gone.status()).header.memberID
    gone.process?.signal(SIGTERM)
    _ = try await gone.process?.wait(seconds: 30)
    let client = try await cluster.leader().client()
    let _: Etcdserverpb_MemberRemoveResponse = try await client.call(
      "Cluster/MemberRemove", Etcdserverpb_MemberRemoveRequest.with { $0.id = id }, seconds: 30)
    await client.connection.close()
    let others = cluster.nodes.filter { $0.name != gone.name }
    for node in others {
      node.process?.signal(SIGTERM)
      _ = try await node.process?.wait(seconds: 30)
    }
    for node in others { try cluster.start(node) }
    _ = try await cluster.leader()
    try cluster.start(gone)
    #expect(try await gone.process?.wait(seconds: 60) == 0)
    #expect(gone.log.contains("the member has been permanently removed from the cluster"))
  }
}
