import KeelsonEnvironment
import KeelsonPrimitives
import KeelsonRaft
import Testing

@testable import KeelsonReplicaCore

/// What the exploration leaves out: timing, and peers that cannot be trusted.
@Suite("A member that proposes a cluster")
struct JoinStateMachineTests {
  private func founder(of count: UInt64 = 3, _ change: (inout JoinSettings) -> Void = { _ in })
    throws -> JoinStateMachine
  {
    var settings = JoinSettings()
    (settings.peerURLs, settings.initialMembers) = (["m1"], (1...count).map { ["m\($0)"] })
    change(&settings)
    var machine = JoinStateMachine(settings)
    _ = try machine.open(
      .init(cluster: ClusterID(rawValue: 7), member: MemberID(1)),
      in: .proposing(to: (2...count).map { MemberID($0) }), holding: .nothing)
    return machine
  }

  /// Returns the number of offers that Raft gets.
  private func offer(_ machine: inout JoinStateMachine, from members: UInt64..., at seconds: Int)
    -> Int
  {
    let offers = members.map {
      Message(
        from: MemberID($0), to: MemberID(1), term: Term(1), content: .bootstrap(isNormal: false))
    }
    let actions = machine.step(
      .messages(offers, at: MonotonicTime(nanoseconds: 0) + .seconds(seconds)))
    return if case .deliver(let messages)? = actions.first { messages.count } else { 0 }
  }

  @Test("waits for members with data even if all initial members are present")
  func delay() throws {
    var machine = try founder { $0.delay = .seconds(2) }
    #expect(offer(&machine, from: 2, 3, at: 0) == 0)
    #expect(offer(&machine, from: 2, at: 1) == 0)
    #expect(offer(&machine, from: 3, at: 2) == 2)
  }

  @Test("waits for missing members from the moment at which there is a majority")
  func majority() throws {
    var machine = try founder(of: 5)
    #expect(offer(&machine, from: 2, at: 0) == 0)
    #expect(offer(&machine, from: 3, at: 60) == 0)
    #expect(offer(&machine, from: 3, at: 64) == 0)
    #expect(machine.awaited == [MemberID(4), MemberID(5)])
    #expect(offer(&machine, from: 3, at: 65) == 2)
  }

  @Test("waits for an initial member of another cluster until that belongs to this one")
  func mismatch() throws {
    var machine = try founder()
    let refusal = JoinStateMachine.Event.refused(by: MemberID(3), .otherCluster)
    #expect(machine.step(refusal).first == .report(.blocked(by: MemberID(3))))
    #expect(machine.step(refusal).isEmpty)
    #expect(offer(&machine, from: 2, at: 0) == 0)
    #expect(offer(&machine, from: 2, at: 99) == 0)
    #expect(offer(&machine, from: 3, at: 100) == 2)
  }

  @Test("exits as removed even if no peer shows its member list")
  func removed() throws {
    var machine = try founder()
    _ = machine.step(.refused(by: MemberID(2), .removed))
    #expect(machine.step(.memberLists([])) == [.exit(removedBy: MemberID(2))])
  }

  @Test("follows no caller once a cluster has given it an identity")
  func formerCluster() throws {
    var machine = JoinStateMachine()
    let contact = ClusterMember(
      id: MemberID(4), name: "", peerURLs: ["new"], clientURLs: [], isLearner: false)
    _ = try machine.open(
      .init(cluster: ClusterID(rawValue: 8), member: MemberID(5)), in: .waiting, holding: .nothing,
      contacts: [contact])
    let caller = PeerIntroduction(member: MemberID(2), peerURLs: ["former"])
    #expect(machine.step(.handshake(caller, isMisaddressed: true)) == [.fetchMemberLists(["new"])])
  }

  @Test(
    "asks a bounded number of callers for their lists, and none if clients have the same CA",
    arguments: [false, true])
  func callers(sharesCA: Bool) throws {
    var machine = try founder { $0.sharesCAWithClients = sharesCA }
    var asked: [String] = []
    for number in 0..<200 {
      let caller = PeerIntroduction(member: MemberID(9), peerURLs: ["u\(number)"])
      for case .fetchMemberLists(let urls) in machine.step(.handshake(caller, isMisaddressed: true))
      {
        asked = urls
      }
      _ = machine.step(.memberLists([]))
    }
    #expect(asked.count == 2 + (sharesCA ? 0 : ReplicaLimits.introducedPeers))
    #expect(asked.last == (sharesCA ? "m3" : "u199"))
  }
}
