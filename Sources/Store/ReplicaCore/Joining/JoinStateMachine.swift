package import KeelsonEnvironment
package import KeelsonPrimitives
package import KeelsonRaft

/// Decides which cluster a member belongs to, from its flags, its disk and its peers (ADR 15).
///
/// It does no I/O. The decisions of a start are in `JoinStateMachine+Start.swift`, and `step` makes
/// those of a running member.
package struct JoinStateMachine: Hashable, Sendable {
  package enum State: Hashable, Sendable {
    /// The member offers the other initial members to bootstrap a cluster with them. A restored
    /// member without any waits here too, for calls from its old cluster.
    case proposing(to: [MemberID])
    /// A cluster exists, and its leader has not admitted this data directory yet.
    case waiting
    case member
  }

  /// What a data directory holds until its member is admitted.
  package enum Content: Hashable, Sendable {
    /// Its identity is provisional, and a cluster may replace it.
    case nothing
    case restoredData
    /// A repair has moved damaged data aside.
    case damagedData
  }

  package struct Identity: Hashable, Sendable {
    package var cluster: ClusterID
    package var member: MemberID

    package init(cluster: ClusterID, member: MemberID) {
      (self.cluster, self.member) = (cluster, member)
    }
  }

  /// A member's place in a cluster.
  package struct Membership: Hashable, Sendable {
    package let list: ClusterState
    package let identity: Identity
  }

  package enum Refusal: Hashable, Sendable { case otherCluster, removed, other }

  package enum Event: Sendable {
    /// A peer has connected. `isMisaddressed` means that it expects another cluster, member or
    /// history here.
    case handshake(PeerIntroduction, isMisaddressed: Bool)
    case refused(by: MemberID, Refusal)
    /// Raft messages have arrived. They may go directly to Raft unless the state is `proposing`.
    case messages([Message], at: MonotonicTime)
    /// The result of `fetchMemberLists`, from the peers that responded.
    case memberLists([ClusterState])
    /// Raft lets the member vote or accept entries.
    case admitted
  }

  package enum Action: Hashable, Sendable {
    /// Pass these to Raft, before any that arrive later.
    case deliver([Message])
    /// Ask the peers at these URLs, and report with `memberLists`.
    case fetchMemberLists([String])
    /// Give the data directory this identity, and start the member again.
    case rejoin(Membership)
    case report(JoinAdvice)
    /// Stop, because this peer knows that the member was removed.
    case exit(removedBy: MemberID)
  }

  package let settings: JoinSettings
  package internal(set) var state = State.waiting
  var content = Content.nothing
  var identity = Identity(cluster: ClusterID(rawValue: 0), member: .none)
  /// The URLs of the peers in the flags, and of the cluster that the member is joining.
  var knownURLs: [String] = []
  /// Whether any caller may give the member an identity. Once a cluster has done so, a former one
  /// that still lists the member's URL must not take it back.
  var followsCallers = false

  /// The last `bootstrap` message of each initial member. Raft gets them when the wait is over.
  private var offers: [MemberID: Message] = [:]
  private var quorumSince: MonotonicTime?
  /// The initial members that belong to another cluster.
  private var mismatched: Set<MemberID> = []
  /// The members with other data that have called a restored member, and were reported.
  private var oldMembers: Set<MemberID> = []
  /// The other initial members, from the agreement to bootstrap restored data until `admitted`.
  private var restoredPeers: [MemberID]?
  /// The URLs of the latest peers that expected another member here.
  private var callerURLs: [String] = []
  private var isFetching = false
  /// The peer that has refused the member as removed since the last member lists.
  private var removedBy: MemberID?
  private var lastReport: JoinAdvice?
  #if DEBUG || PLANTED_BUGS
    package var plantedBug: JoinBug?
  #endif

  package init(_ settings: JoinSettings = JoinSettings()) { self.settings = settings }

  /// The initial members that have not agreed to a bootstrap. Nil unless the state is `proposing`.
  package var awaited: [MemberID]? {
    guard case .proposing(let others) = state else { return nil }
    return others.filter { offers[$0] == nil }
  }

  package var holdsRestoredData: Bool { content == .restoredData }

  /// Whether the member has agreed to bootstrap restored data, and needs a leader to be `admitted`.
  package var awaitsFirstLeader: Bool { restoredPeers != nil }

  /// Whether a majority is not enough to bootstrap.
  package var needsAllMembers: Bool { settings.needsAllMembers && content == .nothing }

  package mutating func step(_ event: Event) -> [Action] {
    switch (state, event) {
    case (_, .admitted):
      enter(.member)
      return []
    case (.proposing(let others), .messages(let messages, let now)):
      guard replacesCluster, messages.contains(where: { $0.content == .hasBegun }) else {
        return [.deliver(holdOffers(in: messages, of: others) + releaseOffers(at: now))]
      }
      // If the sender's cluster came from this restore, its leader will admit this member.
      quorumSince = nil
      return [.deliver(holdOffers(in: messages.filter { $0.content != .hasBegun }, of: others))]
    case (_, .messages(let messages, _)): return [.deliver(messages)]

    case (.member, .refused(let peer, .removed)):
      // A cluster from an earlier restore of the same data has the same IDs. Its members cannot
      // tell that this one belongs to another history before that history has begun.
      if let restoredPeers, !restoredPeers.contains(peer) { return [] }
      return [.exit(removedBy: peer)]
    case (.member, _): return []

    case (.proposing(let others), _) where replacesCluster: return restore(event, with: others)

    case (.proposing(let others), .handshake(let peer, isMisaddressed: false)):
      return peer.hasHistory || !others.contains(peer.member) ? withdraw() : []
    case (_, .handshake(let peer, let isMisaddressed)):
      // Only a member without data may take the identity that the caller expects.
      guard isMisaddressed, content == .nothing, !has(.ignoredClusterID) else { return [] }
      remember(peer.peerURLs)
      return (peer.hasHistory ? withdraw() : []) + fetch()

    case (.proposing(let others), .refused(let peer, .otherCluster)) where others.contains(peer):
      offers[peer] = nil
      return (mismatched.insert(peer).inserted ? [.report(.blocked(by: peer))] : []) + fetch()
    case (_, .refused(let peer, .removed)):
      removedBy = peer
      return withdraw() + fetch()
    case (_, .refused): return fetch()

    case (_, .memberLists(let lists)):
      isFetching = false
      let relevant = lists.filter { content == .nothing || $0.cluster == identity.cluster }
      // A peer with an empty list is joining a cluster.
      let clusterExists = relevant.contains { $0.hasRun || $0.members.isEmpty }
      return (clusterExists ? withdraw() : []) + follow(relevant)
    }
  }

  mutating func enter(_ new: State) {
    (state, offers, quorumSince, mismatched, oldMembers) = (new, [:], nil, [], [])
    restoredPeers = nil
    guard new == .member else { return }
    (content, knownURLs, callerURLs, followsCallers, lastReport) = (.nothing, [], [], false, nil)
  }

  // MARK: Bootstrapping

  /// Whether the member proposes restored data. It is meant to replace a cluster, so the members
  /// of that cluster only delay its proposal, and never end it.
  private var replacesCluster: Bool { content == .restoredData && !has(.withdrawnRestore) }

  /// Handles what peers say about themselves while restored data is proposed.
  private mutating func restore(_ event: Event, with others: [MemberID]) -> [Action] {
    switch event {
    case .handshake(let peer, isMisaddressed: true)
    where peer.hasHistory && !has(.restoreBesideLiveCluster):
      // The peer calls every second, so the wait for a bootstrap does not end while it runs.
      quorumSince = nil
      guard oldMembers.count < ReplicaLimits.introducedPeers,
        oldMembers.insert(peer.member).inserted
      else { return [] }
      return [
        .report(.oldClusterRuns(at: Array(peer.peerURLs.prefix(ReplicaLimits.introducedURLs))))
      ]
    case .refused(let peer, let refusal) where refusal != .other && others.contains(peer):
      offers[peer] = nil
      return mismatched.insert(peer).inserted ? [.report(.otherData(at: peer))] : []
    default: return []
    }
  }

  /// Ends a proposal for good. Raft records that on disk.
  private mutating func withdraw() -> [Action] {
    guard case .proposing = state else { return [] }
    enter(.waiting)
    let own = identity.member
    return [.deliver([Message(from: own, to: own, term: .zero, content: .hasBegun)])]
  }

  /// Returns the messages that Raft may have now.
  private mutating func holdOffers(in messages: [Message], of others: [MemberID]) -> [Message] {
    messages.filter { message in
      switch message.content {
      case .bootstrap where state != .waiting && others.contains(message.from):
        offers[message.from] = message
        mismatched.remove(message.from)
        return false
      case .hasBegun, .append, .heartbeat: enter(.waiting)
      default: break
      }
      return true
    }
  }

  /// Lets Raft bootstrap, once members with data have had time to connect.
  private mutating func releaseOffers(at now: MonotonicTime) -> [Message] {
    guard case .proposing(let others) = state else { return [] }
    let areAll = offers.count == others.count
    let areMajority = 2 * (offers.count + 1) > others.count + 1
    guard needsAllMembers ? areAll : areMajority else { return [] }

    let since = quorumSince ?? now
    quorumSince = since
    let wait = max(settings.delay, areAll ? .zero : settings.missingMemberTimeout)
    guard mismatched.isEmpty, now >= since + wait else { return [] }
    let isRestore = holdsRestoredData
    defer {
      enter(.member)
      restoredPeers = isRestore ? others : nil
    }
    if others.isEmpty {
      let own = identity.member
      return [Message(from: own, to: own, term: .zero, content: .bootstrap(isNormal: false))]
    }
    return offers.values.sorted { $0.from < $1.from }
  }

  // MARK: Member lists

  private mutating func remember(_ urls: [String]) {
    guard followsCallers else { return }
    let known = knownURLs + callerURLs
    let new = urls.prefix(ReplicaLimits.introducedURLs).filter { !known.contains($0) }
    callerURLs = (callerURLs + new).suffix(ReplicaLimits.introducedPeers)
  }

  private mutating func fetch() -> [Action] {
    if isFetching { return [] }
    isFetching = true
    return [.fetchMemberLists(knownURLs + callerURLs)]
  }

  /// Takes the identity that a running cluster has for this member, unless that would discard data.
  private mutating func follow(_ lists: [ClusterState]) -> [Action] {
    // A peer cannot tell which history a member without data belongs to, so another may still list it.
    let isListed = lists.contains { $0.hasRun && $0.member(identity.member) != nil }
    let exit: [Action] =
      if let peer = removedBy.take(), !isListed { [.exit(removedBy: peer)] } else { [] }
    guard content == .nothing, !has(.keptProposal) else { return exit }

    do throws(JoinAdvice) {
      guard let found = try membership(in: lists) else { return exit }
      return found.identity == identity ? [] : [.rejoin(found)]
    } catch {
      defer { lastReport = error }
      return (error == lastReport ? [] : [.report(error)])
        + (error.remedy == .addMember ? exit : [])
    }
  }

  func has(_ bug: JoinBug) -> Bool {
    #if DEBUG || PLANTED_BUGS
      plantedBug == bug
    #else
      false
    #endif
  }
}
