import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonProcessHarness
import KeelsonTestSupport
import SwiftProtobuf
import Testing

/// Running members and the writes that they have acknowledged. Tests interfere with the last member, the victim.
final class ClusterWithData {
  private(set) var members: [ServerProcess] = []
  private let cluster: TestCluster
  private var acknowledged: [String: String] = [:]

  var victim: ServerProcess { members[members.count - 1] }
  /// The victim's directory `member`.
  var memberPath: String { victim.dataDirectory + "/member" }
  var victimPeerURL: String { victim.node.peerURL() }
  /// The flags that name the victim and its cluster, for a restore.
  var victimIdentity: [String] { cluster.identity(of: victim.node) }

  /// Starts the members. The victim has data in its engine, and newer data only in its log.
  init(_ count: Int, victimFlags: [String] = []) async throws {
    cluster = try TestCluster(
      count, firstNumber: 0, flags: ["--heartbeat-interval", "50", "--election-timeout", "500"])
    members = try cluster.nodes.map { node in
      try ServerProcess(node, of: cluster, flags: node === cluster.nodes.last ? victimFlags : [])
    }
    for member in members { try member.launch() }
    try await cluster.waitUntilReady()
    for _ in 0..<10 { try await put() }
    try await expectData()
    try await victim.stop()
    try await victim.start(seconds: 60)
    try await put()
  }

  /// Kills a member, by default the victim, and sets the additional flags of its next starts.
  func setFlags(_ flags: [String], of index: Int? = nil) throws {
    let index = index ?? members.count - 1
    members[index].kill()
    members[index] = try ServerProcess(cluster.nodes[index], of: cluster, flags: flags)
  }

  /// Writes a new key through the first member.
  func put(bytes: Int = 300) async throws {
    let key = "key\(acknowledged.count)"
    let value = String(repeating: "\(acknowledged.count % 10)", count: bytes)
    let request = Etcdserverpb_PutRequest.with {
      $0.key = Data(key.utf8)
      $0.value = Data(value.utf8)
    }
    let _: Etcdserverpb_PutResponse = try await call(members[0], "KV/Put", request)
    acknowledged[key] = value
  }

  /// Checks that the victim serves all acknowledged writes, and waits until every member has a vote.
  func expectData(_ context: String = "") async throws {
    let request = Etcdserverpb_RangeRequest.with {
      $0.key = Data("key".utf8)
      $0.rangeEnd = Data("kez".utf8)
    }
    let range: Etcdserverpb_RangeResponse = try await call(victim, "KV/Range", request)
    let stored = Dictionary(uniqueKeysWithValues: range.kvs.map { ($0.key, $0.value) })
    let lost = acknowledged.filter { stored[Data($0.key.utf8)] != Data($0.value.utf8) }.keys
    #expect(lost.isEmpty, "\(context): \(victim.log)")
    try await waitUntil("all members to have a vote; \(context): \(victim.log)", seconds: 60) {
      let list: Etcdserverpb_MemberListResponse = try await call(
        victim, "Cluster/MemberList",
        Etcdserverpb_MemberListRequest.with { $0.linearizable = true })
      return !list.members.contains(where: \.isLearner)
    }
  }

  /// Starts the victim. Returns nil if it serves; otherwise its error, after checking that it has changed no file.
  func startOrRefusal(watching others: [String] = []) async throws -> String? {
    let before = try await Self.fileStatus([victim.dataDirectory] + others)
    let process = try victim.launch()
    if try await process.wait(seconds: 60, until: \.isReady) { return nil }
    try #require(process.exitCode == 1, "\(victim.log)")
    let after = try await Self.fileStatus([victim.dataDirectory] + others)
    let changed = before.symmetricDifference(after).sorted()
    #expect(changed.isEmpty, "\(victim.log)")
    return try Refusal.line(of: victim)
  }

  /// The path, inode, size and modification time of all files and directories.
  private static func fileStatus(_ roots: [String]) async throws -> Set<Substring> {
    let found = try await run("/usr/bin/find", roots + ["-printf", #"%p %i %s %T@\n"#])
    return Set(found.output.split(separator: "\n"))
  }

  /// Retries a request until it succeeds, for example after an election.
  func call<Response: Message>(
    _ server: ServerProcess, _ method: String, _ request: any Message
  ) async throws -> Response {
    var failure = ""
    return try await eventually("\(method): \(failure); \(server.log)", seconds: 60) {
      () async -> Response? in
      do {
        let client = try await WireClient(port: server.clientPort)
        let response = try await client.call(method, request, seconds: 10, as: Response.self)
        await client.connection.close()
        return response
      } catch {
        failure = "\(error)"
        return nil
      }
    }
  }
}
