import KeelsonMVCC
import KeelsonPrimitives
import KeelsonRaft
import Testing

@testable import KeelsonReplicaCore

@Suite("A follower whose engine is far behind")
struct SlowEngineTests {
  /// Three members, one of which lags behind the others in applying entries.
  private struct Scene {
    let group: ReplicaGroup
    let leader: ReplicaGroup.Machine
    let slow: ReplicaGroup.Machine
    let other: ReplicaGroup.Machine

    init(
      seed: UInt64, puts: Int = 50, valueBytes: Int = 1_000, unappliedLogBytes: Int = .max
    ) throws {
      group = try ReplicaGroup(3, seed: seed)
      group.configure = {
        $0.unwrittenBytes = 10 * valueBytes
        $0.unappliedLogBytes = unappliedLogBytes
        $0.raft.windowBytes = valueBytes
      }
      for machine in group.machines {
        group.crash(machine)
        try group.start(machine)
      }
      try group.settle()
      leader = try #require(group.leader)
      let followers = group.machines.filter { [leader] in $0.id != leader.id }
      (slow, other) = (followers[0], followers[1])
      for _ in 0..<puts { try put(valueBytes) }
    }

    func put(_ valueBytes: Int = 1_000) throws {
      let put = PutOperation(key: [1], value: Bytes(repeating: 7, count: valueBytes))
      let request = group.propose(.store(.put(put)), at: leader)
      group.tick()
      guard case .success = leader.responses[request] else { throw ReplicaGroup.NoLeader() }
      try other.replica?.store.writeToEngine()
    }
  }

  @Test("still acknowledges entries, and applies them later")
  func acknowledges() throws {
    let scene = try Scene(seed: 1)
    let (slow, leader) = (try #require(scene.slow.replica), try #require(scene.leader.replica))
    #expect(slow.hasWaitingEntries && slow.store.unwrittenBytes < 20_000)
    #expect(!leader.followers.isEmpty)
    #expect(leader.followers.allSatisfy { $0.matchIndex == leader.logTerms.lastIndex })
    for _ in 0..<50 where slow.hasWaitingEntries {
      try slow.store.writeToEngine()
      scene.group.tick()
    }
    #expect(slow.appliedIndex == leader.appliedIndex)
  }

  @Test("accepts no more entries than may wait in its log, and gets the rest when it has caught up")
  func fullLog() throws {
    let scene = try Scene(seed: 1, puts: 200, unappliedLogBytes: 20_000)
    let (slow, leader) = (try #require(scene.slow.replica), try #require(scene.leader.replica))
    let waiting = slow.logTerms.lastIndex.rawValue - slow.appliedIndex.rawValue
    #expect((5..<100).contains(waiting))
    #expect(slow.leader == scene.leader.id)
    for _ in 0..<200 where slow.appliedIndex < leader.appliedIndex {
      try slow.store.writeToEngine()
      scene.group.tick()
    }
    #expect(slow.appliedIndex == leader.appliedIndex)
  }

  @Test("applies them one batch at a time, because other members wait for its responses meanwhile")
  func batches() throws {
    let scene = try Scene(seed: 1, puts: 24, valueBytes: 1_000_000)
    let slow = try #require(scene.slow.replica)
    #expect(slow.nextTimer == nil)
    try slow.store.writeToEngine()
    let first = slow.appliedIndex.rawValue
    scene.group.step(scene.slow, .tick(scene.group.now))
    #expect(slow.appliedIndex.rawValue == first)
    for batch in 1...2 as ClosedRange<UInt64> {
      #expect(slow.nextTimer.map { $0 <= scene.group.now } == true)
      scene.group.step(scene.slow, .timer(scene.group.now))
      #expect((1...4 * batch).contains(slow.appliedIndex.rawValue - first))
    }
    #expect(slow.hasWaitingEntries)
  }

  @Test("does not take over leadership from a member that can serve")
  func transfer() throws {
    let scene = try Scene(seed: 1)
    scene.group.step(scene.leader, .transferLeadership(to: scene.slow.id))
    scene.group.tick(30)
    #expect(scene.group.leader?.id == scene.leader.id)
    try scene.put()
  }

  @Test("takes over leadership if it catches up while the transfer is pending")
  func lateTransfer() throws {
    let scene = try Scene(seed: 1)
    scene.group.step(scene.leader, .transferLeadership(to: scene.slow.id))
    scene.group.deliver()
    for _ in 0..<8 {
      try scene.slow.replica?.store.writeToEngine()
      scene.group.tick()
    }
    #expect(scene.group.leader?.id == scene.slow.id)
  }

  @Test("transfers leadership to a member that can serve if it had to be elected", arguments: 1...5)
  func election(ofSlow seed: Int) throws {
    let scene = try Scene(seed: UInt64(seed))
    // Only the slow one has the last entry.
    scene.group.loses = { [id = scene.other.id] in $0.to == id }
    try scene.put()
    scene.group.crash(scene.leader)
    scene.group.loses = { _ in false }
    for _ in 0..<200 where scene.other.replica?.isServing != true { scene.group.tick() }
    #expect(scene.other.replica?.isServing == true)
  }

  @Test("accepts requests as soon as it can serve, if no other member has taken over meanwhile")
  func leader() throws {
    let scene = try Scene(seed: 1)
    scene.group.loses = { [id = scene.other.id] in $0.to == id }
    try scene.put()
    scene.group.crash(scene.leader)
    scene.group.loses = { message in
      if case .campaignNow = message.content { true } else { false }
    }
    scene.group.tick(60)
    let slow = try #require(scene.slow.replica)
    #expect(slow.role == .leader && !slow.isServing)
    try slow.store.writeToEngine()
    for _ in 0..<10 where !slow.isServing { scene.group.tick() }
    let request = scene.group.propose(
      .store(.put(PutOperation(key: [1], value: [1]))), at: scene.slow)
    #expect(throws: Never.self) { try scene.slow.responses[request]?.get() }
    #expect(scene.slow.responses[request] != nil)
  }

  @Test("writes to the engine itself when it starts alone, because memory would fill up")
  func alone() throws {
    let group = try ReplicaGroup(1)
    group.configure = { $0.unwrittenBytes = 1_000_000 }
    let machine = group.machines[0]
    for _ in 0..<20 {
      let put = PutOperation(key: [1], value: Bytes(repeating: 7, count: 1_000_000))
      group.propose(.store(.put(put)), at: machine)
    }
    let applied = try #require(machine.replica?.appliedIndex)
    group.crash(machine)
    try group.start(machine)
    let replica = try #require(machine.replica)
    #expect(replica.appliedIndex > applied && replica.servesReadsLocally)
    #expect(replica.store.unwrittenBytes < 6_000_000)
  }

  @Test("does not keep a stopping leader from transferring its leadership")
  func stoppingLeader() throws {
    let scene = try Scene(seed: 1)
    scene.group.step(scene.leader, .prepareStop(scene.group.now))
    scene.group.step(scene.leader, .transferLeadership(to: scene.slow.id))
    scene.group.tick(6)
    #expect(scene.group.leader?.id == scene.other.id)
  }

  @Test("fails reads when they time out")
  func reads() throws {
    let scene = try Scene(seed: 1)
    let read = scene.group.request(at: scene.slow) { .read($0) }
    scene.group.tick(590)
    #expect(scene.slow.responses[read] == nil)
    scene.group.tick(20)
    let response = try #require(scene.slow.responses[read])
    #expect(throws: ProposalError.timeout) { try response.get() }
  }

  @Test("lets other members campaign first, and campaigns if there are none", arguments: 1...10)
  func election(seed: Int) throws {
    let scene = try Scene(seed: UInt64(seed))
    scene.group.crash(scene.leader)
    for _ in 0..<100 where scene.group.leader == nil { scene.group.tick() }
    #expect(scene.group.leader?.id == scene.other.id)
    scene.group.crash(scene.other)
    try scene.group.start(scene.leader)
    for _ in 0..<200 where scene.group.leader == nil { scene.group.tick() }
    #expect(scene.group.leader != nil)
  }
}
