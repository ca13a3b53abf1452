internal import KeelsonAccess
internal import KeelsonEnvironment
internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonRaft
internal import KeelsonReplicaCore
internal import KeelsonStorage
internal import KeelsonTelemetry
internal import Synchronization

/// A follower's replication progress, as tracked by the leader.
struct FollowerProgress: Hashable, Sendable {
  var member: MemberID
  var matchIndex: LogIndex
  var isActive: Bool
}

final class SharedMemberState: Sendable {
  struct Counters: ~Copyable, Sendable {
    let applied = Atomic<UInt64>(0)
    let refused = Atomic<UInt64>(0)
    let batches = Atomic<UInt64>(0)
    /// The steps that the engine thread has completed. An idle one completes two a second.
    let engineSteps = Atomic<UInt64>(0)
    let engineFlushes = Atomic<UInt64>(0)
    let engineFlushNanoseconds = Atomic<UInt64>(0)
    let expiredLeases = Atomic<UInt64>(0)
    let leaderChanges = Atomic<UInt64>(0)
    let lateHeartbeats = Atomic<UInt64>(0)
    let slowApplies = Atomic<UInt64>(0)
  }

  let configuration: MemberConfiguration
  let id: MemberID
  let store: Store
  let watches: WatchHub
  let queue = SubmissionQueue(bound: ReplicaLimits.queuedProposals)
  let engineWork: EngineWork
  let followerReader = FollowerReader()
  let usageSamples = UsageSamples()
  let delayedWrites = DelayedWrites()
  /// Lets threads that queue work run the replica's loop themselves.
  let inlineRunner = InlineIterationRunner()
  let watchdog: ReplicaWatchdog
  let logProbe: DiskProbe
  let dataProbe: DiskProbe
  let counters = Counters()
  /// The durations of writes to the engine.
  let engineFeeds = Histogram(firstBoundMicroseconds: 1_000)
  let compactions = CompactionDurations()
  let examinedCompaction = Mutex<(compaction: Compaction, cause: HistoryStart.Cause)?>(nil)
  let putSizes: PutByteCounter
  let trimming: HeapTrimming
  /// Whether this member was added as a learner. Used until it has received the cluster's snapshot.
  let joinsAsLearner: Bool
  let cluster: Mutex<ClusterState>
  let access: AccessStore
  let history: StoreHistory
  let accessObserver = Mutex<(@Sendable (TokenInvalidation) -> Void)?>(nil)
  /// The peer transport. Nil without peers, and after the member has stopped.
  let messenger = Mutex<(any PeerMessenger)?>(nil)
  /// The reader threads. Nil until startup has finished.
  let readers = Mutex<ReaderPool?>(nil)
  let joining: Mutex<JoinStateMachine>
  /// Whether Raft messages must pass through `joining`.
  let isProposing: Atomic<Bool>
  /// Which peers are accepted, and where they are reached.
  let peerDirectory: Mutex<PeerDirectory>
  /// Serializes updates of the transport's peer URLs. The `peerDirectory` lock cannot, because the transport takes it.
  private let routePublication = Mutex<Void>(())
  /// The followers' replication progress, while this member is the leader.
  let followers = Mutex<[FollowerProgress]>([])
  /// Called when the member's data becomes suspect. See `Member.observeQuarantine`.
  let quarantineObservers = Mutex<[@Sendable () -> Void]>([])
  /// Called until the member has joined its cluster. See `Member.observeJoining`.
  let joiningObserver = Mutex<(@Sendable (Bool) -> Void)?>(nil)
  /// Whether the cluster has an outdated name, client URLs or feature level for this member.
  let needsPublication = Atomic<Bool>(false)
  let upgrades = Mutex(UpgradeCoordinator.Reference())
  /// Writes what the member says about its own health.
  let reporter = Mutex<(@Sendable () -> Bytes)?>(nil)
  let transfers = Mutex<[MembershipChanges.Transfer]>([])
  /// When a peer with another history last connected, or refused this member.
  let lastSplit = Mutex<MonotonicTime?>(nil)
  /// The messages of current problems, for the member's status.
  let problems = Mutex<[String]>([])

  let term = Atomic<UInt64>(0)
  let leader = Atomic<UInt64>(0)
  /// Whether the member is in its shutdown delay.
  let isAboutToStop = Atomic(false)
  let commitIndex = Atomic<UInt64>(0)
  let appliedIndex = Atomic<UInt64>(0)
  let flushedIndex = Atomic<UInt64>(0)
  /// The last entry that this member can acknowledge without a write.
  let durableIndex = Atomic<UInt64>(0)
  /// The first entry that waits for the log's disk, or 0.
  let unsyncedIndex = Atomic<UInt64>(0)
  /// Whether linearizable reads need no round trip to peers.
  let servesReads = Atomic<Bool>(false)
  /// Whether a ReadIndex round is in flight. New reads then need no signal, because the end of the round drains the
  /// queue.
  let awaitsReads = Atomic<Bool>(false)
  /// Whether some calls must be rejected. See `Member.isRestricted`.
  let isRestricted = Atomic<Bool>(false)
  /// Whether the member's data may be corrupt. See `Member.isQuarantined`.
  let isQuarantined: Atomic<Bool>
  /// How often the data has become suspect since startup. `isQuarantined` changes only under this lock.
  let suspicions = Mutex(0)
  /// Whether, since startup, the member has had a leader and applied everything that was committed at that time.
  let hasJoined = Atomic<Bool>(false)
  /// Whether the store holds the cluster's data, possibly stale, and is neither empty nor awaiting confirmation.
  let hasData = Atomic<Bool>(false)
  let isInstallingSnapshot = Atomic<Bool>(false)
  /// Whether `Member.stop` has been called.
  let isStopping = Atomic<Bool>(false)
  /// Whether requests can be served, locally or through the leader. A leadership transfer only
  /// delays them.
  let serves = Atomic<Bool>(false)
  /// Whether this member is the leader, and has applied the entries of all earlier terms.
  let isServingLeader = Atomic<Bool>(false)

  init(
    configuration: MemberConfiguration, id: MemberID, instance: MemberInstance, store: Store,
    watches: WatchHub,
    cluster: ClusterState, contacts: [ClusterMember] = [],
    access: AccessStore, history: StoreHistory, trimming: HeapTrimming, joining: JoinStateMachine
  ) {
    self.joining = Mutex(joining)
    isProposing = Atomic(joining.awaited != nil)
    self.configuration = configuration
    engineWork = EngineWork(backlogBytes: configuration.engineBacklogBytes)
    watchdog = ReplicaWatchdog(
      electionTimeoutMilliseconds: configuration.electionTimeoutMilliseconds)
    let storage = DataDirectory(
      configuration.dataDirectory, separateLog: configuration.logDirectory)
    let syncs = configuration.syncsLog
    logProbe = DiskProbe(directory: storage.logPath, files: storage.files, syncs: syncs)
    dataProbe = DiskProbe(directory: storage.memberPath, files: storage.files, syncs: syncs)
    self.id = id
    self.store = store
    self.watches = watches
    self.trimming = trimming
    putSizes = PutByteCounter(after: store.currentRevision)
    joinsAsLearner = contacts.contains { $0.id == id && $0.isLearner }
    self.cluster = Mutex(cluster)
    // Ignore the default peer URL. The flag is often omitted after the first start, and localhost would make peers
    // connect to themselves.
    let isAdvertised = joining.settings.advertisesPeerURLs
    var directory = PeerDirectory(
      member: id, instance: instance, advertisedURLs: isAdvertised ? configuration.peerURLs : [],
      cluster: cluster, timeline: history.timeline, contacts: contacts)
    directory.sharesCAWithClients = configuration.sharesCAWithClients
    peerDirectory = Mutex(directory)
    // Skip the initial corruption check if no peers are listed, as on a joining member, which has no data yet.
    let canCompare = cluster.members.contains { $0.id != id }
    isQuarantined = Atomic(
      configuration.comparesHistoryAtStart && canCompare || cluster.hasAlarm(.corrupt, of: id))
    self.access = access
    self.history = history
  }

  /// Publishes the replica's term, leader and indexes to other threads.
  func publishPosition(of replica: Replica) {
    term.store(replica.term.rawValue, ordering: .relaxed)
    let lastLeader = leader.exchange(replica.leader.rawValue, ordering: .relaxed)
    if replica.leader != .none, replica.leader.rawValue != lastLeader {
      counters.leaderChanges.add(1, ordering: .relaxed)
    }
    commitIndex.store(replica.commitIndex.rawValue, ordering: .relaxed)
    appliedIndex.store(replica.appliedIndex.rawValue, ordering: .relaxed)
    flushedIndex.store(replica.flushedIndex.rawValue, ordering: .relaxed)
    // A member that has lost its data acknowledges nothing until it has the leader's snapshot.
    durableIndex.store(replica.isRecovering ? 0 : replica.stableIndex.rawValue, ordering: .relaxed)
    let hasUnsynced = replica.stableIndex < replica.lastIndex
    unsyncedIndex.store(hasUnsynced ? replica.stableIndex.next.rawValue : 0, ordering: .relaxed)
    counters.expiredLeases.store(replica.expiredLeases, ordering: .relaxed)
    servesReads.store(replica.servesReadsLocally, ordering: .releasing)
    serves.store(replica.isAvailable, ordering: .releasing)
    isServingLeader.store(replica.isServing, ordering: .releasing)
    isRestricted.store(
      replica.leader == .none || !replica.isVoter || replica.isRecovering || replica.needsMigration
        || !hasData.load(ordering: .relaxed) || isQuarantined.load(ordering: .acquiring),
      ordering: .relaxed)
  }

  /// Marks the member as leaderless on behalf of a replica that hangs. The next `publishPosition` undoes that.
  func publishHang() {
    leader.store(0, ordering: .relaxed)
    serves.store(false, ordering: .releasing)
    isServingLeader.store(false, ordering: .releasing)
    isRestricted.store(true, ordering: .relaxed)
  }

  /// Starts a quarantine, which no hash comparison that is already running can lift.
  func quarantine() {
    suspicions.withLock { count in
      count += 1
      isQuarantined.store(true, ordering: .releasing)
    }
  }

  /// Whether this member is the leader. May be slightly stale.
  var isLeading: Bool { leader.load(ordering: .relaxed) == id.rawValue }

  /// The feature level to publish. None keeps the cluster at its level until an upgrade is finalized.
  var publishedLevel: FeatureLevel {
    let level = cluster.withLock { $0.level }
    let newest = configuration.newestLevel
    // The leader may see no need for a migration, if a later release has restored its directory.
    if level < .oldestServed { return .oldestServed }
    return level < newest ? .unknown : newest
  }

  /// Checks whether the cluster has this member's current name, client URLs and feature level.
  func noteAttributes() {
    let known = cluster.withLock { $0.member(id) }
    let isKnown =
      known.map {
        $0.name == configuration.name && $0.clientURLs == configuration.clientURLs
          && $0.level == publishedLevel
      } ?? false
    needsPublication.store(!isKnown, ordering: .relaxed)
  }

  /// Returns the newest revision that is at least `age` old, or nil if there is none.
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

  /// Notifies the observer that the member is still waiting or, exactly once, that it has joined.
  func notifyJoiningObserver(_ hasJoined: Bool) {
    let observer = joiningObserver.withLock { hasJoined ? $0.take() : $0 }
    observer?(hasJoined)
  }

  var peers: (any PeerMessenger)? { messenger.withLock { $0 } }

  /// Notifies the peer transport that peer URLs or this member's handshake data have changed.
  func publishRoutes() {
    routePublication.withLock { _ in peers?.update(peerDirectory.withLock { $0.routes }) }
  }

  /// The errors in the member's status.
  var statusErrors: [String] {
    (hasData.load(ordering: .acquiring) ? [] : ["the member does not have the cluster's data yet"])
      + problems.withLock { $0 }
      + peerDirectory.withLock { $0.conflicts }.map {
        "member \($0) has data of another history of this cluster; see the log"
      }
  }

  /// Runs a read that may take seconds on a reader thread. Returns false if the queue is full.
  func runLongRead(_ body: @escaping @Sendable () -> Void) -> Bool {
    readers.withLock { $0 }?.run(in: .long, body) ?? false
  }

  func notifyAccessObserver(_ notice: TokenInvalidation) {
    let observer = accessObserver.withLock { $0 }
    observer?(notice)
  }

  /// Reports a fatal error, which normally terminates the process. If `onFatal` returns, the member stops serving.
  func fail(_ line: String) {
    servesReads.store(false, ordering: .releasing)
    serves.store(false, ordering: .releasing)
    problems.withLock { $0.append(line) }
    configuration.onFatal(line)
  }
}
