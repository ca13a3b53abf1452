import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonProcessHarness
import KeelsonTestSupport
import SwiftProtobuf
import Testing

/// A cluster whose members were each restored from a snapshot, as in etcd's disaster recovery guide.
@Suite("a cluster restored from a snapshot", .release, .serialized)
struct RestoredClusterTests {
  /// Each case in which the restored member starts last takes ten seconds.
  private static let besideEmptyCases: [(Bool, Bool)] =
    [(true, true), (true, false), (false, false)] + TestSettings.size([], long: [(false, true)])

  private func snapshot(in folder: TemporaryDirectory) async throws -> String {
    let path = folder.path + "/snapshot.db"
    try await withServer(.keelson) { server in
      for key in ["a", "b"] {
        _ = try await server.control(["put", key, "old"], program: try Programs.ours("keelsonctl"))
      }
      let saved = try await server.control(
        ["snapshot", "save", path], program: try Programs.ours("keelsonctl"))
      #expect(saved.code == 0, "\(saved.errors)")
    }
    return path
  }

  @Test("serves it from all members, and a member with other content is rejected with the reason")
  func restored() async throws {
    let folder = try TemporaryDirectory()
    let file = try await snapshot(in: folder)
    let cluster = try TestCluster()
    for node in cluster.nodes {
      let made = try await cluster.restore(node, from: file)
      #expect(made.code == 0, "\(made.errors)")
    }
    for (node, state) in zip(cluster.nodes, ["new", "existing", "new"]) {
      try cluster.start(node, extra: ["--initial-cluster-state", state])
    }
    var revisions: Set<Int64> = []
    for node in cluster.nodes {
      try await waits("\(node.name) to be ready", cluster) { node.isReady }
      let client = try await node.client()
      let range = Etcdserverpb_RangeRequest.with { $0.key = Data("a".utf8) }
      let response = try await client.range(range)
      #expect(response.kvs.first?.value == Data("old".utf8))
      revisions.insert(response.header.revision)
      await client.connection.close()
    }
    let client = try await cluster.nodes[2].client()
    let next = try await client.put("new", "1").header.revision
    #expect(revisions == [next - 1] && next > 2_000_000_000)
    await client.connection.close()

    // Neither a member restored with other options nor one without data joins the cluster.
    let other = cluster.nodes[0]
    for options in [["--bump-revision", "5"], nil] {
      other.process?.kill()
      _ = try await other.process?.wait(seconds: 30)
      try FileManager.default.removeItem(atPath: other.dataDirectory)
      guard let options else { break }
      let made = try await cluster.restore(other, from: file, options)
      #expect(made.code == 0, "\(made.errors)")
      try cluster.start(other)
      let advice = "must all be restored from the same file with the same options"
      try await waits("both to say what to do", cluster) {
        other.log.contains(advice) && cluster.nodes[1].log.contains(advice)
      }
      #expect(try await !other.isReady("/readyz"))
    }
    // Without data it receives a snapshot, like any member with a new disk.
    let count = other.log.matches(of: /ready to serve client requests/).count
    try cluster.start(other)
    try await waits("it to be ready again", cluster) {
      other.log.matches(of: /ready to serve client requests/).count > count
    }
  }

  @Test(
    "members without data bootstrap no empty store beside a restored one, in any start order, and log the remedy",
    arguments: besideEmptyCases)
  func besideEmpty(isFirst: Bool, isAlone: Bool) async throws {
    let folder = try TemporaryDirectory()
    let file = try await snapshot(in: folder)
    let cluster = try TestCluster()
    let (restored, empty) = (cluster.nodes[0], cluster.nodes.dropFirst())
    #expect(try await cluster.restore(restored, from: file, isAlone: isAlone).code == 0)
    func start(_ nodes: [Node]) async throws {
      for node in nodes { try cluster.start(node) }
      for node in nodes {
        try await waits("\(node.name) to listen, or to end", cluster) {
          node.log.contains("serving peer traffic") || node.process?.hasEnded == true
        }
      }
    }
    if isFirst {
      try await start([restored])
      try await start(Array(empty))
      let advice = "from the same file with the same options"
      for node in empty {
        #expect(try await node.process?.wait(seconds: 30) == 1)
        #expect(node.log.contains(advice), "\(node.log.suffix(1_000))")
        #expect(!FileManager.default.fileExists(atPath: node.dataDirectory + "/member"))
      }
    } else {
      try await start(Array(empty))
      try await start([restored])
      let advice = "must all be restored from the same file with the same options"
      for node in empty {
        // The second line is logged when a majority has waited long enough for a member that is down.
        try await waits("\(node.name) to say what to do, and to wait on", cluster) {
          node.log.contains("does not begin the cluster") && node.log.contains(advice)
            && node.log.matches(of: /it waits for a (majority of|leader among) those/).count > 1
        }
        #expect(!node.isReady)
      }
      #expect(restored.log.contains(advice))
    }
    #expect(!restored.isReady)
  }

  @Test("conflicting flags are rejected, and nothing is created")
  func refused() async throws {
    let folder = try TemporaryDirectory()
    let file = try await snapshot(in: folder)
    let cluster = ["--initial-cluster", "m1=http://h1:2380,m2=http://h2:2380"]
    for (words, reason) in [
      (cluster + ["--name", "m3"], "one of them must be --name"),
      (cluster + ["--name", "m1"], "give both the same URLs"),
      (
        cluster + ["--name", "m1", "--initial-advertise-peer-urls", "http://h2:2380"],
        "give both the same URLs"
      ),
      (["--initial-cluster", "http://h1:2380"], "is no NAME=URL"),
      (
        ["--initial-cluster", "m1=http://h:1,m2=http://h:1", "--name", "m1"] + [
          "--initial-advertise-peer-urls", "http://h:1",
        ], "the same peer URL"
      ),
    ] {
      let path = folder.path + "/data"
      let response = try await run(
        try Programs.ours("keelsonctl"), ["snapshot", "restore", file, "--data-dir", path] + words)
      #expect(
        response.code != 0 && response.errors.contains(reason), "\(words): \(response.errors)")
      #expect(!FileManager.default.fileExists(atPath: path + "/member"))
    }
  }
}

extension TestCluster {
  /// Restores a member's data directory from a snapshot, for the whole cluster or as a single-member cluster.
  func restore(
    _ node: Node, from file: String, _ options: [String] = [], isAlone: Bool = false
  ) async throws -> Finished {
    try await run(
      try Programs.ours("keelsonctl"),
      [
        "snapshot", "restore", file, "--name", node.name, "--data-dir", node.dataDirectory,
        "--initial-advertise-peer-urls", node.peerURL("http"),
      ] + (isAlone ? [] : flags) + options)
  }
}
