internal import Primitives
internal import Raft
internal import ReplicaCore
internal import Storage

/// Derives the identity of a member that bootstraps or joins a cluster.
extension DataDirectory {
  /// Bootstraps a cluster. All initial members derive the same cluster state independently.
  func bootstrap(_ configuration: MemberConfiguration) throws(MemberError) -> Identity {
    try checkNoInterruptedRestore()
    let initial = try InitialCluster(
      InitialMember(name: configuration.name, peerURLs: configuration.peerURLs),
      among: configuration.initialMembers, token: configuration.clusterToken,
      clientURLs: configuration.clientURLs)
    let identity = initial.identity()
    do throws(StorageError) {
      try begin(initial.state(identity.cluster), as: identity.member)
    } catch { throw MemberError(error) }
    return identity
  }

  /// Joins a cluster to which this member was added. The member is identified by its peer URLs.
  func join(
    _ cluster: ClusterState, _ configuration: MemberConfiguration
  ) throws(MemberError) -> Identity {
    let own = try cluster.joiner(configuration)
    do throws(StorageError) { try join(cluster, as: own.id) } catch { throw MemberError(error) }
    return Identity(cluster: cluster.cluster, member: own.id)
  }
}

extension ClusterState {
  /// Finds a joining member in the member list: a newly added one, or one that has run before and lost its data.
  ///
  /// - Throws: if the member is not in the cluster, or the other members have no quorum to restore its data.
  func joiner(_ configuration: MemberConfiguration) throws(MemberError) -> ClusterMember {
    let urls = configuration.peerURLs.sorted()
    guard let own = members.first(where: { $0.peerURLs.sorted() == urls }) else {
      let known = members.map { $0.peerURLs.joined(separator: ",") }
      throw .file(
        reason: "error validating peerURLs: no member of cluster \(cluster) has "
          + "\(urls.joined(separator: ",")), they have \(known.joined(separator: " and ")); "
          + "add this one first (keelsonctl member add)")
    }
    if own.hasRun, case .refuse(let advice) = DamageRepair.repair(for: own.id, in: self) {
      throw .damaged(
        reason: "member \(own.id) has already been bootstrapped, and its data is missing; \(advice)"
      )
    }
    return own
  }
}

extension ClusterMember {
  /// Whether the cluster has seen the member run, so that it may have voted or acknowledged entries.
  var hasRun: Bool { !clientURLs.isEmpty || isParticipating }
}
