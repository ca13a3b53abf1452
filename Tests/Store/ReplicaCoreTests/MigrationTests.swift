import KeelsonEnvironment
import KeelsonMVCC
import KeelsonPrimitives
import KeelsonRaft
import Testing

@testable import KeelsonReplicaCore

@Suite("The migration of a store below the oldest served level")
struct MigrationTests {
  private static let levels: [FeatureLevel] = [.first, .instances, .timelines, .batches]
  private static let put = Command.store(.put(PutOperation(key: [1], value: [2])))

  private func group(_ count: Int, at level: FeatureLevel) throws -> ReplicaGroup {
    let group = try ReplicaGroup(count, level: level)
    group.wallTime = WallTime(nanoseconds: 1_800_000_000 * 1_000_000_000)
    return group
  }

  private func expectMigrated(_ group: ReplicaGroup) throws {
    let leader = try #require(group.leader)
    let write = group.propose(Self.put, at: leader)
    group.tick(2)
    _ = try #require(leader.responses[write]).get()
    for machine in group.machines {
      let replica = try #require(machine.replica)
      #expect(replica.cluster.level == .oldestServed)
      #expect(replica.cluster == leader.replica?.cluster)
      #expect(replica.history.timeline != nil)
      #expect(replica.store.currentRevision == Revision(2))
    }
  }

  @Test("raises every member, and makes no revision", arguments: levels, [1, 3])
  func raises(level: FeatureLevel, count: Int) throws {
    let group = try group(count, at: level)
    try group.settle()
    try expectMigrated(group)
  }

  @Test("comes before every read and write")
  func servesNothingBefore() throws {
    let group = try group(3, at: .batches)
    group.loses = { message in
      guard case .append(let request) = message.content else { return false }
      return request.entries.contains { $0.kind == .command }
    }
    try group.settle()
    let leader = try #require(group.leader)
    #expect(leader.replica?.isServing == true)

    let write = group.propose(Self.put, at: leader)
    let read = group.request(at: leader) { .read($0) }
    group.tick()
    #expect(throws: ProposalError.noLeader) { try leader.responses[write]?.get() }
    #expect(leader.responses[read] == nil)

    group.loses = { _ in false }
    group.tick(15)
    _ = try #require(leader.responses[read]).get()
    try expectMigrated(group)
  }

  @Test("is completed after a loss of power at any message", arguments: levels)
  func interrupted(level: FeatureLevel) throws {
    for delivered in 0...200 {
      let group = try group(3, at: level)
      var left = delivered
      group.loses = { message in
        guard case .append = message.content else { return false }
        left -= 1
        return left < 0
      }
      try group.settle()
      let wasComplete = left >= 0

      for machine in group.machines { group.crash(machine) }
      group.loses = { _ in false }
      for machine in group.machines { try group.start(machine) }
      try group.settle()
      try expectMigrated(group)
      if wasComplete { return }
    }
    Issue.record("the migration takes more than 200 appends")
  }
}
