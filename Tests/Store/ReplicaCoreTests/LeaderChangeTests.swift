import KeelsonMVCC
import KeelsonPrimitives
import KeelsonRaft
import KeelsonReplicaCore
import Testing

@Suite("A write that meets a change of leader")
struct LeaderChangeTests {
  private static let put = Command.store(.put(PutOperation(key: [1], value: [2])))

  private let group: ReplicaGroup
  private let leader, successor, follower: ReplicaGroup.Machine

  init() throws {
    let group = try ReplicaGroup(3)
    try group.settle()
    group.configure = { $0.forwardTimeout = .seconds(30) }
    for machine in group.machines {
      group.crash(machine)
      try group.start(machine)
    }
    try group.settle()
    let others = group.machines.filter { $0 !== group.leader }
    self.group = group
    (leader, successor, follower) = (try #require(group.leader), others[0], others[1])
  }

  private func transfer(to machine: ReplicaGroup.Machine) throws {
    group.step(try #require(group.leader), .transferLeadership(to: machine.id))
    group.deliver()
    try #require(group.leader === machine)
  }

  @discardableResult
  private func deliverForwarded() throws -> RequestID {
    let call = try #require(follower.forwarded.first)
    return group.request(at: leader) {
      .propose(Proposal(id: $0, command: Self.put, payload: call.payload, term: call.term))
    }
  }

  @Test(
    "succeeds if the next leader commits it, and may be repeated if not", arguments: [true, false])
  func pending(isReplicated: Bool) throws {
    let old = leader.id
    group.loses = { $0.to == old || !isReplicated && $0.from == old }
    let writes = [leader, follower].map { ($0, group.propose(Self.put, at: $0)) }
    try deliverForwarded()
    group.tick(80)
    #expect(leader.replica?.role != .leader)
    #expect(leader.responses[writes[0].1] == nil)

    group.loses = { _ in false }
    group.tick(5)
    for (machine, write) in writes {
      let response = machine.responses[write]?.map { _ in true }
      #expect(response == (isReplicated ? .success(true) : .failure(.noLeader)))
      #expect(machine.replica?.store.currentRevision == Revision(isReplicated ? 3 : 1))
    }
  }

  @Test("is not appended when it reaches the same leader in a later term")
  func lateCall() throws {
    let write = group.propose(Self.put, at: follower)
    try transfer(to: successor)
    #expect(throws: ProposalError.noLeader) { try follower.responses[write]?.get() }
    try transfer(to: leader)
    let call = try deliverForwarded()
    #expect(throws: ProposalError.noLeader) { try leader.responses[call]?.get() }
    #expect(leader.replica?.store.currentRevision == Revision(1))
  }

  @Test("may be repeated if it arrives during a transfer")
  func duringTransfer() throws {
    group.step(leader, .transferLeadership(to: successor.id))
    let write = group.propose(Self.put, at: leader)
    #expect(throws: ProposalError.noLeader) { try leader.responses[write]?.get() }
  }

  @Test("finds the members available for one election timeout of a transfer")
  func availability() {
    group.loses = { if case .voteResponse = $0.content { true } else { false } }
    group.step(leader, .transferLeadership(to: successor.id))
    group.deliver()
    #expect(group.leader == nil)
    #expect(group.machines.allSatisfy { $0.replica?.isAvailable == true })
    group.tick(10)
    #expect(group.machines.allSatisfy { $0.replica?.isAvailable == false })
  }
}
