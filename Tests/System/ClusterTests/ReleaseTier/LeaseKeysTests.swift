import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonProcessHarness
import SwiftProtobuf
import KeelsonTestSupport
import Testing

@Suite("The keys of a lease in a cluster", .release)
struct LeaseKeysTests {
  @Test("are all listed by a follower that lags at the time of the request")
  func followerBehind() async throws {
    // No election while the follower is paused.
    let cluster = try TestCluster(flags: ["--election-timeout", "3000"])
    try await cluster.bootstrap()
    let leader = try await cluster.leader()
    let follower = try #require(cluster.nodes.first { $0 !== leader })
    let (writer, reader) = (try await leader.client(), try await follower.client())
    let lease: Etcdserverpb_LeaseGrantResponse = try await writer.call(
      "Lease/LeaseGrant", Etcdserverpb_LeaseGrantRequest.with { $0.ttl = 600 })

    try await follower.pause()
    let value = String(repeating: "v", count: 1_000_000)
    for number in 0..<40 { try await writer.put("/k/\(number)", value, lease: lease.id) }
    follower.process?.signal(SIGCONT)
    let response: Etcdserverpb_LeaseTimeToLiveResponse = try await reader.call(
      "Lease/LeaseTimeToLive",
      Etcdserverpb_LeaseTimeToLiveRequest.with { ($0.id, $0.keys) = (lease.id, true) })
    #expect(response.keys.count == 40)
    await writer.connection.close()
    await reader.connection.close()
  }
}
