import KeelsonEnvironment
import KeelsonMVCC
import KeelsonPrimitives
import KeelsonRaft
import KeelsonSimulation
import Synchronization
import Testing

@testable import KeelsonReplicaCore

/// A renewal is acknowledged only if it survives a crash or a leader change.
@Suite("A renewed lease")
struct LeaseRenewalTests {
  private let lease = LeaseID(99)

  /// Grants the lease, and returns the leader.
  private func begin(_ group: ReplicaGroup, seconds: Int64) throws -> ReplicaGroup.Machine {
    try group.settle()
    let leader = try #require(group.leader)
    group.propose(.store(.grantLease(lease, seconds: seconds)), at: leader)
    return leader
  }

  private func renewal(_ id: RequestID, at machine: ReplicaGroup.Machine) -> Int64? {
    guard case .success(.leaseRenewed(let seconds)) = machine.responses[id] else { return nil }
    return seconds
  }

  /// Crashes the leader, and returns the lease's remaining TTL under the next leader, which may be the same member.
  private func secondsAfterCrash(_ group: ReplicaGroup, of leader: ReplicaGroup.Machine) throws
    -> Int64?
  {
    group.crash(leader)
    if group.machines.count == 1 { try group.start(leader) }
    try group.settle()
    let next = try #require(group.leader)
    let id = group.request(at: next) { .leaseTimeToLive($0, lease) }
    guard case .success(.leaseTimeToLive(_, let seconds)) = next.responses[id] else { return nil }
    return seconds
  }

  @Test(
    "keeps its TTL if a checkpoint of it was on its way into the log",
    arguments: [1, 3])
  func remainderUnderWay(members: Int) throws {
    let group = try ReplicaGroup(members)
    let leader = try begin(group, seconds: 400)
    group.sleep(seconds: 301)
    // An event loop renews while the replica waits for its disk.
    let leases = try #require(leader.replica?.leases)
    let atOnce = Mutex<SharedLessor.Renewal?>(nil)
    leader.disk.beforeNextCall { [lease, now = group.now] in
      atOnce.withLock { $0 = leases.renewDirectly(lease, now: now) }
    }
    group.loses = { if case .append = $0.content { true } else { false } }
    group.step(leader, .timer(group.now))
    #expect(atOnce.withLock { $0 } == .needsReplica)
    // A majority confirms the leader before it has the checkpoint.
    let id = group.request(at: leader) { .renewLease($0, lease) }
    group.loses = { _ in false }
    group.tick(5)
    #expect(renewal(id, at: leader) == 400)
    #expect(try #require(try secondsAfterCrash(group, of: leader)) > 350)
  }

  /// Renews the lease several times at once, while no follower receives the leader's entries.
  private func renewUnheard(_ group: ReplicaGroup, at leader: ReplicaGroup.Machine) -> [RequestID] {
    group.sleep(seconds: 301)
    group.step(leader, .timer(group.now))
    group.deliver()
    #expect(leader.replica?.store.lease(lease)?.remainingSeconds ?? 0 > 0)
    group.loses = { if case .append = $0.content { true } else { false } }
    let ids = (0..<2).map { _ in group.request(at: leader) { .renewLease($0, lease) } }
    #expect(ids.allSatisfy { leader.responses[$0] == nil })
    return ids
  }

  @Test("gets no new checkpoint while the removal of the last one is in flight")
  func checkpointBehindRemoval() throws {
    let group = try ReplicaGroup(3)
    let leader = try begin(group, seconds: 1_000)
    let ids = renewUnheard(group, at: leader)
    group.sleep(seconds: 301)
    group.step(leader, .timer(group.now))
    group.loses = { _ in false }
    group.tick(5)
    #expect(ids.map { renewal($0, at: leader) } == [1_000, 1_000])
    #expect(try #require(try secondsAfterCrash(group, of: leader)) > 950)
  }

  @Test("gets no checkpoint from a graceful stop that its renewal does not know of")
  func stopBehindRemoval() throws {
    let group = try ReplicaGroup(3)
    let leader = try begin(group, seconds: 1_000)
    let ids = renewUnheard(group, at: leader)
    group.step(leader, .prepareStop(group.now))
    group.loses = { _ in false }
    group.tick(5)
    #expect(ids.map { renewal($0, at: leader) } == [1_000, 1_000])
    #expect(try #require(try secondsAfterCrash(group, of: leader)) > 950)
  }

  @Test(
    "is not shortened by the checkpoint that a graceful stop has just written", arguments: [1, 3])
  func renewalAfterStop(members: Int) throws {
    let group = try ReplicaGroup(members)
    let leader = try begin(group, seconds: 200)
    group.sleep(seconds: 150)
    group.step(leader, .prepareStop(group.now))
    let id = group.request(at: leader) { .renewLease($0, lease) }
    #expect(renewal(id, at: leader) == 200)
    #expect(try #require(try secondsAfterCrash(group, of: leader)) > 150)
  }

  @Test("does not inherit the checkpoint of an earlier lease with the same ID")
  func sameName() throws {
    let group = try ReplicaGroup(3)
    let leader = try begin(group, seconds: 1_000)
    group.sleep(seconds: 301)
    let commands: [Command] = [
      .store(.revokeLease(lease)), .store(.grantLease(lease, seconds: 1_000)),
    ]
    let requests = commands.map {
      ReplicaRequest.propose(
        Proposal(id: RequestID(rawValue: 1 << 40), command: $0, payload: $0.encoded()))
    }
    group.step(leader, .requests(requests, group.now))
    group.step(leader, .timer(group.now))
    group.deliver()
    #expect(try #require(try secondsAfterCrash(group, of: leader)) > 950)
  }
}
