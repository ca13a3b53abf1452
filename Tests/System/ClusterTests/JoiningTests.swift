import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonProcessHarness
import KeelsonTestSupport
import SwiftProtobuf
import Testing

/// The logs and responses of members that have not joined their cluster yet.
@Suite("a member that has not joined yet", .serialized)
struct JoiningTests {
  @Test(
    "queues client requests until it has installed the snapshot, and only then reports readiness")
  func joins() async throws {
    // The timeout of requests grows with that of elections.
    let cluster = try await TestCluster.withData(1, spares: 1, flags: ["--election-timeout=20000"])
    let (founder, new) = (cluster.nodes[0], cluster.nodes[1])
    // The leader cannot send its snapshot until a relay listens at the advertised port.
    let port = LoopbackPorts.next()
    _ = try await cluster.join(
      new, by: founder, extra: ["--listen-peer-urls", "http://\(new.host):\(port)"])
    #expect(try await !new.isReady("/readyz"))

    let client = try await new.client()
    async let read = client.range(.with { ($0.key, $0.serializable) = (Data("key".utf8), true) })
    async let put = client.put("new", "1")
    #expect(!new.isReady)

    let folder = try TemporaryDirectory()
    let script = Programs.packageRoot + "/Tests/System/Python/mocks/slow_link.py"
    let relay = try ChildProcess(
      "/usr/bin/python3", [script, new.host, "\(new.peerPort)", "\(port)", "0"], in: folder.path)
    defer { relay.kill() }
    #expect(try await read.kvs.map(\.value) == [Data("value".utf8)])
    _ = try await put

    try await waits("the new member to be ready", cluster) { new.isReady }
    let lines = new.log.split(separator: "\n")
    let state = try #require(
      lines.firstIndex { $0.contains("the snapshot that the leader sent is in") })
    let ready = try #require(lines.firstIndex { $0.contains("ready to serve client requests") })
    #expect(state < ready)
    #expect(!new.log.contains("the upgrade is final"))
    #expect(try await new.isReady("/readyz"))
  }

  @Test(
    "is alive but not ready, logs the members it waits for, and serves queued requests once they start"
  )
  func waitsForFounders() async throws {
    let cluster = try TestCluster()
    let (first, others) = (cluster.nodes[0], cluster.nodes.dropFirst())
    // The timeout of requests grows with this one, and must outlast the start of the others.
    try cluster.start(first, extra: ["--election-timeout=8000"])
    try await waits("a line about the others", cluster) {
      first.log.contains("it waits for a majority of those that begin the cluster")
    }
    for node in others { #expect(first.log.contains("\(node.name)=\(node.peerURL("http"))")) }
    #expect(try await first.isReady("/livez"))
    #expect(try await !first.isReady("/readyz"))
    #expect(!first.isReady)
    let client = try await first.client()
    let check = Grpc_Health_V1_HealthCheckRequest()
    let health: Grpc_Health_V1_HealthCheckResponse = try await client.call(
      "/grpc.health.v1.Health/Check", check)
    #expect(health.status == .notServing)

    async let put = client.put("held", "1")
    for node in others { try cluster.start(node) }
    #expect(try await put.header.revision == 2)
    for node in cluster.nodes {
      try await waits("\(node.name) to be ready", cluster) { node.isReady }
      #expect(try await node.isReady("/readyz"))
    }
    // A member that restarts alone serves its local data, and takes part again once it has a leader.
    for node in cluster.nodes {
      node.process?.signal(SIGTERM)
      _ = try await node.process?.wait(seconds: 30)
    }
    try cluster.start(first)
    let alone = try await eventually("the member to listen") { try? await first.client() }
    let stale = try await alone.range(
      Etcdserverpb_RangeRequest.with {
        $0.key = Data("held".utf8)
        $0.serializable = true
      })
    #expect(stale.kvs.count == 1)
    #expect(try await !first.isReady("/readyz"))
    #expect(first.log.matches(of: /ready to serve client requests/).count == 1)
  }

}

extension Node {
  /// Whether the member has logged that it is ready.
  var isReady: Bool { log.contains("ready to serve client requests") }

  /// Waits for the port to respond, and returns whether the probe succeeds. A member opens this port last.
  func isReady(_ page: String) async throws -> Bool {
    let response = try await eventually("\(name) to serve \(page)") {
      try? await HTTPConnection.get(page, host: host, port: clientPort)
    }
    return response.status == 200
  }
}
