import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonProcessHarness
import KeelsonTestPeers
import KeelsonTestSupport
import Testing

/// Members whose configurations or certificates do not match.
@Suite("mismatched members", .release, .serialized)
struct RefusalTests {
  @Test(
    "two of three bootstrap without the third, which is rejected while its initial cluster differs")
  func otherCluster() async throws {
    let cluster = try TestCluster()
    for node in cluster.nodes.dropLast() { try cluster.start(node) }
    let stranger = cluster.nodes[2]
    _ = try await cluster.leader()
    try cluster.start(stranger, extra: ["--initial-cluster-token", "another"])
    #expect(try await stranger.process?.wait(seconds: 30) == 1)
    #expect(stranger.log.contains("cluster ID mismatch"), "\(stranger.log.suffix(1_000))")
    #expect(!FileManager.default.fileExists(atPath: stranger.dataDirectory + "/member"))
    try cluster.start(stranger)
    try await waits("it to be ready", cluster) { stranger.isReady }
  }

  @Test(
    "an empty member that would bootstrap a new cluster with existing members reports that it must be added"
  )
  func notAdded() async throws {
    let cluster = try TestCluster(1, spares: 1)
    let (founder, stranger) = (cluster.nodes[0], cluster.nodes[1])
    try cluster.start(founder)
    _ = try await cluster.leader(of: [founder])
    let names = cluster.nodes.map { "\($0.name)=\($0.peerURL("http"))" }.joined(separator: ",")
    try cluster.start(stranger, extra: ["--initial-cluster", names])
    #expect(try await stranger.process?.wait(seconds: 30) != 0)
    #expect(stranger.log.contains("add this one first"), "\(stranger.log.suffix(1_000))")
    #expect(!FileManager.default.fileExists(atPath: stranger.dataDirectory + "/member"))
  }

  @Test("under TLS, members with the same CA form a cluster, and one with another CA does not join")
  func otherAuthority() async throws {
    let (ours, theirs) = (try Certificates(), try Certificates())
    let cluster = try TestCluster(scheme: "https")
    for node in cluster.nodes.dropLast() { try cluster.start(node, extra: Self.flags(ours)) }
    let stranger = cluster.nodes[2]
    try cluster.start(stranger, extra: Self.flags(theirs))
    _ = try await cluster.leader()
    try await waits("both to say why", cluster) {
      cluster.nodes[0].log.contains("its certificate is not trusted")
        && stranger.log.contains("its certificate is not trusted")
    }
    #expect(await stranger.status()?.leader ?? 0 == 0)
    stranger.process?.kill()
    try FileManager.default.removeItem(atPath: stranger.dataDirectory)
    try cluster.start(stranger, extra: Self.flags(ours))
    try await waitUntil("it to have a leader: \(stranger.log.suffix(1_000))") {
      (await stranger.status()?.leader ?? 0) != 0
    }
  }

  @Test("with --peer-auto-tls members generate their certificates and form a cluster")
  func automaticTLS() async throws {
    let cluster = try TestCluster(scheme: "https", flags: ["--peer-auto-tls"])
    try await cluster.bootstrap()
    for node in cluster.nodes {
      let file = node.dataDirectory + "/fixtures/peer/cert.pem"
      #expect(FileManager.default.fileExists(atPath: file), "\(node.name)")
    }
  }

  private static func flags(_ certificates: Certificates) -> [String] {
    [
      "--peer-cert-file", certificates.path("server.pem"),
      "--peer-key-file", certificates.path("server.key"),
      "--peer-client-cert-file", certificates.path("client.pem"),
      "--peer-client-key-file", certificates.path("client.key"),
      "--peer-trusted-ca-file", certificates.path("ca.pem"), "--peer-client-cert-auth",
    ]
  }
}
