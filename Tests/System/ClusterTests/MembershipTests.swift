import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonProcessHarness
import KeelsonTestSupport
import SwiftProtobuf
import Testing

@Suite("membership changes", .serialized)
struct MembershipTests {
  @Test("scaling from three members to five and back under load fails no request", .release)
  func fiveAndBack() async throws {
    let cluster = try TestCluster(3, spares: 2)
    let founders = Array(cluster.nodes.prefix(3))
    let spares = Array(cluster.nodes.suffix(2))
    try await cluster.bootstrap(founders)
    let history = History()
    let watcher = FollowingWatcher(founders[0])
    let seed = SeededGenerator.fromEnvironment()
    let load = (0..<4).map { number in
      Task {
        var client = LoadClient(
          cluster: cluster, nodes: founders, history: history,
          generator: SeededGenerator(seed: seed.seed &+ UInt64(number)))
        client.seconds = 30
        await client.run()
      }
    }
    let watching = Task { await watcher.run() }
    defer { for task in load + [watching] { task.cancel() } }

    var joined: [UInt64] = []
    for node in spares {
      try await progress(history, cluster)
      joined.append(try await cluster.join(node, by: founders[0]))
      try await follows(node, cluster)
    }
    try await progress(history, cluster)
    for (node, id) in zip(spares, joined) {
      try await cluster.remove(id, by: founders[0])
      try await waits("\(node.name) to end because it was removed", cluster) {
        node.process?.hasEnded ?? true
      }
      #expect(node.process?.exitCode == 0, "\(node.log.suffix(1_000))")
      try await progress(history, cluster)
    }
    // Cancelling a client fails its last call.
    let failures = history.failures
    for task in load { task.cancel() }
    for task in load { await task.value }

    let last = try await write("end", at: founders[0])
    try await waits("the watch to see revision \(last)", cluster) {
      (watcher.events.last?.revision ?? 0) >= last
    }
    let violations = history.violations(watcher.events)
    #expect(
      violations.isEmpty, "\(violations.prefix(5)); \(seed.replay("MembershipTests/fiveAndBack"))")
    #expect(failures.isEmpty, "\(failures.prefix(5))")
    #expect(try await cluster.hashes(founders, at: last).count == 1)
  }

  @Test("a learner added for automatic promotion is promoted only once it runs and has caught up")
  func promotion() async throws {
    let cluster = try TestCluster(1, spares: 1)
    let (founder, learner) = (cluster.nodes[0], cluster.nodes[1])
    try cluster.start(founder)
    _ = try await cluster.leader(of: [founder])
    for number in 0..<50 { _ = try await write("k\(number)", at: founder) }
    let control = try Programs.ours("keelsonctl")
    let endpoint = ["--endpoints", "127.0.0.1:\(founder.clientPort)"]
    let words = endpoint + ["member", "add", learner.name, "--peer-urls", learner.peerURL("http")]
    let refused = try await run(control, words + ["--promote-when-ready"])
    #expect(refused.code == 128 && refused.errors.contains("needs --learner"))
    let added = try await run(control, words + ["--learner", "--promote-when-ready"])
    #expect(added.code == 0, "\(added.errors)")
    func list() async throws -> String {
      try await run(control, endpoint + ["member", "list"]).output
    }
    // The new member has not started, so it stays a learner, and the founder alone is a quorum.
    for number in 0..<5 { _ = try await write("without \(number)", at: founder) }
    #expect(try await list().contains(", true"))

    try cluster.start(
      learner,
      extra: [
        "--initial-cluster",
        [founder, learner].map { "\($0.name)=\($0.peerURL("http"))" }.joined(separator: ","),
        "--initial-cluster-state", "existing",
      ])
    var listed = ""
    try await waitUntil("the learner to be promoted: \(listed)") {
      listed = try await list()
      return listed.contains("\(learner.name),") && !listed.contains(", true")
    }
    try await follows(learner, cluster)
    learner.process?.kill()
    // With two voters, one alone is not a quorum.
    let alone = try await run(control, endpoint + ["--command-timeout", "2s", "put", "a", "b"])
    #expect(alone.code != 0)
  }

  // MARK: Helpers

  private func progress(_ history: History, _ cluster: TestCluster) async throws {
    let writes = history.writes
    try await waits("progress", cluster) { history.writes >= writes + 40 }
  }

  /// Waits until a member serves linearizable reads itself.
  private func follows(_ node: Node, _ cluster: TestCluster) async throws {
    try await waitUntil("\(node.name) to follow: \(node.log.suffix(3_000))", seconds: 60) {
      guard let client = try? await node.client() else { return false }
      let response: Etcdserverpb_RangeResponse? = try? await client.call(
        "KV/Range", Etcdserverpb_RangeRequest.with { $0.key = Data("end".utf8) }, seconds: 5)
      await client.connection.close()
      return response != nil
    }
  }

  private func write(_ key: String, at node: Node) async throws -> Int64 {
    let client = try await node.client()
    defer { Task { await client.connection.close() } }
    return try await client.put(key, "v").header.revision
  }
}
