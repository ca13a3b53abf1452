internal import KeelsonEnvironment
internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonRaft
internal import KeelsonReplicaCore
internal import KeelsonStorage
internal import KeelsonWriteAheadLog
internal import Synchronization

/// The replica, and the state of the loop around it. Each iteration drains the queue, passes the
/// contents to the replica as one batch, and executes the effects.
///
/// `ReplicaThread` keeps it in a mutex, because several threads take turns at running iterations.
struct ReplicaLoop: ~Copyable {
  var replica: Replica
  let shared: SharedMemberState
  let clock: any Clock
  let directory: DataDirectory
  let logSyncs: SyncDurations
  var marks = IterationTimes()
  var contents = SubmissionQueue.Contents()
  var requests: [ReplicaRequest] = []
  var effects: [ReplicaEffect] = []
  /// In-flight requests, indexed by request ID. `free` lists the unused slots.
  var waiting: [Submission?] = []
  var free: [Int] = []
  var unlogged = UnloggedProposals()
  /// The callers that wait until the log's spare files are removed.
  var spareRemovals: [@Sendable () -> Void] = []
  /// Requests that wait for a leader.
  var parked: [Submission] = []
  /// When Raft's next tick is due; nil while there are no other members.
  var nextTick: MonotonicTime?
  /// The number of ticks since the leader was lost.
  var leaderlessTicks = 0
  var leaderWatch = LeaderWatch()
  var isRemoved = false
  /// Whether the replica has reported that this removed member may exit.
  var hasRetired = false
  var hasLearners: Bool
  /// Peers whose committed entries conflict with this member's, with the index of the conflict.
  var contradictions: [MemberID: LogIndex] = [:]
  /// The snapshot that is being installed.
  var incomingSnapshot: IncomingRaftSnapshot?
  /// When to log next what this member is waiting for, until it has joined the cluster.
  var nextReport = MonotonicTime(nanoseconds: 0)
  /// When this removed member exits.
  var removalDeadline: MonotonicTime?
  /// The time until which a stopping member waits for the leadership transfer and for its forwarded requests.
  var stopDeadline: MonotonicTime?
  /// When the replica thread wakes up by itself. Nil if it sleeps until it is signalled.
  var sleepsUntil: MonotonicTime?
  /// Whether the replica's loop has run for the last time.
  var isFinished = false
  /// The revision up to which events remain to be published to watches, if that takes several iterations.
  var unpublished: Revision?
  var lastPublication = Revision.zero
  var singleClient = SingleClientDetector()

  /// What the replica thread does after an iteration of its loop.
  enum Next {
    case iterate
    case write(LogWrite)
    case sleep(nanoseconds: Int64?)
    case end
  }

  init(
    replica: Replica, shared: SharedMemberState, clock: any Clock, directory: DataDirectory,
    logSyncs: SyncDurations
  ) {
    self.logSyncs = logSyncs
    self.replica = replica
    hasLearners = replica.cluster.members.contains(where: \.isLearner)
    self.shared = shared
    self.clock = clock
    self.directory = directory
  }

  /// Replays the log. Cost: that of the entries since the engine's last flush.
  mutating func start() throws(MemberError) {
    let now = clock.now()
    replica.wallTime = clock.wallTime()
    replica.step(.start(now), into: &effects)
    for case .fatal(let line) in effects { throw .file(reason: line) }
    executeEffects()
    shared.publishPosition(of: replica)
    beginTicks(now)
    beginJoining(now)
  }

  /// Runs the replica's loop once on the replica thread itself, which also handles shutdown.
  mutating func runThreadIteration() -> Next {
    let now = clock.now()
    finishLogWrite(now)
    let hadWork = runIteration(now)
    completeSpareRemovals()
    singleClient.note(submissions: contents.submissions.count, hadWork: hadWork)
    if contents.isClosed, contents.submissions.isEmpty, contents.reads.isEmpty,
      canStop(clock.now())
    {
      finish()
      return .end
    }
    if let unpublished { publish(through: unpublished) }
    if let write = beginLogWrite() { return .write(write) }
    if hadWork || !contents.submissions.isEmpty || unpublished != nil { return .iterate }
    sleepsUntil = nextDue
    guard let sleepsUntil else { return .sleep(nanoseconds: nil) }
    let nanoseconds = (sleepsUntil - clock.now()).saturatingNanoseconds
    return nanoseconds > 0 ? .sleep(nanoseconds: nanoseconds) : .iterate
  }

  /// Processes the queued work and the due timers.
  /// - Returns: whether the replica produced effects.
  mutating func runIteration(_ now: MonotonicTime) -> Bool {
    marks = IterationTimes(taken: now)
    shared.queue.take(into: &contents)
    replica.wallTime = clock.wallTime()
    if let flushed = contents.flushedIndex {
      replica.step(.engineFlushed(through: flushed), into: &effects)
    }
    if contents.hasWrittenDeletions { replica.step(.deletionsWritten, into: &effects) }
    if !contents.spareRemovals.isEmpty {
      spareRemovals += contents.spareRemovals
      replica.step(.removeSpareLogFiles(now), into: &effects)
    }
    if let due = nextTick, due <= now { tick(now) }
    // Admit reads before the messages: a message that completes one ReadIndex round starts the next, which then
    // includes them.
    if !contents.messages.isEmpty {
      logElection(contents.messages)
      admitReads(at: now)
    }
    processPeerEvents(now)
    if let due = replica.nextTimer, due <= now { replica.step(.timer(now), into: &effects) }

    var hadWork = !effects.isEmpty
    if !contents.submissions.isEmpty || !contents.reads.isEmpty {
      // A lone member syncs its log within the next step, which these effects need not wait for.
      if hadWork, !replica.hasPeers { executeEffects() }
      admit(at: now)
      hadWork = hadWork || !effects.isEmpty
    }
    executeEffects()

    if replica.hasPeers { noteProposals() }
    requests.removeAll(keepingCapacity: true)
    noteReads()
    return hadWork
  }

  /// Publishes whether a ReadIndex round is in flight. During one, callers queue reads without waking this thread.
  private func noteReads() {
    let awaitsReads = replica.awaitsReads
    if awaitsReads == shared.awaitsReads.load(ordering: .relaxed) { return }
    shared.awaitsReads.store(awaitsReads, ordering: .releasing)
    // A read may have been queued without a signal in the meantime.
    if !awaitsReads, shared.queue.hasReads { shared.queue.signal() }
  }

  /// The time of the next tick or timer.
  var nextDue: MonotonicTime? {
    let timer = replica.nextTimer
    guard let nextTick else { return timer }
    return min(timer ?? nextTick, nextTick)
  }
}
