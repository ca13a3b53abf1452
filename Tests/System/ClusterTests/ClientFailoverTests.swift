import Foundation
import KeelsonClient
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite("a Swift client with several endpoints")
struct ClientFailoverTests {
  private func client(_ nodes: [Node], logsIn: Bool = false) throws -> StoreClient {
    var configuration = Configuration(endpoints: nodes.map { "\($0.host):\($0.clientPort)" })
    configuration.requestTimeout = .seconds(30)
    // The tests rely on a connection to the first endpoint.
    configuration.dialTimeout = .seconds(30)
    if logsIn { configuration.credentials = .init(user: "ann", password: "secret") }
    return try StoreClient(configuration)
  }

  private func sentWatchResponses(of node: Node) async throws -> Double {
    let url = "http://\(node.host):\(node.clientPort)/metrics"
    let page = try await run("/usr/bin/curl", ["-s", "--noproxy", "*", url]).output
    let line = page.split(separator: "\n").first {
      $0.hasPrefix("grpc_server_msg_sent_total{") && $0.contains("etcdserverpb.Watch")
    }
    let count = line?.split(separator: " ").last.flatMap { Double($0) }
    return try #require(count)
  }

  @Test("leaves a learner for writes, reads, logins, streams and watches")
  func learner() async throws {
    let cluster = try await TestCluster.withData(1, spares: 1)
    let (voter, learner) = (cluster.nodes[0], cluster.nodes[1])
    _ = try await client([voter]).addMember(peerURLs: [learner.peerURL("http")], isLearner: true)
    let members = cluster.nodes.map { "\($0.name)=\($0.peerURL("http"))" }.joined(separator: ",")
    try cluster.start(
      learner, extra: ["--initial-cluster", members, "--initial-cluster-state", "existing"])
    try await waits("the learner to be ready", cluster) { learner.isReady }

    // Each new client starts at the learner.
    let both = [learner, voter]
    let revision = try await client(both).put("k", "1").header.revision
    #expect(try await client(both).get("k")?.valueText == "1")
    #expect(try await client(both, logsIn: true).get("k")?.valueText == "1")
    var chunks = try client(both).rangeStream(RangeRequest(.key("k"))).makeAsyncIterator()
    #expect(try await chunks.next()?.records.count == 1)
    var responses = try client(both).watch(.key("k"), from: revision).makeAsyncIterator()
    #expect(try await responses.next()?.events.count == 1)
    withExtendedLifetime(cluster) {}
  }

  @Test("keeps a quiet watch over a compaction and a failover, and shows only its events")
  func quietWatch() async throws {
    let cluster = try await TestCluster.withData(3)
    let (watcher, writer) = (try client(cluster.nodes), try client([cluster.nodes[0]]))
    var request = WatchRequest(.key("quiet"))
    request.announcesCreation = true
    let watch = watcher.watch(request)
    _ = try await watch.first { $0.isCreation }
    let next = Task { try await watch.first { _ in true } }
    defer { next.cancel() }

    try await writer.put("other", "1")
    try await writer.compact(before: writer.put("other", "2").header.revision)
    let sent = try await sentWatchResponses(of: cluster.nodes[0])
    // The first may have been created before the compaction.
    try await waitUntil("two progress notifications", seconds: 60) {
      try await Task.sleep(for: .seconds(1))
      return try await sentWatchResponses(of: cluster.nodes[0]) >= sent + 2
    }
    try await cluster.nodes[0].terminate()
    try await cluster.nodes[1].control("put", "quiet", "news")
    #expect(try await next.value?.events.first?.record.valueText == "news")
    withExtendedLifetime(cluster) {}
  }
}
