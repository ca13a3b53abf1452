import KeelsonPrimitives
import Testing

@testable import KeelsonReplicaCore

@Suite("A leader gives a peer URL to one member only")
struct PeerURLTests {
  @Test(
    "whether the first command that requests it is applied, or still in flight",
    arguments: [false, true], [false, true])
  func once(isApplied: Bool, isAdded: Bool) throws {
    let group = try ReplicaGroup(3)
    try group.settle()
    let leader = try #require(group.leader)
    let urls = ["http://x:2380"]
    let newcomer = ClusterMember(
      id: MemberID(9), name: "", peerURLs: ["http://y:2380"] + urls, clientURLs: [], isLearner: true
    )
    group.loses = { _ in !isApplied }
    group.propose(.memberPeerURLs(group.machines[0].id, urls), at: leader)
    let second = group.propose(
      isAdded ? .membership(.add(newcomer)) : .memberPeerURLs(group.machines[1].id, urls),
      at: leader)
    let same = group.propose(.memberPeerURLs(group.machines[0].id, urls), at: leader)
    group.loses = { _ in false }
    group.tick(5)
    #expect(throws: ProposalError.peerURLExists) { try leader.responses[second]?.get() }
    _ = try #require(leader.responses[same]).get()
    #expect(leader.replica?.cluster.members.count { $0.peerURLs.contains(urls[0]) } == 1)
  }

  @Test("also if both commands come in one batch")
  func together() throws {
    let group = try ReplicaGroup(3)
    try group.settle()
    let leader = try #require(group.leader)
    let proposals = group.machines.prefix(2).map { machine in
      let command = Command.memberPeerURLs(machine.id, ["http://x:2380"])
      let id = RequestID(rawValue: 1_000 + machine.id.rawValue)
      return Proposal(id: id, command: command, payload: command.encoded())
    }
    group.step(leader, .requests(proposals.map(ReplicaRequest.propose), group.now))
    group.tick(2)
    _ = try #require(leader.responses[proposals[0].id]).get()
    #expect(throws: ProposalError.peerURLExists) { try leader.responses[proposals[1].id]?.get() }
  }
}
