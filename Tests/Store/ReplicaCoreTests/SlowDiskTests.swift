import KeelsonMVCC
import KeelsonPrimitives
import KeelsonRaft
import KeelsonWriteAheadLog
import Testing

@testable import KeelsonReplicaCore

@Suite("Replicas with slow disks")
struct SlowDiskTests {
  private typealias Machine = ReplicaGroup.Machine

  /// Three members that forward writes, with the leader first.
  private struct Scene {
    let group: ReplicaGroup
    let leader: Machine
    let followers: [Machine]

    init(_ configure: @escaping (inout ReplicaConfiguration) -> Void = { _ in }) throws {
      group = try ReplicaGroup(3)
      group.configure = {
        $0.forwardTimeout = .seconds(7)
        configure(&$0)
      }
      for machine in group.machines {
        group.crash(machine)
        try group.start(machine)
      }
      try group.settle()
      let leader = try #require(group.leader)
      self.leader = leader
      followers = group.machines.filter { $0 !== leader }
    }

    /// Writes at the current leader, and returns whether that completed without any tick.
    @discardableResult
    func put(bytes: Int = 1) throws -> Bool {
      let leader = try #require(group.leader)
      let operation = PutOperation(key: [1], value: Bytes(repeating: 7, count: bytes))
      return succeeded(group.propose(.store(.put(operation)), at: leader), at: leader)
    }

    /// Returns whether a linearizable read completes without any tick.
    func reads(at machine: Machine) -> Bool {
      succeeded(group.request(at: machine) { .read($0) }, at: machine)
    }

    func succeeded(_ id: RequestID, at machine: Machine) -> Bool {
      if case .success = machine.responses[id] { true } else { false }
    }

    /// Writes once in each tick.
    func load(ticks: Int) throws {
      for _ in 0..<ticks {
        if group.leader != nil { try put() }
        group.tick()
      }
    }
  }

  @Test("write, read and renew leases without waiting for one disk", arguments: [true, false])
  func majoritySetsThePace(isLeaders: Bool) throws {
    let scene = try Scene()
    let slow = isLeaders ? scene.leader : scene.followers[0]
    slow.syncTicks = .max
    let lease = LeaseID(5)
    scene.group.propose(.store(.grantLease(lease, seconds: 10)), at: scene.leader)

    for _ in 0..<10 {
      #expect(try scene.put())
      #expect(scene.reads(at: slow))
      let renewal = scene.group.request(at: scene.leader) { .renewLease($0, lease) }
      #expect(scene.succeeded(renewal, at: scene.leader))
      scene.group.tick()
    }
    let replica = try #require(slow.replica)
    #expect(replica.appliedIndex.rawValue >= replica.stableIndex.rawValue + 11)
    #expect(scene.group.leader === scene.leader)
  }

  @Test("keep the engine behind the log, and start again after a crash")
  func engineStaysBehind() throws {
    let scene = try Scene()
    let slow = scene.followers[0]
    for _ in 0..<5 { try scene.put() }
    slow.syncTicks = .max
    for _ in 0..<5 { try scene.put() }
    let store = try #require(slow.replica).store
    scene.group.propose(.store(.compact(store.currentRevision)), at: scene.leader)

    while store.compactSlice() {}
    try store.purgeAll()
    #expect(try store.flush() <= #require(slow.replica).stableIndex)
    scene.group.crash(slow)
    slow.syncTicks = 0
    try scene.group.start(slow)
    let restarted = try #require(slow.replica).store
    #expect(try restarted.range(RangeOperation(KeyRange([1]))).records.count == 1)

    scene.group.tick(5)
    while restarted.compactSlice() {}
    #expect(try restarted.hashKV() == #require(scene.leader.replica).store.hashKV())
  }

  @Test("hand over from a leader whose disk hangs, which then serves as a follower")
  func handover() throws {
    let scene = try Scene()
    scene.leader.syncTicks = .max
    try scene.load(ticks: 15)
    #expect(scene.group.leader === scene.leader)
    try scene.load(ticks: 10)
    #expect(scene.group.leader !== scene.leader)
    #expect(scene.leader.handovers == 1)

    // Its acknowledgements wait, but the new leader still sends it each entry at once.
    for _ in 0..<300 {
      #expect(try scene.put())
      #expect(scene.reads(at: scene.leader))
    }
  }

  @Test("hand over from a stalled leader, to the member that is not stalled", arguments: 0...1)
  func stalled(sound: Int) throws {
    let scene = try Scene()
    for machine in scene.group.machines where machine !== scene.followers[sound] {
      machine.replica?.isDiskStalled = true
    }
    for _ in 0..<120 {
      try scene.load(ticks: 1)
      #expect(scene.group.leader !== scene.followers[1 - sound])
    }
    #expect(scene.group.leader === scene.followers[sound])
  }

  @Test("go on writing most of the time if all are stalled")
  func allStalled() throws {
    let scene = try Scene()
    for machine in scene.group.machines { machine.replica?.isDiskStalled = true }
    var written = 0
    for _ in 0..<200 {
      if try scene.put() { written += 1 }
      scene.group.tick()
    }
    #expect(written >= 150)
  }

  @Test(
    "serve while the leader reads its log for a lagging follower, even if it drops that part",
    arguments: [false, true])
  func followerRead(isDropped: Bool) throws {
    let scene = try Scene {
      $0.raft.windowBytes = 0
      $0.catchUpBytes = 0
      $0.catchUpEntries = 0
    }
    let (group, leader, lagging) = (scene.group, scene.leader, scene.followers[0])
    let replica = try #require(leader.replica)
    group.loses = { $0.to == lagging.id }
    for _ in 0..<20 { try scene.put(bytes: 10_000) }
    leader.heldReads = []
    group.loses = { _ in false }
    group.tick(2)
    let read = try #require(leader.heldReads.take()?.first)
    #expect(try scene.put())
    #expect(scene.reads(at: leader))

    if isDropped {
      // Later segments overwrite the files that the read is about.
      group.step(leader, .engineFlushed(through: replica.appliedIndex))
      for _ in 0..<20 { try scene.put(bytes: 10_000) }
    }
    group.step(leader, .logRead(read.run()))
    group.tick()
    #expect(leader.end == nil)
    #expect((lagging.replica?.appliedIndex == replica.appliedIndex) == !isDropped)
  }

  @Test("keep their leader if no majority has faster disks", arguments: [3, 12, 30, 47])
  func noFlapping(syncTicks: Int) throws {
    for fastFollowers in 0...1 {
      let scene = try Scene()
      for machine in [scene.leader] + scene.followers.dropFirst(fastFollowers) {
        machine.syncTicks = syncTicks
      }
      // The disks are out of step, so that an entry can miss the leader's write and make the others'.
      try scene.put()
      scene.leader.write?.ticks -= syncTicks / 2
      try scene.load(ticks: 300)
      #expect(scene.leader.handovers == 0)
      #expect(scene.group.leader === scene.leader)
    }
  }

  @Test("elect a leader with the votes of slow disks", arguments: [8, 25, 40], 1...2)
  func slowElection(syncTicks: Int, slowFollowers: Int) throws {
    let scene = try Scene()
    for machine in scene.followers.prefix(slowFollowers) { machine.syncTicks = syncTicks }
    scene.group.crash(scene.leader)
    scene.group.tick(6 * syncTicks + 40)
    #expect(scene.group.leader?.replica?.isServing == true)
  }

  @Test("lose their leader if a majority's disks hang, and acknowledge nothing", arguments: 0...1)
  func majorityHangs(healthy: Int) throws {
    let scene = try Scene()
    let machines = [scene.leader] + scene.followers
    for (position, machine) in machines.enumerated() where position != healthy {
      machine.syncTicks = .max
    }
    let put = Command.store(.put(PutOperation(key: [1], value: [2])))
    let id = scene.group.propose(put, at: scene.leader)
    scene.group.tick(120)
    #expect(machines.allSatisfy { $0.replica?.leader == MemberID.none })
    guard case .failure(.timeout) = scene.leader.responses[id] else {
      Issue.record("the write has not timed out")
      return
    }

    for machine in machines { machine.syncTicks = 0 }
    try scene.group.settle()
    #expect(try scene.put())
  }

  @Test("lose their leader if the only other voter's disk has hung until it takes no more entries")
  func lastVoterIsFull() throws {
    let scene = try Scene { $0.raft.unsyncedBytes = 50_000 }
    scene.followers[0].syncTicks = .max
    for _ in 0..<20 {
      #expect(try scene.put(bytes: 10_000))
      scene.group.tick()
    }
    scene.group.tick(100)
    #expect(try scene.put())

    scene.group.crash(scene.followers[1])
    let put = Command.store(.put(PutOperation(key: [1], value: [2])))
    let id = scene.group.propose(put, at: scene.leader)
    scene.group.tick(120)
    #expect(scene.leader.replica?.leader == MemberID.none)
    guard case .failure(.timeout) = scene.leader.responses[id] else {
      Issue.record("the write has not timed out")
      return
    }
  }

  @Test("do not lag once they are the only voter")
  func laggingSuccessor() throws {
    let scene = try Scene()
    let slow = scene.followers[0]
    let replica = try #require(slow.replica)
    _ = scene.group.propose(.membership(.remove(scene.followers[1].id)), at: scene.leader)
    scene.group.tick(5)
    try #require(replica.cluster.members.count == 2)

    slow.syncTicks = 15
    _ = scene.group.propose(.membership(.remove(scene.leader.id)), at: scene.leader)
    scene.group.tick(100)
    #expect(replica.role == .leader)
    #expect(!replica.isLagging)
  }

  @Test("report a follower that cannot keep up, without flapping, until it has caught up")
  func lag() throws {
    let scene = try Scene { $0.raft.inFlightBytes = 4_000 }
    let slow = scene.followers[0]
    let replica = try #require(slow.replica)
    slow.syncTicks = 8
    // With large entries, each heartbeat lets only one more pass.
    var reports: [Bool] = []
    for _ in 0..<40 {
      for _ in 0..<2 { try scene.put(bytes: 600_000) }
      scene.group.tick()
      if reports.last != replica.isLagging { reports.append(replica.isLagging) }
    }
    #expect(reports == [false, true])

    slow.syncTicks = 0
    scene.group.tick(5)
    #expect(!replica.isLagging)
  }

  @Test("take no more entries at the limit, and catch up afterwards")
  func bound() throws {
    let scene = try Scene {
      $0.raft.unsyncedBytes = 50_000
      $0.raft.inFlightBytes = 40_000
    }
    let slow = scene.followers[0]
    let replica = try #require(slow.replica)
    slow.syncTicks = .max
    try scene.load(ticks: 15)
    #expect(!replica.isLagging)

    for _ in 0..<40 {
      #expect(try scene.put(bytes: 10_000))
      scene.group.tick()
    }
    #expect(replica.isLagging)
    #expect(replica.lastDurableEntry.index == replica.log.durableIndex)
    let waiting = replica.node.unstableEntries.reduce(0) { $0 + $1.payload.count }
    #expect(waiting < 50_000 + RaftLimits.raftAppendBytes)
    #expect(try replica.lastIndex < #require(scene.leader.replica).lastIndex)

    slow.syncTicks = 0
    scene.group.tick(5)
    #expect(!replica.isLagging)
    #expect(replica.stableIndex == scene.leader.replica?.lastIndex)
  }

  @Test("apply a membership change only when its commit is durable")
  func membership() throws {
    let scene = try Scene()
    let slow = scene.followers[0]
    slow.syncTicks = .max
    let learner = ClusterMember(
      id: MemberID(9), name: "", peerURLs: ["m9"], clientURLs: [], isLearner: true)
    let id = scene.group.propose(.membership(.add(learner)), at: scene.leader)
    scene.group.tick(13)
    #expect(scene.succeeded(id, at: scene.leader))
    #expect(slow.replica?.cluster.members.count == 3)
    #expect(slow.replica?.isLagging == true)

    slow.syncTicks = 0
    scene.group.tick()
    #expect(slow.replica?.cluster.members.count == 4)
  }

  @Test("sync what is applied before they stop")
  func stop() throws {
    let scene = try Scene()
    let slow = scene.followers[0]
    slow.syncTicks = .max
    for _ in 0..<5 { try scene.put() }
    scene.group.step(slow, .stop)
    let replica = try #require(slow.replica)
    #expect(try replica.store.flush() == replica.appliedIndex)
  }
}
