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
    try await start()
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

    let check = try await control(others[0], "cluster", "check", "--voters=3", "--timeout=0s")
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

  @Test("is found at once in a cluster without writes")
  func idle() async throws {
    try await start()
    let leader = try await cluster.leader()
    let stalled = try #require(cluster.nodes.first { $0 !== leader })
    let other = try #require(cluster.nodes.first { $0 !== leader && $0 !== stalled })
    let otherID = String(try await other.memberID, radix: 16)
    try disks.freeze(stalled)

    async let probe = HTTPConnection.get(
      "/readyz/safe_to_stop", host: leader.host, port: leader.clientPort)
    async let check = control(leader, "cluster", "check", "--voters=3", "--timeout=0s")
    async let status = control(leader, "status")
    async let removal = control(leader, "member", "remove", otherID, "--command-timeout=30s")
    let reason = String(decoding: try await probe.body, as: UTF8.self)
    #expect(reason.contains("\(stalled.name) has a disk that does not complete writes"))
    #expect(try await check.output.contains("FAILED voters: the disk of \(stalled.name)"))
    #expect(try await status.output.contains("Check its disk"))
    #expect(try await removal.errors.contains("disk hangs"))

    try disks.restore(stalled)
    try await waitUntilAllAreSafeToStop()
  }

  @Test("finds its idle data disk hung although the log has another, and hands over", .release)
  func separateLog() async throws {
    try await start { ["--wal-dir", cluster.folder.path + "/log-of-" + $0.name] }
    let stalled = try await cluster.leader()
    try disks.delay(stalled, by: SlowDisks.forever, in: "/member/")

    try await waitUntil("a stall", seconds: 60) { try await !stalled.isReady("/readyz/disk") }
    try await waitUntil("another leader", seconds: 60) { try await cluster.leader() !== stalled }
    try disks.restore(stalled)
    try await waitUntilAllAreSafeToStop()
  }

  @Test("because it is far behind leaves no other member safe to stop", .release)
  func farBehind() async throws {
    try await start()
    let leader = try await cluster.leader()
    let paused = try #require(cluster.nodes.first { $0 !== leader })
    paused.process?.signal(SIGSTOP)
    let revision = try await putMebibytes(200, at: leader)
    paused.process?.signal(SIGCONT)

    try await waitUntil("the leader to be safe to stop", seconds: 120) {
      try await leader.isReady("/readyz/safe_to_stop")
    }
    let status = try #require(await paused.status())
    #expect(status.header.revision >= revision)
  }

  @Test("is not assumed during a long defragmentation", .release)
  func longDefragmentation() async throws {
    try await start()
    let leader = try await cluster.leader()
    let revision = try await putMebibytes(160, at: leader)
    try await leader.control("compaction", "\(revision)")

    // One compaction of RocksDB rewrites ten files, and syncs each.
    try disks.delay(leader, by: .seconds(1), in: ".sst")
    let defrag = try ChildProcess(
      try Programs.ours("keelsonctl"),
      ["--endpoints", leader.endpoint, "defrag", "--command-timeout=120s"], in: cluster.folder.path)
    while !defrag.hasEnded {
      try #require(try await leader.isReady("/readyz/disk"))
      try await Task.sleep(for: .milliseconds(100))
    }
    #expect(try await defrag.wait(seconds: 1) == 0)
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

  private func start(flags: (Node) -> [String] = { _ in [] }) async throws {
    for node in cluster.nodes {
      try cluster.start(node, extra: flags(node), environment: disks.environment(of: node))
    }
    try await cluster.waitUntilReady()
    try await waitUntilAllAreSafeToStop()
  }

  private func control(_ node: Node, _ words: String...) async throws -> Finished {
    try await run(try Programs.ours("keelsonctl"), ["--endpoints", node.endpoint] + words)
  }

  /// Returns the revision of the last put.
  private func putMebibytes(_ count: Int, at node: Node) async throws -> Int64 {
    let client = try await node.client()
    let value = String(repeating: "v", count: 1 << 20)
    var revision: Int64 = 0
    for number in 0..<count {
      revision = try await client.put("large/\(number)", value).header.revision
    }
    return revision
  }

  private func waitUntilAllAreSafeToStop() async throws {
    for node in cluster.nodes {
      try await waitUntil("\(node.name) to be safe to stop", seconds: 60) {
        try await node.isReady("/readyz/safe_to_stop")
      }
    }
  }
}
