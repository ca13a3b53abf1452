import Primitives
import Raft
import Testing

@testable import ReplicaCore

@Suite("A leader that is removed")
struct SelfRemovalTests {
  @Test(
    "stays until the one that is left knows, which then leads",
    arguments: 1...20 as ClosedRange<UInt64>, [false, true])
  func leavesOne(seed: UInt64, restarts: Bool) throws {
    let group = try ReplicaGroup(2, seed: seed)
    try group.settle()
    let leader = try #require(group.leader)
    let other = try #require(group.machines.first { $0.id != leader.id })
    // From the moment at which it has applied its removal, what it says is lost for a while.
    group.loses = { message in
      message.from == leader.id && leader.replica?.cluster.member(leader.id) == nil
    }
    group.propose(.membership(.remove(leader.id)), at: leader)
    #expect(other.replica?.cluster.members.count == 2)
    if restarts {
      // Its engine has lost the removal, so it applies that again as a follower.
      group.crash(leader)
      try group.start(leader)
    }
    group.tick(40)
    #expect(!leader.hasRetired)
    group.loses = { _ in false }
    for _ in 0..<30 where !leader.hasRetired { group.tick() }
    #expect(leader.hasRetired)
    group.crash(leader)
    group.tick(30)
    #expect(other.replica?.role == .leader)
  }

  @Test("hands its leadership on, so that no election timeout passes")
  func successor() throws {
    let group = try ReplicaGroup(3)
    try group.settle()
    let leader = try #require(group.leader)
    group.propose(.membership(.remove(leader.id)), at: leader)
    group.tick(2)
    #expect(group.leader != nil && group.leader?.id != leader.id)
  }

  @Test("takes it for an answer that the others refuse it because it was removed")
  func refused() throws {
    let group = try ReplicaGroup(3)
    try group.settle()
    let leader = try #require(group.leader)
    let others = group.machines.filter { $0.id != leader.id }
    group.loses = { message in
      if case .removalNoticeAcknowledged = message.content { true } else { false }
    }
    group.propose(.membership(.remove(leader.id)), at: leader)
    group.step(leader, .removalKnown(by: others[0].id))
    #expect(leader.replica?.isAnnouncingRemoval == true)
    group.step(leader, .removalKnown(by: others[1].id))
    #expect(leader.replica?.isAnnouncingRemoval == false)
  }

  @Test("does not wait for ever for those that do not answer")
  func unheard() throws {
    let group = try ReplicaGroup(2)
    try group.settle()
    let leader = try #require(group.leader)
    group.loses = { message in
      message.from == leader.id && leader.replica?.cluster.member(leader.id) == nil
    }
    group.propose(.membership(.remove(leader.id)), at: leader)
    group.tick(95)
    #expect(!leader.hasRetired)
    group.tick(10)
    #expect(leader.hasRetired)
  }
}
