import Foundation
import ProcessHarness
import TestPeers
import TestSupport
import Testing

/// Members under TLS, and a script that waits only for the log line that reports readiness.
private struct SecureCluster {
  let kind: ServerProcess.Kind
  let certificates = try! Certificates()
  let folder = try! TemporaryDirectory()
  let ports = (0..<8).map { _ in LoopbackPorts.next() }
  private(set) var members: [ChildProcess] = []

  init(_ kind: ServerProcess.Kind) { self.kind = kind }

  func clientURL(_ place: Int) -> String { "https://127.0.0.1:\(ports[2 * place])" }
  func peerURL(_ place: Int) -> String { "https://127.0.0.1:\(ports[2 * place + 1])" }

  /// Starts the next member of `count`.
  mutating func start(of count: Int, state: String = "new") throws {
    let place = members.count
    let program =
      kind == .etcd ? try Programs.peer("bin/etcd") : try Programs.ours("keelson")
    var words = [
      "--name", "m\(place + 1)", "--data-dir", folder.path + "/m\(place + 1)",
      "--listen-client-urls", clientURL(place), "--advertise-client-urls", clientURL(place),
      "--listen-peer-urls", peerURL(place), "--initial-advertise-peer-urls", peerURL(place),
      "--initial-cluster", (0..<count).map { "m\($0 + 1)=\(peerURL($0))" }.joined(separator: ","),
      "--initial-cluster-state", state, "--strict-reconfig-check=false",
      // A transfer of the leadership fails after this time.
      "--election-timeout=4000",
    ]
    for prefix in ["--", "--peer-"] {
      words += [
        prefix + "cert-file", certificates.path("server.pem"), prefix + "key-file",
        certificates.path("server.key"), prefix + "trusted-ca-file", certificates.path("ca.pem"),
        prefix + "client-cert-auth",
      ]
    }
    members.append(try ChildProcess(program, words, in: folder.path))
  }

  /// Waits for a member to log that it is ready.
  func awaitLine(_ place: Int) async throws {
    let member = members[place]
    let isReady = try await member.wait(seconds: 60) {
      ($0.output + $0.errors).contains("ready to serve client requests")
    }
    guard isReady else { throw HarnessError("m\(place + 1): \(member.output)\(member.errors)") }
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
      let logs = members.map { ($0.output + $0.errors).suffix(1_500) }.joined(separator: "\n--\n")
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
    var cluster = SecureCluster(kind)
    defer { for member in cluster.members { member.kill() } }
    for _ in 0..<3 { try cluster.start(of: 3) }
    // Each member gets a request as soon as it logs the line, regardless of the others.
    let begun = cluster
    let watches: [ChildProcess] = try await withThrowingTaskGroup(of: ChildProcess.self) { group in
      for place in 0..<3 {
        group.addTask {
          try await begun.awaitLine(place)
          let watch = try ChildProcess(
            try Programs.peer("bin/etcdctl"),
            begun.words([place], ["watch", "k", "--prefix", "--rev", "1"]), in: begun.folder.path)
          try await begun.control([place], "put", "k\(place)", "v\(place)")
          return watch
        }
      }
      return try await group.reduce(into: []) { $0.append($1) }
    }
    let added = try await cluster.control(
      [1], "member", "add", "m4", "--learner", "--peer-urls", cluster.peerURL(3))
    // IDs are right-aligned, so one in sixteen has an extra leading space.
    let id = try #require(added.firstMatch(of: /Member +([0-9a-f]+) added/)).1
    try cluster.start(of: 4, state: "existing")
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
