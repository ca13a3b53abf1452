package import KeelsonPrimitives

/// The decisions of a start. Each throws the advice with which the process exits.
extension JoinStateMachine {
  package enum Creation: Hashable, Sendable {
    /// Create a data directory with the identity that the flags propose.
    case propose
    case join(Membership)
    /// Ask the peers again: their cluster has not bootstrapped yet.
    case wait
  }

  package enum Opening: Hashable, Sendable {
    case run
    /// Make the member the only one of a new history first.
    case forceNewCluster
  }

  /// The member list that a running peer has returned.
  package struct PeerResponse: Hashable, Sendable {
    package let url: String
    package let list: ClusterState

    package init(url: String, list: ClusterState) { (self.url, self.list) = (url, list) }
  }

  /// Whether `--force-new-cluster` applies to this start.
  package var forces: Bool {
    settings.forcesNewCluster && (!settings.isForceSpent || has(.repeatedForce))
  }

  /// Decides whether restored data, on which no cluster has run, takes its members from the flags.
  /// - Parameters:
  ///   - list: the members that it has now.
  ///   - isFromFlags: whether an earlier start has chosen these, and not the restore.
  package func takesMembersFromFlags(restoredWith list: ClusterState, isFromFlags: Bool) -> Bool {
    if has(.restoreIgnoresFlags) { return false }
    if list.members.count == 1 { return settings.advertisesPeerURLs || !settings.otherURLs.isEmpty }
    // In etcd's recipe, the restore names the members, and the start need not.
    return isFromFlags && !settings.initialMembers.isEmpty
  }

  /// Returns the URLs to ask for member lists before a forced start.
  /// - Parameter saved: the member's own list, unless it has never started.
  package func urlsToAskBeforeForcing(_ member: MemberID, saved: ClusterState?) -> [String] {
    var listed = saved?.members.filter { $0.id != member }.flatMap(\.peerURLs) ?? []
    // A copy of a data directory that runs at another address takes nothing from the original.
    let ownURLs = saved?.member(member)?.peerURLs ?? []
    if settings.advertisesPeerURLs, Set(ownURLs).isDisjoint(with: settings.peerURLs) { listed = [] }
    return Set(listed + settings.otherURLs).sorted()
  }

  /// Decides for a member without a data directory.
  /// - Parameter lists: the member lists of those peers at `otherURLs` that responded.
  package func create(lists: [ClusterState]) throws(JoinAdvice) -> Creation {
    if forces, !settings.otherURLs.isEmpty { throw .nothingToForce }
    if let found = try membership(in: lists) { return .join(found) }

    let proposals = lists.filter { !$0.members.isEmpty }
    guard settings.allowsBootstrap else {
      if proposals.isEmpty { throw .noPeer }
      return .wait
    }
    for list in proposals { try checkFlags(against: list, as: Self.entry(settings.peerURLs, list)) }
    return .propose
  }

  /// Decides for a running member that its peers have found to be an older copy, and returns the
  /// members to get the data from.
  ///
  /// Its member list is as old as its data, so it cannot tell whether the others are a majority.
  /// The member waits for them, and reports what their current lists say.
  package func replaceOlderCopy(of member: MemberID, listing list: ClusterState)
    throws(JoinAdvice) -> ClusterState
  {
    // Without another voter to wait for, the emptied member would bootstrap a cluster.
    guard list.voters.contains(where: { $0 != member }) else { throw .moveAside }
    return list
  }

  /// Decides for a member whose data is damaged or missing, and returns the members to get it from.
  /// - Parameters:
  ///   - saved: the copy of the member list, which is written at each change.
  ///   - flushed: the list in the engine, which may be thousands of entries older.
  package func repair(_ member: MemberID, saved: ClusterState?, flushed: ClusterState? = nil)
    throws(JoinAdvice) -> ClusterState
  {
    if has(.needlessRestoreAdvice) { throw .noCopy }
    let list = has(.flushedMemberList) ? flushed ?? saved : saved ?? flushed
    guard let list, list.member(member) != nil else { throw .noMemberList }
    let others = list.voters.count { $0 != member }
    if others == 0 { throw .noCopy }
    if forces { throw .nothingToForce }
    guard 2 * others > list.voters.count else { throw .noMajority }
    return list
  }

  /// Decides for an intact data directory, and enters its state.
  /// - Parameters:
  ///   - contacts: the members of the cluster that a waiting member is joining.
  ///   - peers: the responses from `urlsToAskBeforeForcing`, if the start `forces`.
  package mutating func open(
    _ identity: Identity, in state: State, holding content: Content, contacts: [ClusterMember] = [],
    peers: [PeerResponse] = []
  ) throws(JoinAdvice) -> Opening {
    (self.identity, self.content) = (identity, content)
    // Without its contacts, a member between two histories would switch back and forth.
    let urls = settings.otherURLs + contacts.flatMap(\.peerURLs)
    knownURLs = Set(urls).subtracting(settings.peerURLs).sorted()
    followsCallers = contacts.isEmpty && !settings.sharesCAWithClients
    enter(state)

    guard forces, state == .member || !has(.unforcedRestore) else { return .run }
    guard state == .member || content == .restoredData else { throw .nothingToForce }
    if !has(.forceBesideMajority), peers.contains(where: { hasQuorum($0.list, among: peers) }) {
      throw .majorityRuns
    }
    enter(.member)
    return .forceNewCluster
  }

  /// Returns whether a cluster that this member was part of can serve without it.
  private func hasQuorum(_ list: ClusterState, among peers: [PeerResponse]) -> Bool {
    let knowsID = list.member(identity.member) != nil || list.removed.contains(identity.member)
    let knowsURL = list.members.contains { Set($0.peerURLs) == Set(settings.peerURLs) }
    guard knowsID || knowsURL else { return false }

    let running = peers.filter { $0.list.cluster == list.cluster && $0.list.hasRun }.map(\.url)
    let voters = list.members.count {
      !$0.isLearner && $0.peerURLs.contains(where: running.contains)
    }
    return 2 * voters > list.voters.count
  }

  /// Finds this member in a cluster, and checks that the others can give it their data.
  package func membership(in list: ClusterState) throws(JoinAdvice) -> Membership {
    let own = try Self.entry(settings.peerURLs, list)
    do throws(JoinAdvice) {
      if own.hasRun { _ = try repair(own.id, saved: list) }
    } catch {
      throw JoinAdvice(
        error.remedy,
        "member \(own.id) has already been bootstrapped, and its data is missing; \(error)")
    }
    return Membership(list: list, identity: Identity(cluster: list.cluster, member: own.id))
  }

  /// Returns the best place that the lists have for this member, or nil if no cluster has run.
  func membership(in lists: [ClusterState]) throws(JoinAdvice) -> Membership? {
    var (places, refusals): ([Membership], [JoinAdvice]) = ([], [])
    for list in lists where list.hasRun {
      do throws(JoinAdvice) {
        try checkFlags(against: list, as: Self.entry(settings.peerURLs, list))
        places.append(try membership(in: list))
      } catch { refusals.append(error) }
    }

    // Lists may be out of date, or come from different histories.
    func rank(_ place: Membership) -> (Int, Int, Int) {
      let isRemoved = lists.contains {
        $0.cluster == place.list.cluster && $0.removed.contains(place.identity.member)
      }
      let votes = places.count { $0.identity == place.identity }
      return (isRemoved ? 0 : 1, votes, place.identity == identity ? 1 : 0)
    }
    if let best = places.max(by: { rank($0) < rank($1) }) { return best }
    if let refusal = refusals.first(where: { $0.remedy != .addMember }) ?? refusals.first {
      throw refusal
    }
    return nil
  }

  private static func entry(_ urls: [String], _ list: ClusterState) throws(JoinAdvice)
    -> ClusterMember
  {
    guard let own = list.members.first(where: { Set($0.peerURLs) == Set(urls) }) else {
      throw .notListed(urls.sorted(), in: list)
    }
    return own
  }

  /// Checks the flags at a member's first start, as etcd does. Later they may be out of date.
  private func checkFlags(against list: ClusterState, as own: ClusterMember) throws(JoinAdvice) {
    if own.hasRun || list.cluster == settings.proposedCluster { return }
    // With a bootstrap record, the flags describe only the first cluster, and not one that a
    // restore or a membership change has made of it.
    if settings.needsAllMembers, list.hasRun { return }
    if settings.allowsBootstrap {
      throw .otherCluster(list.cluster, proposed: settings.proposedCluster)
    }
    let named = Set(settings.initialMembers.map { Set($0) })
    if settings.listsAllMembers, named != Set(list.members.map { Set($0.peerURLs) }) {
      throw .otherMembers(in: list)
    }
  }
}

extension JoinStateMachine.State {
  /// The state that a replica has read from its disk.
  package init(of replica: Replica) {
    guard let awaited = replica.awaited else {
      self = .member
      return
    }
    self = awaited.isEmpty && replica.hasPeers ? .waiting : .proposing(to: awaited)
  }
}

extension ClusterState {
  /// Whether the list comes from a cluster that has had a leader, and is not only a proposal.
  package var hasRun: Bool { members.contains(where: \.hasRun) }
}

extension ClusterMember {
  /// Whether the cluster has seen the member run, so that it may have voted or acknowledged entries.
  var hasRun: Bool { !clientURLs.isEmpty || isParticipating }
}
