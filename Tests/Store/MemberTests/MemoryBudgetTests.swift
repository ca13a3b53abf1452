import KeelsonMVCC
import KeelsonMember
import KeelsonPrimitives
import KeelsonReplicaCore
import KeelsonTestSupport
import Testing

@Suite("The memory budget")
struct MemoryBudgetTests {
  @Test("holds while a long history is dropped")
  func duringCompaction() async throws {
    let directory = TemporaryDirectory()
    var configuration = MemberConfiguration(dataDirectory: directory.path + "/data")
    configuration.memoryBytes = 0
    let member = try Member.start(configuration: configuration)
    defer { member.stop() }
    var rewrite = TransactionOperation()
    rewrite.success = (0..<500).map {
      .put(PutOperation(key: Bytes("key/\($0)".utf8), value: [1]))
    }
    // A busy machine may have dropped the whole history before the values are checked.
    for _ in 0..<5 {
      for _ in 0..<160 {
        #expect(await member.applyCommand(.store(.transaction(rewrite))).isSuccess)
      }
      let revision = member.store.currentRevision
      let dropped = member.store.statistics.compactedVersions
      member.compact(revision, physical: false) { _ in }
      try await eventually("a compaction") {
        member.store.statistics.compactedVersions > dropped ? true : nil
      }
      if try await leavesValues(member), member.store.finishedCompactRevision < revision { return }
    }
    Issue.record("no value left memory before a compaction was over")
  }

  /// Puts large values until one of them is evicted from memory; returns false if none is.
  private func leavesValues(_ member: Member) async throws -> Bool {
    let before = member.store.statistics.valuesInEngine
    let value = String(repeating: "v", count: 10_000)
    for number in 0..<10_000 {
      #expect(await member.put("long/\(number)", value).isSuccess)
      if member.store.statistics.valuesInEngine > before { return true }
    }
    return false
  }
}
