import ClientHistory
import Environment
import MVCC
import Primitives
import Raft
import ReplicaCore
import Simulation

/// How everything ends well, and what must hold then.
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

  /// Progress within a bound; then the clients rest, and all that they saw is looked at.
  func finish() {
    let before = report.operations - report.refusals
    run(until: now + .seconds(3))
    for _ in 0..<24 where violation == nil && lack() != nil { run(until: now + .milliseconds(500)) }
    if let lack = lack(excusingSlowEngines: true) {
      return fail(.progress, "\(lack): \(recoveryStatus)")
    }
    if report.operations - report.refusals < before + 50 {
      return fail(.progress, "clients get no answers")
    }
    isQuiet = true
    run(until: now + .seconds(3))
    // A lease may end at this very moment, and a slow engine may have much left.
    for _ in 0..<500 where violation == nil && !isLevel { run(until: now + .milliseconds(20)) }
    if violation == nil { checkEnd() }
  }

  /// What is not as it should be when everything has been healed for a while.
  /// - Parameter excusingSlowEngines: whether a member may be behind that takes entries only as fast as its engine does.
  ///   Clients may write faster than that. It has to catch up when they rest.
  private func lack(excusingSlowEngines: Bool = false) -> String? {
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
      let isSlow = other.hasWaitingEntries && other.configuration.unappliedLogBytes == 0
      if isSlow, excusingSlowEngines { continue }
      if other.appliedIndex.rawValue + 50 < replica.appliedIndex.rawValue {
        return "\(known.id) is at \(other.appliedIndex) of \(replica.appliedIndex)"
      }
    }
    return nil
  }

  /// What each machine that was not given up is, for a person who looks for the reason.
  private var recoveryStatus: String {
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
  private var isLevel: Bool {
    guard let replica = leader?.replica else { return false }
    return replica.cluster.members.allSatisfy {
      member($0.id).replica?.appliedIndex == replica.appliedIndex
    }
  }

  /// Has a member write down what is deleted, so that watches hear of everything.
  private func writeDeletions(_ member: SimulatedMember) {
    guard let store = member.replica?.store else { return }
    while store.writeTombstones() {}
    step(member, .deletionsWritten)
  }

  private func checkEnd() {
    guard let replica = leader?.replica else { return fail(.progress, "nobody leads in the end") }
    for member in members where member.isUp { writeDeletions(member) }
    for known in replica.cluster.members {
      let other = member(known.id)
      compareHistory(other)
      guard let its = other.replica, its.appliedIndex == replica.appliedIndex else {
        fail(.progress, "\(known.id) does not come to where \(replica.appliedIndex) is applied")
        continue
      }
      check(logs.look(at: its, known.id))
      check(machines.compareState(of: known.id, its))
      check(machines.compareBytes(of: known.id, its.store))
    }
    let history = machines.history
    check(durability.look(at: replica.store, history))
    let surroundings = LinearizabilityChecker.BackgroundWrites(history: history)
    check(LinearizabilityChecker.check(operations, in: surroundings).first)
    for place in watchers.indices {
      for _ in 0..<8 { pull(place) }
      check(watchers[place].checker.take(progressAt: history.last, in: history))
    }
  }
}
