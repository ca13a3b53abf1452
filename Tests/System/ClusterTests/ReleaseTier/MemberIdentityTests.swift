import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonProcessHarness
import KeelsonTestSupport
import SwiftProtobuf
import Testing

/// The server carries out what the `JoinStateMachine` decides.
@Suite("a member's place in a restored, grown or forced cluster", .release, .serialized)
struct MemberIdentityTests {
  /// Returns a cluster whose initial members are restored, and not started yet.
  private func restored(_ count: Int, spares: Int = 0, scheme: String = "http") async throws
    -> TestCluster
  {
    let source = try await TestCluster.withData(1)
    defer { withExtendedLifetime(source) {} }
    let file = source.nodes[0].dataDirectory + ".db"
    try await source.nodes[0].control("snapshot", "save", file)
    let cluster = try TestCluster(count, spares: spares, scheme: scheme)
    for node in cluster.nodes.prefix(count) {
      let url = ["--initial-advertise-peer-urls", node.peerURL(scheme)]
      try #require(try await cluster.restore(node, from: file, url).code == 0)
    }
    return cluster
  }

  @Test("new disks take their identity from members that their flags do not name")
  func newDisks() async throws {
    let cluster = try await restored(2, spares: 3)
    let (founders, others) = (Array(cluster.nodes.prefix(2)), cluster.nodes.dropFirst(2))
    for node in founders { try cluster.start(node) }
    try await cluster.servesData(founders)
    for node in others {
      _ = try await cluster.join(node, by: founders[0])
      try await waits("\(node.name) to be ready", cluster) { node.isReady }
    }
    try await cluster.servesData()

    // The first one starts before the members with data, and the second after them.
    for node in founders { try node.wipe() }
    for node in others { node.process?.kill() }
    try cluster.start(founders[0])
    _ = try await founders[0].memberID
    for node in others { try cluster.start(node) }
    try await waits("the new identity", cluster) { founders[0].log.contains("takes the identity") }
    try cluster.start(founders[1])
    try await cluster.servesData()
  }

  @Test("a member that takes another identity serves with TLS, encryption and the Kubernetes API")
  func newIdentityWithAllFeatures() async throws {
    let folder = try TemporaryDirectory()
    let (keys, tokens) = (folder.path + "/keys.yaml", folder.path + "/tokens.csv")
    try "secret,admin,1,system:masters\n".write(toFile: tokens, atomically: true, encoding: .utf8)
    try """
    apiVersion: apiserver.config.k8s.io/v1
    kind: EncryptionConfiguration
    resources:
    - resources: [secrets]
      providers:
      - aesgcm: {keys: [{name: one, secret: "\(Data(1...32).base64EncodedString())"}]}
    """.write(toFile: keys, atomically: true, encoding: .utf8)
    let kube = "https://127.0.0.1:\(LoopbackPorts.next())"
    let flags = [
      "--peer-auto-tls", "--encryption-provider-config", keys, "--token-auth-file", tokens,
    ]
    func request(_ path: String, _ options: String...) async throws -> Finished {
      let words = ["-sk", "--fail-with-body", "--noproxy", "*", "--oauth2-bearer", "secret"]
      return try await run("/usr/bin/curl", words + options + [kube + path])
    }

    let cluster = try await restored(3, scheme: "https")
    let (replaced, others) = (cluster.nodes[0], cluster.nodes.dropFirst())
    for node in cluster.nodes { try cluster.start(node, extra: ["--peer-auto-tls"]) }
    try await cluster.servesData()
    for node in others { node.process?.kill() }
    try replaced.wipe()
    try cluster.start(replaced, extra: flags + ["--listen-kube-urls", kube])
    let provisional = try await eventually("a status") { await replaced.status() }.header.clusterID
    for node in others {
      let url = "https://127.0.0.1:\(LoopbackPorts.next())"
      try cluster.start(node, extra: flags + ["--listen-kube-urls", url])
    }
    try await waits("the new identity", cluster) { replaced.log.contains("takes the identity") }
    try await cluster.servesData()
    #expect(try #require(await replaced.status()).header.clusterID != provisional)

    let namespace = "/api/v1/namespaces/default"
    try await waitUntil("the namespace", seconds: 60) { try await request(namespace).code == 0 }
    let created = try await request(namespace + "/secrets", "--json", #"{"metadata":{"name":"s"}}"#)
    #expect(created.code == 0, "\(created.output)")
    let stored = try await replaced.client().range(
      .with { $0.key = Data("/registry/secrets/default/s".utf8) })
    #expect(stored.kvs.first?.value.starts(with: "k8s:enc:aesgcm:v1:one:".utf8) == true)
    withExtendedLifetime((cluster, folder)) {}
  }

  @Test("a restored member continues alone with --force-new-cluster, and an empty one does not")
  func forcedAfterRestore() async throws {
    let cluster = try await restored(2)
    try cluster.nodes[1].wipe()
    try await cluster.refuses(cluster.nodes[1], "but it has none", extra: ["--force-new-cluster"])
    try cluster.start(cluster.nodes[0], extra: ["--force-new-cluster"])
    try await cluster.servesData([cluster.nodes[0]])
  }

  @Test("a grown cluster repairs a founder, and reports a split beside a forced member")
  func grown() async throws {
    let cluster = try await TestCluster.withData(2, spares: 1)
    let (first, others) = (cluster.nodes[0], cluster.nodes.dropFirst())
    _ = try await cluster.join(cluster.nodes[2], by: first)
    try await cluster.servesData()
    // Its engine has not flushed since the cluster had two members.
    first.process?.kill()
    try FileManager.default.removeItem(atPath: first.dataDirectory + "/member/log")
    try cluster.start(first)
    try await cluster.servesData()

    for node in cluster.nodes { node.process?.kill() }
    try cluster.start(first, extra: ["--force-new-cluster"])
    try await cluster.servesData([first])
    for node in others { try cluster.start(node) }
    for node in cluster.nodes { try await node.awaitProblem("two_histories") }
    for node in others {
      try await waits("the conflict", cluster) { node.log.contains("have different histories") }
      try await node.control("put", "later", node.name)
      #expect(!node.log.contains("permanently removed"))
    }
  }

  @Test("with --bootstrap-record, new disks start no second store")
  func record() async throws {
    let cluster = try TestCluster()
    func start(_ node: Node) throws {
      try cluster.start(node, extra: ["--bootstrap-record", node.dataDirectory + ".record"])
    }
    for node in cluster.nodes { try start(node) }
    try await waits("all members to be ready", cluster) { cluster.nodes.allSatisfy(\.isReady) }
    let (recorded, replaced) = (cluster.nodes[0], cluster.nodes.dropFirst())
    let id = try #require(await recorded.status()).header.clusterID
    let record = try String(contentsOfFile: recorded.dataDirectory + ".record", encoding: .utf8)
    #expect(record.hasPrefix("keelson-bootstrap 2 \(String(id, radix: 16))\n"))

    for node in cluster.nodes { try node.wipe() }
    for node in replaced {
      try FileManager.default.removeItem(atPath: node.dataDirectory + ".record")
    }
    for node in replaced + [recorded] { try start(node) }
    // Without the flag, a majority would have bootstrapped before the second of these lines.
    try await waits("the members to keep waiting", cluster) {
      replaced.allSatisfy { $0.process?.errors.ranges(of: "it waits for all of").count ?? 0 > 1 }
    }
    #expect(!FileManager.default.fileExists(atPath: recorded.dataDirectory + "/member"))
  }

  @Test("a lone member with authentication tells peers nothing until one is added")
  func closedPeerPort() async throws {
    let cluster = try await TestCluster.withData(1, spares: 1, flags: ["--bcrypt-cost=4"])
    let (lone, new) = (cluster.nodes[0], cluster.nodes[1])
    try await lone.control("user", "add", "root:secret")
    try await lone.control("auth", "enable")
    let page = try await HTTPConnection.get("/members", port: lone.peerPort)
    #expect(page.text == "[]\n")

    let members = cluster.nodes.map { "\($0.name)=\($0.peerURL("http"))" }.joined(separator: ",")
    let flags = ["--initial-cluster", members, "--initial-cluster-state=existing"]
    try await cluster.refuses(new, "this member has no peers", extra: flags)
    try await lone.control(
      "--user=root:secret", "member", "add", new.name, "--peer-urls", new.peerURL("http"))
    try cluster.start(new, extra: flags)
    try await new.control("--user=root:secret", "put", "key", "value")
  }
}
