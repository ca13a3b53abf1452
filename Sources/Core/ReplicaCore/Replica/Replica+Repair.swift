public import Primitives
internal import Raft

/// What a member can do about a log or an engine of its own that is damaged.
public enum DamageRepair: Hashable, Sendable {
  /// A majority holds what it has lost: it begins anew with an empty log and an engine that
  /// `ClusterTable.bootstrap(joining:as:into:)` marks, and gets the snapshot from the others.
  case askOthers
  /// Nobody else is sure to have it: the member must not start, and a person must decide.
  case refuse(String)

  /// What a member of a cluster can do; `cluster` is nil where even that cannot be read.
  public static func repair(for member: MemberID, in cluster: ClusterState?) -> DamageRepair {
    guard let cluster, cluster.member(member) != nil else {
      return .refuse(
        "who belongs to the cluster cannot be read any more. If other members have a majority, remove "
          + "this one there and let it join again with an empty data directory; if not, restore from "
          + "a snapshot (keelsonctl snapshot restore)")
    }
    let voters = cluster.voters
    let others = voters.count { $0 != member }
    if others >= voters.count / 2 + 1 { return .askOthers }
    if others == 1 {
      return .refuse(
        "no majority is left without this member. The other one has all that was acknowledged: start that once with "
          + "--force-new-cluster, and add this one again (keelsonctl member add)")
    }
    return .refuse(
      "nobody else has what it has lost. Check the disk, then restore from a snapshot (keelsonctl snapshot restore)"
    )
  }
}

/// A leader looks after members that do not know what they promised. Those that never took part are admitted. From the
/// others it takes their vote, which lets them take the snapshot, and gives it back when they have caught up. Learners
/// that were added to get a vote then get it as they do.
extension Replica {
  /// Entries behind the leader's commit index at which a member has caught up.
  private static let caughtUpEntries: UInt64 = 16

  /// Notes a member that may have lost its log; what follows is proposed at once, or with one of the next ticks.
  func note(_ member: MemberID, recovering instance: MemberInstance) {
    if let place = recoveringMembers.firstIndex(where: { $0.member == member }) {
      recoveringMembers[place].instance = instance
    } else {
      recoveringMembers.append((member, instance))
    }
  }

  /// Takes the next step for one of them.
  func repairMembers(into effects: inout [ReplicaEffect]) {
    // A member may recover with an earlier leader's snapshot before this leader serves, or before it knows that the member's
    // vote is gone. The member says nothing of its loss any more then.
    defer { recoveringMembers.removeAll { !node.awaitsDecision($0.member, in: $0.instance) } }
    guard isServing else { return admitSecondVoter(into: &effects) }
    recordInstances(into: &effects)
    if hasFailed || !isServing { return }
    for (member, instance) in recoveringMembers where node.isRecovering(member, in: instance) {
      guard let known = cluster.member(member) else { continue }
      if known.recoveringInstance == instance {
        stepRaft(.demoted(member, instance), into: &effects)
      } else if hasTakenPart(known) || node.hasForgottenEntries(member) {
        proposeRepair(.demote(member, instance), into: &effects)
      } else if known.instance == instance || isOnlyOther(known) {
        stepRaft(.admitted(member, instance), into: &effects)
      } else {
        record([Recording(member: member, instance: instance, takesPart: false)], into: &effects)
      }
      if hasFailed || !isServing { return }
    }
    // One that was added has told its name first: from then on it cannot come back without its data.
    let ready = cluster.members.first {
      $0.gainsVote && !$0.name.isEmpty && hasCaughtUp($0.id)
    }
    guard let member = ready else { return }
    proposeRepair(.promote(member.id), into: &effects)
  }

  /// Lets the second voter of a cluster vote, if it has never taken part and there is no leader without it.
  private func admitSecondVoter(into effects: inout [ReplicaEffect]) {
    for (member, instance) in recoveringMembers where node.mayAdmitAsCandidate(member) {
      guard let known = cluster.member(member), !hasTakenPart(known) else { continue }
      stepRaft(.admitted(member, instance), into: &effects)
    }
  }

  /// Whether the only other voter has acknowledged nothing to this leader. A change of the members could not be committed. It
  /// would stay in the log, and after a restart keep this member from admitting the other.
  var awaitsSecondVoter: Bool {
    let voters = cluster.voters
    return voters.count == 2
      && node.followers.contains {
        $0.member != configuration.member && voters.contains($0.member) && $0.matchIndex == .zero
      }
  }

  /// Whether an instance of a member may have promised something. Before instances are recorded, nobody can tell.
  private func hasTakenPart(_ member: ClusterMember) -> Bool {
    cluster.level < .instances || member.takesPart || !member.clientURLs.isEmpty
  }

  /// Whether a member that never took part is, with this one, all that votes: then nothing can be recorded without it,
  /// and whatever was decided before, this leader has.
  private func isOnlyOther(_ member: ClusterMember) -> Bool {
    !member.isLearner && cluster.voters.count == 2
  }

  /// Has those recorded that take part: all, when a cluster begins or has been upgraded, and each that joins.
  private func recordInstances(into effects: inout [ReplicaEffect]) {
    guard cluster.level >= .instances else { return }
    let heard = [(configuration.member, configuration.instance)] + node.heardInstances
    let news = heard.filter { member, instance in
      guard instance != .unknown, let known = cluster.member(member) else { return false }
      return !known.takesPart && (known.instance == .unknown || known.instance == instance)
    }
    if news.isEmpty { return }
    record(news.map { Recording(member: $0, instance: $1, takesPart: true) }, into: &effects)
  }

  private func record(_ wanted: [Recording], into effects: inout [ReplicaEffect]) {
    let news = wanted.filter { !recorded.contains($0) }
    if !news.isEmpty, propose(news.map(\.command), into: &effects) { recorded += news }
  }

  private func hasCaughtUp(_ member: MemberID) -> Bool {
    node.followers.contains {
      $0.member == member && $0.isActive && $0.matchIndex > .zero
        && $0.matchIndex.rawValue + Self.caughtUpEntries >= node.commitIndex.rawValue
    }
  }
}

/// What a leader has had noted of a member's instance, or tries to.
struct Recording: Equatable {
  var member: MemberID
  var instance: MemberInstance
  var takesPart: Bool

  var command: Command { .memberInstance(member, instance, takesPart: takesPart) }
}
