import KeelsonArchive
import KeelsonEnvironment
import KeelsonMVCC
import KeelsonMember
import KeelsonPrimitives
import KeelsonReplicaCore
import KeelsonTestSupport
import Testing

@testable import KeelsonJobs

@Suite("Collecting changes for an archive")
struct ChangeCollectorTests {
  @Test("a batch that is larger than a segment stays in one, and has one time")
  func batches() async throws {
    let directory = TemporaryDirectory()
    var configuration = MemberConfiguration(dataDirectory: directory.path + "/data")
    configuration.keepsJournal = true
    let member = try Member.start(configuration: configuration)
    defer { member.stop() }
    var position = member.store.position(at: Revision(1), index: member.store.appliedIndex)

    var batch = TransactionOperation()
    batch.isBatch = true
    let value = Bytes(repeating: 1, count: ArchiveLimits.segmentBytes / 700)
    batch.success = (0..<1_000).map { .put(PutOperation(key: Bytes("\($0)".utf8), value: value)) }
    let ends = [Revision(1_001), Revision(2_001)]
    for end in ends {
      member.propose(.store(.transaction(batch))) { _, _ in }
      try await waitUntil("the batch") { member.store.currentRevision == end }
      // The next write gets a time mark.
      try await Task.sleep(for: .milliseconds(150))
    }

    for end in ends {
      var collector = ChangeCollector(after: position)
      let isComplete = collector.collect(from: member, now: WallTime(nanoseconds: 1))
      #expect(isComplete)
      #expect(collector.end.revision == end)
      #expect(member.time(of: end) == member.time(of: position.revision.next))
      position = collector.end
    }
  }
}
