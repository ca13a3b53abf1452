public import Primitives

/// What a member that a cluster begins with knows of the others.
struct Bootstrap: Sendable {
  /// Whether the member is one of them, and has had no other state since.
  var isInitialMember = false
  /// Others that are as new.
  var others: [MemberID] = []
  /// Whether the cluster has begun without this member: then only a leader knows what it may do.
  var hasBegun = false
}

/// How a cluster begins, and how members whose data is new are told from those that have lost theirs.
///
/// A member with a new data directory cannot know whether an earlier one promised something: a vote, or entries that
/// it acknowledged. So it votes for nobody and takes nothing until a majority of those that begin the cluster, itself
/// included, are as new, or until a leader says that no earlier instance of it is known. Whoever has data says so,
/// and from then on the member waits for the leader.
extension RaftNode {
  // MARK: What can be asked

  /// Whom a member without proof waits for: others that begin the cluster, or nobody in particular, where a leader
  /// has to decide. Nil: it does not wait.
  public var awaited: [MemberID]? {
    switch recoveryStatus {
    case .normal: nil
    case .recovering: []
    case .bootstrapping:
      bootstrap.hasBegun
        ? [] : configuration.voters.filter { $0 != id && !bootstrap.others.contains($0) }
    }
  }

  /// Whether a member with proof has still promised nothing since the cluster's beginning.
  var isNew: Bool {
    bootstrap.isInitialMember && log.last == log.terms.base && currentTerm == log.last.term
  }

  /// The instances of others that this leader has heard lately, without those that may have forgotten something.
  public var heardInstances: [(member: MemberID, instance: MemberInstance)] {
    progress.filter { $0.instance != .unknown && !$0.isRecovering }.map { ($0.member, $0.instance) }
  }

  // MARK: Messages that belong to no term

  /// Takes what is said whatever the terms; false for everything else.
  mutating func receiveTermless(_ message: Message, into effects: inout [Effect]) -> Bool {
    let sender = message.from
    switch message.content {
    case .bootstrap(let isNormal):
      take(initialMember: sender, isNormal: isNormal)
    case .hasBegun:
      bootstrap.hasBegun = true
      // The higher term makes this durable: after a restart, it shows that the cluster exists. No leader has a lower one.
      if recoveryStatus == .bootstrapping, currentTerm == log.terms.base.term {
        currentTerm = currentTerm.next
      }
    case .superseded(let instance, let index):
      // It may be a late word, from before this instance was given the place.
      let isLate = log.lastApplied >= index && configuration.counts(self.instance, of: id)
      if instance == self.instance, recoveryStatus == .normal, !isLate {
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

  /// Repeats, with each heartbeat's time, what others may not have heard.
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
      // Nobody is elected in the term that clusters begin with. That it has voted there says after a crash that the
      // member was proven.
      votedFor = id
    } else if !isNormal {
      // A leader's next heartbeat decides: this may be a late word of a member that takes part by now.
      send(isNew ? .bootstrap(isNormal: true) : .hasBegun, to: sender)
    }
  }

  // MARK: Instances

  /// Whether what a message says counts: answers of an instance whose place another one has taken do not.
  func counts(_ message: Message) -> Bool {
    switch message.content {
    case .voteResponse, .appendResponse, .heartbeatResponse, .readRequest:
      configuration.counts(message.instance, of: message.from)
    default: true
    }
  }

  /// Tells a member that it speaks out of a memory that is over. Only a leader that has applied what was committed
  /// before its term knows that for certain.
  mutating func supersede(_ message: Message, _ effects: inout [Effect]) {
    guard role == .leader, log.lastApplied >= termStart else { return }
    send(.superseded(message.instance, at: log.lastApplied), to: message.from)
    guard let place = place(of: message.from), progress[place].superseded != message.instance
    else { return }
    progress[place].superseded = message.instance
    effects.append(.superseded(message.from, message.instance))
  }

  /// The member has lost what it promised: it says nothing more.
  mutating func stopAfterStateLoss(_ loss: StateLoss, _ effects: inout [Effect]) {
    hasLostState = true
    effects.append(.lostOwnState(loss))
  }
}
