/// Deliberate bugs in how members join, which only test builds can enable (see `PlantedBug`).
package enum JoinBug: CaseIterable, Hashable, Sendable {
  /// A handshake for another cluster ID does not prevent a bootstrap.
  case ignoredClusterID
  /// A member without data keeps the identity that it derived from its flags.
  case keptProposal
  /// A repair uses the member list of the engine's last flush.
  case flushedMemberList
  /// A member that was forced into a new cluster tells the others that they were removed.
  case foreignRemoval
  /// `--force-new-cluster` has no effect on a restored member whose cluster has never run.
  case unforcedRestore
  /// A learner is promoted only if it is at most 16 entries behind the leader.
  case promotionByDistance
}
