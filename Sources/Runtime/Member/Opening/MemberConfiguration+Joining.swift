public import Primitives
internal import ReplicaCore
internal import Storage

/// What other members say before this one has an identity.
extension MemberConfiguration {
  /// The member that this one is if it begins a cluster.
  public var initialMember: MemberID {
    DerivedIdentifiers.member(peerURLs: peerURLs, token: clusterToken)
  }

  /// Has a member without data join the cluster that a member of it described, as `PeerMethod.members` asks.
  ///
  /// - Throws: this one was not added to that cluster, has lost data that the others cannot restore, or is new and
  ///   its `initialMembers` differ from the cluster's.
  public mutating func join(_ answer: Bytes) throws(MemberError) {
    let cluster = try Self.cluster(answer)
    // A member that has lost its disk starts with the list of the day on which it was added.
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

  /// Has a member without data, that was to begin a cluster, take its place again in one that another member describes,
  /// if it has run there.
  ///
  /// - Returns: whether it has.
  /// - Throws: the others cannot give it back what it has lost, or have a cluster to which it does not belong, or another
  ///   one than it would begin: to begin that with them would be in vain, or make two stores of one.
  public mutating func rejoin(_ answer: Bytes) throws(MemberError) -> Bool {
    let cluster = try Self.cluster(answer)
    // Who is about to join knows nobody yet.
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

  private static func cluster(_ answer: Bytes) throws(MemberError) -> ClusterState {
    guard let cluster = try? ClusterState.decode(answer) else {
      throw .file(reason: "what answers at a peer URL is no member of a cluster of this release")
    }
    return cluster
  }
}
