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
  /// Data that was restored for one member serves alone, whatever the flags of its start say.
  case restoreIgnoresFlags
  /// A restored member accepts the cluster of an earlier restore of the same data as its own.
  case replacedRestore
  /// A restored member gives up its proposal when it meets a member with data.
  case withdrawnRestore
  /// A restored member starts a cluster although other members with data expect it in theirs.
  case restoreBesideLiveCluster
  /// `--force-new-cluster` acts although a majority of the others is running.
  case forceBesideMajority
  /// `--force-new-cluster` acts at every start.
  case repeatedForce
  /// A damaged member advises a restore, although the others have its data.
  case needlessRestoreAdvice
  /// A learner is promoted only if it is at most 16 entries behind the leader.
  case promotionByDistance
}
