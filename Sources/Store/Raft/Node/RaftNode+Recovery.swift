public import KeelsonPrimitives

/// Recovery of a member that may have lost its votes and acknowledged entries (ADR 15).
///
/// The member neither votes nor accepts entries, and reports that to the leader. If no earlier data directory is
/// recorded, the leader lets it vote. Otherwise the other members commit a membership change that demotes it. A
/// forgotten vote or acknowledgement could then only decide something together with a voter that lacks that change, and
/// voters that have the change do not vote for one that lacks it. The member then installs a snapshot in which it is a
/// learner, and continues as one.
extension RaftNode {
  // MARK: As the recovering member

  mutating func receiveRecovering(_ message: Message, into effects: inout [Effect]) {
    switch message.content {
    case .voteRequest(let request):
      send(
        .voteResponse(VoteResponse(isGranted: false, isPreVote: request.isPreVote)),
        to: message.from)
    case .append, .heartbeat:
      guard follow(message.from, &effects) else { return }
      bootstrap.hasBegun = true
      send(.lostState(instance), to: message.from)
    case .admitted(instance):
      guard follow(message.from, &effects) else { return }
      recoveryStatus = .normal
      // The member may have voted in this term before it lost its data, so record a vote for the winner.
      votedFor = message.from
    case .demoted(instance, let index): minSnapshotIndex = min(minSnapshotIndex ?? index, index)
    case .snapshot(let metadata):
      guard follow(message.from, &effects) else { return }
      // Reject a snapshot from before the demotion, such as one from a deposed leader.
      if let minSnapshotIndex, metadata.last.index >= minSnapshotIndex,
        !metadata.configuration.isVoter(id)
      {
        take(metadata, from: message.from, into: &effects)
      } else {
        send(.lostState(instance), to: message.from)
      }
    case .readResponse(let context, let index): take(context, index: index, into: &effects)
    default: break
    }
  }

  // MARK: As the leader

  mutating func take(
    _ instance: MemberInstance, from member: MemberID, into effects: inout [Effect]
  ) {
    guard role == .leader, let slot = slot(of: member) else { return }
    if progress[slot].hasAdmitted(instance) {
      // Confirm again that the member is new and may vote: it may have restarted before it persisted anything.
      if progress[slot].matchIndex == .zero { return send(.admitted(instance), to: member) }
      // The member has acknowledged entries since it was confirmed as new, so this report of lost state is stale. But
      // if it sends no other responses, its disk was rolled back to its initial state.
      guard progress[slot].isSilent else { return }
      progress[slot].recovery = Progress.Recovery(instance: instance, hasForgottenEntries: true)
    }
    guard progress[slot].beginRecovery(instance) else { return }
    effects.append(.memberLostState(member, instance))
  }

  /// Returns whether a member has reported lost state to this leader with this data directory ID, and has neither been
  /// confirmed as new nor installed a snapshot since.
  public func isRecovering(_ member: MemberID, in instance: MemberInstance) -> Bool {
    progress.contains {
      $0.member == member && $0.isRecovering && $0.recovery?.instance == instance
    }
  }

  /// Returns whether a member that reported lost state has been neither confirmed as new nor notified of its demotion.
  public func awaitsDecision(_ member: MemberID, in instance: MemberInstance) -> Bool {
    isRecovering(member, in: instance)
      && progress.contains { $0.member == member && $0.recovery?.demotedAt == nil }
  }

  /// Returns whether a recovering member has lost entries that it acknowledged to this leader. They counted towards a
  /// quorum, so the member must be demoted.
  public func hasForgottenEntries(_ member: MemberID) -> Bool {
    progress.contains { $0.member == member && $0.recovery?.hasForgottenEntries == true }
  }

  /// Lets a member vote and accept entries, once its first data directory ID has been recorded.
  mutating func admit(_ member: MemberID, _ instance: MemberInstance) {
    if canAdmitAsCandidate(member) { return send(.admitted(instance), to: member) }
    guard role == .leader, let slot = slot(of: member), isRecovering(member, in: instance)
    else { return }
    progress[slot].recovery?.isAdmitted = true
    progress[slot].isActive = true
    send(.admitted(instance), to: member)
  }

  /// Sends a snapshot to a member whose demotion has been applied.
  mutating func restore(_ member: MemberID, _ instance: MemberInstance) {
    guard role == .leader, !configuration.isVoter(member), let slot = slot(of: member),
      isRecovering(member, in: instance)
    else { return }
    let index = progress[slot].recovery?.demotedAt ?? log.lastApplied
    progress[slot].recovery?.demotedAt = index
    send(.demoted(instance, at: index), to: member)
    progress[slot].isActive = true
    guard progress[slot].state != .snapshot else { return }
    progress[slot].becomeSnapshot()
    queuedEffects.append(.sendSnapshot(to: member))
  }

  // MARK: As the only other voter

  /// Returns whether this member may confirm another as new, and so let it vote, without being leader. A second voter
  /// that starts late finds no leader, and none can be elected without its vote.
  ///
  /// Two voters commit nothing without each other, so this one has every committed entry, whatever the other has lost.
  /// That holds unless a committed membership change is unapplied here. There is none if this member wrote its last
  /// entry as leader, because it would have persisted the commit index.
  public func canAdmitAsCandidate(_ member: MemberID) -> Bool {
    guard role == .preCandidate || role == .candidate else { return false }
    guard configuration.voters.count == 2, member != id, configuration.isVoter(member)
    else { return false }
    return log.unappliedMembership.isEmpty || lastLedTerm == log.last.term
  }

  /// Reports the other voter as having lost state if it rejects a vote and knows of no committed entry, in any term.
  func noteVoterWithoutData(_ message: Message, into effects: inout [Effect]) {
    guard case .voteResponse(let response) = message.content, !response.isGranted,
      response.committed == .zero, canAdmitAsCandidate(message.from)
    else { return }
    effects.append(.memberLostState(message.from, message.instance))
  }
}
