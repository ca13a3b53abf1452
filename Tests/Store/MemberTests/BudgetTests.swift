import KeelsonMVCC
import KeelsonPrimitives
import KeelsonReplicaCore
import KeelsonTestSupport
import Testing

@testable import KeelsonMember

@Suite("Storage budgets and the reserve")
struct BudgetTests {
  private static let quota: Int64 = 1_000_000

  private static func start(_ names: [String] = ["a"], reserve: QuotaReserve = .auto) throws
    -> TestCluster
  {
    try TestCluster(names) {
      ($0.quotaBytes, $0.quotaReserve, $0.autoCompaction) = (quota, reserve, .adaptive(seconds: 60))
      $0.decodeQuota = { Int64(String(decoding: $1.value, as: UTF8.self)) }
    }
  }

  private static func put(_ key: String, bytes: Int, at member: Member) async -> ProposalError? {
    await member.put(key, String(repeating: "x", count: bytes)).error
  }

  /// Tries to store three times the quota, and returns the last error.
  private static func fill(_ member: Member, key: (Int) -> String) async -> String {
    var last: ProposalError?
    for number in 0..<100 { last = await put(key(number), bytes: 30_000, at: member) }
    return last.map { "\($0)" } ?? "accepted"
  }

  @Test("a budget refuses only growth, and a follower's client learns why")
  func budget() async throws {
    let cluster = try Self.start(["a", "b", "c"])
    defer { cluster.stopAll() }
    try await cluster.leader().putEventually("/app/logs/old", String(repeating: "x", count: 5_000))
    try await cluster.leader().putEventually("/keelson/budgets//app/logs/", "8192")
    let member = try await cluster.followers()[0]

    #expect(
      await Self.put("/app/logs/new", bytes: 4_000, at: member)
        == .overBudget(
          "prefix /app/logs/ uses 4.9 KiB of its storage budget of 8.0 KiB, and the request adds "
            + "4.0 KiB; see `keelsonctl kube usage`"))
    #expect(await Self.put("/app/other", bytes: 9_000, at: member) == nil)
    try await cluster.leader().putEventually("/keelson/budgets//app/logs/", "0")
    #expect(await Self.put("/app/logs/old", bytes: 5_000, at: member) == nil)
    #expect(await Self.put("/app/logs/old", bytes: 5_001, at: member) != nil)
    try await cluster.leader().putEventually("/keelson/budgets//app/logs/", "no number")
    #expect(await Self.put("/app/logs/new", bytes: 4_000, at: member) == nil)
  }

  @Test("concurrent writers of new keys stay within a budget")
  func concurrent() async throws {
    let cluster = try Self.start(["a", "b", "c"])
    defer { cluster.stopAll() }
    try await cluster.leader().putEventually("/registry/resourcequotas/team/q", "100000")
    let members = Array(cluster.members.values)
    await withDiscardingTaskGroup { group in
      for number in 0..<300 {
        let member = members[number % 3]
        group.addTask {
          _ = await Self.put("/registry/r\(number % 7)/team/\(number)", bytes: 2_000, at: member)
        }
      }
    }
    try await cluster.converge()
    let used = members[0].store.usage[StorageGroup(namespace: Bytes("team".utf8))].bytes
    #expect((90_000...100_000).contains(used))
  }

  @Test("what a transaction frees counts once, and only if its branch is certain")
  func freed() async throws {
    let cluster = try Self.start()
    defer { cluster.stopAll() }
    try await cluster.leader().putEventually("/app/old", String(repeating: "x", count: 6_000))
    try await cluster.leader().putEventually("/keelson/budgets//app/", "8192")
    let member = try await cluster.leader()

    typealias Step = TransactionOperation.Step
    let deletion = Step.deleteRange(DeleteRangeOperation(KeyRange(Bytes("/app/old".utf8))))
    func put(_ bytes: Int) -> Step {
      .put(PutOperation(key: Bytes("/app/new".utf8), value: Bytes(repeating: 0, count: bytes)))
    }
    func passes(_ success: [Step], else failure: [Step] = []) async -> Bool {
      var transaction = TransactionOperation()
      transaction.success = success
      transaction.failure = failure
      let predicted = member.budgetRefusal(of: transaction, from: .client)
      let error = await member.applyCommand(.store(.transaction(transaction))).error
      #expect(predicted == error)
      return error == nil
    }

    #expect(await !passes([deletion, deletion, put(9_000)]))
    #expect(await !passes([deletion], else: [put(6_000)]))
    // A group above its budget could not make this exchange in two steps either.
    try await member.putEventually("/keelson/budgets//app/", "1000")
    #expect(await !passes([deletion, put(2_000)]))
    try await member.putEventually("/keelson/budgets//app/", "8192")
    #expect(await passes([deletion, put(8_000)]))
  }

  @Test(
    "teams that rewrite their keys are throttled before history is compacted", arguments: [1, 10])
  func history(teams: Int) async throws {
    let cluster = try TestCluster(["a"]) {
      $0.quotaBytes = Self.quota
      $0.autoCompaction = .adaptive(seconds: 86_400)
      $0.decodeQuota = { _, _ in 8_000 }
    }
    defer { cluster.stopAll() }
    for team in 0...teams {
      try await cluster.leader().putEventually("/registry/resourcequotas/t\(team)/q", "")
    }
    let member = try await cluster.leader()

    var last: ProposalError?
    for number in 0..<200 {
      last = await Self.put("/registry/maps/t\(number % teams)/a", bytes: 4_000, at: member)
    }
    #expect("\(last as Any)".contains("throttled(\"namespace t\(teams - 1) has"))
    #expect(member.historySpace.used < member.historySpace.bytes)
    #expect(member.store.compactedRevision == .zero)
    #expect(await Self.put("/registry/leases/t0/a", bytes: 500, at: member) == nil)
    #expect(await Self.put("/registry/maps/t\(teams)/a", bytes: 4_000, at: member) == nil)

    _ = await member.applyCommand(.store(.compact(member.store.currentRevision)))
    try await waitUntil("the compaction") { member.historySpace.used == 0 }
    #expect(await Self.put("/registry/maps/t0/a", bytes: 4_000, at: member) == nil)
  }

  @Test(
    "a full store refuses the group that filled it, whatever names its writer invents",
    arguments: [
      ("/registry/maps/greedy/#", "resource maps in namespace greedy"),
      ("/registry/example.com/things/n#/a", "resource things.example.com uses"),
      ("/registry/example.com/r#/greedy/a", "and namespace greedy"),
      ("/app/#/a", "prefix /app/"), ("/app#/a", "outside /registry/"), ("#", "without prefixes"),
    ])
  func reserve(pattern: String, cause: String) async throws {
    let cluster = try Self.start()
    defer { cluster.stopAll() }
    try await cluster.leader().putEventually("/registry/namespaces/default", "")
    let member = try await cluster.leader()
    let error = await Self.fill(member) { pattern.replacing("#", with: "\($0)") }
    #expect(error.contains(cause), "\(error)")
    #expect(member.store.liveBytes > Self.quota - 31_000)

    for key in ["/registry/maps/n1/a", "/registry/leases/nodes/a", "/keelson/budgets/a"] {
      #expect(await Self.put(key, bytes: 30_000, at: member) == nil, "\(key)")
    }
    // A second writer leaves some of the reserve too.
    let second = await Self.fill(member) { "/registry/secrets/second/\($0)" }
    #expect(second.contains("resource secrets in namespace second"), "\(second)")
    #expect(await Self.put("/registry/leases/nodes/b", bytes: 1_000, at: member) == nil)
    #expect(member.alarms == [])
  }

  @Test(
    "without Kubernetes objects, the alarm is raised unless the reserve is on",
    arguments: [QuotaReserve.auto, .on])
  func plainStore(reserve: QuotaReserve) async throws {
    let cluster = try Self.start(reserve: reserve)
    defer { cluster.stopAll() }
    try await cluster.leader().putEventually("/quiet/a", "")
    let member = try await cluster.leader()
    _ = await Self.fill(member) { "/app/\($0)" }
    #expect(await Self.put("/quiet/b", bytes: 1, at: member) == (reserve == .on ? nil : .noSpace))
  }

  @Test("history that uses up the reserve raises the alarm")
  func lastResort() async throws {
    let cluster = try TestCluster(["a"]) { ($0.quotaBytes, $0.quotaReserve) = (Self.quota, .on) }
    defer { cluster.stopAll() }
    try await cluster.leader().putEventually("/quiet/a", "")
    let member = try await cluster.leader()
    #expect(await Self.fill(member) { _ in "/app/a" } == "noSpace")
    #expect(await Self.put("/quiet/b", bytes: 1, at: member) == .noSpace)
    #expect((1_200_000...1_250_000).contains(member.store.logicalBytes))
  }

  @Test("a kube-apiserver's store is compacted once it exceeds its quota")
  func compaction() async throws {
    let cluster = try TestCluster(["a"]) {
      ($0.quotaBytes, $0.quotaReserve, $0.compactsBeyondQuota) = (Self.quota, .auto, true)
    }
    defer { cluster.stopAll() }
    try await cluster.leader().putEventually("/registry/namespaces/default", "")
    let member = try await cluster.leader()
    while member.store.logicalBytes <= Self.quota, member.store.compactedRevision == .zero {
      try #require(await Self.put("/registry/maps/a/a", bytes: 30_000, at: member) == nil)
    }
    try await waitUntil("the history to shrink") { member.store.logicalBytes < Self.quota }
    #expect(member.alarms == [])
  }

  @Test("the cause of a group's refusal follows the list of refusals on the wire")
  func wire() throws {
    let plain = PeerCallCodec.encode(refusals: [
      (3, .noSpace), (4, .noLeader), (7, .noSpace), (8, .noSpace),
    ])
    let errors: [ProposalError] = [.overBudget("a"), .noLeader, .overShare("b"), .throttled("c")]
    let bytes = PeerCallCodec.encode(refusals: Array(zip([3, 4, 7, 8], errors)))
    #expect(bytes == plain + [0, 1, 1, 0x61, 2, 2, 1, 0x62, 3, 3, 1, 0x63])
    #expect(try PeerCallCodec.decodeRefusals(bytes).map(\.error) == errors)
  }
}
