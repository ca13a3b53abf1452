import KeelsonEngine
import KeelsonEnvironment
import KeelsonMVCC
import KeelsonPrimitives
import KeelsonRaft
import Testing

@testable import KeelsonReplicaCore

@Suite("Timelines and time marks in a cluster")
struct TimelineTests {
  private static let put = Command.store(.put(PutOperation(key: [1], value: [2])))

  private static func time(_ seconds: Int64) -> WallTime {
    WallTime(nanoseconds: (1_800_000_000 + seconds) * 1_000_000_000)
  }

  @Test("are the same on all members, and survive the loss of power and a new leader")
  func replicated() throws {
    let group = try ReplicaGroup(3)
    group.wallTime = Self.time(0)
    try group.settle()
    let timeline = try #require(group.leader?.replica?.history.timeline)
    for second in 1...3 as ClosedRange<Int64> {
      group.wallTime = Self.time(10 * second)
      group.propose(Self.put, at: try #require(group.leader))
      group.tick()
      if second == 2 { _ = try group.machines[0].replica?.store.flush() }
      for machine in group.machines { group.crash(machine) }
      for machine in group.machines { try group.start(machine) }
      try group.settle()
    }
    for machine in group.machines {
      let replica = try #require(machine.replica)
      #expect(replica.history.timeline == timeline)
      let found = [5, 15, 25, 35].map {
        replica.history.revision(at: Self.time($0), current: replica.store.currentRevision)
      }
      #expect(found == [1, 2, 3, 4].map { Revision($0) })
    }
  }

  @Test("date a lease in the journal by its proposal, also on a member that replays it later")
  func journal() throws {
    let group = try ReplicaGroup(3)
    group.configure = { $0.keepsJournal = true }
    func restart(at seconds: Int64) throws {
      for machine in group.machines { group.crash(machine) }
      group.wallTime = Self.time(seconds)
      for machine in group.machines { try group.start(machine) }
      try group.settle()
    }
    try restart(at: 0)
    let before = try #require(group.leader?.replica?.appliedIndex)
    group.wallTime = Self.time(10)
    group.propose(.store(.grantLease(LeaseID(1), seconds: 600)), at: try #require(group.leader))
    try restart(at: 20)
    for machine in group.machines {
      let entry = machine.replica?.history.journal(after: before, limit: 1)?.first
      let time = try #require(entry?.time)
      #expect(Self.time(10) <= time && time < Self.time(11))
    }
  }

  @Test("do not make a revision old that a member has just applied", arguments: [-7_200, 7_200])
  func wrongClock(skew: Int64) throws {
    let group = try ReplicaGroup(3)
    // A leader that is behind, or a reader that is ahead.
    group.wallTime = Self.time(min(0, skew))
    try group.settle()
    group.propose(Self.put, at: try #require(group.leader))
    for (seconds, expected) in [(3_599, 1), (2, 2)] as [(Int64, Int64)] {
      group.sleep(seconds: seconds)
      for machine in group.machines {
        let found = machine.replica?.history.revision(
          olderThan: .seconds(3_600), wallTime: Self.time(max(0, skew)), now: group.now,
          current: Revision(2))
        #expect(found == Revision(expected))
      }
    }
  }

  @Test("cost one entry in 100 ms of writes, and none while the store is idle")
  func cost() throws {
    let group = try ReplicaGroup(3)
    group.wallTime = Self.time(0)
    try group.settle()
    let leader = try #require(group.leader)
    let before = try #require(leader.replica?.appliedIndex)
    for second in 1...20 as ClosedRange<Int64> {
      group.wallTime = Self.time(second)
      group.tick()
    }
    #expect(leader.replica?.appliedIndex == before)
    for _ in 0..<5 { group.propose(Self.put, at: leader) }
    #expect(leader.replica?.appliedIndex.rawValue == before.rawValue + 6)
  }

  @Test("after a restore, no read is served before the revision has jumped")
  func fork() throws {
    let group = try ReplicaGroup(3)
    for machine in group.machines {
      group.crash(machine)
      var batch = EngineBatch()
      ClusterTable.forkTimeline(into: &batch)
      try machine.engine.apply(batch)
      try machine.engine.flush()
      try group.start(machine)
    }
    // Without a clock the leader cannot choose the revision yet.
    try group.settle()
    let reads = group.machines.map { group.request(at: $0, ReplicaRequest.read) }
    group.tick()
    #expect(group.machines.allSatisfy { $0.responses.isEmpty })
    group.wallTime = Self.time(0)
    group.tick(2)
    let jump = Revision(1_800_000_000_000_000)
    for (machine, read) in zip(group.machines, reads) {
      #expect(throws: Never.self) { try #require(machine.responses[read]).get() }
      #expect(machine.replica?.store.currentRevision == jump)
      #expect(machine.replica?.store.compactedRevision == jump)
    }
    // The jump is replayed, and does not happen a second time.
    group.wallTime = Self.time(60)
    for machine in group.machines { group.crash(machine) }
    for machine in group.machines { try group.start(machine) }
    try group.settle()
    #expect(group.machines.allSatisfy { $0.replica?.store.currentRevision == jump })
  }

  @Test("a forced new cluster forks although its log still has the start of the old timeline")
  func forced() throws {
    let group = try ReplicaGroup(3)
    group.wallTime = Self.time(0)
    try group.settle()
    let machine = group.machines[0]
    let old = try #require(machine.replica?.history.timeline)
    let last = try #require(machine.replica?.appliedIndex)
    for machine in group.machines { group.crash(machine) }
    try ClusterTable.reduce(
      machine.engine, to: machine.id, instance: machine.instance, lastIndex: last)
    group.wallTime = Self.time(1)
    try group.start(machine)
    let replica = try #require(machine.replica)
    #expect(replica.servesReadsLocally)
    #expect(replica.history.timeline != nil && replica.history.timeline != old)
    #expect(replica.store.currentRevision == Revision(1_800_000_001_000_000))
  }
}
