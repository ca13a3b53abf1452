public import Primitives
public import Raft

/// Decides which peers a member accepts, and where it reaches them (ADR 15).
///
/// The member list alone cannot decide this. It is out of date on a member that was down or has a new disk, and it is
/// the same in two clusters that were bootstrapped with the same flags.
public struct PeerDirectory: Sendable {
  /// The largest message between members, which is the most that gRPC can frame. It must not depend on a flag: a
  /// follower that refuses one of the leader's entries never gets the later ones.
  public static let messageBytesMax = Int(UInt32.max)

  /// What this member tells the others about itself.
  public private(set) var introduction: PeerIntroduction
  /// Peers whose data has another history, in the order in which they were found.
  public private(set) var conflicts: [MemberID] = []

  /// Whether clients have certificates of the peers' CA. Then only a proof of membership overrides the member list.
  public var sharesCAWithClients = false

  private let advertisedURLs: [String]
  /// The members that a joining member contacts until it has a member list.
  private let contacts: [ClusterMember]
  private var cluster: ClusterState
  private var removed: Set<MemberID> = []
  /// The latest introduction of each accepted peer, oldest first.
  private var introduced: [PeerIntroduction] = []

  #if DEBUG || PLANTED_BUGS
    /// A deliberate bug that tests must detect.
    package var plantedBug: PlantedBug?
  #endif

  /// Creates the directory of a member.
  ///
  /// - Parameter advertisedURLs: the peer URLs in its flags, which may be newer than its member list.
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

  /// Adopts the replicated state that the member has applied.
  public mutating func update(_ cluster: ClusterState, timeline: TimelineID?) {
    self.cluster = cluster
    removed = Set(cluster.removed)
    introduction.timeline = timeline
    introduction.recordedInstances = cluster.members.map(\.instance).filter { $0 != .unknown }
    introduction.peerURLs = Self.merge(
      cluster.member(introduction.member)?.peerURLs ?? [], advertisedURLs)
    conflicts = conflicts.filter(isListed)
    introduced = introduced.filter {
      !verdict(on: $0).isRefusal && (isListed($0.member) || isNew || provesMembership($0))
    }
  }

  // MARK: Admission

  /// Decides on a peer that connects or introduces itself again, and remembers where it is.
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

  /// Decides on further traffic from a peer. Cost: a search of the member list.
  public func verdict(on peer: PeerIntroduction) -> PeerVerdict {
    let isVerified = sharesHistory(with: peer)
    let isForeign = !isVerified && peer.hasHistory
    // A removal counts only in its own history, which `--force-new-cluster` continues under a new timeline.
    if removed.contains(peer.member), !isForeign || sharesInstance(with: peer) { return .removed }
    if isForeign { return .otherHistory }
    guard isListed(peer.member) || introduced.contains(where: { $0.member == peer.member }) else {
      return .unknownMember
    }
    return isVerified ? .accepted : .unverified
  }

  /// Records that a member has refused this one because their histories differ.
  public mutating func noteConflict(with member: MemberID) {
    if conflicts.contains(member) || conflicts.count >= ReplicaLimits.introducedPeers { return }
    conflicts.append(member)
  }

  /// The message that stops this member's bootstrap, if a peer shows that the cluster exists already.
  public func bootstrapVeto(from peer: PeerIntroduction) -> Message? {
    guard isNew, peer.hasHistory || !isListed(peer.member) else { return nil }
    return Message(
      from: peer.member, to: introduction.member, term: .zero, content: .hasBegun,
      instance: peer.instance)
  }

  /// Returns the URLs, one of which the peer's certificate must match. Empty if the peer is unknown.
  public func certificateURLs(of peer: PeerIntroduction, hasLeader: Bool) -> [String] {
    let known =
      cluster.member(peer.member)?.peerURLs
      ?? introduced.first { $0.member == peer.member }?.peerURLs ?? []
    return trusts(peer, hasLeader: hasLeader) ? Self.merge(known, peer.peerURLs) : known
  }

  /// Whether the member's data belongs to no history yet. Clusters at the first feature level record none, so their
  /// members never count as new.
  private var isNew: Bool {
    !introduction.hasHistory && (cluster.members.isEmpty || cluster.level >= .instances)
  }

  private func isListed(_ member: MemberID) -> Bool { cluster.members.contains { $0.id == member } }

  /// Whether to trust the ID and URLs that the peer advertises, where the member list differs.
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
    // Just after a bootstrap, a member may have the timeline but no instances yet.
    return !sharesCAWithClients && introduction.recordedInstances == [] && peer.timeline != nil
      && peer.timeline == introduction.timeline
  }

  /// Whether a listed member has recorded the peer's instance. A member that runs on an old disk image may know no
  /// current instance itself.
  private func isVouchedFor(_ peer: PeerIntroduction) -> Bool {
    peer.hasHistory && peer.instance != .unknown
      && introduced.contains {
        $0.member != peer.member && isListed($0.member) && sharesHistory(with: $0)
          && $0.recordedInstances?.contains(peer.instance) == true
      }
  }

  /// Whether the peer may overwrite this member's data.
  private func sharesHistory(with peer: PeerIntroduction) -> Bool {
    if let timeline = introduction.timeline, let other = peer.timeline { return timeline == other }
    if !introduction.hasHistory || sharesInstance(with: peer) { return true }
    // During a rolling upgrade, an earlier release cannot show more than that it is in the member list.
    return peer.recordedInstances == nil && introduction.timeline == nil
  }

  private func sharesInstance(with peer: PeerIntroduction) -> Bool {
    func isKnown(_ instance: MemberInstance) -> Bool {
      instance != .unknown
        && (instance == introduction.instance
          || introduction.recordedInstances?.contains(instance) == true)
    }
    return isKnown(peer.instance) || peer.recordedInstances?.contains(where: isKnown) == true
  }

  private mutating func remember(_ peer: PeerIntroduction) {
    introduced.removeAll { $0.member == peer.member }
    if introduced.count >= ReplicaLimits.introducedPeers { introduced.removeFirst() }
    introduced.append(peer)
  }

  // MARK: Routes

  /// The members to connect to, by ascending ID. The URLs that a member has named itself follow those in the member list.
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
