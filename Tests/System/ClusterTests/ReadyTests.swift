import Foundation
import KeelsonProcessHarness
import KeelsonTestPeers
import KeelsonTestSupport
import Testing

/// Members under TLS, and a script that waits only for the log line that reports readiness.
private struct SecureCluster {
  let certificates: Certificates
  let cluster: TestCluster

  /// Configures three members and a spare.
  init(_ kind: ServerProcess.Kind) throws {
    certificates = try Certificates()
    let tls = certificates.serverFlags() + certificates.serverFlags(prefix: "--peer-")
    // A transfer of the leadership fails after the election timeout.
    let others = ["--strict-reconfig-check=false", "--election-timeout=4000"]
    cluster = try TestCluster(3, of: kind, spares: 1, scheme: "https", flags: tls + others)
  }

  func clientURL(_ place: Int) -> String { "https://" + cluster.nodes[place].endpoint }
  func peerURL(_ place: Int) -> String { cluster.nodes[place].peerURL("https") }

  func start(_ place: Int, extra: [String] = []) throws {
    let urls = [
      "--listen-client-urls", clientURL(place), "--advertise-client-urls", clientURL(place),
    ]
    try cluster.start(cluster.nodes[place], extra: urls + extra)
  }

  /// Waits for a member to log that it is ready.
  func awaitLine(_ place: Int) async throws {
    try await cluster.nodes[place].process?.waitUntilReady()
  }

  /// Returns the etcdctl arguments for one or several members.
  func words(_ places: [Int], _ command: [String]) -> [String] {
    [
      "--endpoints", places.map(clientURL).joined(separator: ","),
      "--cacert", certificates.path("ca.pem"), "--cert", certificates.path("client.pem"), "--key",
      certificates.path("client.key"), "--dial-timeout=10s",
    ] + command
  }

  /// Runs etcdctl once, without retries.
  @discardableResult
  func control(_ places: [Int], _ command: String...) async throws -> String {
    let response = try await run(try Programs.peer("bin/etcdctl"), words(places, command))
    guard response.code == 0 else {
      let logs = cluster.nodes.map { $0.log.suffix(1_500) }.joined(separator: "\n--\n")
      throw HarnessError("\(command) at \(places): \(response.errors)\n\(logs)")
    }
    return response.output
  }
}

@Suite("the line \"ready to serve client requests\"", .serialized)
struct ReadyTests {
  private static let rounds = TestSettings.size(1, long: 10)

  @Test(
    "is all that a script has to wait for before it watches, writes, promotes a learner and moves the leader",
    .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)),
    .timeLimit(.minutes(30)),
    arguments: TestSettings.size([ServerProcess.Kind.keelson], long: [.etcd, .keelson]))
  func script(_ kind: ServerProcess.Kind) async throws {
    for round in 1...(kind == .etcd ? 1 : Self.rounds) {
      do { try await self.round(kind) } catch {
        throw HarnessError("round \(round): \(error)")
      }
    }
  }

  private func round(_ kind: ServerProcess.Kind) async throws {
    let cluster = try SecureCluster(kind)
    for place in 0..<3 { try cluster.start(place) }
    // Each member gets a request as soon as it logs the line, regardless of the others.
    let watches: [ChildProcess] = try await withThrowingTaskGroup(of: ChildProcess.self) { group in
      for place in 0..<3 {
        group.addTask {
          try await cluster.awaitLine(place)
          let watch = try ChildProcess(
            try Programs.peer("bin/etcdctl"),
            cluster.words([place], ["watch", "k", "--prefix", "--rev", "1"]),
            in: cluster.cluster.folder.path)
          try await cluster.control([place], "put", "k\(place)", "v\(place)")
          return watch
        }
      }
      return try await group.reduce(into: []) { $0.append($1) }
    }
    let added = try await cluster.control(
      [1], "member", "add", "m4", "--learner", "--peer-urls", cluster.peerURL(3))
    // IDs are right-aligned, so one in sixteen has an extra leading space.
    let id = try #require(added.firstMatch(of: /Member +([0-9a-f]+) added/)).1
    let all = (0..<4).map { "m\($0 + 1)=\(cluster.peerURL($0))" }.joined(separator: ",")
    try cluster.start(3, extra: ["--initial-cluster", all, "--initial-cluster-state", "existing"])
    try await cluster.awaitLine(3)
    try await cluster.control([2], "member", "promote", String(id))
    try await cluster.control([0, 1, 2, 3], "move-leader", String(id))
    try await cluster.control([3], "put", "k3", "v3")
    for watch in watches {
      let sawAll = try await watch.wait(seconds: 30) { watch in
        (0..<4).allSatisfy { watch.output.contains("\nv\($0)\n") }
      }
      #expect(sawAll && !watch.hasEnded, "\(watch.output)\(watch.errors)")
      watch.kill()
    }
  }
}
