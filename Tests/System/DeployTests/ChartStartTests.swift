import Foundation
import ProcessHarness
import TestSupport
import Testing

@Suite(
  "pods that run the chart's start script", .serialized,
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct ChartStartTests {
  private static let secured = """
    "cluster": {"clientSecretName": "keelson-control"}, "peer": {"tls": {"enabled": true, \
    "secretName": "keelson-peers"}}, "tls": {"enabled": true, "serverSecretName": "keelson-server"}
    """

  private static let plain = """
    "tls": {"generate": false}, "peer": {"listen": true, "tls": {"generate": false}}
    """

  static func render(
    _ count: Int, _ rest: String, isUpgrade: Bool = false
  ) async throws -> Chart.Rendering {
    let values = #"{"replicaCount": \#(count), \#(rest)}"#
    let chart = try #require(
      try await Chart.render(values: [values], isUpgrade: isUpgrade).first)
    #expect(chart.error == nil)
    return chart
  }

  @Test(
    "three bootstrap a cluster under TLS, two join it, one leaves and rejoins as a new member",
    .timeLimit(.minutes(4)))
  func grows() async throws {
    let pods = try ChartPods(try await Self.render(3, Self.secured))
    try await pods.makeSecrets()
    // The first pod finds no peer, and waits for the others.
    let first = try pods.start(0)
    let waits = try await first.wait(seconds: 30) {
      $0.errors.contains("it waits for a majority of those that begin the cluster")
    }
    #expect(waits, "\(first.errors)")
    for ordinal in 1..<3 { try pods.start(ordinal) }
    try await pods.settle(3)
    let put = try await pods.sendRequest([2], ["put", "greeting", "hello"])
    #expect(put.code == 0, "\(put.errors)")
    let began = try (0..<3).filter { try pods.child($0).errors.contains("it begins one of 3") }
    #expect(began.count >= 2)

    // A restart contacts no peer and changes nothing, even if the pod is alone.
    let before = try await pods.members()
    try await pods.stop(1)
    let again = try pods.start(1)
    let isReady = try await again.wait(seconds: 30) {
      $0.errors.contains("ready to serve client requests")
    }
    #expect(isReady, "\(again.errors)")
    #expect(!again.errors.contains("start: "), "\(again.errors)")
    #expect(try await pods.members() == before)

    pods.chart = try await Self.render(5, Self.secured, isUpgrade: true)
    for ordinal in [3, 4] { try pods.start(ordinal) }
    try await pods.settle(5)
    for ordinal in [3, 4] {
      let errors = try pods.child(ordinal).errors
      #expect(errors.contains("keelson-\(ordinal) is a learner of the cluster now"), "\(errors)")
      let got = try await pods.sendRequest([ordinal], ["get", "greeting"])
      #expect(got.output == "greeting\nhello\n", "\(got.errors)")
    }
    try await leave(pods)
  }

  private func leave(_ pods: ChartPods) async throws {
    let removed = try await pods.id(4)
    let removal = try await pods.sendRequest([0], ["member", "remove", removed])
    #expect(removal.code == 0, "\(removal.errors)")
    #expect(try await pods.child(4).wait(seconds: 30) == 0)
    // The kubelet restarts the pod, and it does not rejoin.
    let still = try pods.start(4)
    try await still.wait(seconds: 30)
    let told = still.errors + still.output
    #expect(told.contains("permanently removed"), "\(told)")
    #expect(try await pods.members().count == 4)
    try pods.lose(4)
    try pods.start(4)
    try await pods.settle(5)
    #expect(try await pods.id(4) != removed)

    // After losing its volume, the member recovers its data from the others and votes again.
    let lost = try await pods.id(3)
    try await pods.stop(3)
    try pods.lose(3)
    let again = try pods.start(3)
    let isReady = try await again.wait(seconds: 60) {
      $0.errors.contains("ready to serve client requests")
    }
    #expect(isReady, "\(again.errors)")
    try await pods.settle(5)
    #expect(try await pods.id(3) == lost)
    let got = try await pods.sendRequest([3], ["get", "greeting"])
    #expect(got.output == "greeting\nhello\n", "\(got.errors)")
  }

  @Test("one member scales to three once its address is registered", .timeLimit(.minutes(3)))
  func becomesThree() async throws {
    let rest = #""tls": {"generate": false}, "peer": {"tls": {"enabled": true, "auto": true}}"#
    let pods = try ChartPods(try await Self.render(1, rest))
    try pods.start(0)
    try await pods.settle(1)
    let address = try #require(try await pods.members().first)[3]
    let id = try await pods.id(0)
    let moved = try await pods.sendRequest(
      [0], ["member", "update", id, "--peer-urls", "http://localhost:2380"])
    #expect(moved.code == 0, "\(moved.errors)")
    pods.chart = try await Self.render(3, rest, isUpgrade: true)
    let refused = try pods.start(1)
    #expect(try await refused.wait(seconds: 30) == 1)
    let advice = "keelsonctl member update \(id) --peer-urls \(address)"
    #expect(refused.errors.contains(advice), "\(refused.errors)")
    let corrected = try await pods.sendRequest(
      [0], ["member", "update", id, "--peer-urls", address])
    #expect(corrected.code == 0, "\(corrected.errors)")
    for ordinal in [1, 2] { try pods.start(ordinal) }
    try await pods.settle(3)
    try await pods.stop(0)
    let put = try await pods.sendRequest([1, 2], ["put", "one", "away"])
    #expect(put.code == 0, "\(put.errors)")
  }

  @Test(
    "a lost volume loses no write, and its member recovers, while all others are unavailable",
    .timeLimit(.minutes(3)), arguments: TestSettings.size([Absence.down], long: Absence.possible))
  func lostVolume(_ absence: Absence) async throws {
    let chart = try await Self.render(3, Self.plain)
    let pods = try ChartPods(chart, network: try absence.network(count: 3))
    for ordinal in 0..<3 { try pods.start(ordinal) }
    try await pods.settle(3)
    // The lagging member misses the write that the other two acknowledge.
    let (lost, late, witness) = (0, 1, 2)
    let id = try await pods.id(lost)
    try await pods.leave(late, absence)
    _ = try await pods.insist([lost], ["put", "greeting", "hello"])

    try pods.child(lost).kill()
    try pods.lose(lost)
    try await pods.leave(witness, absence)
    let again = try pods.start(lost)
    let waits = try await again.wait(seconds: 60) {
      $0.errors.contains("it waits for a majority of those that begin the cluster")
    }
    #expect(waits, "\(again.errors)")
    // Two of three members run, and one of them has lost its Raft state.
    try pods.comeBack(late, absence)
    let refused = try await pods.sendRequest([late], ["put", "later", "perhaps"])
    #expect(refused.code != 0, "\(refused)")

    try pods.comeBack(witness, absence)
    try await pods.settle(3)
    #expect(try await pods.id(lost) == id)
    for ordinal in 0..<3 {
      #expect(try await pods.insist([ordinal], ["get", "greeting"]) == "greeting\nhello\n")
    }
  }

  @Test("a single member treats an empty volume as lost, once the release was upgraded")
  func lostStore() async throws {
    let pods = try ChartPods(try await Self.render(1, #""kube": {}"#, isUpgrade: true))
    let refused = try pods.start(0)
    #expect(try await refused.wait(seconds: 30) == 1)
    #expect(refused.errors.contains("set cluster.state=new"), "\(refused.errors)")
    #expect(!FileManager.default.fileExists(atPath: pods.volume(0) + "/data"))
    // Without a persistent volume, each pod starts empty.
    let rest = Self.plain + #", "persistence": {"enabled": false}"#
    pods.chart = try await Self.render(1, rest, isUpgrade: true)
    try pods.start(0)
    try await pods.settle(1)
  }

  @Test(
    "a member of a cluster refuses to change the scheme of its peer port", arguments: [true, false])
  func peerScheme(wasGenerated: Bool) async throws {
    let (generated, plain) = (#""kube": {}"#, Self.plain)
    let pods = try ChartPods(try await Self.render(3, wasGenerated ? generated : plain))
    try await pods.makeSecrets()
    for ordinal in 0..<3 { try pods.start(ordinal) }
    try await pods.settle(3)
    try await pods.stop(2)
    pods.chart = try await Self.render(3, wasGenerated ? plain : generated)
    let refused = try pods.start(2)
    #expect(try await refused.wait(seconds: 30) == 1)
    #expect(refused.errors.contains("set peer.tls.generate=\(wasGenerated)"), "\(refused.errors)")
  }

  @Test("the only member keeps running when it gets the peer certificate and others at once")
  func growsWithoutLookup() async throws {
    // The variable keeps the member off this machine's port 2380 while the chart sets no flag.
    let own = """
      "tls": {"enabled": true, "serverSecretName": "keelson-server"}, \
      "extraEnv": [{"name": "KEELSON_LISTEN_PEER_URLS", "value": "http://0.0.0.0:2380"}]
      """
    let pods = try ChartPods(try await Self.render(1, own))
    try await pods.makeSecrets()
    try pods.start(0)
    _ = try await pods.insist([0], ["put", "greeting", "hello"])
    try await pods.stop(0)
    let rest = own + #", "cluster": {"clientSecretName": "keelson-control"}"#
    pods.chart = try await Self.render(3, rest, isUpgrade: true)
    for ordinal in 0..<3 { try pods.start(ordinal) }
    try await pods.settle(3)
    #expect(try await pods.insist([2], ["get", "greeting"]) == "greeting\nhello\n")
  }

  @Test("a member without data does not bootstrap a new cluster in an upgraded release")
  func alone() async throws {
    let chart = try await Self.render(3, Self.plain, isUpgrade: true)
    let pods = try ChartPods(chart)
    for ordinal in [1, 4] {
      let child = try pods.start(ordinal)
      let says = try await child.wait(seconds: 30) {
        $0.errors.contains("it may not begin a cluster of its own")
      }
      #expect(says, "\(child.errors)")
      #expect(!child.hasEnded)
      #expect(!FileManager.default.fileExists(atPath: pods.volume(ordinal) + "/data"))
      child.kill()
    }
  }
}
