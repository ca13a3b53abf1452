import Foundation
import KeelsonEtcdProtocol
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite("The log at level debug")
struct DebugLogTests {
  @Test("shows elections, members, connections and why one was closed")
  func lines() async throws {
    let cluster = try TestCluster(flags: ["--log-level", "debug", "--log-format", "console"])
    try cluster.start()
    try await cluster.waitUntilReady()
    let leader = try await cluster.leader()

    func awaitLine(_ parts: String...) async throws {
      try await waitUntil("a line with \(parts) in:\n\(leader.log)") {
        leader.log.split(separator: "\n").contains { line in
          line.contains("\tdebug\t") && parts.allSatisfy { line.contains($0) }
        }
      }
    }

    try await awaitLine("the role, the term or the leader has changed", "role=leader")
    try await awaitLine("sent a vote request")
    try await awaitLine("received a vote response", "granted=true")
    try await awaitLine("the cluster has these members", leader.peerURL())
    try await awaitLine("opened a connection to a member", "purpose=entries")
    try await awaitLine("accepted a connection from a member")

    let follower = try #require(cluster.nodes.first { $0 !== leader })
    let id = try #require(await follower.status()).header.memberID
    try await cluster.remove(id, by: leader)
    try await awaitLine("a connection to a member was closed", ":\(follower.peerPort) ", "reason=")
    try await awaitLine("a connection from a member was closed", "reason=")
    try await waitUntil("a list without the removed member") {
      let lists = leader.log.split(separator: "\n").filter { $0.contains("has these members") }
      return lists.last?.contains(follower.peerURL()) == false
    }
  }
}
