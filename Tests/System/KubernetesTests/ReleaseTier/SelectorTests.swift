import Foundation
import KeelsonDocuments
import KeelsonEtcdProtocol
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonTestSupport
import NIOHTTP1
import SwiftProtobuf
import Testing

@Suite(
  "Selectors on a follower", .release,
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct SelectorTests {
  private static let path = "/api/v1/namespaces/default/configmaps"
  private static let apps = ["a0", "a1", "a2"]

  /// The objects that the test has written, and the events that a scan of all changes gives for each label value.
  private struct Model {
    var labels: [String: String] = [:]
    var events: [String: [String]] = [:]

    mutating func set(_ name: String, to label: String?) {
      let old = labels[name]
      labels[name] = label
      if let old {
        events[old, default: []].append((old == label ? "MODIFIED " : "DELETED ") + name)
      }
      if let label, label != old { events[label, default: []].append("ADDED " + name) }
    }
  }

  /// Writes through both APIs. Long series mostly use etcd's, which costs less.
  private func write(
    _ names: [String], _ model: inout Model, _ random: inout SeededGenerator,
    to cluster: KubernetesCluster, member: Int
  ) async throws {
    let api = try await APIConnection(port: cluster.kubePorts[member])
    let etcd = try await WireClient(port: cluster.clientPorts[member], connectSeconds: 30)
    for name in names {
      let exists = model.labels[name] != nil
      let usesEtcd = Int.random(in: 0..<10, using: &random) < (names.count < 1_000 ? 1 : 9)
      let label =
        exists && Int.random(in: 0..<8, using: &random) == 0
        ? nil : "a\(Int.random(in: 0..<10, using: &random))"
      let json =
        #"{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"\#(name)","namespace":"default","#
        + #""labels":{"app":"\#(label ?? "")"}},"data":{"k":"\#(random.next())"}}"#
      let key = "/registry/configmaps/default/" + name
      if usesEtcd, label == nil {
        _ = try await etcd.call(
          "KV/DeleteRange", Etcdserverpb_DeleteRangeRequest.with { $0.key = Data(key.utf8) },
          as: Etcdserverpb_DeleteRangeResponse.self)
      } else if usesEtcd {
        _ = try await etcd.put(key, json)
      } else {
        let response = try await api.send(
          label == nil ? .DELETE : exists ? .PUT : .POST, Self.path + (exists ? "/" + name : ""),
          label == nil ? nil : Value(json: Array(json.utf8)))
        try #require((200..<300).contains(response.status), "\(response)")
      }
      model.set(name, to: label)
    }
  }

  /// Writes more than the log that a leader keeps for a lagging follower, and than the sockets hold.
  private func outrunRetainedLog(of cluster: KubernetesCluster, member: Int) async throws {
    let etcd = try await WireClient(port: cluster.clientPorts[member], connectSeconds: 30)
    let value = String(repeating: "x", count: 1_000_000)
    for _ in 0..<24 { _ = try await etcd.put("large", value) }
  }

  private func events(in output: String) -> [String] {
    output.split(separator: "\n").compactMap { try? Value(json: Array($0.utf8)) }.map {
      "\($0["type"]?.string ?? "") \($0[path: "object", "metadata", "name"]?.string ?? "")"
    }
  }

  @Test(
    "indexed lists and watches equal a scan, across compactions, restarts and snapshot installs",
    .testHooks, .long)
  func model() async throws {
    var random = SeededGenerator.fromEnvironment()
    let replay = random.replay("SelectorTests/model")
    let files = try TemporaryDirectory()
    try "secret,test,1,system:masters\n".write(
      toFile: files.path + "/tokens", atomically: true, encoding: .utf8)
    let cluster = try await KubernetesCluster(
      members: 3,
      flags:
        "--token-auth-file \(files.path)/tokens --snapshot-count 50 --snapshot-catchup-entries 10"
        .words, environment: ["TEST_RETAINED_LOG_BYTES": "1048576"])
    let leader = try await cluster.leader()
    let follower = (leader + 1) % 3
    let names = (0..<1_300).map { "c\($0)" }
    var model = Model()
    func change(_ count: Int) async throws {
      let some = Array(names.shuffled(using: &random).prefix(count))
      try await write(some, &model, &random, to: cluster, member: leader)
    }
    /// Compares the follower's lists with the model, and returns their revision.
    func checkLists() async throws -> String {
      let api = try await APIConnection(port: cluster.kubePorts[follower])
      var revision = ""
      for app in Self.apps {
        let list = try await eventually("a list") {
          let response = try await api.send(.GET, "\(Self.path)?labelSelector=app%3D\(app)")
          return response.status == 200 ? response.object : nil
        }
        let listed = list["items"]?.elements?.compactMap { $0[path: "metadata", "name"]?.string }
        #expect(
          listed?.map(String.init) == model.labels.filter { $1 == app }.keys.sorted(),
          "\(app) \(replay)")
        revision = String(list[path: "metadata", "resourceVersion"]?.string ?? "")
      }
      return revision
    }
    func watch(after revision: String) throws -> [ChildProcess] {
      try Self.apps.map {
        try cluster.start([
          "--server", "https://127.0.0.1:\(cluster.kubePorts[follower])", "get", "--raw",
          "\(Self.path)?watch=1&labelSelector=app%3D\($0)&resourceVersion=\(revision)",
        ])
      }
    }
    func check(_ watches: [ChildProcess]) async throws {
      defer { for watch in watches { watch.kill() } }
      for (app, watch) in zip(Self.apps, watches) {
        let expected = model.events[app] ?? []
        _ = try await watch.wait(seconds: 30) { events(in: $0.output).count >= expected.count }
        #expect(events(in: watch.output) == expected, "\(app) \(watch.errors) \(replay)")
      }
    }

    try await change(names.count)
    for fault in ["none", "restart", "snapshot", "compaction"].shuffled(using: &random) {
      let revision = try await checkLists()
      model.events = [:]
      switch fault {
      case "restart":
        try await cluster.restart(by: SIGKILL, member: follower) { try await change(35) }
      case "snapshot":
        let logged = cluster.log(member: follower).count
        try await cluster.freeze(member: follower) {
          try await outrunRetainedLog(of: cluster, member: leader)
          try await change(1_000)
        }
        try await waitUntil("a snapshot install", seconds: 60) {
          cluster.log(member: follower).dropFirst(logged).contains(
            "the snapshot that the leader sent is in place")
        }
      case "compaction":
        try await cluster.control("keelsonctl", ["compaction", revision], member: leader)
          .succeeded()
        try await change(35)
      default: break
      }
      _ = try await checkLists()
      let watches = try watch(after: revision)
      try await change(70)
      try await check(watches)
      try await check(watch(after: revision))
    }
  }
}
