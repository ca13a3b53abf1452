public import Primitives

/// What becomes of a member that may have lost what it promised: votes, and entries that it acknowledged.
///
/// It votes for nobody and accepts nothing, and says so to the leader. Where that knows of no earlier instance, the
/// member is admitted. Otherwise its vote is taken away by a change of the membership, which the others commit without
/// it. What could still be decided by a promise that it has forgotten would need a voter that has not heard of that
/// change, and those that have do not vote for one that has not. Then it takes a snapshot in which it has no vote, and
/// goes on from there as any learner does.
extension RaftNode {
  // MARK: As such a member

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
      // An earlier instance may have voted in this term: for the one who won, or in vain.
      votedFor = message.from
    case .demoted(instance, let index): statesFrom = min(statesFrom ?? index, index)
    case .snapshot(let metadata):
      guard follow(message.from, &effects) else { return }
      // A snapshot from before the change, of a leader that is none any more, would not do.
      if let statesFrom, metadata.last.index >= statesFrom, !metadata.configuration.isVoter(id) {
        take(metadata, from: message.from, into: &effects)
      } else {
        send(.lostState(instance), to: message.from)
      }
    case .readResponse(let context, let index): take(context, index: index, into: &effects)
    default: break
    }
  }

  // MARK: As its leader

  mutating func take(
    _ instance: MemberInstance, from member: MemberID, into effects: inout [Effect]
  ) {
    guard role == .leader, let place = place(of: member) else { return }
    if progress[place].hasAdmitted(instance) {
      // It may have started again before it promised anything.
      if progress[place].matchIndex == .zero { return send(.admitted(instance), to: member) }
      // Once it has acknowledged an entry this is a late word, or, if it says nothing else any more, its disk was set back
      // to its beginning.
      guard progress[place].isSilent else { return }
      progress[place].recovery = Progress.Recovery(instance: instance, hasForgottenEntries: true)
    }
    guard progress[place].beginRecovery(instance) else { return }
    effects.append(.memberLostState(member, instance))
  }

  /// Whether, as far as this leader knows, an instance of a member may have forgotten what an earlier one promised, and
  /// was neither admitted nor has taken a snapshot since.
  public func isRecovering(_ member: MemberID, in instance: MemberInstance) -> Bool {
    progress.contains {
      $0.member == member && $0.isRecovering && $0.recovery?.instance == instance
    }
  }

  /// Whether such an instance was neither admitted nor told that its vote is gone.
  public func awaitsDecision(_ member: MemberID, in instance: MemberInstance) -> Bool {
    isRecovering(member, in: instance)
      && progress.contains { $0.member == member && $0.recovery?.demotedAt == nil }
  }

  /// Whether such an instance has acknowledged entries to this leader that it does not have any more: they were counted, so
  /// that it must not vote again as it is.
  public func hasForgottenEntries(_ member: MemberID) -> Bool {
    progress.contains { $0.member == member && $0.recovery?.hasForgottenEntries == true }
  }

  /// No earlier instance of the member was recorded, and this one is by now.
  mutating func admit(_ member: MemberID, _ instance: MemberInstance) {
    if mayAdmitAsCandidate(member) { return send(.admitted(instance), to: member) }
    guard role == .leader, let place = place(of: member), isRecovering(member, in: instance)
    else { return }
    progress[place].recovery?.isAdmitted = true
    progress[place].isActive = true
    send(.admitted(instance), to: member)
  }

  /// The member's vote is gone, so it can be given the snapshot.
  mutating func restore(_ member: MemberID, _ instance: MemberInstance) {
    guard role == .leader, !configuration.isVoter(member), let place = place(of: member),
      isRecovering(member, in: instance)
    else { return }
    let index = progress[place].recovery?.demotedAt ?? log.lastApplied
    progress[place].recovery?.demotedAt = index
    send(.demoted(instance, at: index), to: member)
    progress[place].isActive = true
    guard progress[place].state != .snapshot else { return }
    progress[place].becomeSnapshot()
    demands.append(.sendSnapshot(to: member))
  }

  // MARK: As the only other voter

  /// Whether this member may admit another one though it does not lead. A second voter that starts late finds no leader,
  /// and there can be none without its vote.
  ///
  /// Two voters decide nothing without each other, so this one has every committed entry, whatever the other has
  /// forgotten. That holds unless a change of the voters is in force that this member has not applied. None is where this
  /// member wrote its last entry as the leader: it would have noted on its disk that the change is committed.
  public func mayAdmitAsCandidate(_ member: MemberID) -> Bool {
    guard role == .preCandidate || role == .candidate else { return false }
    guard configuration.voters.count == 2, member != id, configuration.isVoter(member)
    else { return false }
    return log.unappliedMembership.isEmpty || lastLedTerm == log.last.term
  }

  /// Tells of such a member when it refuses its vote and knows nothing to be committed. Its term may be any.
  func noteVoterWithoutData(_ message: Message, into effects: inout [Effect]) {
    guard case .voteResponse(let answer) = message.content, !answer.isGranted,
      answer.committed == .zero, mayAdmitAsCandidate(message.from)
    else { return }
    effects.append(.memberLostState(message.from, message.instance))
  }
}
