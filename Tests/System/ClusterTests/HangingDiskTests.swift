import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonProcessHarness
import KeelsonTestSupport
import SwiftProtobuf
import Testing

/// No sync of a frozen disk ends, so a request that completes has not waited for one.
@Suite("a member of three whose disk hangs")
struct HangingDiskTests {
  private let disks: SlowDisks
  private let cluster: TestCluster

  init() async throws {
    disks = try await SlowDisks()
    cluster = try TestCluster(3)
    for node in cluster.nodes { try start(node) }
    try await cluster.waitUntilReady()
    for node in cluster.nodes { try await node.control("put", "key", "value") }
  }

  @Test("serves as a follower, loses nothing in a crash, and is no part of a majority")
  func follower() async throws {
    let leader = try await cluster.leader()
    let followers = cluster.nodes.filter { $0 !== leader }
    let slow = followers[0]
    try disks.freeze(slow)
    let revision = try await checkServes(slow)
    try await waitForProblem(at: slow, toBe: 1)
    try await checkServes(slow)

    // Its log lacks entries that it has applied.
    slow.process?.kill()
    try disks.restore(slow)
    try start(slow)
    try await slow.control("put", "key", "restarted")
    #expect(try await cluster.hashes(cluster.nodes, at: revision).count == 1)

    // Only the leader can sync.
    let client = try await leader.client()
    for node in followers { try disks.freeze(node) }
    let request = Etcdserverpb_PutRequest.with { $0.key = Data("unsynced".utf8) }
    let error = await #expect(throws: CallStatus.self) {
      try await client.call("KV/Put", request, seconds: 60, as: Etcdserverpb_PutResponse.self)
    }
    #expect(error?.code == .unavailable)
    for node in cluster.nodes {
      try await waitUntil("\(node.name) to fail its probe", seconds: 120) {
        try await !node.isReady("/readyz")
      }
      let read = Etcdserverpb_RangeRequest.with {
        $0.key = request.key
        $0.serializable = true
      }
      #expect(try await node.client().range(read).kvs.isEmpty, "\(node.name)")
    }

    for node in followers { try disks.restore(node) }
    for node in cluster.nodes { try await node.control("put", "key", node.name) }
  }

  @Test(
    "hands over as a leader, and fails no request, loses no lock and sends no stale snapshot",
    .enabled(if: Programs.hasPeers, "\(Programs.peersReason)"))
  func leader() async throws {
    let slow = try await cluster.leader()
    let others = cluster.nodes.filter { $0 !== slow }
    let sessionSeconds = 10
    let holder = try ChildProcess(
      try Programs.peer("bin/etcdctl"),
      ["--endpoints", slow.endpoint, "--dial-timeout=30s", "lock", "--ttl=\(sessionSeconds)", "l"],
      in: cluster.folder.path)
    try await waitUntil("the lock: \(holder.errors)", seconds: 60) { holder.output.contains("\n") }
    let lockKey = Data(holder.output.prefix { $0 != "\n" }.utf8)

    try disks.freeze(slow)
    let revision = try await checkServes(slow)
    let file = cluster.folder.path + "/snapshot.db"
    let snapshot = try ChildProcess(
      try Programs.ours("keelsonctl"), ["--endpoints", slow.endpoint, "snapshot", "save", file],
      in: cluster.folder.path)

    try await waitUntil("another leader", seconds: 60) {
      for node in cluster.nodes { try await checkServes(node) }
      return try await cluster.leader() !== slow
    }
    // A new leader gives every lease its full time again.
    let expiry = ContinuousClock.now + .seconds(sessionSeconds + 2)
    while ContinuousClock.now < expiry {
      for node in cluster.nodes { try await checkServes(node) }
      try await Task.sleep(for: .milliseconds(500))
    }
    let lock = try await others[0].client().range(.with { $0.key = lockKey })
    #expect(lock.kvs.count == 1)
    #expect(!holder.hasEnded, "\(holder.errors)")

    // The engine's files must not get ahead of the log, so they lack the newest revisions.
    #expect(try await snapshot.wait(seconds: 120) != 0)
    #expect(!FileManager.default.fileExists(atPath: file))

    try await waitForProblem(at: slow, toBe: 1)
    try disks.restore(slow)
    try await waitForProblem(at: slow, toBe: 0)
    try await slow.control("snapshot", "save", file)
    #expect(try await cluster.hashes(cluster.nodes, at: revision).count == 1)
  }

  @Test("stops serving at the limit of unsynced entries, and catches up afterwards", .release)
  func limit() async throws {
    let leader = try await cluster.leader()
    let slow = try #require(cluster.nodes.first { $0 !== leader })
    let client = try await leader.client()
    let value = String(repeating: "v", count: 1 << 20)
    try disks.freeze(slow)
    var revision: Int64 = 0
    for _ in 0..<80 {
      revision = try await client.put("large", value).header.revision
    }

    try await waitUntil("\(slow.name) to fail its probe", seconds: 120) {
      try await !slow.isReady("/readyz")
    }
    let status = try #require(await slow.status())
    #expect(status.header.revision < revision)

    try disks.restore(slow)
    try await slow.control("put", "key", "restored")
    #expect(try await cluster.hashes(cluster.nodes, at: revision).count == 1)
  }

  private func start(_ node: Node) throws {
    try cluster.start(node, environment: disks.environment(of: node))
  }

  /// Makes a write, a linearizable read, a watch and a lease renewal at one member, each with one attempt.
  /// - Returns: the revision of the write.
  @discardableResult
  private func checkServes(_ node: Node) async throws -> Int64 {
    let client = try await node.client()
    let key = Data(node.name.utf8)
    let watch = try await client.watches()
    try await watch.create { $0.key = key }
    #expect(try await watch.next().created)

    let lease: Etcdserverpb_LeaseGrantResponse = try await client.call(
      "Lease/LeaseGrant", Etcdserverpb_LeaseGrantRequest.with { $0.ttl = 600 })
    let revision = try await client.put(node.name, "value", lease: lease.id).header.revision
    #expect(try await client.range(.with { $0.key = key }).kvs.first?.modRevision == revision)
    #expect(try await watch.events(1).first?.kv.modRevision == revision)
    let renewal: Etcdserverpb_LeaseKeepAliveResponse = try await client.call(
      "Lease/LeaseKeepAlive", Etcdserverpb_LeaseKeepAliveRequest.with { $0.id = lease.id })
    #expect(renewal.ttl == lease.ttl)

    await client.connection.close()
    return revision
  }

  private func waitForProblem(at node: Node, toBe value: Double) async throws {
    let name = #"keelson_problem{problem="disk_slow"}"#
    try await waitUntil("\(name) to be \(value)", seconds: 120) {
      try await node.metric(name) == value
    }
  }
}
