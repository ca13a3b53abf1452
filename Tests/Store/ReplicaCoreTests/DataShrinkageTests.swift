import KeelsonMVCC
import KeelsonPrimitives
import KeelsonRaft
import KeelsonReplicaCore
import Testing

@Suite("The smallest size of the live data")
struct DataShrinkageTests {
  @Test("is seen by a follower that applies a deletion and its recovery in one batch")
  func follower() throws {
    let group = try ReplicaGroup(3)
    try group.settle()
    let leader = try #require(group.leader)
    let follower = try #require(group.machines.first { $0 !== leader })
    group.crash(follower)
    try group.start(follower, hasBudgets: true)
    let budgets = try #require(follower.budgets)
    let put = Command.store(.put(PutOperation(key: [1], value: Bytes(repeating: 2, count: 1_000))))
    group.propose(put, at: leader)
    group.tick(5)
    budgets.updateShrinkage { _ in DataShrinkage() }

    let id = follower.id
    group.loses = { $0.to == id }
    for command in [put, put, .store(.deleteRange(DeleteRangeOperation(KeyRange([1])))), put] {
      group.propose(command, at: leader)
    }
    try #require(follower.replica?.store.currentRevision == Revision(2))
    group.loses = { _ in false }
    group.tick(5)

    #expect(follower.replica?.store.currentRevision == Revision(6))
    #expect(budgets.shrinkage.lowestBytes == 0)
  }
}
