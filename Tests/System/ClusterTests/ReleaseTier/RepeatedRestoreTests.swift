import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite("a restore over a cluster that has run", .release, .serialized)
struct RepeatedRestoreTests {
  /// Returns a running cluster, and a snapshot of it from before `key` was overwritten.
  private func damaged(_ count: Int, spares: Int = 0) async throws -> (TestCluster, String) {
    let cluster = try await TestCluster.withData(count, spares: spares)
    let file = cluster.nodes[0].dataDirectory + ".db"
    try await cluster.nodes[0].control("snapshot", "save", file)
    try await cluster.nodes[0].control("put", "key", "damaged")
    return (cluster, file)
  }

  private func restoreWithoutFlags(_ node: Node, from file: String) async throws {
    try node.wipe()
    try await node.control("snapshot", "restore", file, "--data-dir", node.dataDirectory)
  }

  private func awaitLine(_ text: String, of node: Node, _ cluster: TestCluster) async throws {
    try await waits(text, cluster) { node.process?.errors.contains(text) == true }
    #expect(node.process?.errors.contains("ready to serve client requests") == false)
  }

  @Test("without member flags gives one cluster, also if a first start had the wrong flags")
  func withoutFlags() async throws {
    let (cluster, file) = try await damaged(3)
    let (first, mistaken) = (cluster.nodes[0], cluster.nodes[1])
    for node in cluster.nodes { try await restoreWithoutFlags(node, from: file) }
    try cluster.start(first)
    try await awaitLine("Restore the same state on the other initial members", of: first, cluster)
    try cluster.start(mistaken, extra: ["--initial-cluster-token", "mistaken"])
    try await awaitLine("or other --initial-cluster flags", of: mistaken, cluster)

    mistaken.process?.kill()
    for node in cluster.nodes.dropFirst() { try cluster.start(node) }
    try await cluster.servesData()
  }

  @Test("takes effect a second time, although the old members run until their turn")
  func again() async throws {
    let (cluster, file) = try await damaged(3)
    for _ in 1...2 {
      for node in cluster.nodes {
        try node.wipe()
        try #require(try await cluster.restore(node, from: file).code == 0)
        try cluster.start(node)
        if node === cluster.nodes.last { break }
        try await awaitLine("stop all members of the old cluster", of: node, cluster)
      }
      try await cluster.servesData()
      try await cluster.nodes[0].control("put", "key", "damaged")
    }
  }

  @Test("does not serve alone beside the members that have joined its founder")
  func founder() async throws {
    let (cluster, file) = try await damaged(1, spares: 2)
    let (founder, others) = (cluster.nodes[0], cluster.nodes.dropFirst())
    for node in others {
      _ = try await cluster.join(node, by: founder)
      try await node.control("put", "key", "damaged")
    }
    try await restoreWithoutFlags(founder, from: file)
    try cluster.start(founder)
    try await awaitLine("waits for the members of its old cluster to stop", of: founder, cluster)

    for node in others { node.process?.kill() }
    try await cluster.servesData([founder])
    let list = try await run(
      try Programs.ours("keelsonctl"),
      ["--endpoints", "\(founder.host):\(founder.clientPort)", "member", "list"])
    #expect(list.output.contains(founder.peerURL("http")), "\(list.output)")
  }
}
