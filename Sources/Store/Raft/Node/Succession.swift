internal import KeelsonPrimitives

/// The first round of pre-votes after a follower has lost its leader.
struct Succession: Sendable {
  /// A member that asks for pre-votes. The greater of two has the newer log, or else the lower ID.
  struct Candidate: Comparable, Sendable {
    let member: MemberID
    let last: EntryID

    static func < (left: Candidate, right: Candidate) -> Bool {
      left.last == right.last ? left.member > right.member : right.last.isUpToDate(with: left.last)
    }
  }

  /// Whether the leader is reported down, or has been silent for an election timeout.
  var isOpen = false
  /// The best request that arrived before this member had lost the leader.
  var earlyRequest: (candidate: Candidate, isPreVote: Bool, message: Message)?
  /// The best candidate that has this member's pre-vote, which may be the member itself.
  var favorite: Candidate?
  var preVotes = VoteCount()
}
