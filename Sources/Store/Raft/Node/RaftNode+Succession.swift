internal import KeelsonPrimitives

/// Replacing a lost leader without a random delay (ADR 55).
///
/// Each follower asks for pre-votes as soon as it has lost the leader, and an order among the
/// candidates prevents a split vote. The member remains a follower meanwhile, so the leader's next
/// message ends the round without a trace. If the round fails, the randomized timeout takes over.
///
/// This only decides when pre-votes are requested and granted, so safety does not depend on it.
extension RaftNode {
  /// The ticks that a round has after the election timeout. The members' ticks are up to one apart.
  private static let successionTicks = 2

  /// Whether the randomized timeout must wait for the round that the election timeout has opened.
  var awaitsSuccession: Bool {
    succession.isOpen && electionElapsed < settings.electionTicks + Self.successionTicks
  }

  mutating func noteDown(_ member: MemberID, into effects: inout [Effect]) {
    guard member == leader || has(.anyMemberDown) else { return }
    loseLeader(into: &effects)
  }

  /// Closes a round that only a report has opened. If the fault is in a proxy that all members
  /// share, the followers could otherwise reconnect first, and depose a working leader.
  mutating func withdrawSuspicion() {
    guard electionElapsed < settings.electionTicks else { return }
    succession = Succession()
  }

  /// Opens the round, or repeats this member's requests, which may have been lost or ignored.
  mutating func loseLeader(into effects: inout [Effect]) {
    guard role == .follower, leader != .none else { return }
    succession.isOpen = true
    if let early = succession.earlyRequest.take() {
      receive(early.message, into: &effects)
    }

    // A member that has granted a pre-vote does not compete with that candidate.
    let supportsNoOther = succession.favorite.map { $0.member == id } ?? true
    guard succession.isOpen, supportsNoOther, canSucceed else { return }
    if has(.skippedPreVote) { return becomeCandidate(isTransfer: true) }
    succession.favorite = Succession.Candidate(member: id, last: log.last)
    succession.preVotes.add(id, isGranted: true)
    requestVotes(isPreVote: true, isTransfer: false, term: currentTerm.next)
  }

  /// Whether this member could win at once and serve. A write may span one tick on any disk.
  private var canSucceed: Bool { canCampaign && isFitToLead && pendingPersists.waitTicks <= 1 }

  /// Keeps a request until this member has lost the leader too, or hears from it. A request for a
  /// vote comes too early if a dead leader's last message has arrived after the pre-vote.
  mutating func postpone(_ message: Message, _ request: VoteRequest) {
    let candidate = Succession.Candidate(member: message.from, last: request.last)
    if request.isPreVote, let early = succession.earlyRequest {
      guard early.isPreVote, candidate >= early.candidate else { return }
    }
    if role == .follower {
      succession.earlyRequest = (candidate, request.isPreVote, message)
    }
  }

  /// Returns whether the round's order allows a pre-vote for a candidate, and records it if so.
  mutating func favors(_ member: MemberID, _ request: VoteRequest) -> Bool {
    guard succession.isOpen, !has(.unorderedSuccession) else { return true }
    let candidate = Succession.Candidate(member: member, last: request.last)
    if let favorite = succession.favorite, candidate < favorite { return false }
    succession.favorite = candidate
    return true
  }

  /// Counts a granted pre-vote. A refusal decides nothing: its sender may yet lose the leader.
  mutating func countForSuccession(_ voter: MemberID) {
    // The favorite has withdrawn, so the two would otherwise wait for each other.
    if succession.favorite?.member == voter {
      succession.favorite = Succession.Candidate(member: id, last: log.last)
    }
    guard succession.favorite?.member == id, canCampaign else { return }
    succession.preVotes.add(voter, isGranted: true)
    if succession.preVotes.outcome(configuration) == .won {
      becomeCandidate(isTransfer: false)
    }
  }
}
