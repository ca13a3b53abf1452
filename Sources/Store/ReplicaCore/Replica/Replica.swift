public import KeelsonEngine
public import KeelsonEnvironment
public import KeelsonMVCC
public import KeelsonPrimitives
public import KeelsonRaft
public import KeelsonWriteAheadLog
internal import Synchronization

/// A member's deterministic core, which connects Raft, the log and the store. Events in, effects out.
///
/// Its only I/O is through the log's file system: it has no clock, threads or sockets. One thread uses a replica, while
/// other threads read the store concurrently.
///
/// Invariant: the engine has only entries that are durable in the log, and the log is truncated only up to what the
/// engine has flushed. The store in memory may be ahead of both, with entries that a quorum has stored.
public final class Replica {
  /// The requester that waits for an entry's result.
  enum Origin {
    case client(RequestID)
    case renewal(RequestID, LeaseID)
    case own
  }

  /// An entry that this leader proposed and has not yet applied.
  struct Pending {
    var index: LogIndex
    var origin: Origin
    var proposal: Proposal
    var proposedAt: MonotonicTime
  }

  /// The active alarms, cached because every command is checked against them.
  struct ActiveAlarms {
    let noSpace: Bool
    let corrupt: Bool

    init(_ cluster: ClusterState) {
      noSpace = cluster.hasAlarm(.noSpace)
      corrupt = cluster.hasAlarm(.corrupt)
    }
  }

  public let configuration: ReplicaConfiguration
  /// The replicated keys, leases and history.
  public let store: Store
  /// The replicated members and alarms.
  public internal(set) var cluster: ClusterState {
    didSet { alarms = ActiveAlarms(cluster) }
  }
  /// The replicated users and roles.
  public let access: AccessStore
  /// The replicated ID of the store's history, and the times at which revisions were written.
  public let history: StoreHistory
  /// The wall clock time, which the owner sets before each step. If nil, no timestamps or timeline IDs are proposed.
  public var wallTime: WallTime?
  /// Whether the log or the engine has stopped writing, which the owner sets before each tick. Such a
  /// member hands its leadership over, and lets the others lead.
  public var isDiskStalled: Bool {
    get { node.isDiskStalled }
    set { node.isDiskStalled = newValue }
  }
  /// The lease timers, which run while this member is the leader.
  public let leases: SharedLessor
  /// Whether the log or the store has failed. The replica then does nothing more.
  public internal(set) var hasFailed = false
  /// The last entry that the engine holds durably.
  public internal(set) var flushedIndex: LogIndex

  /// The number of leases that have expired on this member.
  public internal(set) var expiredLeases: UInt64 = 0

  let log: WriteAheadLog
  var logQueue = LogQueue()
  /// The last `persist` effect that the log's current write completes.
  var persistInWrite: PersistNumber?
  private(set) var alarms: ActiveAlarms
  /// Whether leases may be renewed without the replica.
  var renewsAtOnce = false
  var node: RaftNode
  var undecided: UndecidedWrites
  /// Whether this leader accepts no proposals because it is transferring leadership.
  var isTransferring = false
  /// For how many more ticks the successor of a live leader is expected to take over.
  var successionTicks = 0
  var catchUpRound: CatchUpRound?
  var reads = PendingReads()
  /// Entries that have been proposed and not applied, in order, from `pendingHead` on.
  var pending: [Pending] = []
  var pendingHead = 0
  /// The last entry in the log at startup. Tokens issued by entries up to it are treated as expired.
  let replayEnd: LogIndex
  /// The last entry that Raft has released for applying. Unapplied ones wait for a later step, or for the engine.
  var applyLimit = LogIndex.zero
  /// The last target of a leadership transfer that this member started because it could not serve.
  var lastSuccessor = MemberID.none
  /// The term of the last applied entry, which is also written to the engine.
  package internal(set) var appliedTerm: Term
  var now = MonotonicTime(nanoseconds: 0)
  /// Whether this leader has applied the first entry of its term, so that it runs lease timers and accepts requests.
  package internal(set) var isServing = false
  /// Changes to members, alarms and the term, written to the engine with the current batch.
  var batch = EngineBatch()
  var isFlushing = false
  var bytesSinceFlush = 0
  /// The bytes appended to the log since startup.
  var appendedBytes = 0
  var nextPreparation = MonotonicTime(nanoseconds: 0)
  /// When the file that records the log's synced position must next be written, or nil if it is up to date.
  var nextMark: MonotonicTime?
  /// Whether a proposal to raise or clear the NOSPACE alarm is pending.
  var hasQuotaProposal = false
  /// The size of the largest put rejected since the alarm was raised. That much must be free to clear it.
  var refusedBytes: Int64 = 0
  /// The lowest quota usage seen since the store became full, from which the growth by `Command.cleanup` is measured.
  var cleanupBaseBytes = Int64.max
  var groups = GroupAdmission()
  var timeline: Timeline
  /// Whether this leader has proposed a new ID for the store's history that is not applied yet.
  var hasTimelineProposal = false
  /// Whether this leader has proposed to raise the store to the oldest level that it serves.
  var hasMigrationProposal = false
  /// The last timestamp that this leader has proposed for dating revisions.
  var lastTimeMark: WallTime?
  /// Whether `history` has times from the log, and not this member's estimates.
  var hasReplicatedTimes: Bool
  /// When a time was last added to `history.appliedTimes`.
  var lastApplyTime: WallTime?
  var raftEffects: [KeelsonRaft.Effect] = []
  /// The members that have reported lost state to this leader.
  var recoveringMembers: [(member: MemberID, instance: MemberInstance)] = []
  /// The data directory IDs that this leader has proposed to record.
  var recorded: [Recording] = []
  /// Whether the member has applied nothing since it bootstrapped a cluster with other members.
  public internal(set) var isInitialMember: Bool
  var selfRemoval = SelfRemoval()
  #if DEBUG || PLANTED_BUGS
    /// A deliberate bug that tests must detect.
    package var plantedBug: PlantedBug? {
      didSet {
        node.plantedBug = plantedBug
        log.plantedBug = plantedBug
      }
    }
    package var joinBug: JoinBug?
    package var successionBug: SuccessionBug? {
      didSet { node.successionBug = successionBug }
    }
  #endif
  /// The members that are receiving a snapshot, each with an index that its snapshot covers. Later entries are kept in
  /// the log, or the receiver would immediately need another snapshot.
  var snapshotsInFlight: [MemberID: LogIndex] = [:]
  /// The snapshots that wait until the log is durable up to the applied index at which Raft asked for them.
  var dueSnapshots: [(member: MemberID, applied: LogIndex)] = []
  /// Whether the startup replay has finished.
  private(set) var hasStarted = false
  private var isStopping = false
  /// The voters to which a stopping leader has not yet tried to transfer leadership.
  private var untriedVoters: [MemberID] = []
  private var offerTicks = 0

  /// Creates a replica from an open log and store. The first event must be `start`.
  public convenience init(
    configuration: ReplicaConfiguration, log: WriteAheadLog, store: Store, engine: any Engine
  ) throws(ReplicaError) {
    let access = AccessStore(try AccessTable.load(engine))
    try self.init(
      configuration: configuration, log: log, store: store, engine: engine, access: access,
      history: StoreHistory(),
      leases: SharedLessor(checkpointInterval: configuration.leaseCheckpointInterval))
  }

  /// Creates the replica that replaces one that emitted `installSnapshot`. It reloads users and roles from the
  /// snapshot.
  public convenience init(
    following last: Replica, configuration: ReplicaConfiguration
  ) throws(ReplicaError) {
    invariant(last.hasFailed, "a running replica is replaced")
    let engine = last.store.engine
    last.leases.reset()
    last.access.replace(with: try AccessTable.load(engine))
    try self.init(
      configuration: configuration, log: last.log, store: last.store, engine: engine,
      access: last.access, history: last.history, leases: last.leases)
    wallTime = last.wallTime
  }

  private init(
    configuration: ReplicaConfiguration, log: WriteAheadLog, store: Store, engine: any Engine,
    access: AccessStore, history: StoreHistory, leases: SharedLessor
  ) throws(ReplicaError) {
    let (cluster, appliedTerm) = try ClusterTable.load(engine)
    // A joining member starts with an empty member list. A removed member must not start.
    guard cluster.members.isEmpty || cluster.member(configuration.member) != nil else {
      throw .notAMember(configuration.member)
    }
    guard cluster.level <= configuration.level else {
      throw .tooOld(configuration.level, cluster: cluster.level)
    }
    guard log.firstIndex <= store.appliedIndex.next else {
      throw .missingEntries(from: store.appliedIndex.next, logBegins: log.firstIndex)
    }
    self.configuration = configuration
    self.log = log
    self.store = store
    self.cluster = cluster
    alarms = ActiveAlarms(cluster)
    self.access = access
    self.leases = leases
    let (timeline, times) = (try Timeline(engine), try RevisionTimes(engine))
    history.id.withLock { $0 = timeline.id }
    history.times.withLock { $0 = times }
    var journalChanges = EngineBatch()
    let journal = try StateJournal(
      engine, applied: store.appliedIndex, isKept: configuration.keepsJournal, into: &journalChanges
    )
    history.journal.withLock { $0 = journal }
    batch = journalChanges
    self.history = history
    self.timeline = timeline
    hasReplicatedTimes = !times.spans.isEmpty
    undecided = UndecidedWrites(seed: configuration.seed)
    replayEnd = log.lastIndex
    self.appliedTerm = appliedTerm
    flushedIndex = store.appliedIndex
    invariant(
      store.appliedIndex <= log.lastIndex,
      "the engine has applied \(store.appliedIndex), the log ends at \(log.lastIndex)")
    isInitialMember = try ClusterTable.isInitialMember(engine)
    // A recorded vote means that the member was already confirmed as new, and has had its own durable state since.
    let isNew =
      isInitialMember && log.hardState.votedFor == .none
      && log.lastIndex == ClusterTable.bootstrapEntry.index
    let start = RaftNode.Start(
      hardState: log.hardState, terms: log.terms, membershipEntries: log.membershipEntries,
      appliedIndex: store.appliedIndex, instance: configuration.instance,
      recoveryStatus: try ClusterTable.isRecovering(engine)
        ? .recovering : isNew ? .bootstrapping : .normal,
      isInitialMember: isInitialMember)
    node = RaftNode(
      id: configuration.member, configuration: cluster.raftConfiguration,
      settings: configuration.raft, seed: configuration.seed, from: start)
  }

  // MARK: Queries

  public var term: Term { node.currentTerm }
  public var leader: MemberID { node.leader }
  public var commitIndex: LogIndex { node.commitIndex }
  /// Whether the member may have lost votes or entries, and so neither votes nor accepts entries yet.
  public var isRecovering: Bool { node.recoveryStatus != .normal }
  /// The initial members that a bootstrapping member is still waiting for. Empty if it waits for a leader instead, and
  /// nil if it is not waiting.
  public var awaited: [MemberID]? { node.awaited }
  /// Whether this member applies entries so late that its clients are better served by others.
  public var isLagging: Bool { node.isLagging }
  public var role: RaftNode.Role { node.role }
  public var logTerms: TermRuns { node.terms }
  /// Returns the log entries from `first` on, for checks in tests.
  package func logEntries(from first: LogIndex) throws(LogError) -> [LogEntry] {
    try log.entries(from: first, through: node.stableIndex, maxBytes: .max)
      + node.unstableEntries.filter { $0.index >= first }
  }
  /// The file and offset of the log's last write, for tests that corrupt earlier data.
  package var lastWrite: (path: String, offset: Int)? { log.lastWrite }
  /// Whether a membership change proposed now would reach the log.
  package var acceptsMembershipChange: Bool {
    isServing && node.acceptsMembershipChange && !awaitsSecondVoter
  }
  package var hasUnappliedMembership: Bool { node.hasUnappliedMembership }
  /// Whether this removed leader is still waiting for a quorum to acknowledge its removal.
  package var isAnnouncingRemoval: Bool { node.isAnnouncingRemoval }
  public var appliedIndex: LogIndex { node.lastApplied }
  /// Whether committed entries wait to be applied: for a `timer` event, or until the engine has caught up.
  public var hasWaitingEntries: Bool { applyLimit > node.lastApplied }
  /// Whether reads are linearizable without contacting other members. That requires a single voter that has finished
  /// the startup replay and applied its term's first entry.
  public var servesReadsLocally: Bool {
    guard isServing, !hasFailed, !postponesReads, let index = node.readIndex else { return false }
    return index <= node.lastApplied
  }

  /// Whether linearizable reads are waiting for other members to confirm the read index.
  public var awaitsReads: Bool { node.awaitsReads }

  /// Whether the group has other members, so that ticks are needed.
  public var hasPeers: Bool { node.configuration.members != [configuration.member] }
  public var isVoter: Bool { node.configuration.isVoter(configuration.member) }
  /// Whether this member can accept requests, as the leader or by forwarding them.
  public var canServe: Bool {
    if hasFailed || isRecovering { return false }
    return isServing || node.leader != .none && node.leader != configuration.member
  }
  /// Whether this member can accept requests, or will as soon as a leadership transfer completes.
  package var isAvailable: Bool { canServe || successionTicks > 0 && !hasFailed && !isRecovering }
  /// The replication progress of each other member, while this member is the leader.
  public var followers: [(member: MemberID, matchIndex: LogIndex, isActive: Bool)] {
    node.followers
  }

  /// When the next `timer` event is due, or nil if none is needed.
  public var nextTimer: MonotonicTime? {
    // Time zero means immediately, even if the owner's clock has gone backwards.
    if hasWaitingEntries, !hasFailed, !awaitsEngine { return MonotonicTime(nanoseconds: 0) }
    guard isServing, !hasFailed else { return nil }
    let quota = alarms.noSpace ? now + .milliseconds(500) : nil
    let lease = leases.withClock { $0.nextDeadline }
    var next = nextMark
    if let quota { next = min(next ?? quota, quota) }
    if let lease { next = min(next ?? lease, lease) }
    return next
  }

  // MARK: Events

  /// Processes one event and appends the resulting effects.
  public func step(_ event: ReplicaEvent, into effects: inout [ReplicaEffect]) {
    if hasFailed { return refuseAll(event, into: &effects) }
    switch event {
    case .start(let now):
      invariant(!hasStarted, "a replica started twice")
      advance(to: now)
      stepRaft(.applied(through: store.appliedIndex), into: &effects)
      // Force snapshots for empty members now: this member may become leader before it applies another entry.
      if exposesFirstEntry { stepRaft(.truncated(through: LogIndex(1)), into: &effects) }
      if node.configuration.voters == [configuration.member] { stepRaft(.campaign, into: &effects) }
      hasStarted = true
    case .requests(let requests, let now):
      advance(to: now)
      take(requests, into: &effects)
    case .timer(let now):
      advance(to: now)
      applyWaiting(into: &effects)
      proposeDue(into: &effects)
      markLog(into: &effects)
    case .logWritten(let now):
      advance(to: now)
      if isLogWriteDone { finishLogWrite(into: &effects) }
    case .logRead(let outcome): finishRead(outcome, into: &effects)
    case .removeSpareLogFiles(let now):
      advance(to: now)
      removeSpareLogFiles()
    case .engineFlushed(let through): engineFlushed(through, into: &effects)
    case .deletionsWritten: effects.append(.publish(store.completeRevision))
    case .tick(let now):
      advance(to: now)
      if successionTicks == 1 { effects.append(.statusChanged) }
      successionTicks = max(0, successionTicks - 1)
      stepRaft(.tick, into: &effects)
      expireUndecided(into: &effects)
      expireReads(into: &effects)
      if !hasFailed { transferLeadershipIfBehind(into: &effects) }
      if !hasFailed { offerToNext(into: &effects) }
      if !hasFailed { repairMembers(into: &effects) }
      if !hasFailed { advanceCatchUpRound(into: &effects) }
      if !hasFailed { depart(into: &effects) }
    case .messages(let messages, let now):
      advance(to: now)
      for message in messages where !hasFailed && hasRoom(for: message) {
        if case .readRequest = message.content, selfRemovalIndex != nil { continue }
        stepRaft(.message(message), into: &effects)
      }
      // Do not make a joining member wait for the next tick.
      if !hasFailed, !recoveringMembers.isEmpty { repairMembers(into: &effects) }
    case .snapshotSent(let member, let last):
      snapshotsInFlight[member] = last
      stepRaft(.snapshotSent(to: member, last: last), into: &effects)
    case .forwardRefused(let refusals): refuse(refusals, into: &effects)
    case .unreachable(let member): stepRaft(.unreachable(member), into: &effects)
    case .cutOff: stepRaft(.cutOff, into: &effects)
    case .down(let member, let now):
      advance(to: now)
      stepRaft(.down(member), into: &effects)
    case .removalKnown(let member): stepRaft(.removalKnown(by: member), into: &effects)
    case .transferLeadership(let member):
      if isStopping {
        untriedVoters = node.configuration.voters.filter { $0 != member }
        offerTicks = 0
      }
      isTransferring = true
      stepRaft(.transfer(to: member), into: &effects)
    case .prepareStop(let now):
      advance(to: now)
      // A lease renewed after its final checkpoint would expire too early after the restart.
      isStopping = true
      renewsAtOnce = false
      leases.setRenewsAtOnce(false)
      proposeRemainders(into: &effects)
    case .stop:
      if let synced = syncLog(into: &effects) {
        stepRaft(.persisted(synced), into: &effects)
      }
      markLog(atOnce: true, into: &effects)
    }
    if isTransferring { isTransferring = node.role == .leader && !node.acceptsProposals }
    proposeMigration(into: &effects)
    proposeTimeline(into: &effects)
    if (servesReadsLocally && !isStopping) != renewsAtOnce {
      renewsAtOnce.toggle()
      leases.setRenewsAtOnce(renewsAtOnce)
    }
    if !hasFailed { checkInvariants() }
  }

  /// On a stopping leader, tries to transfer leadership to the next voter if the last one has not taken over, for
  /// example because it lags.
  private func offerToNext(into effects: inout [ReplicaEffect]) {
    guard !untriedVoters.isEmpty, node.role == .leader else { return }
    offerTicks += 1
    // Wait first: two simultaneous candidates may split the vote.
    if offerTicks < max(2, configuration.raft.electionTicks / 3) { return }
    let last = node.lastIndex
    let ready = node.followers.filter { $0.matchIndex == last }.map(\.member)
    guard let position = untriedVoters.firstIndex(where: { ready.contains($0) }) else { return }
    offerTicks = 0
    let next = untriedVoters.remove(at: position)
    isTransferring = true
    stepRaft(.transfer(to: next), into: &effects)
  }

  /// Advances the time monotonically, so that a clock that goes backwards cannot extend leases.
  private func advance(to time: MonotonicTime) { now = max(now, time) }

  private func refuseAll(_ event: ReplicaEvent, into effects: inout [ReplicaEffect]) {
    guard case .requests(let requests, _) = event else { return }
    for request in requests {
      effects.append(.respond(request.id, .failure(.stopped)))
    }
  }

  private func engineFlushed(_ through: LogIndex, into effects: inout [ReplicaEffect]) {
    invariant(
      through <= node.lastApplied, "the engine flushed \(through) of \(node.lastApplied) applied")
    isFlushing = false
    guard through > flushedIndex else { return }
    flushedIndex = through
    // Keep some flushed entries, so that a slightly lagging follower needs no snapshot.
    let counted = through.rawValue - min(through.rawValue, configuration.catchUpEntries)
    let tooOld = log.lastIndex(beforeNewest: configuration.catchUpEntriesBytesMax)
    let lagging = max(counted, min(through, tooOld).rawValue)
    let needed =
      node.role == .leader ? max(lagging, node.firstNeededIndex.rawValue - 1) : lagging
    let held = heldForSnapshots(behind: LogIndex(lagging))
    let aged = hasPeers ? log.lastIndex(beforeNewest: configuration.catchUpBytes) : through
    log.dropPrefix(through: min(through, held, aged, LogIndex(needed)))
    stepRaft(.truncated(through: LogIndex(log.firstIndex.rawValue - 1)), into: &effects)
  }

  /// Returns the last entry that may be truncated without affecting followers that are catching up after a snapshot.
  /// Followers that have passed `kept` need no more care, and those that are silent or too far behind are not
  /// waited for.
  private func heldForSnapshots(behind kept: LogIndex) -> LogIndex {
    var held = LogIndex(UInt64.max)
    if snapshotsInFlight.isEmpty { return held }
    let oldest = log.lastIndex(beforeNewest: configuration.bytesHeldForState)
    for follower in node.followers {
      guard let state = snapshotsInFlight[follower.member] else { continue }
      let reached = max(state, follower.matchIndex)
      let isNear =
        reached >= oldest && kept.rawValue <= reached.rawValue + ReplicaLimits.entriesHeldForState
      if node.isSilent(follower.member) || !isNear || follower.matchIndex >= kept {
        snapshotsInFlight[follower.member] = nil
      } else {
        held = min(held, reached)
      }
    }
    return held
  }

  func fail(_ line: String, into effects: inout [ReplicaEffect]) {
    hasFailed = true
    effects.append(.fatal(line))
  }

  /// Traps if Raft, the log and the engine are inconsistent.
  public func checkInvariants() {
    invariant(
      flushedIndex <= node.stableIndex,
      "the engine flushed \(flushedIndex) of \(node.stableIndex) durable entries")
    invariant(
      flushedIndex <= node.lastApplied,
      "the engine flushed \(flushedIndex) of \(node.lastApplied) applied")
    invariant(
      log.firstIndex <= flushedIndex.next,
      "the log begins at \(log.firstIndex), the engine ends at \(flushedIndex)")
    invariant(
      node.stableIndex <= log.durableIndex,
      "Raft counts \(node.stableIndex) durable entries of \(log.durableIndex)")
    invariant(!isServing || node.role == .leader, "requests are taken by a \(node.role)")
  }
}

extension ReplicaRequest {
  public var id: RequestID {
    switch self {
    case .propose(let proposal): proposal.id
    case .renewLease(let id, _), .leaseTimeToLive(let id, _), .leases(let id), .read(let id): id
    }
  }
}
