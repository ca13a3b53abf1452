import Foundation
import KeelsonHTTPTransport
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite("--force-new-cluster", .release, .serialized)
struct ForcedStartTests {
  private let force = ["--force-new-cluster"]

  @Test("is refused beside a majority, and has no effect at the supervisor's next start")
  func besideMajority() async throws {
    let cluster = try await TestCluster.withData(3)
    let node = cluster.nodes[0]
    try await cluster.servesData()
    node.process?.kill()
    try await cluster.refuses(node, "the store would split in two", extra: force)

    for other in cluster.nodes { other.process?.kill() }
    try cluster.start(node, extra: force)
    try await waits("the warning", cluster) { node.log.contains("has no effect, because") }
    for other in cluster.nodes.dropFirst() { try cluster.start(other) }
    try await cluster.servesData()
  }

  @Test("acts once, and again only after a start without it")
  func once() async throws {
    let cluster = try await TestCluster.withData(2)
    let (survivor, other) = (cluster.nodes[0], cluster.nodes[1])
    try other.wipe()
    survivor.process?.kill()
    try cluster.start(survivor, extra: force)
    try await cluster.servesData([survivor])
    #expect(survivor.log.contains("this member continues alone"))
    _ = try await cluster.join(other, by: survivor)
    try await cluster.servesData()

    for node in cluster.nodes { node.process?.kill() }
    try cluster.start(survivor, extra: force)
    try cluster.start(other)
    try await cluster.servesData()

    for node in cluster.nodes { node.process?.kill() }
    try cluster.start(survivor)
    _ = try await survivor.memberID
    survivor.process?.kill()
    try cluster.start(survivor, extra: force)
    try await cluster.servesData([survivor])
  }
}

extension Node {
  /// Waits until `keelson_problem` shows a problem.
  func awaitProblem(_ name: String) async throws {
    try await waitUntil("\(name) at \(self.name)", seconds: 60) {
      let page = try? await HTTPResponse.fetch("/metrics", from: .tcp(host: host, port: clientPort))
      return String(decoding: page?.body ?? [], as: UTF8.self)
        .contains("keelson_problem{problem=\"\(name)\"} 1")
    }
  }
}
