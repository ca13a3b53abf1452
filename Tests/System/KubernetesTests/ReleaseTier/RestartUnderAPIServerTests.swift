import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite(
  "a kube-apiserver on three members", .release,
  .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
struct RestartUnderAPIServerTests {
  @Test("fails no request during a rolling restart")
  func rollingRestart() async throws {
    let cluster = try await KubernetesCluster(members: 3)
    let server = try await APIServer(on: cluster)
    try await expectNoError(at: server, on: cluster, members: [0, 1, 2], signal: SIGTERM)
  }

  /// A request that the killed member itself has received fails with its connection.
  @Test("fails no request at the other members when the leader is killed")
  func crash() async throws {
    let cluster = try await KubernetesCluster(members: 3)
    let leader = try await cluster.leader()
    let survivors = cluster.clientPorts.filter { $0 != cluster.clientPorts[leader] }
    let server = try await APIServer(on: cluster, ports: survivors)
    try await cluster.moveLeader(to: leader)
    try await expectNoError(at: server, on: cluster, members: [leader], signal: SIGKILL)
  }

  /// Restarts members one after another, while clients create objects.
  private func expectNoError(
    at server: APIServer, on cluster: KubernetesCluster, members: [Int], signal: Int32
  ) async throws {
    let object = #"{"metadata":{"generateName":"c-"}}"#
    let url = "https://127.0.0.1:\(server.port)/api/v1/namespaces/default/configmaps"
    // Unlike kubectl, curl repeats nothing. It sends one request for each number in the URL.
    let words = [
      "-sk", "--noproxy", "*", "--oauth2-bearer", "secret", "--json", object, "--rate", "50/s",
      "-o", "/dev/null", "-w", "%{stderr}%{http_code}\n", url + "?fieldManager=m[1-10000]",
    ]
    let writers = try (0..<4).map { _ in
      try ChildProcess("/usr/bin/curl", words, in: cluster.folder.path)
    }
    defer { for writer in writers { writer.kill() } }
    func statuses() -> [Substring] {
      writers.flatMap { $0.errors.split(separator: "\n").dropLast() }
    }
    func waitForWrites() async throws {
      let count = statuses().count
      try await waitUntil("more writes", seconds: 60) { statuses().count > count + 100 }
    }

    for member in members {
      try await waitForWrites()
      try await cluster.restart(by: signal, member: member)
    }
    try await waitForWrites()
    #expect(Set(statuses()) == ["201"], "\(server.log.suffix(3_000))")
  }
}
