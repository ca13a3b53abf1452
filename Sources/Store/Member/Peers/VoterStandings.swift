internal import KeelsonPrimitives

/// The standing of each voter, and the membership changes after which writes would go on.
struct VoterStandings: Sendable {
  private let standings: [MemberID: MemberStanding]

  init(_ standings: [MemberID: MemberStanding]) { self.standings = standings }

  /// Whether the enlarged cluster has a quorum without the new voter.
  var allowsNewVoter: Bool { hasEnlargedQuorum(where: \.countsForQuorum) }

  /// A learner changes no quorum, so a voter that is catching up or needs space has time until the promotion.
  var allowsNewLearner: Bool {
    hasEnlargedQuorum { $0.countsForQuorum || [.behind, .full].contains($0) }
  }

  func allowsRemoval(of voter: MemberID, isConnected: Bool) -> Bool {
    // Removing a member that is down cannot break the quorum. One whose engine is stalled may still
    // acknowledge entries, and so be part of the only quorum that works.
    if standings[voter] == .silent, !isConnected { return true }

    let rest = standings.filter { $0.key != voter }.values
    return rest.count(where: \.countsForQuorum) >= rest.count / 2 + 1
  }

  private func hasEnlargedQuorum(where counts: (MemberStanding) -> Bool) -> Bool {
    // A cluster's second voter is always needed.
    guard standings.count > 1 else { return true }
    return standings.values.count(where: counts) >= (standings.count + 1) / 2 + 1
  }
}
