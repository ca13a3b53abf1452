public import KeelsonPrimitives

/// One member's Raft state machine: events in, effects out. It is deterministic, does no I/O, and measures time only in
/// ticks.
///
/// Source: Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", 2014, and
/// Ongaro's dissertation of the same year; the names are the paper's.
///
/// Cost: with one voter a batch of proposals is one `persist` and one `apply`, without allocation
/// beyond the entries'.
public struct RaftNode: Sendable {
  public enum Role: Hashable, Sendable {
    case follower
    /// The member runs a pre-vote before it increments its term.
    case preCandidate
    case candidate
    case leader
  }

  /// Whether a member is known to have all of its earlier votes and acknowledged entries.
  public enum RecoveryStatus: Hashable, Sendable {
    case normal
    /// The member may have forgotten votes or acknowledged entries, and waits for a leader to confirm it as new or
    /// demote it.
    case recovering
    /// The member is new and the cluster may not exist yet. It waits for a leader, or a majority of new initial
    /// members.
    case bootstrapping
  }

  /// The durable state from which a node starts.
  public struct Start: Sendable {
    public var hardState: HardState
    /// The terms of the durable entries.
    public var terms: TermRuns
    /// The indexes of the membership changes in the log. Applied ones may be included.
    public var membershipEntries: [LogIndex]
    public var appliedIndex: LogIndex
    /// The ID of this member's data directory.
    public var instance: MemberInstance
    public var recoveryStatus: RecoveryStatus
    /// Whether this is one of the cluster's initial members, and it has applied nothing since the bootstrap.
    public var isInitialMember: Bool

    /// The default arguments describe a member with no state.
    public init(
      hardState: HardState = HardState(), terms: TermRuns = TermRuns(),
      membershipEntries: [LogIndex] = [], appliedIndex: LogIndex = .zero,
      instance: MemberInstance = .unknown, recoveryStatus: RecoveryStatus = .normal,
      isInitialMember: Bool = false
    ) {
      self.isInitialMember = isInitialMember
      self.instance = instance
      self.recoveryStatus = recoveryStatus
      self.hardState = hardState
      self.terms = terms
      self.membershipEntries = membershipEntries
      self.appliedIndex = appliedIndex
    }
  }

  public let id: MemberID
  public let settings: RaftSettings
  /// The configuration as of the last applied entry.
  public internal(set) var configuration: Configuration
  public internal(set) var role = Role.follower
  /// The leader of the current term, or `.none` if unknown.
  public internal(set) var leader = MemberID.none
  public internal(set) var currentTerm: Term
  public internal(set) var votedFor: MemberID
  /// The ID of this member's data directory. It changes when the disk is replaced.
  public let instance: MemberInstance
  /// Whether the member may have lost state. Unless this is `normal`, it neither votes nor acknowledges entries.
  public internal(set) var recoveryStatus: RecoveryStatus

  /// Whether the owner has found that the log or the state machine has stopped writing.
  public var isDiskStalled = false

  var log: RaftLog
  var random: SplitMix64
  var electionElapsed = 0
  var electionTimeout = 0
  var preVotes = VoteCount()
  /// The votes of this member's candidacy in the current term, until it follows a leader or has lost.
  var votes: VoteCount?
  /// Whether the member skipped the last election because it had unapplied committed entries.
  var skipsElection = false
  /// The last term in which this member is known to have been the leader.
  var lastLedTerm: Term?

  // Leader state.
  var heartbeatElapsed = 0
  /// The replication progress of the other members, sorted by member ID.
  var progress: [Progress] = []
  /// The index of the first entry that this member appended as leader of the current term.
  public internal(set) var termStart = LogIndex.zero
  /// The proposed entries that are not yet committed.
  var uncommitted = InFlight()
  var transferee = MemberID.none
  var diskLag = DiskLag()
  var rounds = ReadIndexQueue()

  // Follower state.
  var forwarded: ForwardedReads
  /// The last start of replication that this member has answered without waiting for its disk.
  var answeredProbe: (term: Term, attempt: UInt32)?
  /// The last append that this member has accepted.
  var acceptedAppend: AcceptedAppend?
  var commitLag = CommitLag()
  var succession = Succession()
  /// The snapshot that is being installed.
  var installing: SnapshotMetadata?
  /// The lowest index of a snapshot from which this member may recover, once it has been demoted.
  var minSnapshotIndex: LogIndex?
  var bootstrap = Bootstrap()
  var removalNotice: RemovalNotice?
  /// Whether the member has detected that it lost durable state. It then ignores all events.
  var hasLostState = false

  // The output of the current step. `heldMessages` are messages that may be sent only once the state is durable.
  var sends: [Message] = []
  var heldMessages: [Message] = []
  /// Effects other than sends and writes, such as loading entries and sending or installing snapshots.
  var queuedEffects: [Effect] = []
  var truncation: LogIndex?

  // The state of the disk.
  var pendingPersists = PendingPersists()
  /// The hard state of the last `persist` effect, and that of the last completed one.
  var persistedHardState: HardState
  var durableHardState: HardState
  /// The pending `persist` that records the commit of a membership change, or that this member may vote.
  var votersPersist: PersistNumber?
  /// Whether the member could vote at its start, or as of the last `persist` effect.
  var isConfirmationPersisted: Bool
  /// The last entry covered by a `persist` effect.
  var persistedThrough: LogIndex
  /// The number of ticks in which neither a write has completed nor an outstanding entry was committed.
  var blockedTicks = 0
  var commitAtLastTick = LogIndex.zero

  #if DEBUG || PLANTED_BUGS
    /// A deliberate bug that tests must detect.
    package var plantedBug: PlantedBug?
    package var successionBug: SuccessionBug?
  #endif

  /// Creates a follower from its durable state.
  ///
  /// `seed` must differ between members and between restarts. It randomizes election timeouts and the IDs of forwarded
  /// reads.
  public init(
    id: MemberID, configuration: Configuration, settings: RaftSettings = RaftSettings(),
    seed: UInt64 = 0, from start: Start = Start()
  ) {
    self.id = id
    self.configuration = configuration
    self.settings = settings
    let lastTerm = start.terms.last.term
    currentTerm = max(start.hardState.term, lastTerm)
    votedFor = currentTerm == start.hardState.term ? start.hardState.votedFor : .none
    log = RaftLog(start)
    random = SplitMix64(seed: seed ^ id.rawValue &* 0x9E37_79B9_7F4A_7C15)
    forwarded = ForwardedReads(first: random.next())
    instance = start.instance
    recoveryStatus = start.recoveryStatus
    bootstrap.isInitialMember = start.isInitialMember
    bootstrap.hasBegun = currentTerm > start.terms.base.term
    persistedHardState = start.hardState
    durableHardState = start.hardState
    isConfirmationPersisted = start.recoveryStatus == .normal
    persistedThrough = start.terms.lastIndex
    // With at most two voters, a vote for itself means that the other member was not the leader of this term.
    if votedFor == id, currentTerm == lastTerm, configuration.voters.count <= 2 {
      lastLedTerm = lastTerm
    }
    resetElectionTimeout()
    checkInvariants()
  }

  // MARK: Queries

  /// Whether the log has a membership change that is not applied.
  // Public so that other modules can inline it, instead of copying the whole node to call it.
  public var hasUnappliedMembership: Bool { !log.unappliedMembership.isEmpty }
  /// The first membership change in the log that is not applied.
  public var nextMembershipIndex: LogIndex? { log.unappliedMembership.first }
  public var commitIndex: LogIndex { log.commitIndex }
  public var lastApplied: LogIndex { log.lastApplied }
  /// The last entry of the log, durable or not.
  public var lastIndex: LogIndex { log.lastIndex }
  public var lastEntry: EntryID { log.last }
  /// The last durable entry.
  public var stableIndex: LogIndex { log.stableIndex }
  public var terms: TermRuns { log.terms }

  /// The entries that are not known to be durable, in order; they end at `lastIndex`.
  public var unstableEntries: ArraySlice<LogEntry> {
    lastIndex > stableIndex ? log.entries(stableIndex.next...lastIndex) : []
  }

  /// Returns the entries of a `persist` effect. Call it while handling that effect.
  public func entries(_ range: ClosedRange<LogIndex>) -> ArraySlice<LogEntry> {
    log.entries(range)
  }

  /// Returns the entries of a range if all are still in memory. On nil, read them from the log.
  public func heldEntries(_ range: ClosedRange<LogIndex>) -> ArraySlice<LogEntry>? {
    range.lowerBound >= log.windowFirst ? log.entries(range) : nil
  }

  /// Whether a heartbeat round for reads, or a follower's ReadIndex request, is in progress. New reads wait for the
  /// next.
  public var awaitsReads: Bool { rounds.isInProgress || forwarded.isInProgress }

  /// The index that a linearizable read must wait for. Nil unless this member is the only voter and has committed an
  /// entry of its own term.
  public var readIndex: LogIndex? {
    guard role == .leader, isAlone, commitIndex >= termStart else { return nil }
    return commitIndex
  }

  /// The first entry of this leader's term, once it is committed. Nil before that, and on other members.
  public var servedTermStart: LogIndex? {
    role == .leader && commitIndex >= termStart ? termStart : nil
  }

  /// Whether proposals are accepted: the member is the leader, no leadership transfer is in progress, and the
  /// uncommitted and the unsynced entries are within their size limits.
  public var acceptsProposals: Bool {
    role == .leader && transferee == .none && uncommitted.bytes < settings.uncommittedBytes
      && !isDiskBacklogFull
  }

  /// Whether a membership change would be accepted now. Only one may be in progress.
  public var acceptsMembershipChange: Bool {
    acceptsProposals && commitIndex >= termStart && log.unappliedMembership.isEmpty
  }

  /// The first entry that an active follower still needs from the log, or one past the last if none does. Truncating it
  /// would force a snapshot.
  public var firstNeededIndex: LogIndex {
    var needed = lastIndex
    for member in progress where member.isActive && member.state != .snapshot {
      needed = min(needed, member.matchIndex)
    }
    return needed.next
  }

  /// The replication progress of each other member, while this member is the leader.
  public var followers: [(member: MemberID, matchIndex: LogIndex, isActive: Bool)] {
    progress.map { ($0.member, $0.matchIndex, $0.isActive) }
  }

  /// Returns whether a follower has not responded for a whole election timeout. `isActive` cannot tell, because it is
  /// false for a moment after each quorum check, and after each report of lost state.
  public func isSilent(_ member: MemberID) -> Bool {
    progress.contains { $0.member == member && $0.isSilent }
  }

  /// Whether this member applies entries an election timeout or more after they were committed, as it does when its
  /// disk or its engine cannot keep up.
  public var isLagging: Bool { commitLag.ticks >= settings.electionTicks }

  /// Whether this member is the only voter.
  public var isAlone: Bool {
    configuration.voters.count == 1 && configuration.voters[0] == id
  }

  // MARK: Events

  /// Processes one event and appends the resulting effects.
  public mutating func step(_ event: Event, into effects: inout [Effect]) {
    if hasLostState { return }
    switch event {
    case .tick: tick(into: &effects)
    case .campaign: campaign()
    case .message(let message): receive(message, into: &effects)
    case .propose(let entries):
      invariant(acceptsProposals, "a proposal reached a \(role) that accepts none")
      propose(entries)
    case .persisted(let number): persisted(number, into: &effects)
    case .applied(let through):
      log.applied(through: through)
      if role == .leader { break }
      trimWindow()
      // The leader has removed itself and left one voter, which need not wait for a timeout.
      if leader != .none, isAlone { campaign() }
    case .reconfigured(let configuration): reconfigure(configuration, into: &effects)
    case .read(let read): take(read, into: &effects)
    case .transfer(let member): transfer(to: member)
    case .loaded(let member, let entries): sendLoaded(entries, to: member, into: &effects)
    case .truncated(let through): log.drop(through: through)
    case .snapshotSent(let member, let last):
      snapshotSent(to: member, last: last, into: &effects)
    case .installed(let mark): installed(mark)
    case .unreachable(let member): unreachable(member)
    case .down(let member): noteDown(member, into: &effects)
    case .cutOff: withdrawSuspicion()
    case .removalKnown(let member): noteRemovalKnown(by: member)
    case .demoted(let member, let instance): restore(member, instance)
    case .admitted(let member, let instance): admit(member, instance)
    }
    settle(into: &effects)
    checkInvariants()
  }

  // MARK: Helpers

  /// Queues a message that does not depend on durable state.
  mutating func send(_ content: Message.Content, to member: MemberID, term: Term? = nil) {
    sends.append(
      Message(
        from: id, to: member, term: term ?? currentTerm, content: content, instance: instance))
  }

  /// Queues a message that may be sent only once the current state is durable.
  mutating func sendWhenDurable(_ content: Message.Content, to member: MemberID) {
    heldMessages.append(
      Message(from: id, to: member, term: currentTerm, content: content, instance: instance))
  }

  /// Returns whether a deliberate bug is enabled. Always false outside test builds.
  @inline(__always)
  func has(_ bug: PlantedBug) -> Bool {
    #if DEBUG || PLANTED_BUGS
      plantedBug == bug
    #else
      false
    #endif
  }

  @inline(__always)
  func has(_ bug: SuccessionBug) -> Bool {
    #if DEBUG || PLANTED_BUGS
      successionBug == bug
    #else
      false
    #endif
  }

  /// Traps if the node's state is inconsistent.
  public func checkInvariants() {
    log.checkInvariants()
    invariant(
      log.last.term <= currentTerm, "an entry of term \(log.last.term) in term \(currentTerm)")
    invariant(role != .leader || leader == id, "a leader that follows \(leader)")
    invariant(role == .follower || !succession.isOpen, "a \(role) that has lost its leader")
    invariant(
      role == .leader || progress.isEmpty, "a \(role) that keeps \(progress.count) followers")
  }
}
