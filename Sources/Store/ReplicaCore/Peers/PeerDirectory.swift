public import KeelsonPrimitives
public import KeelsonRaft

/// Decides which peers a member accepts, and where it reaches them (ADR 15).
///
/// The member list alone cannot decide this. It is out of date on a member that was down or has a new disk, and it is
/// the same in two clusters that were bootstrapped with the same flags.
public struct PeerDirectory: Hashable, Sendable {
  /// The maximum size of a message between members, which is gRPC's framing limit. It must not depend on a flag: a
  /// follower that rejects one of the leader's entries never gets the later ones.
  public static let messageBytesMax = Int(UInt32.max)

  /// The handshake data that this member sends to its peers.
  public private(set) var introduction: PeerIntroduction
  /// The peers whose data comes from another bootstrap or restore, in order of discovery.
  public private(set) var conflicts: [MemberID] = []

  /// Whether client certificates come from the peers' CA. If so, a peer that is not listed must prove its membership.
  public var sharesCAWithClients = false
  /// Whether the member has started with restored data, on which it has not run in a cluster.
  package var isRestored = false

  private let advertisedURLs: [String]
  /// The members that a joining member contacts until it has a member list.
  private let contacts: [ClusterMember]
  private var cluster: ClusterState
  private var removed: Set<MemberID> = []
  /// The latest handshake data of each accepted peer, oldest first.
  private var introduced: [PeerIntroduction] = []

  #if DEBUG || PLANTED_BUGS
    /// A deliberate bug that tests must detect.
    package var plantedBug: PlantedBug?
    package var joinBug: JoinBug?
  #endif

  /// - Parameter advertisedURLs: the peer URLs in this member's flags, which may be newer than its member list.
  public init(
    member: MemberID, instance: MemberInstance, advertisedURLs: [String], cluster: ClusterState,
    timeline: TimelineID?, contacts: [ClusterMember] = []
  ) {
    introduction = PeerIntroduction(member: member, instance: instance)
    self.advertisedURLs = advertisedURLs
    self.contacts = contacts
    self.cluster = cluster
    update(cluster, timeline: timeline)
  }

  /// Updates the member list and the timeline ID from the applied state.
  public mutating func update(_ cluster: ClusterState, timeline: TimelineID?) {
    self.cluster = cluster
    removed = Set(cluster.removed)
    introduction.timeline = timeline
    let recorded = cluster.members.filter { $0.instance != .unknown }
    introduction.recordedInstances = recorded.map(\.instance)
    introduction.recordedMembers = recorded.map(\.id)
    introduction.peerURLs = Self.merge(
      cluster.member(introduction.member)?.peerURLs ?? [], advertisedURLs)
    conflicts = conflicts.filter(isListed)
    introduced = introduced.filter {
      !verdict(on: $0).isRefusal && (isListed($0.member) || isNew || provesMembership($0))
    }
  }

  // MARK: Admission

  /// Decides whether to accept a peer's handshake, and records the URLs of an accepted peer.
  ///
  /// - Parameter hasLeader: a member with a leader learns of new members from the log, so it accepts no others.
  public mutating func admit(_ peer: PeerIntroduction, hasLeader: Bool) -> PeerVerdict {
    if verdict(on: peer) == .unknownMember, trusts(peer, hasLeader: hasLeader) {
      remember(peer)
    }
    let verdict = verdict(on: peer)
    if !verdict.isRefusal { remember(peer) }
    if verdict == .accepted { conflicts.removeAll { $0 == peer.member } }
    if verdict == .otherHistory { noteConflict(with: peer.member) }
    return verdict
  }

  /// Decides whether to accept further traffic from a peer. Cost: a search of the member list.
  public func verdict(on peer: PeerIntroduction) -> PeerVerdict {
    let isVerified = sharesHistory(with: peer)
    if removed.contains(peer.member) {
      #if DEBUG || PLANTED_BUGS
        if joinBug == .foreignRemoval { return .removed }
      #endif
      // After `--force-new-cluster`, the members that it removed may have writes that this one lacks.
      let isSameHistory = isVerified && peer.timeline == introduction.timeline
      return isSameHistory || !peer.hasHistory ? .removed : .otherHistory
    }
    if !isVerified, peer.hasHistory { return .otherHistory }
    guard isListed(peer.member) || introduced.contains(where: { $0.member == peer.member }) else {
      return .unknownMember
    }
    return isVerified ? .accepted : .unverified
  }

  /// Records that a member's data comes from another bootstrap or restore than this member's.
  public mutating func noteConflict(with member: MemberID) {
    if conflicts.contains(member) || conflicts.count >= ReplicaLimits.introducedPeers { return }
    conflicts.append(member)
  }

  /// Returns the URLs, one of which the peer's certificate must match. Empty if the peer is unknown.
  public func certificateURLs(of peer: PeerIntroduction, hasLeader: Bool) -> [String] {
    let known =
      cluster.member(peer.member)?.peerURLs
      ?? introduced.first { $0.member == peer.member }?.peerURLs ?? []
    return trusts(peer, hasLeader: hasLeader) ? Self.merge(known, peer.peerURLs) : known
  }

  /// Whether the member has recorded neither a timeline ID nor data directory IDs yet. Stores below feature level
  /// `instances` have recorded none, so their members do not count as new.
  private var isNew: Bool {
    !introduction.hasHistory && (cluster.members.isEmpty || cluster.level >= .instances)
  }

  private func isListed(_ member: MemberID) -> Bool { cluster.members.contains { $0.id == member } }

  /// Returns whether to trust the ID and URLs that a peer advertises, where they differ from the member list.
  private func trusts(_ peer: PeerIntroduction, hasLeader: Bool) -> Bool {
    #if DEBUG || PLANTED_BUGS
      if plantedBug == .blindBootstrap, isNew, !cluster.members.isEmpty { return false }
      if plantedBug == .refusedNewcomer, !isNew { return false }
    #endif
    if isNew, cluster.members.isEmpty || !sharesCAWithClients { return true }
    return !hasLeader && provesMembership(peer)
  }

  private func provesMembership(_ peer: PeerIntroduction) -> Bool {
    if sharesInstance(with: peer) || isVouchedFor(peer) { return true }
    // Just after a bootstrap, a member may have recorded the timeline ID but no data directory IDs yet.
    return !sharesCAWithClients && introduction.recordedInstances.isEmpty && peer.timeline != nil
      && peer.timeline == introduction.timeline
  }

  /// Returns whether another member has recorded the peer's data directory ID. This member's own records may be
  /// outdated, if it runs on an old disk image.
  private func isVouchedFor(_ peer: PeerIntroduction) -> Bool {
    peer.hasHistory && peer.instance != .unknown
      && introduced.contains {
        $0.member != peer.member && isListed($0.member) && sharesHistory(with: $0)
          && $0.recordedInstances.contains(peer.instance)
      }
  }

  /// Returns whether the peer's data has the same origin as this member's, so that the peer may act as its leader.
  private func sharesHistory(with peer: PeerIntroduction) -> Bool {
    if let timeline = introduction.timeline, let other = peer.timeline { return timeline == other }
    if sharesInstance(with: peer) { return true }
    return !introduction.hasHistory && !predatesRestore(peer)
  }

  /// Returns whether the peer's history is the one that this member's restored data is to replace.
  ///
  /// Restores of the same data have the same cluster ID, because members are restored independently. But only a cluster
  /// from an earlier restore knows another data directory of this member, and a sole member has no peer in its own.
  private func predatesRestore(_ peer: PeerIntroduction) -> Bool {
    #if DEBUG || PLANTED_BUGS
      if joinBug == .replacedRestore { return false }
    #endif
    guard isRestored, peer.hasHistory else { return false }
    return cluster.members.count == 1 || peer.recordedMembers.contains(introduction.member)
  }

  private func sharesInstance(with peer: PeerIntroduction) -> Bool {
    func isKnown(_ instance: MemberInstance) -> Bool {
      instance != .unknown
        && (instance == introduction.instance
          || introduction.recordedInstances.contains(instance))
    }
    return isKnown(peer.instance) || peer.recordedInstances.contains(where: isKnown)
  }

  private mutating func remember(_ peer: PeerIntroduction) {
    introduced.removeAll { $0.member == peer.member }
    if introduced.count >= ReplicaLimits.introducedPeers { introduced.removeFirst() }
    introduced.append(peer)
  }

  // MARK: Routes

  /// The members to connect to, sorted by ID. URLs from a member's handshake follow those from the member list.
  public var routes: [ClusterMember] {
    var routes = cluster.members.isEmpty ? contacts : cluster.members
    for peer in introduced {
      if let index = routes.firstIndex(where: { $0.id == peer.member }) {
        routes[index].peerURLs = Self.merge(routes[index].peerURLs, peer.peerURLs)
      } else {
        routes.append(
          ClusterMember(
            id: peer.member, name: "", peerURLs: Self.merge([], peer.peerURLs), clientURLs: [],
            isLearner: true))
      }
    }
    return routes.sorted { $0.id < $1.id }
  }

  private static func merge(_ urls: [String], _ further: [String]) -> [String] {
    urls + further.prefix(ReplicaLimits.introducedURLs).filter { !urls.contains($0) }
  }
}
