import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonProcessHarness
import KeelsonTestSupport
import SwiftProtobuf
import Testing

@Suite("a member of three that makes no writes durable")
struct StalledStorageTests {
  private let disks: SlowDisks
  private let cluster: TestCluster

  init() async throws {
    disks = try await SlowDisks()
    cluster = try TestCluster(3, flags: ["--snapshot-count", "10"])
  }

  @Test(
    "does not lead, and no other member is safe to stop or can be removed",
    arguments: ["/member/log", "/member/engine"])
  func stall(folder: String) async throws {
    for node in cluster.nodes { try cluster.start(node, environment: disks.environment(of: node)) }
    try await cluster.waitUntilReady()
    try await waitUntilAllAreSafeToStop()
    let stalled = try await cluster.leader()
    let others = cluster.nodes.filter { $0 !== stalled }

    try disks.delay(stalled, by: SlowDisks.forever, in: folder)
    let client = try await others[0].client()
    try await waitUntil("a stall and another leader", seconds: 120) {
      for _ in 0..<10 { _ = try await client.put("key", "value") }
      if try await stalled.isReady("/readyz/disk") { return false }
      return try await cluster.leader() !== stalled
    }
    try await waitUntil("a problem") {
      stalled.log.contains("the disk has stopped completing writes")
    }
    #expect(try await !stalled.isReady("/readyz?include=disk"))
    #expect(try await !others[0].isReady("/readyz/safe_to_stop"))
    try await waitUntil("the stalled member to be safe to stop") {
      try await stalled.isReady("/readyz/safe_to_stop")
    }

    let check = try await run(
      try Programs.ours("keelsonctl"),
      ["--endpoints", others[0].endpoint, "cluster", "check", "--voters=3", "--timeout=0s"])
    #expect(check.code != 0)
    #expect((check.output + check.errors).contains(stalled.name))

    let id = try await others[1].memberID
    let error = await #expect(throws: CallStatus.self) {
      try await client.call(
        "Cluster/MemberRemove", Etcdserverpb_MemberRemoveRequest.with { $0.id = id }, seconds: 30,
        as: Etcdserverpb_MemberRemoveResponse.self)
    }
    #expect(error?.message == "etcdserver: unhealthy cluster")

    try disks.restore(stalled)
    try await waitUntilAllAreSafeToStop()
    stalled.process?.kill()
    #expect(try await !others[0].isReady("/readyz/safe_to_stop"))
  }

  @Test("because it is about to stop leaves no other member safe to stop")
  func shutdownDelay() async throws {
    for node in cluster.nodes { try cluster.start(node, extra: ["--shutdown-delay-duration=10m"]) }
    try await cluster.waitUntilReady()
    try await waitUntilAllAreSafeToStop()

    cluster.nodes[0].process?.signal(SIGTERM)
    try await waitUntil("a failing probe") {
      try await !cluster.nodes[1].isReady("/readyz/safe_to_stop")
    }
    #expect(try await cluster.nodes[0].isReady("/livez"))
    for node in cluster.nodes { node.process?.kill() }
  }

  @Test("has an error and no revision in its status until it has the cluster's data")
  func withoutData() async throws {
    let node = cluster.nodes[0]
    try cluster.start(node)
    let status = try await eventually("a status") { await node.status() }
    #expect(status.errors.contains("the member does not have the cluster's data yet"))
    #expect(status.header.revision == 0)

    for other in cluster.nodes.dropFirst() { try cluster.start(other) }
    try await waitUntil("a status without errors", seconds: 60) {
      await node.status()?.errors == []
    }
  }

  private func waitUntilAllAreSafeToStop() async throws {
    for node in cluster.nodes {
      try await waitUntil("\(node.name) to be safe to stop", seconds: 60) {
        try await node.isReady("/readyz/safe_to_stop")
      }
    }
  }
}
