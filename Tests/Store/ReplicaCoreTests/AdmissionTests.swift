import KeelsonEngine
import KeelsonMVCC
import KeelsonPrimitives
import KeelsonRaft
import KeelsonSimulation
import Testing

@testable import KeelsonReplicaCore

@Suite("A member that starts late")
struct AdmissionTests {
  private func late(_ group: ReplicaGroup) throws -> ReplicaGroup.Machine {
    // The third member receives nothing until the others have bootstrapped.
    let third = group.machines[2]
    group.loses = { $0.to == third.id || $0.from == third.id }
    try group.settle()
    #expect(third.replica?.isRecovering == true)
    return third
  }

  @Test("is admitted, even if the leader that recorded its instance is gone")
  func newLeader() throws {
    let group = try ReplicaGroup(3)
    let third = try late(group)
    let first = try #require(group.leader)
    // The member's instance is recorded, but it never learns that.
    group.loses = { message in
      if case .admitted = message.content { return true }
      return false
    }
    group.tick(5)
    #expect(first.replica?.cluster.member(third.id)?.instance == third.instance)
    #expect(first.replica?.cluster.member(third.id)?.isParticipating == false)
    let successor = try #require(group.machines.first { $0.id != first.id && $0.id != third.id })
    group.step(first, .transferLeadership(to: successor.id))
    group.deliver()
    #expect(group.leader?.id == successor.id)
    group.loses = { _ in false }
    group.tick(5)
    #expect(third.replica?.isRecovering == false)
    let known = try #require(successor.replica?.cluster.member(third.id))
    #expect(known.isParticipating && !known.isLearner)
  }

  @Test(
    "is admitted by the other member of two, repeatedly, although another change is pending",
    arguments: [false, true])
  func secondVoter(hasAcknowledged: Bool) throws {
    let group = try ReplicaGroup(1)
    try group.settle()
    let first = group.machines[0]
    let instance = MemberInstance(rawValue: 5)
    for number: UInt64 in [2, 3] {
      if number == 3, hasAcknowledged {
        let acknowledgement = Message(
          from: MemberID(2), to: first.id, term: try #require(first.replica?.term),
          content: .appendResponse(.accepted(try #require(first.replica?.appliedIndex))),
          instance: instance)
        group.step(first, .messages([acknowledgement], group.now))
      }
      let member = ClusterMember(
        id: MemberID(number), name: "", peerURLs: [], clientURLs: [], isLearner: number == 3)
      _ = group.propose(.membership(.add(member)), at: first)
    }
    group.tick(60)
    #expect(first.replica?.hasUnappliedMembership == hasAcknowledged)
    func response(isGranted: Bool, in term: Term) {
      let vote = Message(
        from: MemberID(2), to: first.id, term: term,
        content: .voteResponse(VoteResponse(isGranted: isGranted, isPreVote: true)),
        instance: instance)
      group.step(first, .messages([vote], group.now))
    }
    for _ in 0..<2 {
      response(isGranted: false, in: .zero)
      #expect(
        group.mail.contains { if case .admitted(instance) = $0.content { true } else { false } })
      // The second voter restarts before the election itself.
      response(isGranted: true, in: try #require(first.replica?.term).next)
      #expect(first.replica?.role == .candidate)
      if !hasAcknowledged {
        group.crash(first)
        try group.start(first)
      }
      group.tick(60)
    }
  }

  @Test("is waited for by the other member of two, before that promotes a learner")
  func promotionWaits() throws {
    let group = try ReplicaGroup(1)
    try group.settle()
    let first = group.machines[0]
    let (voter, learner) = (MemberID(2), MemberID(3))
    for id in [learner, voter] {
      let member = ClusterMember(
        id: id, name: "m", peerURLs: [], clientURLs: [], isLearner: id == learner,
        isAutoPromoted: true)
      _ = group.propose(.membership(.add(member)), at: first)
    }
    func acknowledge(as member: MemberID) throws {
      let replica = try #require(first.replica)
      let message = Message(
        from: member, to: first.id, term: replica.term,
        content: .appendResponse(.accepted(replica.appliedIndex)),
        instance: MemberInstance(rawValue: member.rawValue))
      group.step(first, .messages([message], group.now))
      group.tick(2)
    }
    try acknowledge(as: learner)
    #expect(first.replica?.role == .leader)
    #expect(first.replica?.hasUnappliedMembership == false)
    try acknowledge(as: voter)
    #expect(first.replica?.hasUnappliedMembership == true)
  }

  @Test("is not admitted by the other member of two if an instance of it has taken part before")
  func secondRanBefore() throws {
    let group = try ReplicaGroup(2)
    try group.settle()
    let (first, second) = (group.machines[0], group.machines[1])
    #expect(first.replica?.cluster.members.allSatisfy(\.isParticipating) == true)
    group.crash(second)
    group.tick(60)
    #expect(first.replica?.role == .preCandidate)
    let refusal = Message(
      from: second.id, to: first.id, term: .zero,
      content: .voteResponse(VoteResponse(isGranted: false, isPreVote: true)),
      instance: MemberInstance(rawValue: 5))
    group.step(first, .messages([refusal], group.now))
    #expect(group.mail.isEmpty)
  }

  @Test("loses its vote for a while if an instance of it has taken part before")
  func ranBefore() throws {
    let group = try ReplicaGroup(3)
    try group.settle()
    let leader = try #require(group.leader)
    let other = try #require(group.machines.first { $0.id != leader.id })
    #expect(leader.replica?.cluster.members.allSatisfy(\.isParticipating) == true)
    let lostState = Message(
      from: other.id, to: leader.id, term: try #require(leader.replica?.term),
      content: .lostState(MemberInstance(rawValue: 5)), instance: MemberInstance(rawValue: 5))
    group.mail.append(lostState)
    group.deliver()
    #expect(leader.replica?.cluster.member(other.id)?.isLearner == true)
  }

  @Test(
    "regains its vote, even if it reports its lost state only once",
    arguments: [false, true])
  func saidOnce(isEarly: Bool) throws {
    let group = try ReplicaGroup(3)
    try group.settle()
    var leader = try #require(group.leader)
    if isEarly {
      // Elects a leader that does not serve yet, because nothing of its term is committed.
      group.loses = { if case .appendResponse = $0.content { true } else { false } }
      let successor = try #require(group.machines.first { $0.id != leader.id })
      group.step(leader, .transferLeadership(to: successor.id))
      group.deliver()
      #expect(successor.replica?.role == .leader)
      leader = successor
    }
    let other = try #require(group.machines.last { $0.id != leader.id })
    let term = try #require(leader.replica?.term)
    func say(_ content: Message.Content) {
      group.mail.append(
        Message(
          from: other.id, to: leader.id, term: term, content: content, instance: other.instance))
      group.deliver()
    }
    say(.lostState(other.instance))
    group.loses = { _ in false }
    group.tick(10)
    #expect(leader.replica?.cluster.member(other.id)?.isLearner == true)
    // The member has received the snapshot, which uses another channel.
    say(.appendResponse(.accepted(try #require(leader.replica?.logTerms.lastIndex))))
    group.tick(5)
    #expect(leader.replica?.cluster.member(other.id)?.isLearner == false)
  }

  /// Returns a group whose third member starts late, acknowledges a write that the second does not get, and is then
  /// rolled back to its initial state.
  /// - Parameter isRecorded: whether the leader has had time to record that the member takes part.
  private func setBack(
    isRecorded: Bool
  ) throws -> (group: ReplicaGroup, leader: ReplicaGroup.Machine) {
    let group = try ReplicaGroup(3)
    let third = try late(group)
    let beginning = third.disk.image()
    let leader = try #require(group.leader)
    let isUnheard = { (message: Message) in
      if isRecorded || message.from != third.id { return false }
      return if case .heartbeatResponse = message.content { true } else { false }
    }
    group.loses = isUnheard
    group.tick(5)
    #expect(third.replica?.isRecovering == false)
    #expect(leader.replica?.cluster.member(third.id)?.isParticipating == isRecorded)
    group.loses = { message in
      if case .append = message.content, message.to != third.id { return true }
      return isUnheard(message)
    }
    let write = group.propose(.store(.put(PutOperation(key: [1], value: [2]))), at: leader)
    // Simulates the installation of the snapshot, which uses another channel.
    let last = try #require(leader.replica?.logTerms.lastIndex)
    group.mail.append(
      Message(
        from: third.id, to: leader.id, term: try #require(leader.replica?.term),
        content: .appendResponse(.accepted(last)), instance: third.instance))
    group.deliver()
    guard case .success? = leader.responses[write] else { throw ReplicaGroup.NoLeader() }
    group.crash(third)
    third.disk.restore(beginning)
    // Longer than the leader tolerates a silent member.
    group.tick(30)
    try group.start(third)
    return (group, leader)
  }

  @Test(
    "and is rolled back to its initial state does not vote for a candidate that lacks a write",
    arguments: [false, true])
  func forgottenWrite(isRecorded: Bool) throws {
    let (group, leader) = try setBack(isRecorded: isRecorded)
    group.loses = { if case .append = $0.content { true } else { false } }
    group.tick(3)
    group.crash(leader)
    group.tick(60)
    #expect(group.leader == nil)
  }

  @Test(
    "and is rolled back to its initial state loses its vote for a while", arguments: [false, true])
  func forgottenEntries(isRecorded: Bool) throws {
    let (group, leader) = try setBack(isRecorded: isRecorded)
    group.loses = { _ in false }
    group.tick(5)
    #expect(group.leader?.id == leader.id)
    #expect(leader.replica?.cluster.member(group.machines[2].id)?.isLearner == true)
  }
}
