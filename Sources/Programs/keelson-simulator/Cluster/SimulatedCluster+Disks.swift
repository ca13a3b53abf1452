import KeelsonClientHistory
import KeelsonEnvironment
import KeelsonPrimitives
import KeelsonRaft
import KeelsonReplicaCore
import KeelsonSimulation
import KeelsonStorage

/// A fault that restores a member's disk from an older image. Only a leader that has tracked the member's
/// acknowledgements can reveal the loss, so other faults are suspended from shortly before until it is detected.
struct Rollback {
  var member: MemberID
  var since: MonotonicTime
  /// The leader's applied index at the rollback; nil while the cluster is still settling beforehand.
  var restoredAt: LogIndex?
}

/// Faults in which a member keeps its name but gets a new or an older disk.
extension SimulatedCluster {
  // MARK: New disks

  /// Replaces a machine's disk. It restarts with its original flags, as an initial or a joining member. Other members
  /// may be unavailable meanwhile.
  func replaceDisk(of victim: SimulatedMember) -> Bool {
    guard canLose(victim) else { return false }
    mark(.newDisk)
    giveNewDisk(to: victim, downMilliseconds: below(2) == 0 ? below(20) : below(600))
    guard below(2) == 0 else { return true }
    for other in members where other.id != victim.id && other.isUp && below(3) > 0 {
      switch below(3) {
      case 0: crash(other, losingPower: below(2) == 0, downMilliseconds: 100 + below(1_500))
      case 1: other.busyUntil = now + .milliseconds(100 + below(1_500))
      default: isolate(other)
      }
    }
    mark(.newDiskAmongFew)
    return true
  }

  /// Cuts the power of all machines, and destroys one disk. The machines restart at different times.
  func cutPower(andDiskOf victim: SimulatedMember) -> Bool {
    guard canLose(victim) else { return false }
    mark(.powerCut)
    for member in members where member.id != victim.id {
      crash(member, losingPower: true, downMilliseconds: below(2_000))
    }
    giveNewDisk(to: victim, downMilliseconds: below(2_000))
    return true
  }

  /// Replaces the disks of the largest minority of voters, initial members first.
  ///
  /// They may be a majority of the initial members, and would then bootstrap a second cluster. Other faults are
  /// therefore suspended until a member with data has reached them.
  func replaceDisksOfMinority() -> Bool {
    guard let voters = leader?.replica?.cluster.raftConfiguration.voters else { return false }
    guard voters.count >= 5 else {
      // Grow the cluster, so that a later attempt can replace the disks of most initial members.
      membership.voters = max(membership.voters, initialState.members.count == 3 ? 7 : 5)
      return false
    }
    let victims = voters.prefix((voters.count - 1) / 2).map(member)
    guard victims.allSatisfy(canLose) else { return false }
    mark(.newDisksOfMinority)
    stopFaults()
    for victim in victims { giveNewDisk(to: victim, downMilliseconds: below(100)) }
    unwarnedFounders = victims.filter { !$0.joins }.map(\.id)
    return true
  }

  private func giveNewDisk(to victim: SimulatedMember, downMilliseconds: Int) {
    let known = victim.replica?.cluster ?? initialState
    crash(victim, losingPower: true, downMilliseconds: downMilliseconds)
    // A member that started its cluster alone must join, or it would bootstrap a second one.
    let hadPeers = initialState.members.count > 1 && scenario.origin != .forced
    let isInitialMember = hadPeers && initialState.member(victim.id) != nil
    victim.replaceDisk(isInitialMember ? initialState : known, joins: !isInitialMember)
    victim.health = .recovering
    membership.weakened.append((victim.id, now))
  }

  // MARK: Older disks

  func beginRollback() -> Bool {
    let victims = members.filter {
      $0.isUp && $0.hasOlderImage && $0.id != leader?.id && canLose($0)
    }
    if victims.isEmpty { return false }
    rollback = Rollback(member: victims[below(victims.count)].id, since: now)
    stopFaults()
    return true
  }

  private func stopFaults() {
    network.heal()
    network.weather = .calm
    overtaking.stage = .none
    for member in members {
      member.busyUntil = min(member.busyUntil, now + .milliseconds(1))
      member.slowUntil = now
      member.fullUntil = now
      member.disk.setCapacity(.max)
      if member.isUp { member.disk.inject(nil) }
    }
  }

  /// Rolls the disk back once all members are up and caught up, and then waits for the member to progress or detect the
  /// rollback.
  func advanceRollback() {
    guard let rollback, let leader, let replica = leader.replica else { return }
    let victim = member(rollback.member)
    if let mark = rollback.restoredAt {
      if let own = victim.replica, own.appliedIndex > mark {
        // The member has applied new entries without detecting a loss, so the rollback is finished.
        victim.health = .sound
        self.rollback = nil
      } else if rollback.since + .seconds(5) < now {
        fail(.progress, "\(victim.id) neither detects its disk's rollback nor makes progress")
      }
      return
    }
    // Wait for the messages in flight to arrive.
    guard rollback.since + .seconds(1) < now else { return }
    guard canLose(victim), victim.hasOlderImage, leader.id != victim.id, isCaughtUp(replica) else {
      if rollback.since + .seconds(3) < now { self.rollback = nil }
      return
    }
    crash(victim, losingPower: true, downMilliseconds: below(300))
    guard victim.setBack() else {
      self.rollback = nil
      return
    }
    mark(.oldImage)
    self.rollback?.restoredAt = replica.appliedIndex
    self.rollback?.since = now
  }

  private func isCaughtUp(_ replica: Replica) -> Bool {
    replica.cluster.members.allSatisfy {
      guard let other = member($0.id).replica else { return false }
      return other.appliedIndex.rawValue + 10 >= replica.appliedIndex.rawValue
    }
  }

  /// Handles a member that has detected the loss of acknowledged state: it reinitializes and rejoins.
  func notice(_ member: SimulatedMember, _ reason: String) {
    guard member.health == .setBack else {
      return fail(.operation, "\(member.id) has lost acknowledged state: \(reason)")
    }
    mark(.noticedOldImage)
    self.rollback = nil
    membership.weakened.append((member.id, now))
    do {
      try member.directory.noteReinitialization(leader?.replica?.cluster ?? initialState)
    } catch {
      return fail(.operation, "\(member.id) cannot record its reinitialization: \(error)")
    }
    crash(member, losingPower: false, downMilliseconds: below(300))
  }
}
