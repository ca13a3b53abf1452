import KeelsonEngine
import KeelsonPrimitives
import KeelsonRaft
import KeelsonSimulation
import KeelsonStorage
import Testing

@testable import KeelsonMember

@Suite("The replica's input queue")
struct SubmissionQueueTests {
  private let leader = MemberID(2)

  @Test("returns the messages that follow a snapshot only after that snapshot")
  func messagesAfterSnapshot() throws {
    let queue = SubmissionQueue(bound: 10)
    var contents = SubmissionQueue.Contents()
    queue.add([heartbeat(commit: 1)])
    queue.add(.snapshotArrived(try snapshot()))
    queue.add([heartbeat(commit: 2), heartbeat(commit: 3)])

    queue.take(into: &contents)
    #expect(contents.messages == [heartbeat(commit: 1)])
    #expect(contents.peerEvents.count == 1)
    #expect(!queue.holdsReadsOnly(orMessagesWithin: (Term(1), LogIndex(2))))

    queue.add([heartbeat(commit: 4)])
    queue.take(into: &contents)
    #expect(contents.messages == [2, 3, 4].map(heartbeat))
    #expect(contents.peerEvents.isEmpty)
  }

  private func heartbeat(commit: UInt64) -> Message {
    Message(
      from: leader, to: MemberID(1), term: Term(1),
      content: .heartbeat(
        commit: LogIndex(commit), round: HeartbeatRound(rawValue: 0), acknowledged: .zero))
  }

  private func snapshot() throws -> IncomingRaftSnapshot {
    let disk = SimulatedDisk()
    try disk.createDirectory("/data")
    try disk.createDirectory("/data/member")
    let directory = DataDirectory(
      "/data", files: disk, engines: MemoryEngineFactory(on: disk), entropy: SeededEntropy(seed: 1))
    let metadata = SnapshotMetadata(
      last: EntryID(index: LogIndex(1), term: Term(1)),
      configuration: Configuration(voters: [leader]))
    return try IncomingRaftSnapshot(from: leader, metadata: metadata, in: directory)
  }
}
