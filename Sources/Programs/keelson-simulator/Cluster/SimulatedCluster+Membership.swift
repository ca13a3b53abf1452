import KeelsonClientHistory
import KeelsonEngine
import KeelsonEnvironment
import KeelsonPrimitives
import KeelsonRaft
import KeelsonReplicaCore
import KeelsonSimulation
import KeelsonStorage
import KeelsonWriteAheadLog

/// The simulated operator's desired membership and its view of the machines.
struct Membership {
  var voters: Int
  /// The desired number of learners that are never promoted.
  var learners: Int
  /// The learners that are never promoted.
  var staying: [MemberID] = []
  /// The machines that have lost data, and have not been replaced or repaired.
  var weakened: [(id: MemberID, since: MonotonicTime)] = []
  /// The member that was last taken down for a long time.
  var absent: MemberID?
  /// A member that restarts at a new address when the cluster has recorded it.
  var move: (id: MemberID, address: String)?
  /// The members that have been admitted to vote at some time. A real one then publishes its name.
  var started: Set<MemberID> = []
  /// When the last membership change was requested.
  var requestedAt = MonotonicTime(nanoseconds: 0)

  init(voters: Int, learners: Int) {
    self.voters = voters
    self.learners = learners
  }
}

/// The simulated operator, which replaces lost machines and adds or removes one member at a time, and the faults that
/// destroy data. No data is destroyed until all machines are repaired, so a quorum always has every acknowledged write.
extension SimulatedCluster {
  private static let maxMachines = 14

  func operate() {
    unwarnedFounders.removeAll {
      guard let replica = member($0).replica else { return false }
      return replica.awaited?.isEmpty ?? true
    }
    for member in members where member.replica?.isRecovering == false {
      membership.started.insert(member.id)
    }
    if rollback != nil { return advanceRollback() }
    if startSecondVoter() { return }
    let newest = members.filter { $0.replica?.role == .leader }
      .max { $0.replica?.term ?? .zero < $1.replica?.term ?? .zero }
    // The next election may need the member at the address that the last leader has recorded.
    if newest == nil, isHealing, let (id, address) = membership.move,
      members.contains(where: { $0.replica?.cluster.member(id)?.peerURLs == [address] })
    {
      return finishMove(of: id, to: address)
    }

    guard let leader = newest, leader.busyUntil <= now, let replica = leader.replica,
      replica.acceptsMembershipChange
    else { return }
    let cluster = replica.cluster
    for known in cluster.members where Int(known.id.rawValue) == members.count + 1 {
      addMachine(known.id, cluster, joins: true)
    }
    retireRemoved(cluster)
    membership.weakened = membership.weakened.filter { isWeak($0.id, since: $0.since, in: cluster) }
    if let (id, address) = membership.move, unwarnedFounders.isEmpty {
      return advanceMove(of: id, to: address, leader)
    }
    if let change = nextChange(replica) { return sendRequest(leader, change) }
    // Transfer leadership so that the absent member returns to a leader that it does not know.
    if let absent = membership.absent, !member(absent).isUp, member(absent).isUsable,
      let newest = cluster.raftConfiguration.voters.last, newest != leader.id, member(newest).isUp
    {
      step(leader, .transferLeadership(to: newest))
    }
  }

  /// Starts the machine of a member that was added directly as a voter, now or in a later call. Returns false if there
  /// is no such member. Until it runs, the first voter has no quorum.
  private func startSecondVoter() -> Bool {
    let id = MemberID(UInt64(members.count + 1))
    let first = members.lazy.compactMap(\.replica).first {
      $0.cluster.member(id)?.isLearner == false
    }
    guard let first else { return false }
    if first.role == .leader, below(8) != 0 { return true }
    if first.role != .leader { mark(.lateSecondVoter) }
    addMachine(id, first.cluster, joins: true)
    return true
  }

  private func retireRemoved(_ cluster: ClusterState) {
    for member in members where member.isUsable && cluster.member(member.id) == nil {
      guard let time = member.retiresAt else {
        mark(.memberRemoved)
        member.retiresAt = now + .milliseconds(below(3_000))
        continue
      }
      guard time <= now else { continue }
      if member.isUp { member.close(losingPower: false, entropy) }
      member.health = .retired
    }
  }

  private func isWeak(_ id: MemberID, since: MonotonicTime, in cluster: ClusterState) -> Bool {
    let member = member(id)
    let known = cluster.member(id)
    switch member.health {
    case .rotten:
      // Restart the member eventually, because log corruption is only detected at startup.
      if since + .seconds(2) < now { crash(member, losingPower: false, downMilliseconds: 1) }
      return true
    case .damagedEngine, .setBack: return true
    case .recovering:
      let hasVote = known?.isLearner == false && known?.recoveringInstance == nil
      guard member.replica?.isRecovering == false, known?.instance == member.instance,
        hasVote || membership.staying.contains(id)
      else { return true }
      if hasVote { mark(.regainedVote) }
      member.health = .sound
      return false
    case .lost: return known != nil
    case .sound, .retired: return false
    }
  }

  private func nextChange(_ replica: Replica) -> MembershipChange? {
    let cluster = replica.cluster
    if let lost = cluster.members.first(where: { member($0.id).health == .lost }) {
      return .remove(lost.id)
    }
    let staying = cluster.members.filter { membership.staying.contains($0.id) }
    let voting = cluster.members.filter { !membership.staying.contains($0.id) }
    if let learner = voting.first(where: { $0.isLearner && !$0.isAutoPromoted }) {
      // Do not promote a learner that has not caught up: with two voters, the cluster could never elect a leader again.
      guard let own = member(learner.id).replica, !own.isRecovering, own.appliedIndex > .zero,
        own.appliedIndex.rawValue + 20 + scenario.entriesInFlight >= replica.appliedIndex.rawValue
      else { return nil }
      mark(.memberPromoted)
      return .promote(learner.id)
    }
    // Recovering members that will regain their vote count as voters.
    let id = MemberID(UInt64(members.count + 1))
    if voting.count < membership.voters {
      // Add the second member directly as a voter, as etcd's guide does.
      if voting.count == 1, below(3) != 0 { return .add(Self.description(id, isLearner: false)) }
      mark(.memberAdded)
      // Half of the learners are promoted automatically.
      return .add(Self.description(id, isLearner: true, isAutoPromoted: id.rawValue % 2 == 0))
    }
    if staying.count < membership.learners {
      mark(.learnerStayed)
      if !membership.staying.contains(id) { membership.staying.append(id) }
      return .add(Self.description(id, isLearner: true))
    }
    if !membership.weakened.isEmpty { return nil }
    if voting.count > membership.voters {
      let leader = replica.leader
      return .remove(below(3) == 0 ? leader : voting[below(voting.count)].id)
    }
    return staying.count > membership.learners ? .remove(staying[below(staying.count)].id) : nil
  }

  private func sendRequest(_ leader: SimulatedMember, _ change: MembershipChange) {
    // A server refuses to remove a voter unless a quorum of the others has started.
    if case .remove(let id) = change, let voters = leader.replica?.cluster.raftConfiguration.voters,
      voters.contains(id)
    {
      let rest = voters.filter { $0 != id }
      guard rest.count(where: membership.started.contains) > rest.count / 2 else { return }
    }

    membership.requestedAt = now
    nextRequest += 1
    let request = propose(.membership(change), RequestID(rawValue: nextRequest))
    step(leader, .requests([request], leader.time(now)))
  }

  /// Removes a member, which the operator then replaces.
  func replaceMember() -> Bool {
    guard let leader, let cluster = leader.replica?.cluster, isHealthy(cluster),
      cluster.members.count > 1, leader.replica?.acceptsMembershipChange == true,
      members.count < Self.maxMachines
    else { return false }
    let any = cluster.members[below(cluster.members.count)].id
    sendRequest(leader, .remove(below(3) == 0 ? leader.id : any))
    return true
  }

  /// Takes a member down for a long time, and changes the cluster size meanwhile.
  func beginAbsence(of victim: SimulatedMember) -> Bool {
    guard victim.isUp, membership.voters >= 3, members.allSatisfy({ $0.isUp || !$0.isUsable })
    else { return false }
    let downTime = below(6) == 0 ? 20_000 : 500 + below(3_000)
    crash(victim, losingPower: below(2) == 0, downMilliseconds: downTime)
    membership.absent = victim.id
    if members.count < Self.maxMachines {
      membership.voters = min(7, membership.voters + 1 + below(2))
    }
    return true
  }

  func beginMove(of victim: SimulatedMember) -> Bool {
    guard membership.move == nil else { return false }
    nextRequest += 1
    membership.move = (victim.id, "m\(victim.id).\(nextRequest)")
    return true
  }

  private func advanceMove(of id: MemberID, to address: String, _ leader: SimulatedMember) {
    guard let listed = leader.replica?.cluster.member(id) else {
      membership.move = nil
      return
    }
    guard listed.peerURLs == [address] else {
      nextRequest += 1
      let request = propose(.memberPeerURLs(id, [address]), RequestID(rawValue: nextRequest))
      return step(leader, .requests([request], leader.time(now)))
    }
    finishMove(of: id, to: address)
  }

  private func finishMove(of id: MemberID, to address: String) {
    membership.move = nil
    crash(member(id), losingPower: false, downMilliseconds: 1 + below(300))
    member(id).address = address
  }

  /// Called when a follower has appended a membership change. Sometimes mutes the leader for a few election timeouts,
  /// so that the followers do not learn that the change is committed.
  func muteLeader(of replica: Replica) {
    guard !areFaultsSuspended, replica.role != .leader, replica.leader != .none, below(3) == 0
    else { return }
    mark(.unheardChange)
    silence(member(replica.leader))
    let timeouts = 1 + below(5)
    queue.plan(.heal, at: now + .milliseconds(settings.electionMilliseconds * timeouts))
  }

  /// Returns whether all members are healthy, and no membership change is pending.
  private func isHealthy(_ cluster: ClusterState) -> Bool {
    membership.weakened.isEmpty && membership.requestedAt + .seconds(3) < now
      && cluster.members.allSatisfy {
        Int($0.id.rawValue) <= members.count
          && (!$0.isLearner || membership.staying.contains($0.id)) && member($0.id).health == .sound
      }
      && members.allSatisfy {
        !$0.isUsable || $0.replica?.hasUnappliedMembership == false && !$0.hasDroppedChangeOnDisk
      }
  }

  // MARK: Damage

  /// Returns whether a machine can safely lose data: all members are healthy, the cluster has recorded each member's
  /// data directory ID, and the others have a quorum without it.
  func canLose(_ victim: SimulatedMember) -> Bool {
    guard let cluster = leader?.replica?.cluster, isHealthy(cluster),
      cluster.member(victim.id) != nil, members.count < Self.maxMachines
    else { return false }
    return cluster.members.allSatisfy {
      $0.isParticipating && $0.instance == member($0.id).instance
    }
      && (try? JoinStateMachine().repair(victim.id, saved: cluster)) != nil
  }

  /// Damages a machine's storage, if the cluster can tolerate that.
  func damage(_ victim: SimulatedMember, _ fault: FaultPlan.Fault) -> Bool {
    guard canLose(victim) else { return false }
    switch fault {
    case .rot:
      guard victim.rot(entropy) else { return false }
      victim.health = .rotten
      if below(2) == 0 { crash(victim, losingPower: below(2) == 0, downMilliseconds: below(300)) }
    case .unreadableSector:
      guard victim.loseSector(entropy) else { return false }
      mark(.unreadableSector)
      victim.health = .rotten
      crash(victim, losingPower: below(2) == 0, downMilliseconds: below(300))
    case .engineDamage:
      victim.health = .damagedEngine
      crash(victim, losingPower: true, downMilliseconds: below(300))
      victim.damageEngine()
    default:
      mark(.wipedMember)
      victim.health = .lost
      crash(victim, losingPower: true, downMilliseconds: 0)
    }
    membership.weakened.append((victim.id, now))
    return true
  }

  /// Handles a member whose log or engine is damaged, and that its peers cannot repair.
  func refused(_ member: SimulatedMember, _ reason: String) {
    switch member.health {
    case .rotten, .damagedEngine: member.health = .lost
    default: fail(.operation, "\(member.id) does not start: \(reason)")
    }
  }
}
