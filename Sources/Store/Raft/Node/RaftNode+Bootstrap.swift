public import KeelsonPrimitives

/// The bootstrap state of one of the cluster's initial members.
struct Bootstrap: Sendable {
  /// The index at which the log of each initial member starts.
  static let entryIndex = LogIndex(1)

  /// Whether this is one of the cluster's initial members, and it has applied nothing since the bootstrap.
  var isInitialMember = false
  /// The other initial members that have reported an empty data directory too.
  var others: [MemberID] = []
  /// Whether the cluster was bootstrapped without this member, which must then wait for a leader.
  var hasBegun = false
}

/// Bootstrapping, and distinguishing new members from members that have lost their data.
///
/// A member with a new data directory cannot know whether it voted or acknowledged entries with an earlier one. So it
/// neither votes nor accepts entries until a majority of the initial members, including itself, are new too, or until a
/// leader confirms that no earlier data directory is recorded. A member with data responds that the cluster exists, and
/// the new member then waits for the leader.
extension RaftNode {
  // MARK: Queries

  /// The initial members that a bootstrapping member is still waiting for. Empty if it waits for a leader instead, and
  /// nil if it is not waiting.
  public var awaited: [MemberID]? {
    switch recoveryStatus {
    case .normal: nil
    case .recovering: []
    case .bootstrapping:
      bootstrap.hasBegun
        ? [] : configuration.voters.filter { $0 != id && !bootstrap.others.contains($0) }
    }
  }

  /// Whether this initial member has seen no entry and no new term since the bootstrap.
  var isNew: Bool {
    bootstrap.isInitialMember && log.last == log.terms.base && currentTerm == log.last.term
  }

  /// The data directory IDs of the followers that have responded to this leader, excluding those that have reported
  /// lost state.
  public var followerInstances: [(member: MemberID, instance: MemberInstance)] {
    progress.filter { $0.instance != .unknown && !$0.isRecovering }.map { ($0.member, $0.instance) }
  }

  // MARK: Messages that belong to no term

  /// Handles the messages that are valid in any term. Returns false for all others.
  mutating func receiveTermless(_ message: Message, into effects: inout [Effect]) -> Bool {
    let sender = message.from
    switch message.content {
    case .bootstrap(let isNormal):
      take(initialMember: sender, isNormal: isNormal)
    case .hasBegun:
      bootstrap.hasBegun = true
      // Raise the term, so that it shows after a restart that the cluster exists. No leader has a term below the raised
      // one.
      if recoveryStatus == .bootstrapping, currentTerm == log.terms.base.term {
        currentTerm = currentTerm.next
      }
    case .superseded(let instance, let index):
      // The message may be stale, from before this member's data directory ID was recorded.
      let isStale = log.lastApplied >= index && configuration.counts(self.instance, of: id)
      if instance == self.instance, recoveryStatus == .normal, !isStale {
        stopAfterStateLoss(.superseded, &effects)
      }
    case .removalNotice(let entryID): take(removalNotice: entryID, from: sender)
    case .removalNoticeAcknowledged(let index):
      takeAcknowledgement(ofRemovalNotice: index, from: sender)
    case .contradicts(let index): effects.append(.contradiction(with: sender, at: index))
    default: return false
    }
    return true
  }

  /// Resends bootstrap messages and removal notices at every heartbeat interval.
  mutating func repeatNotices() {
    heartbeatElapsed += 1
    guard heartbeatElapsed >= settings.heartbeatTicks else { return }
    heartbeatElapsed = 0
    if recoveryStatus == .bootstrapping, !bootstrap.hasBegun {
      for member in configuration.voters where member != id {
        send(.bootstrap(isNormal: false), to: member)
      }
    }
    sendRemovalNotice()
  }

  private mutating func take(initialMember sender: MemberID, isNormal: Bool) {
    if recoveryStatus == .bootstrapping, !bootstrap.hasBegun {
      if !bootstrap.others.contains(sender) { bootstrap.others.append(sender) }
      guard configuration.hasQuorum({ $0 == id || bootstrap.others.contains($0) }) else { return }
      recoveryStatus = .normal
      // No leader is elected in the bootstrap term, so a vote in it records durably that the member was confirmed as
      // new.
      votedFor = id
      // A sole initial member confirms itself, and need not wait for an election timeout.
      if isAlone { campaign() }
    } else if !isNormal {
      // The message may be stale, from a member that has since bootstrapped. The leader's next heartbeat corrects it.
      send(isNew ? .bootstrap(isNormal: true) : .hasBegun, to: sender)
    }
  }

  /// Votes for itself in a new term that would otherwise leave a confirmed initial member without a vote.
  ///
  /// Until its first entry, only a vote shows after a restart that it was confirmed. Without one, it
  /// would wait for a leader, who may need its vote.
  mutating func keepConfirmation(enteringTermOf message: Message) {
    guard recoveryStatus == .normal, votedFor == .none, bootstrap.isInitialMember,
      lastIndex == Bootstrap.entryIndex
    else { return }
    // The candidate gets the vote, because no log is shorter than this one.
    if case .voteRequest = message.content { return }
    votedFor = id
  }

  // MARK: Instances

  /// Returns whether a message is valid. Responses from an outdated data directory are not.
  func counts(_ message: Message) -> Bool {
    switch message.content {
    case .voteResponse, .appendResponse, .heartbeatResponse, .readRequest:
      configuration.counts(message.instance, of: message.from)
    default: true
    }
  }

  /// Notifies the sender that its data directory is outdated. Only a leader that has applied all entries of earlier
  /// terms can be sure of that.
  mutating func supersede(_ message: Message, _ effects: inout [Effect]) {
    guard role == .leader, log.lastApplied >= termStart else { return }
    send(.superseded(message.instance, at: log.lastApplied), to: message.from)
    guard let slot = slot(of: message.from), progress[slot].superseded != message.instance
    else { return }
    progress[slot].superseded = message.instance
    effects.append(.superseded(message.from, message.instance))
  }

  /// Stops the node because it has lost durable state. It sends no more messages.
  mutating func stopAfterStateLoss(_ loss: StateLoss, _ effects: inout [Effect]) {
    hasLostState = true
    effects.append(.lostOwnState(loss))
  }
}
