import KeelsonPrimitives
import KeelsonRaft
import Testing

@testable import KeelsonReplicaCore

@Suite("A damaged member")
struct RepairTests {
  private func cluster(_ voters: UInt64, learners: [UInt64] = []) -> ClusterState {
    let members = (1...voters).map { ($0, false) } + learners.map { ($0, true) }
    return ClusterState(
      cluster: ClusterID(rawValue: 7),
      members: members.map { id, isLearner in
        ClusterMember(
          id: MemberID(id), name: "", peerURLs: [], clientURLs: [], isLearner: isLearner)
      })
  }

  private func queriesPeers(_ member: UInt64, in cluster: ClusterState?) -> Bool {
    (try? JoinStateMachine().repair(MemberID(member), saved: cluster)) != nil
  }

  @Test("recovers from the others only if they have a majority without it")
  func remedies() {
    #expect(queriesPeers(1, in: cluster(3)) && queriesPeers(5, in: cluster(5)))
    #expect(queriesPeers(2, in: cluster(1, learners: [2])))
    #expect(!queriesPeers(1, in: cluster(1)) && !queriesPeers(1, in: cluster(2)))
    #expect(!queriesPeers(1, in: nil) && !queriesPeers(9, in: cluster(3)))
    for (voters, advice) in [(1, .noCopy), (2, .noMajority)] as [(UInt64, JoinAdvice)] {
      #expect(throws: advice) { try JoinStateMachine().repair(MemberID(1), saved: cluster(voters)) }
    }
  }

  @Test("loses its vote temporarily, and its former role is recorded")
  func demotion() throws {
    var state = cluster(3, learners: [4])
    let (one, other) = (MemberInstance(rawValue: 5), MemberInstance(rawValue: 6))
    #expect(state.change(.demote(MemberID(2), one)) == nil)
    #expect(state.change(.demote(MemberID(4), one)) == nil)
    #expect(state.voters == [MemberID(1), MemberID(3)])
    #expect(state.member(MemberID(2))?.isAutoPromoted == true)
    #expect(state.member(MemberID(4))?.isAutoPromoted == false)
    // The member is damaged again before it has regained its vote.
    #expect(state.change(.demote(MemberID(2), other)) == nil)
    #expect(state.member(MemberID(2))?.recoveringInstance == other)
    #expect(try ClusterState.decode(state.encoded()) == state)
    #expect(state.change(.promote(MemberID(2))) == nil)
    #expect(state.voters.count == 3 && state.member(MemberID(2))?.recoveringInstance == nil)
    #expect(try ClusterState.decode(state.encoded()) == state)
  }

  @Test("is like a learner added for automatic promotion: that is recorded until it is promoted")
  func addedToVote() throws {
    var state = cluster(1)
    for (number, isLearner) in [(2, true), (3, false)] {
      let member = ClusterMember(
        id: MemberID(UInt64(number)), name: "", peerURLs: [], clientURLs: [], isLearner: isLearner,
        isAutoPromoted: true)
      #expect(state.change(.add(member)) == nil)
    }
    #expect(try ClusterState.decode(state.encoded()) == state)
    #expect(state.members.map(\.isAutoPromoted) == [false, true, false])
    #expect(state.change(.promote(MemberID(2))) == nil)
    #expect(state.members.allSatisfy { !$0.isAutoPromoted && !$0.isLearner })
  }

  @Test("is recorded when it is removed, and does not come back")
  func removed() throws {
    var state = cluster(3)
    #expect(state.change(.remove(MemberID(2))) == nil)
    #expect(state.removed == [MemberID(2)])
    let again = ClusterMember(
      id: MemberID(2), name: "", peerURLs: [], clientURLs: [], isLearner: true)
    #expect(state.change(.add(again)) == .invalidMembership)
    #expect(try ClusterState.decode(state.encoded()) == state)
    // Of very many removed members, only the latest are kept.
    let others = (10..<10 + UInt64(ReplicaLimits.removedMembers)).map { MemberID($0) }
    state.noteRemoved(others)
    #expect(state.removed == others)
  }

  @Test("keeps its vote if it is the only voter")
  func alone() {
    var state = cluster(1, learners: [2])
    let life = MemberInstance(rawValue: 5)
    #expect(state.change(.demote(MemberID(1), life)) == .invalidMembership)
    #expect(state.change(.demote(MemberID(3), life)) == .memberNotFound)
  }
}
