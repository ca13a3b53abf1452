import KeelsonClientHistory
import KeelsonEnvironment
import KeelsonPrimitives
import KeelsonRaft
import KeelsonReplicaCore
import KeelsonSimulation
import KeelsonWriteAheadLog

/// Disks with a latency of their own: a replica goes on with messages and clients while its log is written.
extension SimulatedCluster {
  /// Draws the duration of one write and its sync, which is occasionally long.
  func diskLatency(of member: SimulatedMember) -> Duration {
    if areFaultsSuspended { return .microseconds(50 + below(600)) }
    guard member.slowUntil > now || below(300) == 0 else {
      return .microseconds(50 + below(600)) + settings.syncDelay(of: member.id)
    }
    count(\.slowWrites)
    return .microseconds(below(150_000))
  }

  /// Starts the next write of a member's log, if one is needed.
  func beginLogWrite(at member: SimulatedMember) {
    guard member.replica?.needsLogWrite == true else { return }
    step(member) { replica, effects in
      guard let write = replica.beginLogWrite(into: &effects) else { return }
      member.logWrite = write
      queue.plan(
        .logWrite(write, member.id, incarnation: member.incarnation),
        at: now + diskLatency(of: member))
    }
  }

  /// Lets a write reach the disk, unless that hangs.
  func complete(_ write: LogWrite, at member: SimulatedMember) {
    if member.hungUntil > now, !areFaultsSuspended {
      return queue.plan(
        .logWrite(write, member.id, incarnation: member.incarnation), at: now + .milliseconds(10))
    }
    member.logWrite = nil
    write.run()
    step(member, .logWritten(member.time(now)))
  }

  /// Lets a crash strike in the middle of the write in progress. Otherwise all of that write is lost.
  func interruptLogWrite(at member: SimulatedMember, losingPower: Bool) {
    guard let write = member.logWrite, !member.disk.hasLostPower, below(4) > 0 else { return }
    member.disk.inject(
      DiskFault(
        call: 1 + below(3), duration: .permanent, kind: losingPower ? .powerLoss : .kill,
        counting: .writesAndSyncs))
    write.run()
  }

  /// Makes a disk hang for a while. Its machine, or all of them, may lose power before it recovers.
  func hangDisk(of victim: SimulatedMember) {
    let milliseconds = 1 + below(2_000)
    victim.hungUntil = now + .milliseconds(milliseconds)
    let powerLoss = now + .milliseconds(below(milliseconds))
    let struck = [[], [], [victim], [victim], members][below(5)]
    for member in struck {
      queue.plan(.powerLoss(member.id, incarnation: member.incarnation), at: powerLoss)
    }
  }

  /// Checks that the entry that a leader has just committed is on the disks of a majority. Members that
  /// are down or damaged may have had it, and count.
  func checkCommitIsDurable(at leader: Replica, of cluster: ClusterState) {
    let voters = cluster.raftConfiguration.voters
    let lacking = voters.filter { id in
      // A voter may have been added before its machine exists.
      guard Int(id.rawValue) <= members.count else { return true }
      guard let replica = member(id).replica, member(id).health == .sound else { return false }
      return replica.stableIndex < leader.commitIndex
    }
    if 2 * lacking.count < voters.count { return }
    fail(.durability, "\(leader.commitIndex) is committed, and \(lacking) have not synced it")
  }

  /// Checks that a restarted member still knows of each membership change that it had applied.
  func checkMembershipSurvived(at member: SimulatedMember) {
    guard let replica = member.replica, let change = member.appliedChange,
      change.instance == member.instance, member.health == .sound,
      replica.commitIndex <= change.after
    else { return }
    fail(.durability, "\(member.id) has forgotten the membership change after \(change.after)")
  }
}
