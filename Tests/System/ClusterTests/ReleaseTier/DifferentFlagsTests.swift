import Foundation
import KeelsonEtcdProtocol
import KeelsonProcessHarness
import KeelsonTestSupport
import SwiftProtobuf
import Testing

@Suite("members with different flags", .release)
struct DifferentFlagsTests {
  @Test("replicate, forward and snapshot a value that only one of them accepts from clients")
  func requestLimit() async throws {
    let cluster = try await TestCluster.withData(3)
    let (generous, other, wiped) = (cluster.nodes[0], cluster.nodes[1], cluster.nodes[2])
    try await generous.terminate()
    try cluster.start(generous, extra: ["--max-request-bytes=10485760"])
    let value = String(repeating: "v", count: 6_000_000)
    for leader in [generous, other] {
      try await cluster.moveLeader(to: leader, among: cluster.nodes)
      try await waitUntil("a large put with \(leader.name) as the leader") {
        (try? await generous.client().put("large-\(leader.name)", value)) != nil
      }
    }
    try wiped.wipe()
    try cluster.start(wiped)
    try await cluster.servesData()
    let stored = try await wiped.client().range(
      .with { ($0.key, $0.rangeEnd) = (Data("large-".utf8), Data("large.".utf8)) })
    #expect(stored.kvs.map(\.value.count) == [value.count, value.count])
    await #expect(throws: (any Error).self) { try await other.client().put("refused", value) }
  }
}
