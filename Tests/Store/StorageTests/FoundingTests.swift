import KeelsonEngine
import KeelsonEnvironment
import KeelsonMVCC
import KeelsonPrimitives
import KeelsonRaft
import KeelsonReplicaCore
import KeelsonSimulation
import KeelsonStorage
import Testing

@Suite("Restored data at its first start")
struct FoundingTests {
  /// Returns a machine with what a restore without member flags writes.
  private func restored(separateLog: String? = nil) throws -> Machine {
    let machine = Machine(separateLog: separateLog)
    let member = ClusterMember(
      id: MemberID(9), name: "default", peerURLs: ["http://localhost"], clientURLs: [],
      isLearner: false)
    let alone = ClusterState(cluster: ClusterID(rawValue: 8), members: [member], level: .newest)
    try machine.directory.lock().release()
    try machine.directory.create(.init(cluster: alone.cluster, member: member.id)) { engine in
      var batch = EngineBatch()
      batch.put(
        .meta, key: StoreLayout.appliedKey, value: StoreLayout.encodeApplied(.zero, Revision(40)))
      let begin = DataDirectory.put(beginning: alone, at: Revision(40), into: &batch)
      try engine.apply(batch)
      return begin
    }
    return machine
  }

  private func found(_ machine: Machine, digest: String = "ab cd") throws {
    _ = try machine.directory.found(as: Machine.member, digest: { _ in digest }) { content in
      #expect(content == "ab cd")
      return Machine.cluster
    }
  }

  @Test("gets its members, wherever the power fails", arguments: [nil, "/log"])
  func interrupted(separateLog: String?) throws {
    for number in 1... {
      let machine = try restored(separateLog: separateLog)
      machine.disk.inject(.kill(beforeWriteOrSync: number))
      try? found(machine)
      let wasKilled = machine.disk.wasKilled
      machine.crash(seed: UInt64(number))

      let restore = try #require(machine.directory.unstartedRestore(), "write \(number)")
      if restore.isIncomplete || restore.list != Machine.cluster { try found(machine) }
      try machine.open()
      #expect(try machine.directory.identity()?.member == Machine.member)
      #expect(machine.replica?.awaited == [MemberID(2), MemberID(3)], "write \(number)")
      #expect(machine.replica?.store.currentRevision == Revision(40))
      if !wasKilled { return #expect(number > 5) }
    }
  }

  @Test("can get other members, with the same digest, until it has agreed to a cluster")
  func untilStarted() throws {
    let machine = try restored()
    try found(machine)
    let record = machine.disk.content(of: machine.directory.memberPath + "/restored")
    #expect(record == Bytes("keelson-restore 1 ab cd\n".utf8))
    try machine.open()
    machine.end()
    #expect(machine.directory.unstartedRestore()?.isFromFlags == true)
    try found(machine, digest: "after a compaction")

    try machine.open()
    machine.follow()
    machine.end()
    #expect(machine.directory.unstartedRestore() == nil)
  }
}
