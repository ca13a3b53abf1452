import KeelsonPrimitives
import KeelsonRaft
import Testing

@testable import KeelsonReplicaCore

@Suite("A leader that is removed")
struct SelfRemovalTests {
  @Test(
    "is not needed by the last voter once the removal is committed",
    arguments: 1...20 as ClosedRange<UInt64>, [false, true])
  func leavesOne(seed: UInt64, restarts: Bool) throws {
    let group = try ReplicaGroup(2, seed: seed)
    try group.settle()
    let leader = try #require(group.leader)
    let other = try #require(group.machines.first { $0.id != leader.id })
    // Nothing arrives that the leader sends after the entry itself.
    group.loses = { message in
      message.from == leader.id && leader.replica?.cluster.member(leader.id) == nil
    }
    let removal = group.propose(.membership(.remove(leader.id)), at: leader)
    _ = try #require(leader.responses[removal]).get()
    group.crash(leader)
    if restarts {
      group.crash(other)
      try group.start(other)
    }
    #expect(other.replica?.role == .leader && other.replica?.cluster.members.count == 1)
  }

  @Test("is not needed either if it commits the removal in a later term")
  func laterTerm() throws {
    let group = try ReplicaGroup(2)
    try group.settle()
    let leader = try #require(group.leader)
    let other = try #require(group.machines.first { $0.id != leader.id })
    group.loses = { _ in true }
    group.propose(.membership(.remove(leader.id)), at: leader)
    group.crash(leader)
    try group.start(leader)
    group.loses = { message in
      message.from == leader.id && leader.replica?.cluster.member(leader.id) == nil
    }
    group.tick(60)
    #expect(other.replica?.role == .leader && other.replica?.cluster.members.count == 1)
  }

  @Test("confirms no read while the last voter may have applied more than it knows")
  func reads() throws {
    let group = try ReplicaGroup(2)
    try group.settle()
    let leader = try #require(group.leader)
    group.loses = { _ in true }
    group.propose(.membership(.remove(leader.id)), at: leader)
    let read = group.request(at: leader) { .read($0) }
    #expect(throws: ProposalError.noLeader) { try leader.responses[read]?.get() }
  }

  @Test("transfers its leadership, so that no election timeout passes")
  func successor() throws {
    let group = try ReplicaGroup(3)
    try group.settle()
    let leader = try #require(group.leader)
    group.propose(.membership(.remove(leader.id)), at: leader)
    group.tick(2)
    #expect(group.leader != nil && group.leader?.id != leader.id)
  }

  @Test("treats the others' rejection of it as removed as their acknowledgement")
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

  @Test("does not wait forever for members that do not respond")
  func unheard() throws {
    let group = try ReplicaGroup(3)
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
