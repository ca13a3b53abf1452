internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import KeelsonStorage

/// The initial members of a cluster. Each member derives the same list independently.
struct InitialCluster {
  let own: MemberID
  private let members: [ClusterMember]

  /// - Parameters:
  ///   - initialMembers: all initial members. Empty for a single-member cluster.
  ///   - clientURLs: this member's client URLs. Peers learn them after it has started.
  ///   - ids: the IDs that do not derive from the token, by peer URLs.
  init(
    _ own: InitialMember, among initialMembers: [InitialMember], token: String,
    clientURLs: [String] = [], ids: [Set<String>: MemberID] = [:]
  ) throws(MemberError) {
    let initialMembers = initialMembers.isEmpty ? [own] : initialMembers
    // Match by URL, because members discovered through DNS have no known names.
    let urls = Set(own.peerURLs)
    guard initialMembers.contains(where: { Set($0.peerURLs) == urls }) else {
      throw .file(
        reason:
          "this member, \"\(own.name)\" at \(own.peerURLs.joined(separator: ",")), is not among"
          + " those of the new cluster: \(initialMembers.map(\.name).joined(separator: ", "))")
    }
    let all = initialMembers.flatMap { Set($0.peerURLs) }
    if Set(all).count < all.count {
      throw .file(reason: "two members of the new cluster have the same peer URL")
    }

    func id(of member: InitialMember) -> MemberID {
      ids[Set(member.peerURLs)]
        ?? DerivedIdentifiers.member(peerURLs: member.peerURLs, token: token)
    }
    self.own = id(of: own)
    members = initialMembers.map { initialMember in
      ClusterMember(
        id: id(of: initialMember),
        name: initialMember.name,
        peerURLs: initialMember.peerURLs.sorted(),
        clientURLs: initialMembers.count == 1 ? clientURLs : [],
        isLearner: false)
    }
  }

  /// Creates the list that a member's flags describe.
  init(_ configuration: MemberConfiguration, clientURLs: [String] = []) throws(MemberError) {
    try self.init(
      InitialMember(name: configuration.name, peerURLs: configuration.peerURLs),
      among: configuration.initialMembers, token: configuration.clusterToken,
      clientURLs: clientURLs)
  }

  var isAlone: Bool { members.count == 1 }

  /// Returns the member ID and the cluster ID.
  /// - Parameter content: a digest of the initial data. Members that start with different data get different cluster
  ///   IDs.
  func identity(content: String? = nil) -> DataDirectory.Identity {
    DataDirectory.Identity(
      cluster: DerivedIdentifiers.cluster(members: members.map(\.id), content: content), member: own
    )
  }

  func state(_ cluster: ClusterID, at level: FeatureLevel) -> ClusterState {
    ClusterState(cluster: cluster, members: members, level: level)
  }
}
