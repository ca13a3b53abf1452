import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonProcessHarness
import KeelsonTestSupport
import SwiftProtobuf
import Testing

/// etcdctl stands for every program that uses etcd's Go client.
@Suite(
  "a member that cannot serve", .release, .serialized,
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct UnavailableMemberTests {
  private static let sentAway = CallStatus(.unavailable, "there is no connection available")

  private func etcdctl(
    _ words: String..., at nodes: [Node], of cluster: TestCluster
  ) throws -> ChildProcess {
    let endpoints = nodes.map(\.endpoint).joined(separator: ",")
    return try ChildProcess(
      try Programs.peer("bin/etcdctl"),
      ["--endpoints", endpoints, "--dial-timeout=30s", "--command-timeout=60s"] + words,
      in: cluster.folder.path)
  }

  @discardableResult
  private func output(of process: ChildProcess) async throws -> String {
    let code = try await process.wait(seconds: 90)
    #expect(code == 0, "\(process.errors)")
    return process.output
  }

  /// Opens a watch that does not require a leader.
  private func watch(at node: Node) async throws -> (WireClient, WatchCall) {
    let client = try await node.client()
    let watch = WatchCall(stream: try await client.stream("Watch/Watch"))
    try await watch.create { $0.key = Data("quiet".utf8) }
    #expect(try await watch.next().created)
    return (client, watch)
  }

  /// client-go repeats any request after this response, on a new connection.
  private func expectRefusalsOfKubernetesAPI(at node: Node) async throws {
    let url = node.kubeURL + "/api/v1/namespaces/default/configmaps"
    let options = ["-sik", "--http1.1", "--noproxy", "*", "--oauth2-bearer", "secret"]
    for request in [[url], [url + "?watch=1"], [url, "--json", #"{"metadata":{"name":"a"}}"#]] {
      let response = try await run("/usr/bin/curl", options + request).output
      for part in ["HTTP/1.1 503", "retry-after: 1", "connection: close"] {
        #expect(response.contains(part), "\(request)")
      }
    }
  }

  private func follower(of cluster: TestCluster) async throws -> (index: Int, node: Node) {
    let leader = try await cluster.leader()
    let index = try #require(cluster.nodes.firstIndex { $0 !== leader })
    return (index, cluster.nodes[index])
  }

  @Test(
    "because it is cut off, sends its clients to the others, and still serves what needs no leader",
    .enabled(if: Network.isAvailable, "partitions need root"))
  func cutOff() async throws {
    let network = try Network(count: 3)
    let cluster = try TestCluster(network: network)
    let tokens = cluster.folder.path + "/tokens.csv"
    try "secret,admin,1,system:masters\n".write(toFile: tokens, atomically: true, encoding: .utf8)
    for node in cluster.nodes {
      try cluster.start(node, extra: node.kubeFlags + ["--token-auth-file", tokens])
    }
    try await cluster.waitUntilReady()
    let (index, node) = try await follower(of: cluster)
    try await node.control("put", "key", "value")
    let (client, oldWatch) = try await watch(at: node)

    let others = (0..<3).filter { $0 != index }
    try network.dropPackets(from: index, to: others)
    for other in others { try network.dropPackets(from: other, to: [index]) }
    await #expect(throws: Self.sentAway) { try await oldWatch.next(seconds: 60) }
    try await waitUntil("GOAWAY") { !client.connection.isOpen }

    // This client has no other member, so it must repeat its write until the member is back.
    let patientPut = try etcdctl("put", "patient", "1", at: [node], of: cluster)
    let (_, newWatch) = try await watch(at: node)
    for _ in 0..<5 {
      try await output(of: etcdctl("put", "key", "new", at: cluster.nodes, of: cluster))
    }
    try await output(of: etcdctl("endpoint", "status", at: [node], of: cluster))
    let stale = try etcdctl("get", "key", "--consistency=s", at: [node], of: cluster)
    #expect(try await output(of: stale) == "key\nvalue\n")
    try await node.control("member", "list", "--consistency=s")
    #expect(try await node.metric("etcd_server_has_leader") == 0)
    #expect(try await node.isReady("/livez"))
    #expect(try await !node.isReady("/readyz"))

    let gateway = try await HTTPConnection(host: node.host, port: node.clientPort)
    let refusal = try await gateway.response(
      to: "POST", "/v3/kv/put", body: Array(#"{"key":"YQ=="}"#.utf8))
    #expect(refusal.status == 503)
    try await expectRefusalsOfKubernetesAPI(at: node)
    await #expect(throws: Self.sentAway) { try await newWatch.next(seconds: 60) }

    for place in 0..<3 { try network.dropPackets(from: place, to: []) }
    try await output(of: patientPut)
    let stored = try await node.client().range(.with { $0.key = Data("patient".utf8) })
    #expect(stored.kvs.first?.version == 1)
  }

  @Test("because it was removed, sends its clients to the others before it exits")
  func removed() async throws {
    let cluster = try await TestCluster.withData(3)
    let (_, node) = try await follower(of: cluster)
    let (_, watch) = try await watch(at: node)

    try await cluster.remove(node.memberID, by: cluster.leader())
    await #expect(throws: Self.sentAway) { try await watch.next(seconds: 60) }
    for _ in 0..<5 {
      try await output(of: etcdctl("put", "key", "new", at: cluster.nodes, of: cluster))
    }
    #expect(try await node.process?.wait(seconds: 60) == 0)
  }

  @Test("because it restarts, costs no write, no event and no lock")
  func rollingRestart() async throws {
    let cluster = try await TestCluster.withData(3)
    let lock = try etcdctl("lock", "lock", "--ttl=10", at: cluster.nodes, of: cluster)
    let watch = try etcdctl("watch", "count", "--rev=1", at: cluster.nodes, of: cluster)
    defer { for process in [lock, watch] { process.kill() } }
    try await waitUntil("the lock") { lock.output.hasPrefix("lock/") }

    let writer = Task {
      var count = 0
      while !Task.isCancelled {
        count += 1
        // A task of its own, so that a cancellation does not interrupt the write.
        let put = try etcdctl("put", "count", "\(count)", at: cluster.nodes, of: cluster)
        _ = try await Task { try await output(of: put) }.value
      }
      return count
    }
    defer { writer.cancel() }
    for node in cluster.nodes {
      try await node.terminate()
      try cluster.start(node)
      try await cluster.waitUntilReady()
    }
    writer.cancel()

    let count = try await writer.value
    let events = (1...count).map { "PUT\ncount\n\($0)\n" }.joined()
    try await waitUntil("the last event: \(watch.log)") { watch.output.hasSuffix("\n\(count)\n") }
    #expect(watch.output == events)
    #expect(!lock.hasEnded, "\(lock.errors)")
  }
}
