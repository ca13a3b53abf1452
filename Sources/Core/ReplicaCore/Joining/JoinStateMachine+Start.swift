package import Primitives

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

  /// Decides for a member without a data directory.
  /// - Parameter lists: the member lists of those peers at `otherURLs` that responded.
  package func create(lists: [ClusterState]) throws(JoinAdvice) -> Creation {
    if settings.forcesNewCluster, !settings.otherURLs.isEmpty { throw .nothingToForce }
    if let found = try membership(in: lists) { return .join(found) }

    let proposals = lists.filter { !$0.members.isEmpty }
    guard settings.allowsBootstrap else {
      if proposals.isEmpty { throw .noPeer }
      return .wait
    }
    for list in proposals { try checkFlags(against: list, as: Self.entry(settings.peerURLs, list)) }
    return .propose
  }

  /// Decides for a member whose data is damaged or outdated, and returns the members to get it from.
  /// - Parameters:
  ///   - saved: the copy of the member list, which is written at each change.
  ///   - flushed: the list in the engine, which may be thousands of entries older.
  package func repair(_ member: MemberID, saved: ClusterState?, flushed: ClusterState? = nil)
    throws(JoinAdvice) -> ClusterState
  {
    if settings.forcesNewCluster { throw .noCopy }
    let list = has(.flushedMemberList) ? flushed ?? saved : saved ?? flushed
    guard let list, list.member(member) != nil else { throw .noMemberList }
    let others = list.voters.count { $0 != member }
    if 2 * others > list.voters.count { return list }
    throw others == 0 ? .noCopy : .noMajority
  }

  /// Decides for an intact data directory, and enters its state.
  /// - Parameter contacts: the members of the cluster that a waiting member is joining.
  package mutating func open(
    _ identity: Identity, in state: State, holding content: Content, contacts: [ClusterMember] = []
  ) throws(JoinAdvice) -> Opening {
    (self.identity, self.content) = (identity, content)
    // Without its contacts, a member between two histories would switch back and forth.
    let urls = settings.otherURLs + contacts.flatMap(\.peerURLs)
    knownURLs = Set(urls).subtracting(settings.peerURLs).sorted()
    followsCallers = contacts.isEmpty && !settings.sharesCAWithClients
    enter(state)

    guard settings.forcesNewCluster, state == .member || !has(.unforcedRestore) else { return .run }
    guard state == .member || content == .restoredData else { throw .nothingToForce }
    enter(.member)
    return .forceNewCluster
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
    self = replica.awaited.map { $0.isEmpty ? .waiting : .proposing(to: $0) } ?? .member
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
