import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonTestSupport
import SwiftProtobuf
import Synchronization
import Testing

@Suite("planned restarts and leadership transfers", .release, .serialized)
struct RollingRestartTests {
  @Test("fail no request at a running member, and apply each write once", .timeLimit(.minutes(20)))
  func rollingRestarts() async throws {
    let folder = try TemporaryDirectory()
    defer { withExtendedLifetime(folder) {} }
    let tokens = folder.path + "/tokens.csv"
    try Data("\(ConfigMapAPI.token),test,1,system:masters\n".utf8).write(to: URL(filePath: tokens))
    let cluster = try TestCluster(flags: ["--token-auth-file", tokens])
    let load = StrictLoad(cluster)

    // A long election timeout keeps a busy machine from causing an election.
    func start(_ index: Int, electionTimeout: Int = 10_000) throws {
      let url = load.configMaps.url(of: index)
      try cluster.start(
        cluster.nodes[index],
        extra: ["--listen-kube-urls", url, "--election-timeout=\(electionTimeout)"])
    }
    func waitUntilReady() async throws {
      try await waits("all members to be ready", cluster) {
        cluster.nodes.allSatisfy { $0.process?.isReady == true }
      }
    }
    func restart(_ index: Int) async throws {
      try await cluster.nodes[index].terminate()
      try start(index)
      try await waitUntilReady()
    }

    // Only the first election needs a timeout.
    try start(0, electionTimeout: 1_000)
    for index in 1...2 { try start(index) }
    try await waitUntilReady()
    try await cluster.moveLeader(to: cluster.nodes[1], among: cluster.nodes)
    try await restart(0)
    let authority = URL(filePath: cluster.nodes[0].dataDirectory + "/kube/ca.crt")
    try load.configMaps.trust(Array(Data(contentsOf: authority)))

    // Each round restarts the leader at least once.
    for _ in 0..<TestSettings.size(1, long: 30) {
      for index in 0...2 {
        try await load.run(at: (0...2).filter { $0 != index }) { try await restart(index) }
      }
      try await load.run(at: [0, 1, 2]) {
        for node in cluster.nodes { try await cluster.moveLeader(to: node, among: cluster.nodes) }
      }
    }
  }
}

/// Clients of both APIs that never retry, and for which every error is a failure of the test.
private final class StrictLoad: Sendable {
  let configMaps: ConfigMapAPI
  private let cluster: TestCluster
  private let isRunning = Atomic(false)
  private let startedClients = Atomic(0)
  private static let requireLeader: Headers = [("hasleader", "true")]

  init(_ cluster: TestCluster) {
    self.cluster = cluster
    configMaps = ConfigMapAPI(hosts: cluster.nodes.map(\.host), timeoutSeconds: 60)
  }

  /// Runs clients at some members from before `action` until after it.
  func run(at members: [Int], during action: () async throws -> Void) async throws {
    let clients: [@Sendable (Int) async throws -> Void] = [
      put, put, put, read, useLease, update, probe,
    ]
    isRunning.store(true, ordering: .relaxed)
    startedClients.store(0, ordering: .relaxed)
    try await withThrowingTaskGroup(of: Void.self) { group in
      defer { isRunning.store(false, ordering: .relaxed) }
      for index in members {
        for client in clients {
          group.addTask {
            await #expect(throws: Never.self, "m\(index + 1)") { try await client(index) }
          }
        }
      }
      try await waits("the clients to start", cluster) {
        startedClients.load(ordering: .relaxed) == members.count * clients.count
      }
      try await action()
    }
  }

  private func repeating(_ request: () async throws -> Void) async throws {
    try await request()
    startedClients.add(1, ordering: .relaxed)
    while isRunning.load(ordering: .relaxed) {
      try await Task.sleep(for: .milliseconds(TestSettings.size(15, long: 2)))
      try await request()
    }
  }

  private func put(at index: Int) async throws {
    let client = try await cluster.nodes[index].client()
    let request = Etcdserverpb_PutRequest.with { $0.key = Data(UUID().uuidString.utf8) }
    var count: Int64 = 0
    try await repeating {
      let _: Etcdserverpb_PutResponse = try await client.call(
        "KV/Put", request, headers: Self.requireLeader)
      count += 1
    }
    let stored = try await client.range(.with { $0.key = request.key })
    #expect(stored.kvs.first?.version == count)
    await client.connection.close()
  }

  private func read(at index: Int) async throws {
    let client = try await cluster.nodes[index].client()
    let request = Etcdserverpb_RangeRequest.with { $0.key = Data("key".utf8) }
    try await repeating {
      let _: Etcdserverpb_RangeResponse = try await client.call(
        "KV/Range", request, headers: Self.requireLeader)
    }
    await client.connection.close()
  }

  private func useLease(at index: Int) async throws {
    let client = try await cluster.nodes[index].client()
    let lease: Etcdserverpb_LeaseGrantResponse = try await client.call(
      "Lease/LeaseGrant", Etcdserverpb_LeaseGrantRequest.with { $0.ttl = 600 })
    try await repeating {
      let renewal: Etcdserverpb_LeaseKeepAliveResponse = try await client.call(
        "Lease/LeaseKeepAlive", Etcdserverpb_LeaseKeepAliveRequest.with { $0.id = lease.id },
        headers: Self.requireLeader)
      try #require(renewal.ttl == 600)
      let status: Etcdserverpb_LeaseTimeToLiveResponse = try await client.call(
        "Lease/LeaseTimeToLive", Etcdserverpb_LeaseTimeToLiveRequest.with { $0.id = lease.id })
      try #require(status.ttl > 0)
    }
    await client.connection.close()
  }

  /// Each update names the last resource version, so a repeated one would be a conflict.
  private func update(at index: Int) async throws {
    var object = ConfigMapAPI.Object(metadata: .init(name: UUID().uuidString.lowercased()))
    try await repeating {
      object.data = ["value": UUID().uuidString]
      object = try await configMaps.write(object, at: index)
    }
  }

  private func probe(at index: Int) async throws {
    try await repeating {
      for page in ["/readyz", "/health"] {
        try #require(try await cluster.nodes[index].isReady(page), "\(page)")
      }
    }
  }
}
