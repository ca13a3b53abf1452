package import KeelsonPrimitives

/// The flags that decide how a member finds its cluster.
package struct JoinSettings: Hashable, Sendable {
  package var peerURLs: [String] = []
  /// False if `peerURLs` is only the flag's default, and so says nothing about this member.
  package var advertisesPeerURLs = true
  /// The peer URLs of each member in `--initial-cluster`.
  package var initialMembers: [[String]] = []
  /// False if they come from DNS, whose records only locate the peers of an existing cluster.
  package var listsAllMembers = true
  /// The ID that a bootstrap with these flags would give the cluster.
  package var proposedCluster = ClusterID(rawValue: 0)
  package var allowsBootstrap = true
  /// Whether an empty store needs all initial members, instead of a majority.
  package var needsAllMembers = false
  package var forcesNewCluster = false
  /// Whether an earlier start has had `forcesNewCluster`, and none has been without it since.
  package var isForceSpent = false
  /// If clients could pose as peers, only the URLs in the flags are asked for a member list.
  package var sharesCAWithClients = false
  /// The minimum wait before a bootstrap. It must exceed the reconnect interval of a running member.
  package var delay = Duration.zero
  /// How long a majority waits for the remaining initial members.
  package var missingMemberTimeout = Duration.seconds(5)

  package init() {}

  /// The peer URLs of the other initial members.
  package var otherURLs: [String] {
    initialMembers.filter { Set($0) != Set(peerURLs) }.flatMap { $0 }
  }
}
