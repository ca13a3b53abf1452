import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonProcessHarness
import KeelsonTestSupport
import SwiftProtobuf
import Testing

/// A member whose cluster has lost its quorum.
@Suite("a member without a quorum", .serialized)
struct QuorumLossTests {
  @Test(
    "serves stale reads, fails other requests within their timeout, reports it in metrics, and recovers"
  )
  func leaderAlone() async throws {
    let cluster = try TestCluster()
    try await cluster.bootstrap()
    let leader = try await cluster.leader()
    let first = try await leader.client()
    _ = try await first.put("key", "value")
    // The read with which the member has joined may have been slow.
    let slowReads = try #require(await leader.metric("etcd_server_slow_read_indexes_total"))
    let others = cluster.nodes.filter { $0.name != leader.name }
    for node in others { try await node.pause() }

    let range = Etcdserverpb_RangeRequest.with { $0.key = Data("key".utf8) }
    var stale = range
    stale.serializable = true
    async let read = refusal { _ = try await first.range(range) }
    async let write = refusal { _ = try await first.put("key", "another") }
    let (readError, writeError) = await (read, write)
    #expect(readError == "there is no connection available")
    // The write is in the log, unless the leader had already stepped down.
    let mayBeApplied = writeError == "etcdserver: request timed out"
    #expect(mayBeApplied || writeError == readError)
    // The member has sent the first connection away.
    let client = try await leader.client()
    #expect(try await client.range(stale).kvs.first?.value == Data("value".utf8))
    let reading = Etcdserverpb_TxnRequest.with { $0.success = [.with { $0.requestRange = stale }] }
    let found = try await client.commit(reading).responses.first?.responseRange
    #expect(found?.kvs.first?.value == Data("value".utf8))
    #expect(try await leader.metric("etcd_server_slow_read_indexes_total") == slowReads + 1)
    #expect(try await leader.metric("etcd_server_read_indexes_failed_total") == 1)
    #expect(try await leader.metric("etcd_server_has_leader") == 0)

    for node in others { node.process?.signal(SIGCONT) }
    try await waitUntil("the member to be ready") { try await leader.isReady("/readyz") }
    let after = try await client.range(range).kvs.first?.value
    // As in etcd, a write that timed out may or may not have taken effect.
    #expect(after == Data("value".utf8) || mayBeApplied && after == Data("another".utf8))
    _ = try await client.put("key", "third")
    #expect(try await client.range(range).kvs.first?.value == Data("third".utf8))
    #expect(try await leader.metric("etcd_server_has_leader") == 1)
  }

  @Test(
    "logs it once, keelsonctl reports it while waiting, and both report when there is a leader again"
  )
  func told() async throws {
    let cluster = try TestCluster()
    try await cluster.bootstrap()
    let leader = try await cluster.leader()
    let others = cluster.nodes.filter { $0.name != leader.name }
    for node in others { node.process?.kill() }
    try await waits("the leader to say that it leads no longer", cluster) {
      leader.log.contains("too few members are within reach to elect a leader")
    }
    let endpoint = "\(leader.host):\(leader.clientPort)"
    let folder = try TemporaryDirectory()
    let put = try ChildProcess(
      try Programs.ours("keelsonctl"),
      ["--endpoints", endpoint, "--command-timeout", "8s", "put", "key", "value"],
      in: folder.path)
    let reason = "the cluster has no leader: no response from "
    var firstErrors = ""
    let isTold = try await put.wait(seconds: 30) {
      firstErrors = $0.errors
      return firstErrors.contains("Waiting: " + reason)
    }
    #expect(isTold && !firstErrors.contains("Error: "), "\(firstErrors)")
    #expect(try await put.wait(seconds: 30) == 1)
    #expect(put.errors.contains("Error: " + reason), "\(put.errors)")
    #expect(put.errors.contains("It needs 2 of 3 members"), "\(put.errors)")

    for node in others { try cluster.start(node) }
    try await waits("the members to say that there is a leader again", cluster) {
      leader.log.contains("the cluster has a leader again")
    }
    #expect(leader.log.ranges(of: "too few members are within reach").count == 1)
  }

  /// Returns the error that `body` throws, or nil if it succeeds.
  private func refusal(_ body: @Sendable () async throws -> Void) async -> String? {
    do { try await body() } catch let status as CallStatus { return status.message } catch {
      return "\(error)"
    }
    return nil
  }
}
