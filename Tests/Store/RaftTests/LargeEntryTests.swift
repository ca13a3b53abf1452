import KeelsonPrimitives
import KeelsonRaft
import Testing

@Suite("An entry that exceeds the size of a message")
struct LargeEntryTests {
  @Test(
    "is not read or sent again while a slow follower is probed",
    arguments: [0, RaftLimits.raftWindowBytes])
  func probes(windowBytes: Int) {
    let ids = [MemberID(1), MemberID(2)]
    let cluster = ScenarioCluster()
    cluster.configure(RaftSettings(windowBytes: windowBytes))
    for id in ids { cluster.add(id, Configuration(voters: ids)) }
    let (leader, follower) = (cluster.members[0], cluster.members[1])
    leader.step(.campaign)
    cluster.settle()

    let payload = Bytes(repeating: 1, count: RaftLimits.raftAppendBytes + 1)
    leader.step(.unreachable(follower.id))
    leader.step(.propose([ProposedEntry(payload: payload)]))
    for _ in 0..<8 {
      leader.step(.tick)
      // Heartbeats have their own connection, and overtake the appends.
      while cluster.deliver({ $0.content.word != "append" }) {}
    }
    cluster.settle()

    let copies = cluster.trace.filter { $0.contains(": 2@1") }
    #expect(copies.count == 1)
    #expect(leader.loadCount <= 1)
    #expect(follower.state.commands.map(\.count) == [payload.count])
  }
}
