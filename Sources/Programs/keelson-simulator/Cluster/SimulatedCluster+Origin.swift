import KeelsonClientHistory
import KeelsonEngine
import KeelsonEnvironment
import KeelsonMVCC
import KeelsonPrimitives
import KeelsonReplicaCore
import KeelsonSimulation
import KeelsonStorage

/// Restored and forced clusters. The checkers' history starts at their revision bump.
extension SimulatedCluster {
  /// The writes of the earlier cluster, to keys that no client uses.
  private static let earlierWrites = (0..<20).map {
    StoreCommand.put(PutOperation(key: Bytes("earlier/\($0)".utf8), value: Bytes("e\($0)".utf8)))
  }

  /// Creates an initial member's data directory, as `keelsonctl snapshot restore` does.
  func restore(_ member: SimulatedMember) {
    mark(.restored)
    let revision = Revision(1 + Int64(Self.earlierWrites.count))
    // The simulated wall clocks are in 1970, so the bump does not depend on them.
    machines = StateMachines(after: Revision(revision.rawValue + Replica.fallbackJump))
    do {
      let lock = try member.directory.lock()
      defer { lock.release() }
      try member.directory.create(.init(cluster: Self.id, member: member.id)) { engine in
        let store = try Store(engine: engine)
        for (offset, write) in Self.earlierWrites.enumerated() {
          let index = LogIndex(UInt64(offset + 1))
          _ = try store.apply(write, at: index).get()
          _ = store.finishBatch(appliedIndex: index, with: EngineBatch())
        }
        try store.writeToEngine()

        var batch = EngineBatch()
        batch.put(
          .meta, key: StoreLayout.appliedKey, value: StoreLayout.encodeApplied(.zero, revision))
        ClusterTable.forkTimeline(into: &batch)
        let begin = DataDirectory.put(beginning: initialState, at: revision, into: &batch)
        try engine.apply(batch)
        return begin
      }
    } catch {
      fail(.operation, "\(member.id) cannot be restored: \(error)")
    }
  }

  /// Runs the initial members, loses all but one during writes, and forces that one into a new cluster.
  func forceNewCluster() {
    mark(.forced)
    isHealing = true
    defer { isHealing = false }
    run(until: now + .milliseconds(20 * settings.electionMilliseconds))
    for write in Self.earlierWrites {
      guard let leader else { continue }
      nextRequest += 1
      let request = propose(.store(write), RequestID(rawValue: nextRequest))
      step(leader, .requests([request], leader.time(now)))
      run(until: now + .microseconds(below(3_000)))
    }

    let survivor = members[below(members.count)]
    for member in members {
      member.close(losingPower: true, entropy)
      member.images = (nil, nil)
      if member !== survivor { member.health = .retired }
    }
    // The survivor may lack committed entries, so the checkers start over.
    (queue, transfers) = (EventQueue(), SnapshotTransfers())
    (elections, committed) = (ElectionSafety(), CommittedEntries())
    (logs, machines) = (LogMatching(), StateMachines())

    survivor.forcesNewCluster = true
    start(survivor)
    survivor.forcesNewCluster = false
    guard let replica = survivor.replica, replica.servesReadsLocally else {
      return fail(.progress, "\(survivor.id) does not serve after it was forced")
    }
    machines = StateMachines(after: replica.store.currentRevision)
  }
}
