public import Primitives
internal import ReplicaCore
internal import Storage

/// Configures a member that has no data yet to join or rejoin a cluster, from the member list that a peer returns.
extension MemberConfiguration {
  /// The ID that this member gets if it bootstraps a cluster.
  public var initialMember: MemberID {
    DerivedIdentifiers.member(peerURLs: peerURLs, token: clusterToken)
  }

  /// Configures a member without data to join the cluster described by a `PeerMethod.members` response.
  ///
  /// - Throws: if this member was not added to that cluster, has lost data that the others cannot restore, or is new
  ///   and its `initialMembers` differ from the cluster's.
  public mutating func join(_ response: Bytes) throws(MemberError) {
    let cluster = try Self.cluster(response)
    // A member that has lost its disk restarts with the `--initial-cluster` from when it was added, which may be
    // outdated.
    let hasRun = try cluster.joiner(self).hasRun
    let known = Set(cluster.members.map { $0.peerURLs.sorted() })
    let named = Set(initialMembers.map { $0.peerURLs.sorted() })
    if !hasRun, !named.isEmpty, named != known {
      let urls = cluster.members.map { $0.peerURLs.joined(separator: ",") }
      throw .file(
        reason: "error validating peerURLs: --initial-cluster names other members than cluster "
          + "\(cluster.cluster) has; its members are at \(urls.joined(separator: " and "))")
    }
    joining = cluster
  }

  /// Configures a member without data to rejoin the cluster described by a peer instead of bootstrapping, if it has run
  /// there.
  ///
  /// - Returns: whether the member rejoins.
  /// - Throws: if the peers cannot restore its data, or belong to a cluster without this member, or to another cluster
  ///   than it would bootstrap. Bootstrapping would then fail or cause a split brain.
  public mutating func rejoin(_ response: Bytes) throws(MemberError) -> Bool {
    let cluster = try Self.cluster(response)
    // A peer that is itself still joining has an empty member list.
    if cluster.members.isEmpty { return false }
    if try cluster.joiner(self).hasRun {
      joining = cluster
      return true
    }
    let own = InitialMember(name: name, peerURLs: peerURLs)
    let new = try InitialCluster(own, among: initialMembers, token: clusterToken).identity().cluster
    if cluster.cluster == new { return false }
    throw .file(
      reason: "cluster ID mismatch: this member has no data and would begin cluster \(new), but"
        + " another member already belongs to cluster \(cluster.cluster). If that member was restored"
        + " from a snapshot, restore this one from the same file with the same options. If cluster"
        + " \(cluster.cluster) already runs, start this member with --initial-cluster-state=existing."
        + " Otherwise check --initial-cluster and --initial-cluster-token")
  }

  private static func cluster(_ response: Bytes) throws(MemberError) -> ClusterState {
    guard let cluster = try? ClusterState.decode(response) else {
      throw .file(reason: "the server at a peer URL is not a cluster member of this release")
    }
    return cluster
  }
}
