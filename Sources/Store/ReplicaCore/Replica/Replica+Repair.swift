internal import KeelsonPrimitives
internal import KeelsonRaft

/// The leader's handling of members that may have lost their state. A member that has never voted or acknowledged
/// entries may vote at once. Any other is demoted, receives a snapshot, and is promoted again once it has caught up.
/// Learners that were added for automatic promotion are promoted in the same way.
extension Replica {
  /// A member within this many entries of the leader's commit index is promoted without waiting for
  /// the end of a `CatchUpRound`.
  private static let caughtUpEntries: UInt64 = 16

  /// Records a member that may have lost its log. Its repair is proposed in this step or on a later tick.
  func note(_ member: MemberID, recovering instance: MemberInstance) {
    if let position = recoveringMembers.firstIndex(where: { $0.member == member }) {
      recoveringMembers[position].instance = instance
    } else {
      recoveringMembers.append((member, instance))
    }
  }

  /// Advances the repair of recovering members, and promotes one that has caught up.
  func repairMembers(into effects: inout [ReplicaEffect]) {
    // A member may recover from an earlier leader's snapshot before this leader serves or has applied the demotion. The
    // member then stops reporting its lost state.
    defer { recoveringMembers.removeAll { !node.awaitsDecision($0.member, in: $0.instance) } }
    guard isServing else { return admitSecondVoter(into: &effects) }
    if needsMigration { return }
    // A member that has recorded IDs and no timeline looks like data from before timelines. If it
    // were removed, its peers would report two histories. So the timeline comes first in the log.
    proposeTimeline(into: &effects)
    if hasFailed || !isServing { return }
    recordInstances(into: &effects)
    if hasFailed || !isServing { return }
    for (member, instance) in recoveringMembers where node.isRecovering(member, in: instance) {
      guard let known = cluster.member(member) else { continue }
      if known.recoveringInstance == instance {
        stepRaft(.demoted(member, instance), into: &effects)
      } else if hasParticipated(known) || node.hasForgottenEntries(member) {
        proposeRepair(.demote(member, instance), into: &effects)
      } else if known.instance == instance || isOnlyOther(known) {
        stepRaft(.admitted(member, instance), into: &effects)
      } else {
        record(
          [Recording(member: member, instance: instance, isParticipating: false)], into: &effects)
      }
      if hasFailed || !isServing { return }
    }
    let commit = node.commitIndex.rawValue
    promoteLearner(into: &effects) { matchIndex, isActive in
      isActive && matchIndex > .zero && matchIndex.rawValue + Self.caughtUpEntries >= commit
    }
  }

  /// Counts a tick. At the end of a round, promotes a learner that has kept up.
  func advanceCatchUpRound(into effects: inout [ReplicaEffect]) {
    #if DEBUG || PLANTED_BUGS
      if joinBug == .promotionByDistance { return }
    #endif
    guard isServing else { return }
    catchUpRound?.ticksLeft -= 1
    if let catchUpRound, catchUpRound.ticksLeft > 0 { return }

    let finished = catchUpRound
    catchUpRound = CatchUpRound(
      target: node.lastIndex.next, ticksLeft: configuration.raft.electionTicks)
    guard let finished else { return }
    promoteLearner(into: &effects) { matchIndex, _ in matchIndex >= finished.target }
  }

  private func promoteLearner(
    into effects: inout [ReplicaEffect],
    hasCaughtUp: (_ matchIndex: LogIndex, _ isActive: Bool) -> Bool
  ) {
    // A new member must publish its name before promotion. From then on, it cannot rejoin without its data.
    let ready = cluster.members.first { member in
      member.isAutoPromoted && !member.name.isEmpty
        && node.followers.contains {
          $0.member == member.id && hasCaughtUp($0.matchIndex, $0.isActive)
        }
    }
    if let ready { proposeRepair(.promote(ready.id), into: &effects) }
  }

  /// Lets the second of two voters vote if it has never participated, because no leader can be elected without it.
  private func admitSecondVoter(into effects: inout [ReplicaEffect]) {
    for (member, instance) in recoveringMembers where node.canAdmitAsCandidate(member) {
      guard let known = cluster.member(member), !hasParticipated(known) else { continue }
      stepRaft(.admitted(member, instance), into: &effects)
    }
  }

  /// Whether the only other voter has acknowledged nothing to this leader. A membership change could then not commit.
  /// It would stay in the log, and after a restart prevent this member from confirming the other as new.
  var awaitsSecondVoter: Bool {
    let voters = cluster.voters
    return voters.count == 2
      && node.followers.contains {
        $0.member != configuration.member && voters.contains($0.member) && $0.matchIndex == .zero
      }
  }

  /// Returns whether a member may have voted or acknowledged entries. Stores below feature level `instances` have no record of that.
  private func hasParticipated(_ member: ClusterMember) -> Bool {
    cluster.level < .instances || member.isParticipating || !member.clientURLs.isEmpty
  }

  /// Returns whether a member is the only other voter. Nothing can then be recorded without it, and this leader has
  /// every committed entry.
  private func isOnlyOther(_ member: ClusterMember) -> Bool {
    !member.isLearner && cluster.voters.count == 2
  }

  /// Records the data directory IDs of active members: all after a bootstrap or an upgrade, and then each new member's.
  private func recordInstances(into effects: inout [ReplicaEffect]) {
    let heard = [(configuration.member, configuration.instance)] + node.followerInstances
    let updates = heard.filter { member, instance in
      guard instance != .unknown, let known = cluster.member(member) else { return false }
      return !known.isParticipating && (known.instance == .unknown || known.instance == instance)
    }
    if updates.isEmpty { return }
    record(
      updates.map { Recording(member: $0, instance: $1, isParticipating: true) }, into: &effects)
  }

  private func record(_ wanted: [Recording], into effects: inout [ReplicaEffect]) {
    let updates = wanted.filter { !recorded.contains($0) }
    if !updates.isEmpty, propose(updates.map(\.command), into: &effects) { recorded += updates }
  }
}

/// One election timeout, in which a learner must replicate the log (section 4.2.1 of Ongaro's
/// dissertation). Under load, a distant learner keeps up although it is always many entries behind.
struct CatchUpRound {
  /// The first entry appended in the round, so a learner that has it was also running.
  var target: LogIndex
  var ticksLeft: Int
}

/// A proposal by this leader to record a member's data directory ID.
struct Recording: Equatable {
  var member: MemberID
  var instance: MemberInstance
  var isParticipating: Bool

  var command: Command { .memberInstance(member, instance, isParticipating: isParticipating) }
}
