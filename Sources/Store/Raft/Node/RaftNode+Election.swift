internal import KeelsonPrimitives

/// Terms, votes and roles: section 5.2 of the Raft paper, with pre-vote (section 9.6 of the
/// dissertation) and check-quorum (section 6.2).
extension RaftNode {
  // MARK: Time

  mutating func tick(into effects: inout [Effect]) {
    // A leader without peers needs no heartbeats or quorum checks.
    if role == .leader, isAlone, configuration.learners.isEmpty { return }
    tickDisk()
    commitLag.tick(applied: lastApplied)
    // The time that its own vote waits for the disk does not count, or slow disks would never finish an election.
    if isVoteDurable || leader != .none {
      electionElapsed += 1
    }
    if role == .leader {
      leaderTick(into: &effects)
    } else {
      repeatNotices()
      retryReads(into: &effects)
      if succession.isOpen || electionElapsed >= settings.electionTicks {
        loseLeader(into: &effects)
      }
      if electionElapsed >= electionTimeout, !awaitsSuccession {
        electionElapsed = 0
        // A leader cannot serve until it has applied all committed entries, so a lagging member skips every other
        // election.
        skipsElection = !isFitToLead && !skipsElection
        // Clear the leader even without campaigning, or this member would keep rejecting other candidates.
        if canCampaign, isVoteDurable, !skipsElection {
          campaign()
        } else {
          becomeFollower(term: currentTerm, leader: .none, &effects)
        }
      }
    }
  }

  private mutating func leaderTick(into effects: inout [Effect]) {
    diskLag.tick(committed: commitIndex, durable: stableIndex)
    if electionElapsed >= settings.electionTicks {
      electionElapsed = 0
      // Abort a leadership transfer that has not finished within an election timeout.
      transferee = .none
      let isQuorumActive = configuration.hasQuorum { member in
        if member == id { return !isBlockingCommits }
        return progress.contains { $0.member == member && $0.isActive }
      }
      guard isQuorumActive else {
        return becomeFollower(term: currentTerm, leader: .none, &effects)
      }
      for slot in progress.indices { progress[slot].startQuorumCheck() }
    }
    heartbeatElapsed += 1
    if heartbeatElapsed >= settings.heartbeatTicks {
      heartbeatElapsed = 0
      sendHeartbeats()
    }
  }

  mutating func resetElectionTimeout() {
    electionElapsed = 0
    electionTimeout = settings.electionTicks + random.next(below: settings.electionTicks)
    succession = Succession()
  }

  /// Whether the leader is neither silent nor reported down, so that an election would only be disruptive.
  private var hasLiveLeader: Bool { leader != .none && !succession.isOpen }

  // MARK: Campaigning

  /// Whether the member may campaign: it is a voter, and no committed membership change is waiting to be applied.
  var canCampaign: Bool {
    configuration.isVoter(id) && !log.hasCommittedMembership && installing == nil
      && recoveryStatus == .normal
  }

  /// Whether the state machine has not yet applied all entries that it was told to apply.
  private var isBehind: Bool { log.lastApplied < log.handedToApply }

  /// Whether this member could serve as soon as it is elected.
  var isFitToLead: Bool { !isBehind && !isDiskStalled }

  mutating func campaign() {
    guard role != .leader, canCampaign else { return }
    if isAlone { return becomeCandidate(isTransfer: false) }
    role = .preCandidate
    leader = .none
    preVotes = VoteCount()
    preVotes.add(id, isGranted: true)
    resetElectionTimeout()
    requestVotes(isPreVote: true, isTransfer: false, term: currentTerm.next)
  }

  mutating func becomeCandidate(isTransfer: Bool) {
    currentTerm = currentTerm.next
    role = .candidate
    leader = .none
    votedFor = id
    votes = VoteCount()
    resetElectionTimeout()
    // The candidate's own vote counts, and its vote requests are sent, only once the vote is durable.
    sendWhenDurable(.voteResponse(VoteResponse(isGranted: true)), to: id)
    requestVotes(isPreVote: false, isTransfer: isTransfer, term: currentTerm)
  }

  mutating func requestVotes(isPreVote: Bool, isTransfer: Bool, term: Term) {
    let request = VoteRequest(
      last: log.last, isPreVote: isPreVote, isTransfer: isTransfer, committed: log.lastCommitted)
    for voter in configuration.voters where voter != id {
      send(.voteRequest(request), to: voter, term: term)
    }
  }

  /// Campaigns at the leader's request, but only if this member could serve immediately.
  mutating func campaignForTransfer(of sender: MemberID) {
    guard role == .follower, sender == leader, canCampaign, isFitToLead else { return }
    becomeCandidate(isTransfer: true)
  }

  // MARK: Voting

  mutating func receive(_ message: Message, into effects: inout [Effect]) {
    invariant(message.to == id, "a message for \(message.to) reached \(id)")
    if receiveTermless(message, into: &effects) { return }
    learnCommitted(from: message.content)
    noteVoterWithoutData(message, into: &effects)
    if message.term > currentTerm {
      guard enterTerm(of: message, into: &effects) else { return }
    } else if message.term < currentTerm {
      return respondToEarlierTerm(message)
    }
    if recoveryStatus != .normal, !has(.forgetfulVoter),
      !(has(.newDiskVoter) && recoveryStatus == .bootstrapping)
    {
      return receiveRecovering(message, into: &effects)
    }
    guard counts(message) || has(.forgetfulVoter) || has(.newDiskVoter) else {
      return supersede(message, &effects)
    }
    switch message.content {
    case .voteRequest(let request): vote(on: request, from: message.from, term: message.term)
    case .voteResponse(let response):
      count(response, from: message.from, term: message.term, into: &effects)
    case .append(let request):
      guard follow(message.from, &effects) else { return }
      append(request, from: message.from)
    case .heartbeat(let commit, let round, let acknowledged):
      guard follow(message.from, &effects) else { return }
      // Within a term, acknowledged entries are never truncated, so a missing one means lost data.
      if acknowledged.index >= log.terms.base.index, !log.terms.contains(acknowledged),
        acknowledged != .zero
      {
        return stopAfterStateLoss(.lostEntry(acknowledged, last: log.last), &effects)
      }
      log.commit(through: min(commit, lastIndex))
      if !isBlockingCommits { send(.heartbeatResponse(round: round), to: message.from) }
    case .snapshot(let metadata):
      guard follow(message.from, &effects) else { return }
      take(metadata, from: message.from, into: &effects)
    case .appendResponse(let response): take(response, from: message.from, into: &effects)
    case .heartbeatResponse(let round):
      take(round, from: message.from, message.instance, into: &effects)
    case .readRequest(let context, let confirms):
      take(context, confirms: confirms, from: message.from, into: &effects)
    case .readResponse(let context, let index): take(context, index: index, into: &effects)
    case .campaignNow: campaignForTransfer(of: message.from)
    case .lostState(let instance): take(instance, from: message.from, into: &effects)
    case .deposed, .demoted, .admitted: break
    // `receiveTermless` has already handled these messages.
    case .bootstrap, .hasBegun, .superseded, .removalNotice, .removalNoticeAcknowledged,
      .contradicts:
      break
    }
  }

  /// Adopts the higher term of a message. Returns false if the message must be ignored.
  private mutating func enterTerm(of message: Message, into effects: inout [Effect]) -> Bool {
    var leader = MemberID.none
    switch message.content {
    case .voteRequest(let request):
      // While there is a live leader, ignore disruptive candidates, such as a removed member.
      if hasLiveLeader, !request.isTransfer {
        postpone(message, request)
        return false
      }
      if request.isPreVote { return true }
    case .voteResponse(let response):
      // A granted pre-vote carries a term that has not started yet.
      if response.isPreVote, response.isGranted { return true }
      // A late refusal must not discard the vote request that this member has postponed.
      if response.isPreVote, succession.earlyRequest?.isPreVote == false { return false }
    case .append, .heartbeat, .snapshot, .admitted: leader = message.from
    default: break
    }
    becomeFollower(term: message.term, leader: leader, &effects)
    // Record a vote for the leader, so that a member that lost its earlier vote cannot elect a second one in this term.
    if recoveryStatus == .normal { votedFor = leader }
    keepConfirmation(enteringTermOf: message)
    return true
  }

  /// Sends the current term to a leader or candidate of an earlier term. Other stale messages are dropped.
  private mutating func respondToEarlierTerm(_ message: Message) {
    switch message.content {
    case .append, .heartbeat, .snapshot: send(.deposed, to: message.from)
    case .voteRequest(let request):
      send(response(to: request, isGranted: false), to: message.from)
    default: break
    }
  }

  /// Learns the commit index from a vote request or response.
  ///
  /// Without this, elections could deadlock: a promoted learner that does not know that its promotion is committed does
  /// not campaign, yet rejects candidates with shorter logs. A leader commits by counting instead, and a member that
  /// has lost entries has no log to compare with.
  private mutating func learnCommitted(from content: Message.Content) {
    let committed: EntryID
    switch content {
    case .voteRequest(let request): committed = request.committed
    case .voteResponse(let response): committed = response.committed
    default: return
    }
    guard role != .leader, installing == nil, recoveryStatus == .normal else { return }
    // By log matching, an equal index and term imply an identical prefix.
    if log.terms.contains(committed) { log.commit(through: committed.index) }
  }

  private func response(to request: VoteRequest, isGranted: Bool) -> Message.Content {
    .voteResponse(
      VoteResponse(
        isGranted: isGranted, isPreVote: request.isPreVote, committed: log.lastCommitted))
  }

  private mutating func vote(on request: VoteRequest, from candidate: MemberID, term: Term) {
    let isFree =
      votedFor == candidate || (votedFor == .none && leader == .none)
      || (request.isPreVote && term > currentTerm)
    let isEligible = isFree && request.last.isUpToDate(with: log.last)
    let isGranted = isEligible && (!request.isPreVote || favors(candidate, request))
    let response = response(to: request, isGranted: isGranted)
    if request.isPreVote {
      // The vote that waits for the disk may still decide the current election, which a new one would void.
      if isGranted, !isVoteDurable { return }
      send(response, to: candidate, term: isGranted ? term : currentTerm)
      return
    }
    if isGranted {
      votedFor = candidate
      electionElapsed = 0
    }
    sendWhenDurable(response, to: candidate)
  }

  private mutating func count(
    _ response: VoteResponse, from member: MemberID, term: Term, into effects: inout [Effect]
  ) {
    let outcome: VoteCount.Outcome?
    if response.isPreVote {
      guard !response.isGranted || term == currentTerm.next else { return }
      if succession.isOpen, response.isGranted { return countForSuccession(member) }
      guard role == .preCandidate else { return }
      preVotes.add(member, isGranted: response.isGranted)
      outcome = preVotes.outcome(configuration)
    } else {
      // A vote from a slow disk still counts while this member asks whether to start the next term.
      guard term == currentTerm else { return }
      votes?.add(member, isGranted: response.isGranted)
      outcome = votes?.outcome(configuration)
    }

    switch outcome {
    case .open, nil: break
    case .won where response.isPreVote: becomeCandidate(isTransfer: false)
    case .won: becomeLeader(into: &effects)
    case .lost: becomeFollower(term: currentTerm, leader: .none, &effects)
    }
  }

  // MARK: Roles

  /// Follows the leader of the current term. Returns false, and steps down, if this member is leader of the same term,
  /// which means that a member voted twice.
  mutating func follow(_ leader: MemberID, _ effects: inout [Effect]) -> Bool {
    if role == .leader {
      effects.append(.contradiction(with: leader, at: lastIndex))
      becomeFollower(term: currentTerm, leader: .none, &effects)
      return false
    }
    if role != .follower || self.leader != leader {
      becomeFollower(term: currentTerm, leader: leader, &effects)
    }
    electionElapsed = 0
    if !has(.lastingSuspicion) { succession = Succession() }
    return true
  }

  mutating func becomeFollower(term: Term, leader: MemberID, _ effects: inout [Effect]) {
    if term > currentTerm {
      currentTerm = term
      votedFor = .none
    }
    let hasChanged = self.leader != leader
    role = .follower
    votes = nil
    self.leader = leader
    progress = []
    transferee = .none
    uncommitted.removeAll()
    resetElectionTimeout()
    refuse(rounds.removeAllLocal(), into: &effects)
    if hasChanged { refuse(forwarded.removeAll(), into: &effects) }
  }

  private mutating func becomeLeader(into effects: inout [Effect]) {
    role = .leader
    votes = nil
    leader = id
    lastLedTerm = currentTerm
    electionElapsed = 0
    heartbeatElapsed = 0
    transferee = .none
    uncommitted.removeAll()
    diskLag = DiskLag()
    // A sole voter does not tick, so a follower's last sample would stand for ever.
    commitLag = CommitLag()
    rounds = ReadIndexQueue()
    refuse(forwarded.removeAll(), into: &effects)
    termStart = lastIndex.next
    progress = configuration.members.sorted().filter { $0 != id }.map {
      Progress(member: $0, nextIndex: lastIndex.next, isActive: true)
    }
    // Entries of earlier terms commit only with an entry of this term, so append a no-op (section 5.4.2 of the paper).
    propose([ProposedEntry(kind: .empty, payload: [])])
  }
}
