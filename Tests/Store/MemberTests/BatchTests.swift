import KeelsonMVCC
import KeelsonMember
import KeelsonPrimitives
import KeelsonReplicaCore
import KeelsonTestSupport
import Testing

@Suite("Batch transactions")
struct BatchTests {
  private static let all = KeyRange.prefix(Bytes("k".utf8))

  private static func batch(_ count: Int, bytes: Int = 1, fill: UInt8 = 0) -> Command {
    var batch = TransactionOperation()
    batch.isBatch = true
    let value = Bytes(repeating: fill, count: bytes)
    batch.success = (0..<count).map { .put(PutOperation(key: Bytes("k\($0)".utf8), value: value)) }
    return .store(.transaction(batch))
  }

  @Test("pass through a follower, and a watch resumes at each of their revisions")
  func follower() async throws {
    let cluster = try TestCluster(["a", "b", "c"])
    defer { cluster.stopAll() }
    _ = try await cluster.leader()
    let follower = try await cluster.followers()[0]
    let outcome = try await follower.applyCommand(Self.batch(200, bytes: 15_000)).get()
    guard case .store(.transaction(let result)) = outcome else { throw ProposalError.corrupt }
    #expect(result.revision == Revision(201))
    try await cluster.converge()

    // After a restart, the events come from the engine.
    cluster.stop("a")
    try cluster.start("a")
    for member in cluster.members.values {
      try await waitUntil("the events") { member.watches.published == result.revision }
      for start in [2, 3, 100, 201] {
        let stream = member.watches.openStream {}
        var request = WatchRequest(Self.all)
        request.startRevision = Revision(Int64(start))
        _ = stream.create(request)
        #expect(stream.drain() == 202 - start)
        stream.close()
      }
    }
  }

  @Test("are never seen in part by a read or a snapshot")
  func isolation() async throws {
    let cluster = try TestCluster(["a"])
    defer { cluster.stopAll() }
    let member = try await cluster.leader()
    let count = 2 * StoreLimits.rangeSliceRecords
    for round in 1...10 {
      member.propose(Self.batch(count, fill: UInt8(round))) { result, _ in
        if let error = result.error { Issue.record(error) }
      }
      var revision = Revision.zero
      while revision.rawValue < 1 + round * count {
        try Task.checkCancellation()
        let found = try member.store.range(RangeOperation(Self.all))
        try #require(found.records.count % count == 0)
        try #require(Set(found.records.map(\.value)).count <= 1)
        revision = try member.store.snapshotView().revision
        try #require(Int(revision.rawValue) % count == 1)
      }
    }
  }

  @Test("obey their limits and the quota, without an alarm while ordinary writes fit")
  func limits() async throws {
    let cluster = try TestCluster(["a"]) { $0.quotaBytes = 1_000_000 }
    defer { cluster.stopAll() }
    let member = try await cluster.leader()
    let oversized = [
      Self.batch(BatchLimits.operationsMax + 1), Self.batch(1, bytes: 3 << 20),
      Self.batch(64, bytes: 1 << 20),
    ]
    for batch in oversized { #expect(await member.applyCommand(batch).error == .requestTooLarge) }

    #expect(await member.applyCommand(Self.batch(6, bytes: 100_000)).isSuccess)
    // These fit only without the overhead of each record.
    #expect(await member.applyCommand(Self.batch(BatchLimits.operationsMax)).error == .noSpace)
    #expect(await member.put("small", "write").isSuccess)
    #expect(member.store.currentRevision == Revision(8))
  }

}
