import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonProcessHarness
import KeelsonTestSupport
import SwiftProtobuf
import Testing

/// Three real members under load, while processes and network links fail.
@Suite("three members", .serialized)
struct FaultTests {
  @Test("lose nothing, are linearizable and agree when one or all are killed or paused")
  func processes() async throws {
    try await check(network: nil) { cluster, history in
      try await kill(try await follower(cluster), cluster, history)
      try await kill(try await cluster.leader(), cluster, history)
      try await stop(try await cluster.leader(), cluster, history)
      for node in cluster.nodes { node.process?.kill() }
      try cluster.start()
      try await progress(history, cluster, "after all were killed")
      for node in cluster.nodes { try await catchUp(node, cluster) }
    }
  }

  @Test(
    "lose nothing, are linearizable and agree when partitioned",
    .enabled(
      if: Network.isAvailable,
      "partitions need root; ClientScenarioTests, NewDiskTests and TortureTests run without theirs")
  )
  func partitions() async throws {
    try await check(network: try Network(count: 3)) { cluster, history in
      try await cut(try await cluster.leader(), cluster, history)
      try await cut(try await follower(cluster), cluster, history)
    }
  }

  /// Runs `faults` under load, and then checks what the clients and watches have seen.
  private func check(network: Network?, _ faults: (TestCluster, History) async throws -> Void)
    async throws
  {
    let cluster = try TestCluster(network: network)
    let history = History()
    let seed = SeededGenerator.fromEnvironment()
    try await cluster.bootstrap()
    let watchers = cluster.nodes.map { FollowingWatcher($0) }
    let load = (0..<6).map { number in
      Task {
        var client = LoadClient(
          cluster: cluster, history: history,
          generator: SeededGenerator(seed: seed.seed &+ UInt64(number)))
        await client.run()
      }
    }
    let watching = watchers.map { watcher in Task { await watcher.run() } }
    defer { for task in load + watching { task.cancel() } }

    try await progress(history, cluster, "at first")
    try await faults(cluster, history)

    for task in load { task.cancel() }
    for task in load { await task.value }
    let last = try await settle(cluster)
    try await waits("the watches to see revision \(last)", cluster) {
      watchers.allSatisfy { ($0.events.last?.revision ?? 0) >= last }
    }
    // TCP can still deliver an abandoned write to a member that was partitioned.
    func seen(by watcher: FollowingWatcher) -> [History.Event] {
      watcher.events.filter { $0.revision <= last }
    }
    let events = seen(by: watchers[0])
    #expect(events.map(\.revision) == Array(2...last), "a watch has a gap or a duplicate")
    for watcher in watchers { #expect(seen(by: watcher) == events, "\(watcher.node.name)'s watch") }
    let violations = history.violations(events)
    #expect(violations.isEmpty, "\(violations.prefix(5)); \(seed.replay("FaultTests"))")
  }

  // MARK: Faults

  private func follower(_ cluster: TestCluster) async throws -> Node {
    let leader = try await cluster.leader()
    return cluster.nodes.first { $0 !== leader } ?? leader
  }

  /// Kills a member, and restarts it once the others have made progress.
  private func kill(_ node: Node, _ cluster: TestCluster, _ history: History) async throws {
    node.process?.kill()
    try await progress(history, cluster, "while \(node.name) was dead")
    try cluster.start(node)
    try await catchUp(node, cluster)
  }

  /// Pauses a member's process, and resumes it once the others have made progress. It must not act as the leader
  /// afterwards.
  private func stop(_ node: Node, _ cluster: TestCluster, _ history: History) async throws {
    node.process?.signal(SIGSTOP)
    try await progress(history, cluster, "while \(node.name) was stopped")
    node.process?.signal(SIGCONT)
    try await catchUp(node, cluster)
  }

  /// Partitions a member, and heals the partition once the others have made progress.
  private func cut(_ node: Node, _ cluster: TestCluster, _ history: History) async throws {
    let place = cluster.nodes.firstIndex { $0 === node } ?? 0
    try cluster.network?.cut(place)
    try await progress(history, cluster, "while \(node.name) was cut off")
    try cluster.network?.mend(place)
    try await catchUp(node, cluster)
  }

  // MARK: Waiting

  private func progress(_ history: History, _ cluster: TestCluster, _ when: String) async throws {
    let (writes, reads) = (history.writes, history.reads)
    try await waits("progress \(when)", cluster) {
      history.writes >= writes + 60 && history.reads >= reads + 20
    }
  }

  /// Waits until a member has reached the revision that the leader had at the time of the call.
  private func catchUp(_ node: Node, _ cluster: TestCluster) async throws {
    let index = try await eventually("the leader's last index") {
      try await cluster.leader().status()?.raftIndex
    }
    try await waitUntil("\(node.name) to catch up: \(node.log.suffix(3_000))", seconds: 60) {
      await node.status().map { $0.raftAppliedIndex >= index } ?? false
    }
  }

  /// Waits until all members have the same revision, and compares their histories.
  private func settle(_ cluster: TestCluster) async throws -> Int64 {
    _ = try await cluster.leader()
    // A write that every member has applied acts as a barrier for requests in flight.
    let last: Int64 = try await eventually("a write to succeed", seconds: 60) {
      guard let client = try? await cluster.nodes[0].client() else { return nil }
      let response: Etcdserverpb_PutResponse? = try? await client.call(
        "KV/Put",
        Etcdserverpb_PutRequest.with {
          $0.key = Data("end".utf8)
          $0.value = Data(UUID().uuidString.utf8)
        }, seconds: 5)
      await client.connection.close()
      return response?.header.revision
    }
    var hashes: Set<UInt32> = []
    for node in cluster.nodes {
      let client = try await node.client()
      var seen: Int64 = 0
      while seen < last {
        let range: Etcdserverpb_RangeResponse = try await client.call(
          "KV/Range", Etcdserverpb_RangeRequest.with { $0.key = Data("end".utf8) }, seconds: 30)
        seen = range.header.revision
      }
      let hash: Etcdserverpb_HashKVResponse = try await client.call(
        "Maintenance/HashKV", Etcdserverpb_HashKVRequest.with { $0.revision = last }, seconds: 30)
      hashes.insert(hash.hash)
      await client.connection.close()
    }
    #expect(hashes.count == 1, "the members' histories differ at revision \(last)")
    return last
  }
}

/// Waits for a condition, with a timeout that a healthy machine never reaches.
func waits(_ what: String, _ cluster: TestCluster, until condition: () -> Bool) async throws {
  func logs() -> String { cluster.nodes.map { "\n\($0.name): \($0.log.suffix(2_000))" }.joined() }
  try await waitUntil(what + logs(), seconds: 60) { condition() }
}
