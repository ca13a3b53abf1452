import KeelsonEnvironment
import KeelsonMVCC
import KeelsonPrimitives
import KeelsonRaft
import Testing

@testable import KeelsonReplicaCore

@Suite("The bootstrap of a cluster")
struct BootstrapIdentityTests {
  @Test("stays stopped when members restart that have learned of an existing cluster")
  func durableVeto() throws {
    let group = try ReplicaGroup(3)
    for machine in group.machines {
      let veto = Message(from: MemberID(9), to: machine.id, term: .zero, content: .hasBegun)
      group.step(machine, .messages([veto], group.now))
      group.crash(machine)
      try group.start(machine)
    }
    group.tick(100)
    #expect(group.machines.allSatisfy { $0.replica?.isRecovering == true })
  }

  @Test(
    "takes no write before the timeline is committed, so a member with a write knows it after a crash"
  )
  func timelineFirst() throws {
    let group = try ReplicaGroup(3)
    group.wallTime = WallTime(nanoseconds: 1)
    // The leader's first entry has index 2, and the timeline follows.
    group.loses = { message in
      guard case .appendResponse(.accepted(let index)) = message.content else { return false }
      return index > LogIndex(2)
    }
    try group.settle()
    let leader = try #require(group.leader)
    let put = Command.store(.put(PutOperation(key: [1], value: [2])))
    let early = group.propose(put, at: leader)
    #expect(throws: ProposalError.noLeader) { try leader.responses[early]?.get() }
    group.loses = { _ in false }
    group.tick(2)
    let late = group.propose(put, at: leader)
    _ = try #require(leader.responses[late]).get()
    let timeline = try #require(leader.replica?.history.timeline)
    for machine in group.machines {
      group.crash(machine)
      try group.start(machine)
      #expect(machine.replica?.history.timeline == timeline)
    }
  }
}
