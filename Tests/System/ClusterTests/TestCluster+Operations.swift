import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonProcessHarness
import KeelsonTestSupport
import SwiftProtobuf
import Testing

extension Node {
  var memberID: UInt64 {
    get async throws { try await eventually("\(name)'s status") { await status() }.header.memberID }
  }

  func terminate() async throws {
    process?.signal(SIGTERM)
    _ = try await process?.wait(seconds: 30)
  }

  /// Kills the member and deletes its data.
  func wipe() throws {
    process?.kill()
    try FileManager.default.removeItem(atPath: dataDirectory)
  }

  /// Runs keelsonctl until it succeeds: requests fail during elections.
  func control(_ words: String...) async throws {
    var errors = ""
    try await waitUntil("\(words) at \(name): \(errors)\n\(log.suffix(2_000))", seconds: 60) {
      let result = try await run(
        try Programs.ours("keelsonctl"), ["--endpoints", "\(host):\(clientPort)"] + words)
      errors = result.errors
      return result.code == 0
    }
  }
}

extension TestCluster {
  /// Starts the initial members, and waits until each is ready and knows that the others have
  /// started. A majority may elect a leader earlier, but cannot lose or remove a member then.
  func bootstrap(_ founders: [Node]? = nil) async throws {
    let founders = founders ?? nodes
    for node in founders { try start(node) }
    try await waits("all members to be ready", self) { founders.allSatisfy(\.isReady) }

    for node in founders {
      let client = try await node.client()
      try await waitUntil("\(node.name) to know all client URLs") {
        let list: Etcdserverpb_MemberListResponse = try await client.call(
          "Cluster/MemberList", Etcdserverpb_MemberListRequest())
        return list.members.allSatisfy { !$0.clientUrls.isEmpty }
      }
      await client.connection.close()
    }
  }

  /// Starts a cluster, and writes the key that `servesData` expects.
  static func withData(
    _ count: Int, spares: Int = 0, flags: [String] = []
  ) async throws -> TestCluster {
    let cluster = try TestCluster(count, spares: spares, flags: flags)
    let founders = Array(cluster.nodes.prefix(count))
    try await cluster.bootstrap(founders)
    try await founders[0].control("put", "key", "value")
    return cluster
  }

  /// Checks that these members are the voters of the cluster, and that each is ready, accepts a write and has the data.
  func servesData(_ members: [Node]? = nil) async throws {
    let members = members ?? nodes
    for node in members {
      try await node.control("put", "written-at", node.name)
      try await waitUntil("\(node.name) to be ready") { try await node.isReady("/readyz") }
      let client = try await node.client()
      let range = try await client.range(.with { $0.key = Data("key".utf8) })
      #expect(range.kvs.map(\.value) == [Data("value".utf8)], "\(node.name)")
      try await waitUntil("\(node.name) to know \(members.count) started voters") {
        let list: Etcdserverpb_MemberListResponse = try await client.call(
          "Cluster/MemberList", Etcdserverpb_MemberListRequest())
        return list.members.map(\.name).sorted() == members.map(\.name)
          && !list.members.contains(where: \.isLearner)
      }
      await client.connection.close()
    }
  }

  /// Returns the members' hashes of their histories up to a revision.
  func hashes(_ nodes: [Node], at revision: Int64) async throws -> Set<UInt32> {
    var hashes: Set<UInt32> = []
    for node in nodes {
      let client = try await node.client()
      // A linearizable read first: then the member has applied the revision.
      _ = try await client.range(Etcdserverpb_RangeRequest.with { $0.key = Data("end".utf8) })
      let hash: Etcdserverpb_HashKVResponse = try await client.call(
        "Maintenance/HashKV", Etcdserverpb_HashKVRequest.with { $0.revision = revision },
        seconds: 30)
      hashes.insert(hash.hash)
      await client.connection.close()
    }
    return hashes
  }

  /// Transfers leadership to a member.
  func moveLeader(to node: Node, among running: [Node]) async throws {
    let id = try await node.memberID
    try await waitUntil("\(node.name) to lead", seconds: 60) {
      let leader = try await leader(of: running)
      if leader === node { return true }
      let client = try await leader.client()
      _ = try? await client.call(
        "Maintenance/MoveLeader", Etcdserverpb_MoveLeaderRequest.with { $0.targetID = id },
        as: Etcdserverpb_MoveLeaderResponse.self)
      await client.connection.close()
      return false
    }
  }

  /// Starts a member, and expects it to exit with a message.
  func refuses(
    _ node: Node, _ message: String, extra: [String] = [], code: Int32 = 1
  ) async throws {
    try start(node, extra: extra)
    let process = try #require(node.process)
    #expect(try await process.wait(seconds: 60) == code, "\(message)")
    #expect(process.errors.contains(message), "\(process.errors.suffix(1_000))")
  }
}
