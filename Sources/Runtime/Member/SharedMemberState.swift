internal import Access
internal import Environment
internal import MVCC
internal import Primitives
internal import Raft
internal import ReplicaCore
internal import Synchronization
internal import Telemetry

/// How far a follower is, as its leader knows.
struct FollowerProgress: Hashable, Sendable {
  var member: MemberID
  var matchIndex: LogIndex
  var isActive: Bool
}

/// What a member's threads share.
final class SharedMemberState: Sendable {
  /// Counted by whoever does it.
  struct Counters: ~Copyable, Sendable {
    let applied = Atomic<UInt64>(0)
    let refused = Atomic<UInt64>(0)
    let batches = Atomic<UInt64>(0)
    let engineFlushes = Atomic<UInt64>(0)
    let engineFlushNanoseconds = Atomic<UInt64>(0)
    let expiredLeases = Atomic<UInt64>(0)
    let leaderChanges = Atomic<UInt64>(0)
  }

  let configuration: MemberConfiguration
  let id: MemberID
  let store: Store
  let watches: WatchHub
  let queue = SubmissionQueue(bound: ReplicaLimits.queuedProposals)
  let engineWork: EngineWork
  let delayedWrites = DelayedWrites()
  /// For turns on threads that bring what is to be done.
  let turns = InlineReplicaTurn()
  let counters = Counters()
  /// How long the engine took to be fed.
  let engineFeeds = Histogram(firstBoundMicroseconds: 1_000)
  let compactions = CompactionDurations()
  let putSizes: PutByteCounter
  let trimming: HeapTrimming
  /// Whether the cluster added this member as a learner, as far as was known when it joined: until it has the snapshot.
  let joinsAsLearner: Bool
  let cluster: Mutex<ClusterState>
  let access: AccessStore
  let history: StoreHistory
  /// Who wants to know of changes of users and roles.
  let accessObserver = Mutex<(@Sendable (TokenInvalidation) -> Void)?>(nil)
  /// The way to the other members; nil without any, and once the member has stopped.
  let messenger = Mutex<(any PeerMessenger)?>(nil)
  /// Threads for what takes long; nil before the start is done.
  let readers = Mutex<ReaderPool?>(nil)
  /// Which peers are accepted, and where they are reached.
  let peerDirectory: Mutex<PeerDirectory>
  /// Serializes route updates. The directory's own lock cannot, because the messenger reads the directory.
  private let routePublication = Mutex<Void>(())
  /// How far the followers' logs are known to be durable, while this member leads.
  let followers = Mutex<[FollowerProgress]>([])
  /// Who wants to know when there has been no leader for long, and that there is one again.
  let leaderObserver = Mutex<(@Sendable (Bool) -> Void)?>(nil)
  /// Who wants to know that this member's history is in doubt.
  let doubtObserver = Mutex<(@Sendable () -> Void)?>(nil)
  /// Who wants to know whether this member has joined.
  let joiningObserver = Mutex<(@Sendable (Bool) -> Void)?>(nil)
  /// Whether the cluster knows this member by other names and URLs than its own.
  let needsPublication = Atomic<Bool>(false)
  /// Who waits for the leadership to be handed over.
  let transfers = Mutex<[MembershipChanges.Transfer]>([])
  /// Lines about what is wrong at present.
  let problems = Mutex<[String]>([])

  let term = Atomic<UInt64>(0)
  let leader = Atomic<UInt64>(0)
  let commitIndex = Atomic<UInt64>(0)
  let appliedIndex = Atomic<UInt64>(0)
  let flushedIndex = Atomic<UInt64>(0)
  /// Whether a read needs to ask no other member.
  let servesReads = Atomic<Bool>(false)
  /// Whether reads wait for their confirmation. Others may stay in the queue then: what ends the round takes them.
  let awaitsReads = Atomic<Bool>(false)
  /// Whether the member knows no leader, or has no vote.
  let isRestricted = Atomic<Bool>(false)
  /// Whether its history may differ from that of the others, so that it must not be shown.
  let isQuarantined: Atomic<Bool>
  /// Whether the member has taken part since its start: had a leader, and what was committed by then.
  let hasJoined = Atomic<Bool>(false)
  /// Whether what it stores is a state of the cluster, if an old one: not empty, and not still to be proven.
  let hasState = Atomic<Bool>(false)
  /// Whether a snapshot that another member sent is being put in place.
  let isTakingState = Atomic<Bool>(false)
  /// Whether `Member.stop` has been called.
  let isStopping = Atomic<Bool>(false)
  /// Whether requests are served at all, by this member or by way of the leader.
  let serves = Atomic<Bool>(false)

  init(
    configuration: MemberConfiguration, id: MemberID, instance: MemberInstance, store: Store,
    watches: WatchHub,
    cluster: ClusterState, contacts: [ClusterMember] = [],
    access: AccessStore, history: StoreHistory, trimming: HeapTrimming
  ) {
    self.configuration = configuration
    engineWork = EngineWork(backlogBytes: configuration.engineBacklogBytes)
    self.id = id
    self.store = store
    self.watches = watches
    self.trimming = trimming
    putSizes = PutByteCounter(after: store.currentRevision)
    joinsAsLearner = contacts.contains { $0.id == id && $0.isLearner }
    self.cluster = Mutex(cluster)
    // The flag is often left out after the first start, and its default leads other members to themselves.
    let isAdvertised = configuration.peerURLs != MemberConfiguration.defaultPeerURLs
    var directory = PeerDirectory(
      member: id, instance: instance, advertisedURLs: isAdvertised ? configuration.peerURLs : [],
      cluster: cluster, timeline: history.timeline, contacts: contacts)
    directory.sharesCAWithClients = configuration.sharesCAWithClients
    peerDirectory = Mutex(directory)
    // A member that joins has no history yet.
    let mayCompare = cluster.members.contains { $0.id != id }
    isQuarantined = Atomic(
      configuration.comparesHistoryAtStart && mayCompare || cluster.hasAlarm(.corrupt, of: id))
    self.access = access
    self.history = history
  }

  /// Shows other threads how far the replica has come.
  func publishPosition(of replica: Replica) {
    term.store(replica.term.rawValue, ordering: .relaxed)
    let lastLeader = leader.exchange(replica.leader.rawValue, ordering: .relaxed)
    if replica.leader != .none, replica.leader.rawValue != lastLeader {
      counters.leaderChanges.add(1, ordering: .relaxed)
    }
    commitIndex.store(replica.commitIndex.rawValue, ordering: .relaxed)
    appliedIndex.store(replica.appliedIndex.rawValue, ordering: .relaxed)
    flushedIndex.store(replica.flushedIndex.rawValue, ordering: .relaxed)
    counters.expiredLeases.store(replica.expiredLeases, ordering: .relaxed)
    servesReads.store(replica.servesReadsAlone, ordering: .releasing)
    serves.store(replica.canServe, ordering: .releasing)
    isRestricted.store(
      replica.leader == .none || !replica.isVoter || replica.isRecovering
        || !hasState.load(ordering: .relaxed) || isQuarantined.load(ordering: .acquiring),
      ordering: .relaxed)
  }

  /// Whether this member leads, as of a moment ago.
  var isLeading: Bool { leader.load(ordering: .relaxed) == id.rawValue }

  /// Notes whether the cluster knows this member by its own name, client URLs and level.
  func noteAttributes() {
    let known = cluster.withLock { $0.member(id) }
    let isKnown =
      known.map {
        $0.name == configuration.name && $0.clientURLs == configuration.clientURLs
          && $0.level == .newest
      } ?? false
    needsPublication.store(!isKnown, ordering: .relaxed)
  }

  /// The newest revision that is at least `age` old; nil if there is none.
  func revision(olderThan age: Duration, by clock: any Clock) -> Revision? {
    history.revision(
      olderThan: age, wallTime: clock.wallTime(), now: clock.now(), current: store.currentRevision)
  }

  /// Logs the NOSPACE alarm when it is raised or cleared.
  func reportQuotaAlarm(wasRaised: Bool) {
    guard cluster.withLock({ $0.hasAlarm(.noSpace) }) != wasRaised else { return }
    let details: [MemberNotice.Detail] = [
      .init("quota-bytes", "\(configuration.quotaBytes)"),
      .init("live-bytes", "\(store.liveBytes)"),
      .init("history-bytes", "\(max(0, store.logicalBytes - store.liveBytes))"),
    ]
    configuration.log(
      wasRaised
        ? MemberNotice(.information, "the NOSPACE alarm is cleared; writes are accepted", details)
        : MemberNotice(
          .warning,
          "the store is full (alarm NOSPACE), so writes are refused: \(configuration.fullStoreRemedy)",
          details))
  }

  /// Tells whoever cares that the member has joined, once, or that it still waits.
  func tellOfJoining(_ hasJoined: Bool) {
    let observer = joiningObserver.withLock { hasJoined ? $0.take() : $0 }
    observer?(hasJoined)
  }

  /// The way to the other members.
  var peers: (any PeerMessenger)? { messenger.withLock { $0 } }

  /// Tells the messenger that routes or this member's introduction have changed.
  func publishRoutes() {
    routePublication.withLock { _ in peers?.update(peerDirectory.withLock { $0.routes }) }
  }

  /// The errors in the member's status.
  var statusErrors: [String] {
    problems.withLock { $0 }
      + peerDirectory.withLock { $0.conflicts }.map {
        "member \($0) has data of another history of this cluster; see the log"
      }
  }

  /// Runs something that may take seconds on a reader thread; false if too much of that waits already.
  func runLongRead(_ body: @escaping @Sendable () -> Void) -> Bool {
    readers.withLock { $0 }?.run(body, as: .long) ?? false
  }

  func tellOfAccess(_ notice: TokenInvalidation) {
    let observer = accessObserver.withLock { $0 }
    observer?(notice)
  }

  /// Ends the process, unless the owner's hook returns: then the member serves nothing more.
  func fail(_ line: String) {
    servesReads.store(false, ordering: .releasing)
    serves.store(false, ordering: .releasing)
    problems.withLock { $0.append(line) }
    configuration.onFatal(line)
  }
}
