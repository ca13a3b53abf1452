import Foundation
import KeelsonEtcdProtocol
import KeelsonProcessHarness
import SwiftProtobuf
import Testing

@Suite("a watch of compacted history", .serialized)
struct CompactedVersionTests {
  private static let kinds: [ServerProcess.Kind] =
    Programs.hasPeers ? [.etcd, .underTest] : [.underTest]

  @Test(
    "returns no compacted previous version, even immediately after the compaction",
    arguments: kinds)
  func previous(_ kind: ServerProcess.Kind) async throws {
    try await withServer(kind) { server in
      let client = try await WireClient(port: server.clientPort)
      for value in ["2", "3", "4", "5"] { _ = try await client.put("k", value) }
      let _: Etcdserverpb_CompactionResponse = try await client.call(
        "KV/Compact", Etcdserverpb_CompactionRequest.with { $0.revision = 4 })
      let watch = try await client.watches()
      try await watch.create {
        $0.key = Data("k".utf8)
        $0.startRevision = 4
        $0.prevKv = true
      }
      // The result must not depend on whether the versions are still in memory, so the test does not wait for the
      // physical compaction.
      let events = try await watch.events(2)
      #expect(events.map { String(decoding: $0.kv.value, as: UTF8.self) } == ["4", "5"])
      #expect(events.map(\.hasPrevKv) == [false, true])
      #expect(String(decoding: events[1].prevKv.value, as: UTF8.self) == "4")
    }
  }
}
