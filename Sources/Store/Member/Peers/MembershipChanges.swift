internal import KeelsonEnvironment
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import Synchronization

/// Membership changes and leadership transfers, with etcd's safety checks.
struct MembershipChanges: Sendable {
  typealias Completion = @Sendable (Result<[ClusterMember], ProposalError>) -> Void

  let shared: SharedMemberState
  let clock: any Clock

  /// How many entries a connected learner may lack at its promotion, even in a short log.
  private static let entriesInFlight: UInt64 = 16

  private var cluster: ClusterState { shared.cluster.withLock { $0 } }
  private var isStrict: Bool { shared.configuration.checksReconfiguration }

  // MARK: Changes

  func add(_ member: ClusterMember, by author: CommandAuthor, _ completion: @escaping Completion) {
    decide({ refusal(toAdd: member, $0) }, completion) { standings in
      var member = member
      // A new voter does not vote until a leader has confirmed it as new, so a quorum that needs it
      // would deadlock. It is added as a learner instead, and promoted automatically.
      if !member.isLearner, !standings.allowsNewVoter {
        member = ClusterMember(
          id: member.id, name: member.name, peerURLs: member.peerURLs,
          clientURLs: member.clientURLs, isLearner: true, isAutoPromoted: true)
      }
      propose(.membership(.add(member)), by: author, completion)
    }
  }

  func remove(_ member: MemberID, by author: CommandAuthor, _ completion: @escaping Completion) {
    decide({ refusal(toRemove: member, $0) }, completion) { _ in
      propose(.membership(.remove(member)), by: author, completion)
    }
  }

  func update(
    _ member: MemberID, peerURLs: [String], by author: CommandAuthor,
    _ completion: @escaping Completion
  ) {
    decide({ _ in has(peerURLs, except: member) ? .peerURLExists : nil }, completion) { _ in
      propose(.memberPeerURLs(member, peerURLs), by: author, completion)
    }
  }

  /// Validates a change, and then executes or rejects it. A follower first does a linearizable
  /// read, because it may not have applied a change that another member has just acknowledged.
  private func decide(
    _ refusal: @escaping @Sendable (VoterStandings) -> ProposalError?,
    _ completion: @escaping Completion,
    execute: @escaping @Sendable (VoterStandings) -> Void
  ) {
    let conclude: SubmissionQueue.ReadCompletion = { catchingUp in
      Task {
        let standings = VoterStandings(await shared.standings(of: voters.map(\.id)))
        switch (catchingUp, refusal(standings)) {
        case (.success, nil): execute(standings)
        case (.success, let refusal?): completion(.failure(refusal))
        // `unhealthy` is more informative than the read's error. Other validation errors may be
        // based on stale state.
        case (.failure, .unhealthy?): completion(.failure(.unhealthy))
        case (.failure(let error), _): completion(.failure(error))
        }
      }
    }
    if shared.isLeading || shared.leader.load(ordering: .relaxed) == 0 {
      return conclude(.success(()))
    }
    if let error = shared.queue.add(read: conclude) { return conclude(.failure(error)) }
    shared.queue.signal()
  }

  /// Promotes a learner. A follower forwards the request, because only the leader tracks the
  /// learner's progress.
  func promote(
    _ member: MemberID, by author: CommandAuthor = .member, _ completion: @escaping Completion
  ) {
    guard shared.isLeading else {
      return callLeader(.promote, member) { completion($0.map { cluster.members }) }
    }
    if let refusal = refusal(toPromote: member) { return completion(.failure(refusal)) }
    propose(.membership(.promote(member)), by: author, completion)
  }

  /// Transfers leadership, and completes when `member` is the leader.
  func moveLeader(
    to member: MemberID, _ completion: @escaping @Sendable (Result<Void, ProposalError>) -> Void
  ) {
    guard shared.isLeading else { return completion(.failure(.notLeader)) }
    if member == shared.id { return completion(.success(())) }
    guard let successor = cluster.member(member), !successor.isLearner else {
      return completion(.failure(.badTransferee))
    }
    shared.queue.add(.transferLeadership(to: member))
    let deadline =
      clock.now() + .milliseconds(2 * shared.configuration.electionTimeoutMilliseconds)
    shared.transfers.withLock { $0.append(Transfer(to: member, deadline, completion)) }
  }

  struct Transfer: Sendable {
    var successor: MemberID
    var deadline: MonotonicTime
    var completion: @Sendable (Result<Void, ProposalError>) -> Void

    init(
      to successor: MemberID, _ deadline: MonotonicTime,
      _ completion: @escaping @Sendable (Result<Void, ProposalError>) -> Void
    ) {
      self.successor = successor
      self.deadline = deadline
      self.completion = completion
    }
  }

  private func callLeader(
    _ method: PeerMethod, _ member: MemberID,
    _ completion: @escaping @Sendable (Result<Void, ProposalError>) -> Void
  ) {
    let leader = MemberID(shared.leader.load(ordering: .relaxed))
    guard leader != .none, let messenger = shared.peers else {
      return completion(.failure(.noLeader))
    }
    let request = PeerCallCodec.encode([Int64(bitPattern: member.rawValue)])
    messenger.call(leader, method, request, timeout: shared.configuration.requestTimeout) {
      result in
      switch result {
      case .success(let bytes):
        let numbers = (try? PeerCallCodec.decodeResult(bytes)) ?? .failure(.connectionLost)
        completion(numbers.map { _ in })
      case .failure(let error): completion(.failure(ProposalError(error)))
      }
    }
  }

  private func propose(
    _ command: Command, by author: CommandAuthor, _ completion: @escaping Completion
  ) {
    Member.submit(
      command, by: author, at: clock.now(), within: shared.configuration.requestTimeout,
      to: shared
    ) { result, _ in
      completion(result.map { _ in cluster.members })
    }
  }

  // MARK: Safety checks

  private var voters: [ClusterMember] { cluster.members.filter { !$0.isLearner } }

  private func has(_ peerURLs: [String], except member: MemberID? = nil) -> Bool {
    cluster.members.contains { $0.id != member && !Set($0.peerURLs).isDisjoint(with: peerURLs) }
  }

  private func refusal(toAdd member: ClusterMember, _ standings: VoterStandings) -> ProposalError? {
    if has(member.peerURLs) { return .peerURLExists }
    let learners = cluster.members.count(where: \.isLearner)
    if member.isLearner, learners >= shared.configuration.maxLearners { return .tooManyLearners }
    guard isStrict else { return nil }
    let voters = voters
    let started = voters.count(where: \.hasStarted)
    let isFirst = voters.count == 1 && started == 1
    if !member.isLearner, !isFirst, started < (voters.count + 1) / 2 + 1 {
      return .notEnoughStarted
    }
    // The new member may fail to start. As in etcd 3.7, a learner counts like a voter here.
    let allows = member.isLearner ? standings.allowsNewLearner : standings.allowsNewVoter
    return allows ? nil : .unhealthy
  }

  private func refusal(toRemove id: MemberID, _ standings: VoterStandings) -> ProposalError? {
    guard let member = cluster.member(id) else { return .memberNotFound }
    guard isStrict, !member.isLearner else { return nil }
    let rest = voters.filter { $0.id != id }
    if rest.isEmpty || rest.count(where: \.hasStarted) < rest.count / 2 + 1 {
      return .notEnoughStarted
    }
    return standings.allowsRemoval(of: id, isConnected: isReachable(member)) ? nil : .unhealthy
  }

  private func refusal(toPromote id: MemberID) -> ProposalError? {
    guard let member = cluster.member(id) else { return .memberNotFound }
    if !member.isLearner { return .notLearner }
    let followers = shared.followers.withLock { $0 }
    let reached = followers.first { $0.member == id }?.matchIndex.rawValue ?? 0
    let own = shared.commitIndex.load(ordering: .relaxed)
    // As in etcd, the learner must have replicated at least 90% of the leader's log. In a new
    // cluster, the entries in flight to a running learner can be more than the rest.
    let isClose = reached > 0 && reached + Self.entriesInFlight >= own && isReachable(member)
    if Double(reached) < Double(own) * 0.9, !isClose { return .learnerNotReady }
    guard isStrict else { return nil }
    // A learner that has caught up is running, even if it has not published its name yet.
    let started = voters.count(where: \.hasStarted) + 1
    return started < (voters.count + 1) / 2 + 1 ? .notEnoughStarted : nil
  }

  private func isReachable(_ member: ClusterMember) -> Bool {
    if member.id == shared.id { return true }
    return shared.peers?.peers.contains { $0.member == member.id && $0.isConnected } ?? false
  }
}

extension ClusterMember {
  /// Whether the member has started and published its attributes.
  fileprivate var hasStarted: Bool { !name.isEmpty && !clientURLs.isEmpty }
}
