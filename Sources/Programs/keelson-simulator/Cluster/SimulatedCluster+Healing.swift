import KeelsonClientHistory
import KeelsonEnvironment
import KeelsonMVCC
import KeelsonPrimitives
import KeelsonRaft
import KeelsonReplicaCore
import KeelsonSimulation

/// The liveness phase: heals all faults, and runs the final checks.
extension SimulatedCluster {
  func heal() {
    isHealing = true
    if rollback?.restoredAt == nil { rollback = nil }
    network.heal()
    network.weather = .calm
    for member in members {
      member.busyUntil = now
      member.slowUntil = now
      member.fullUntil = now
      member.disk.setCapacity(.max)
      if member.isUp { member.disk.inject(nil) }
      if !member.isUp { start(member) }
    }
  }

  /// Requires progress within a bound, then stops the clients and checks their history.
  func finish() {
    let before = report.operations - report.refusals
    run(until: now + .seconds(3))
    var hasResponses: Bool { report.operations - report.refusals >= before + 50 }
    let deadline = now + .seconds(scenario.hasDistantMembers ? 22 : 12)
    while now < deadline, violation == nil, recoveryProblem() != nil || !hasResponses {
      run(until: now + .milliseconds(500))
    }
    if let recoveryProblem = recoveryProblem(excusingSlowEngines: true) {
      return fail(.progress, "\(recoveryProblem): \(recoveryStatus)")
    }
    if !hasResponses {
      return fail(.progress, "clients get no responses")
    }
    isQuiet = true
    run(until: now + .seconds(3))
    // Lease checkpoints can keep a distant member behind until the last lease has expired, and a slow
    // engine may have a long backlog.
    let end = now + .seconds(Self.longestLeaseSeconds + 10)
    while now < end, violation == nil, !isCaughtUp { run(until: now + .milliseconds(20)) }
    if violation == nil { checkEnd() }
  }

  /// Describes why the cluster has not recovered yet; nil if it has.
  /// - Parameter excusingSlowEngines: whether a member may lag because its engine throttles it. Clients can outpace
  ///   such a member, so it only has to catch up once they stop.
  private func recoveryProblem(excusingSlowEngines: Bool = false) -> String? {
    guard let leader, let replica = leader.replica else { return "there is no leader" }
    if let (id, _) = membership.weakened.first { return "\(id) has not been repaired or replaced" }
    if let (id, _) = membership.move { return "\(id) has not moved" }
    if rollback != nil { return "a disk that went back in time has not been noticed" }
    let wanted = membership.voters + membership.learners
    if replica.cluster.members.count != wanted {
      return "there are \(replica.cluster.members.count) members of \(wanted)"
    }
    for known in replica.cluster.members {
      if known.isLearner, !membership.staying.contains(known.id) {
        return "\(known.id) has no vote"
      }
      guard Int(known.id.rawValue) <= members.count, let other = member(known.id).replica else {
        return "\(known.id) does not run"
      }
      // Between two flushes of its engine, nothing waits for a moment.
      let isThrottled = member(known.id).throttledAt.map { now < $0 + .seconds(1) } ?? false
      if isThrottled, excusingSlowEngines { continue }
      if other.appliedIndex.rawValue + 50 + scenario.entriesInFlight < replica.appliedIndex.rawValue
      {
        return "\(known.id) is at \(other.appliedIndex) of \(replica.appliedIndex)"
      }
    }
    return nil
  }

  /// The state of each machine that is not lost, for diagnosing a failure.
  var recoveryStatus: String {
    members.filter { $0.health != .lost }.map { member in
      guard let replica = member.replica else { return "\(member.id) is down, \(member.health)" }
      let voters = replica.cluster.raftConfiguration.voters.map(\.description)
      let routes = member.peers?.routes.flatMap(\.peerURLs) ?? []
      return
        "\(member.id) at \(member.address) is a \(replica.role)\(replica.isRecovering ? " without proof" : "") in term "
        + "\(replica.term), has applied \(replica.appliedIndex) and committed \(replica.commitIndex) of "
        + "\(replica.logTerms.lastIndex), and knows the voters \(voters.joined(separator: " "))"
        + " and the addresses \(routes.joined(separator: " "))"
    }.joined(separator: "; ")
  }

  /// Whether all members have applied the same entries.
  private var isCaughtUp: Bool {
    guard let replica = leader?.replica else { return false }
    return replica.cluster.members.allSatisfy {
      member($0.id).replica?.appliedIndex == replica.appliedIndex
    }
  }

  /// Makes a member write its pending tombstones, so that watches receive all events.
  private func writeDeletions(_ member: SimulatedMember) {
    guard let store = member.replica?.store else { return }
    while store.writeTombstones() {}
    step(member, .deletionsWritten)
  }

  private func checkEnd() {
    guard let replica = leader?.replica else {
      return fail(.progress, "there is no leader at the end")
    }
    for member in members where member.isUp { writeDeletions(member) }
    for known in replica.cluster.members {
      let other = member(known.id)
      compareHistory(other)
      guard let its = other.replica, its.appliedIndex == replica.appliedIndex else {
        fail(.progress, "\(known.id) does not reach the applied index \(replica.appliedIndex)")
        continue
      }
      check(logs.inspect(at: its, known.id))
      check(machines.compareState(of: known.id, its))
      check(machines.compareBytes(of: known.id, its.store))
    }
    let history = machines.history
    check(durability.inspect(at: replica.store, history))
    let surroundings = LinearizabilityChecker.BackgroundWrites(history: history)
    check(LinearizabilityChecker.check(operations, in: surroundings).first)
    for watcher in watchers.indices {
      for _ in 0..<8 { pull(watcher) }
      check(watchers[watcher].checker.take(progressAt: history.last, in: history))
    }
  }
}
