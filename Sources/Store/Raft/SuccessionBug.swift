/// Deliberate bugs in how a lost leader is replaced, which only test builds can enable (see `PlantedBug`).
package enum SuccessionBug: String, CaseIterable, Hashable, Sendable {
  /// A follower that has lost its leader starts an election without a pre-vote.
  case skippedPreVote = "skipped-pre-vote"
  /// A follower gives up its leader when any member is reported down.
  case anyMemberDown = "any-member-down"
  /// A follower still takes its leader for down after it has heard from it again.
  case lastingSuspicion = "lasting-suspicion"
  /// Followers that lose their leader at the same time grant each other's pre-votes, and split the vote.
  case unorderedSuccession = "unordered-succession"
}
