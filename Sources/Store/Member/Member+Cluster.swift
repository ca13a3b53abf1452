internal import KeelsonLinuxEnvironment
public import KeelsonPrimitives
public import KeelsonReplicaCore
internal import Synchronization

extension Member {
  /// Adds a member, which must then be started, and completes with the new member.
  ///
  /// - Parameter isAutoPromoted: whether the leader promotes the learner as soon as it has caught up.
  public func addMember(
    peerURLs: [String], isLearner: Bool, isAutoPromoted: Bool = false,
    by author: CommandAuthor = .unknown,
    completion: @escaping @Sendable (Result<ClusterMember, ProposalError>) -> Void
  ) {
    // The ID is random, because the ID of a removed member must never be reused.
    let id = DerivedIdentifiers.member(
      peerURLs: peerURLs, token: configuration.clusterToken + "\(entropy.next())")
    let member = ClusterMember(
      id: id, name: "", peerURLs: peerURLs, clientURLs: [], isLearner: isLearner,
      isAutoPromoted: isAutoPromoted)
    membership.add(member, by: author) { result in
      completion(result.map { members in members.first { $0.id == id } ?? member })
    }
  }

  /// Removes a member permanently, and completes with the remaining members.
  public func removeMember(
    _ member: MemberID, by author: CommandAuthor = .unknown,
    completion: @escaping @Sendable (Result<[ClusterMember], ProposalError>) -> Void
  ) {
    membership.remove(member, by: author, completion)
  }

  /// Updates a member's peer URLs, and completes with all members.
  public func updateMember(
    _ member: MemberID, peerURLs: [String], by author: CommandAuthor = .unknown,
    completion: @escaping @Sendable (Result<[ClusterMember], ProposalError>) -> Void
  ) {
    membership.update(member, peerURLs: peerURLs, by: author, completion)
  }

  /// Promotes a learner that has caught up, and completes with all members.
  public func promoteMember(
    _ member: MemberID, by author: CommandAuthor = .unknown,
    completion: @escaping @Sendable (Result<[ClusterMember], ProposalError>) -> Void
  ) {
    membership.promote(member, by: author, completion)
  }

  /// Transfers leadership, and completes when `member` is the leader. Fails on a follower.
  public func moveLeader(
    to member: MemberID, completion: @escaping @Sendable (Result<Void, ProposalError>) -> Void
  ) {
    membership.moveLeader(to: member, completion)
  }

  /// Registers an observer that gets true once the member has joined and can serve clients (immediately if it already
  /// has), and false every few seconds until then. It runs on the caller's thread or the replica thread and must not
  /// block.
  public func observeJoining(_ observer: @escaping @Sendable (_ hasJoined: Bool) -> Void) {
    shared.joiningObserver.withLock { $0 = observer }
    if shared.hasJoined.load(ordering: .acquiring) { shared.notifyJoiningObserver(true) }
  }

  /// Registers an observer that is called when this member stops serving because its data may be corrupt. It runs on
  /// the replica thread and must not block.
  public func observeQuarantine(_ observer: @escaping @Sendable () -> Void) {
    shared.quarantineObservers.withLock { $0.append(observer) }
  }

  /// The status of the connections to the peers. Empty in a single-member cluster.
  public var peers: [PeerStatus] { shared.peers?.peers ?? [] }
}
