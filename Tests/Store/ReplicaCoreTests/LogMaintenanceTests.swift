import KeelsonMVCC
import KeelsonPrimitives
import KeelsonRaft
import KeelsonWriteAheadLog
import Testing

@testable import KeelsonReplicaCore

@Suite("A replica's log maintenance")
struct LogMaintenanceTests {
  private static func put(_ group: ReplicaGroup, _ machine: ReplicaGroup.Machine, bytes: Int = 1) {
    let value = Bytes(repeating: 7, count: bytes)
    group.propose(.store(.put(PutOperation(key: [1], value: value))), at: machine)
  }

  @Test("writes the sync mark once a second, when writes end, and when it stops")
  func marks() throws {
    let group = try ReplicaGroup(1)
    try group.settle()
    group.tick(20)
    let machine = group.machines[0]
    let log = try #require(machine.replica).log
    #expect(!log.hasUnmarkedSync && machine.replica?.nextTimer == nil)
    var before = machine.marks
    // Three seconds of writes.
    for _ in 0..<30 {
      for _ in 0..<10 { Self.put(group, machine) }
      group.tick()
    }
    #expect((2...3).contains(machine.marks - before))
    group.tick(11)
    #expect(!log.hasUnmarkedSync && machine.replica?.nextTimer == nil)
    before = machine.marks
    group.tick(50)
    #expect(machine.marks == before)
    Self.put(group, machine)
    #expect(log.hasUnmarkedSync && machine.marks == before)
    group.step(machine, .stop)
    #expect(!log.hasUnmarkedSync && machine.marks == before + 1)
  }

  @Test("keeps large entries for lagging members only up to a number of bytes", arguments: [1, 3])
  func largeEntries(members: Int) throws {
    let group = try ReplicaGroup(members)
    group.configure = {
      $0.catchUpBytes = 0
      $0.catchUpEntriesBytesMax = 1 << 17
    }
    for machine in group.machines {
      group.crash(machine)
      try group.start(machine)
    }
    try group.settle()
    for _ in 0..<60 { Self.put(group, try #require(group.leader), bytes: 10_000) }
    group.tick()
    let machine = try #require(group.machines.first { members == 1 || $0 !== group.leader })
    let replica = try #require(machine.replica)
    group.step(machine, .engineFlushed(through: replica.appliedIndex))
    // The log is truncated in whole segments, which hold six of these entries.
    #expect(replica.appliedIndex.rawValue - replica.log.firstIndex.rawValue < 28)
  }

  @Test(
    "retains its log for a member that was sent a snapshot, up to a number of bytes",
    arguments: [1 << 20, 1 << 17])
  func heldBytes(most: Int) throws {
    #expect(try Self.isLogHeld(bytesMax: most) == (most == 1 << 20))
  }

  @Test(
    "retains it across a quorum check, but not for a member that has gone",
    arguments: [(silentTimeouts: 1, isHeld: true), (silentTimeouts: 3, isHeld: false)])
  func heldWhileSilent(silentTimeouts: Int, isHeld: Bool) throws {
    #expect(try Self.isLogHeld(bytesMax: 1 << 20, silentTimeouts: silentTimeouts) == isHeld)
  }

  @Test("retains it if the snapshot is newer than the entries that are kept for lagging followers")
  func heldForRecentSnapshot() throws {
    #expect(try Self.isLogHeld(bytesMax: 1 << 20, writes: 3, silentTimeouts: 1))
  }

  /// Returns whether a flush leaves the entries that follow a member's snapshot.
  /// - Parameter writes: how many entries follow the snapshot.
  /// - Parameter silentTimeouts: for how many election timeouts before the flush the member does not respond.
  private static func isLogHeld(bytesMax most: Int, writes: UInt64 = 60, silentTimeouts: Int = 0)
    throws -> Bool
  {
    let group = try ReplicaGroup(3)
    group.configure = {
      $0.catchUpEntries = 5
      $0.catchUpBytes = 0
      $0.bytesHeldForState = most
    }
    for machine in group.machines {
      group.crash(machine)
      try group.start(machine)
    }
    try group.settle()
    let leader = try #require(group.leader)
    let follower = try #require(group.machines.first { $0.id != leader.id })
    let replica = try #require(leader.replica)
    // The member's messages arrive, but it receives nothing.
    group.loses = { message in
      guard message.to == follower.id, case .append(let request) = message.content else {
        return false
      }
      return !request.entries.isEmpty
    }
    func write(_ count: UInt64) {
      for _ in 0..<count {
        Self.put(group, leader, bytes: 10_000)
        group.tick()
      }
    }

    write(10)
    let state = replica.appliedIndex
    group.step(leader, .snapshotSent(to: follower.id, last: state))
    write(writes)
    #expect(replica.appliedIndex.rawValue >= state.rawValue + writes)

    group.loses = { $0.to == follower.id }
    group.tick(silentTimeouts * RaftSettings().electionTicks)
    group.step(leader, .engineFlushed(through: replica.appliedIndex))
    return replica.log.firstIndex <= state.next
  }
}
