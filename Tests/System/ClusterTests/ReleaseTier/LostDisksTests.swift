import Foundation
import KeelsonEtcdProtocol
import KeelsonProcessHarness
import KeelsonTestSupport
import SwiftProtobuf
import Testing

@Suite("a majority of the initial members with new disks", .release, .serialized)
struct LostDisksTests {
  @Test("gets its data from members that joined later, instead of bootstrapping an empty cluster")
  func minority() async throws {
    let cluster = try await TestCluster.withData(2, spares: 3)
    let founders = cluster.nodes.prefix(2)
    for node in cluster.nodes.dropFirst(2) {
      _ = try await cluster.join(node, by: cluster.nodes[0])
      try await waits("\(node.name) to be ready", cluster) { node.isReady }
    }
    // The flags name only the founders, so neither can reach a member with data at its start.
    for node in founders { try node.wipe() }
    for node in founders { try cluster.start(node) }
    try await cluster.servesData()
    // The flags of a member that joined name only the members of that time.
    let (joiner, earlier) = (cluster.nodes[2], cluster.nodes.prefix(3))
    let names = earlier.map { "\($0.name)=\($0.peerURL("http"))" }.joined(separator: ",")
    try joiner.wipe()
    try cluster.start(
      joiner, extra: ["--initial-cluster", names, "--initial-cluster-state=existing"])
    try await cluster.servesData()
  }

  @Test("waits if a member with data runs, also after a restart without it")
  func survivorRuns() async throws {
    let cluster = try await TestCluster.withData(3)
    let (lost, survivor) = (cluster.nodes.prefix(2), cluster.nodes[2])
    for node in lost { try node.wipe() }
    for node in lost { try cluster.start(node) }
    try await waits("the advice", cluster) {
      lost.allSatisfy { $0.process?.errors.contains("--force-new-cluster") == true }
    }
    for node in cluster.nodes { node.process?.kill() }
    for node in lost { try cluster.start(node) }
    try await waits("the advice again", cluster) {
      lost.allSatisfy { $0.process?.errors.contains("--force-new-cluster") == true }
    }
    #expect(!lost.contains { $0.process?.isReady == true })
    try await goOn(from: survivor, cluster)
  }

  @Test("never overwrites the data of a member that was down, and both sides log the remedy")
  func survivorIsDown() async throws {
    let cluster = try await TestCluster.withData(3)
    let (lost, survivor) = (cluster.nodes.prefix(2), cluster.nodes[2])
    try await survivor.control("put", "key", "value")
    for node in cluster.nodes { node.process?.kill() }
    for node in lost {
      try node.wipe()
      try cluster.start(node)
    }
    // The new history gets a longer log and a later term than the old one.
    for number in 0..<12 {
      if number % 4 == 0 {
        try await cluster.moveLeader(to: lost[number / 4 % 2], among: Array(lost))
      }
      try await lost[0].control("put", "new\(number)", "value")
    }
    try cluster.start(survivor)
    for node in cluster.nodes {
      try await waitUntil("\(node.name) to report the conflict") {
        await node.status()?.errors.contains { $0.contains("another history") } == true
      }
      try await waits("the advice", cluster) {
        node.log.contains("Stop the members of the unwanted history")
      }
    }
    #expect(await survivor.status()?.leader == 0)
    try await waits("the end of the survivor's log", cluster) {
      survivor.log.contains("last-entry")
    }
    try await goOn(from: survivor, cluster)
  }

  /// Follows the advice for a lost majority.
  private func goOn(from survivor: Node, _ cluster: TestCluster) async throws {
    let others = cluster.nodes.filter { $0 !== survivor }
    for node in others { try node.wipe() }
    survivor.process?.kill()
    try cluster.start(survivor, extra: ["--force-new-cluster"])
    try await cluster.servesData([survivor])
    for node in others {
      _ = try await cluster.join(node, by: survivor)
      try await waitUntil("\(node.name) to be ready") { try await node.isReady("/readyz") }
    }
    try await cluster.servesData()
  }
}
