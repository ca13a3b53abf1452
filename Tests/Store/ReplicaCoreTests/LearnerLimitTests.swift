import KeelsonPrimitives
import Testing

@testable import KeelsonReplicaCore

@Suite("A leader enforces the learner limit")
struct LearnerLimitTests {
  @Test("whatever the member that received the request has checked")
  func limit() throws {
    let group = try ReplicaGroup(3)
    group.configure = { $0.learnersMax = 1 }
    for machine in group.machines {
      group.crash(machine)
      try group.start(machine)
    }
    try group.settle()
    let leader = try #require(group.leader)
    let requests = (8...9 as ClosedRange<UInt64>).map { id in
      let learner = ClusterMember(
        id: MemberID(id), name: "", peerURLs: ["m\(id)"], clientURLs: [], isLearner: true)
      return group.propose(.membership(.add(learner)), at: leader)
    }
    _ = try #require(leader.responses[requests[0]]).get()
    #expect(throws: ProposalError.tooManyLearners) { try leader.responses[requests[1]]?.get() }
    #expect(leader.replica?.cluster.members.count == 4)
  }
}
