import KeelsonEnvironment
import KeelsonEtcdTakeover
import KeelsonPrimitives
import KeelsonReplicaCore
import KeelsonSimulation
import KeelsonStorage
import KeelsonTestSupport
import Testing

struct TakeoverTests {
  private static let ids = (1...3).map { MemberID($0) }
  private static let etcd = SimulatedTakeover.list(ClusterID(77), of: ids, haveRun: [])

  private func machine(_ id: UInt64, without dead: [String] = []) -> TakeoverMachine {
    var machine = TakeoverMachine(
      member: MemberID(id), list: Self.etcd,
      position: EtcdPosition(term: Term(2), index: LogIndex(id), revision: .zero))
    machine.declaredDead = dead
    return machine
  }

  private func wait(of machine: TakeoverMachine) -> String {
    guard case .wait(let wait) = machine.next() else { return "no wait" }
    return wait.description
  }

  @Test("no order of starts, kills and power losses loses a write", arguments: [1, 2, 3, 5])
  func simulation(voters: Int) {
    for seed in TestSettings.seeds(100, long: 1_000) {
      #expect(throws: Never.self, "\(TestSettings.replay(seed: seed, filter: "TakeoverTests"))") {
        try SimulatedTakeover(voters: voters, seed: seed).run()
      }
    }
  }

  @Test("the simulation finds each planted bug", arguments: TakeoverMachine.Bug.allCases)
  func plantedBug(bug: TakeoverMachine.Bug) {
    #expect(throws: Violation.self) {
      for seed in 1...5_000 as ClosedRange<UInt64> {
        try SimulatedTakeover(voters: 3, seed: seed, bug: bug).run()
      }
    }
  }

  @Test(
    "after a crash at any write, etcd has its data or refuses, and the takeover finishes",
    arguments: [DiskFault.Kind.kill, .powerLoss], [false, true])
  func everyStep(kind: DiskFault.Kind, hasSeparateLog: Bool) throws {
    let list = SimulatedTakeover.list(ClusterID(77), of: [MemberID(1)], haveRun: [])
    for call in 1... {
      let machine = SimulatedMachine(id: MemberID(1), hasSeparateLog: hasSeparateLog)
      func takeOver() throws {
        try machine.startKeelson(list, without: [], bug: nil)
        for _ in 0..<3 { try machine.step { _ in [7] } }
      }
      let fault = DiskFault(call: call, duration: .permanent, kind: kind, counting: .writesAndSyncs)
      guard try machine.run(with: fault, seed: UInt64(call), takeOver) else {
        #expect(call > 30)
        break
      }

      try machine.startEtcd()
      try takeOver()
      #expect(machine.content == .init(cluster: ClusterID(77), writes: [7]), "call \(call)")
    }
  }

  @Test("a member that has lost its version file does not take over etcd's old files again")
  func lostVersion() throws {
    let machine = SimulatedMachine(id: MemberID(1), hasSeparateLog: false)
    let list = SimulatedTakeover.list(ClusterID(77), of: [MemberID(1)], haveRun: [])
    var states = [try DataDirectoryState(at: "/other", files: machine.disk)]
    try machine.startKeelson(list, without: [], bug: nil)
    for _ in 0..<3 {
      try machine.step { _ in [7] }
      states.append(try DataDirectoryState(at: "/data", files: machine.disk))
    }
    #expect(states == [.empty, .etcd, .takeoverBegun, .keelson])

    try machine.disk.remove("/data/member/version")
    #expect(try machine.directory.recover() == .keelson)
  }

  @Test("members that disagree wait without a fence, and say why")
  func disagreements() {
    var otherCluster = machine(2).report
    otherCluster.list.cluster = ClusterID(78)
    var otherVoters = machine(2).report
    otherVoters.list = SimulatedTakeover.list(
      ClusterID(77), of: Self.ids + [MemberID(4)], haveRun: [])
    var blocked = machine(2)
    blocked.obstacle = "a change of members"
    let oldCluster = SimulatedTakeover.list(ClusterID(77), of: Self.ids, haveRun: Set(Self.ids))
    let proposal = SimulatedTakeover.list(ClusterID(78), of: Self.ids, haveRun: [])
    let soleCluster = SimulatedTakeover.list(
      ClusterID(78), of: [MemberID(2)], haveRun: [MemberID(2)])

    let cases: [(TakeoverMachine.Peer, String)] = [
      (.etcd, "still runs etcd"),
      (.unreachable(reason: "refused"), "--takeover-without=m2"),
      (.takingOver(otherCluster), "another cluster"),
      (.takingOver(machine(3).report), "another member"),
      (.takingOver(otherVoters), "knows other voters"),
      (.takingOver(blocked.report), "a change of members"),
      (.takingOver(machine(2, without: ["m3"]).report), "another --takeover-without"),
      (.keelson(oldCluster), "To complete a restore"),
      (.keelson(proposal), "without this cluster's data"),
      (.keelson(soleCluster), "without this cluster's data"),
    ]
    for (peer, words) in cases {
      var first = machine(1)
      first.peers = [MemberID(2): peer, MemberID(3): .takingOver(machine(3).report)]
      #expect(wait(of: first).hasPrefix("waiting for m2 (http://m2:2380), which "))
      #expect(wait(of: first).contains(words))
    }
  }

  @Test("a wait that ends by itself does not send the operator to other members")
  func briefWait() {
    var first = machine(1)
    first.isFenced = true
    first.peers = [
      MemberID(2): .takingOver(machine(2).report), MemberID(3): .takingOver(machine(3).report),
    ]
    #expect(wait(of: first).hasPrefix("taking over, and waiting for m2"))
  }

  @Test("only a known minority can be declared dead")
  func declarations() {
    #expect(wait(of: machine(1, without: ["m4"])).hasPrefix("cannot take over"))
    #expect(wait(of: machine(1, without: ["m2", "m3"])).contains("no majority"))
    #expect(machine(1, without: ["m1"]).next() == .wait(.leftOut))
  }

  @Test("a forced member continues alone, under a new ID, but not beside a majority")
  func forced() throws {
    var first = machine(1)
    first.forces = true
    first.peers = [MemberID(2): .etcd, MemberID(3): .etcd]
    #expect(wait(of: first).contains("--force-new-cluster is refused"))

    first.peers[MemberID(3)] = .unreachable(reason: "refused")
    guard case .prepare(let plan) = first.next() else { throw Violation(description: "no plan") }
    #expect(plan.cluster.members.map(\.id) == [MemberID(1)])
    #expect(plan.id.cluster != Self.etcd.cluster)
  }
}
