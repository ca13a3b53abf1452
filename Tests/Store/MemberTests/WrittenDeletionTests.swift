import KeelsonMVCC
import KeelsonMember
import KeelsonPrimitives
import KeelsonReplicaCore
import KeelsonTestSupport
import Testing

@Suite("A deletion of many keys")
struct WrittenDeletionTests {
  let directory = TemporaryDirectory()

  @Test("reaches watches even if another thread than the designated one writes its tombstones")
  func byOthers() async throws {
    let configuration = MemberConfiguration(dataDirectory: directory.path + "/data")
    let member = try Member.start(configuration: configuration)
    defer { member.stop() }
    var filling = TransactionOperation()
    filling.success = (0..<1_200).map { .put(PutOperation(key: Bytes("k\($0)".utf8), value: [1])) }
    #expect(await member.applyCommand(.store(.transaction(filling))).isSuccess)
    let stream = member.watches.openStream {}
    _ = stream.create(WatchRequest(KeyRange(Bytes("k7".utf8))))
    let deletion = DeleteRangeOperation(.prefix(Bytes("k".utf8)))
    let isDeleted = await withCheckedContinuation { continuation in
      member.propose(.store(.deleteRange(deletion))) { result, _ in
        // Acts like a flush or a hash that runs before the thread has learned of the deletion.
        while member.store.writeTombstones() {}
        continuation.resume(returning: result.isSuccess)
      }
    }
    #expect(isDeleted)
    try await eventually("the deletion is told") {
      if case .events = stream.next(maxBytes: 1_000) { true } else { nil }
    }
  }
}
