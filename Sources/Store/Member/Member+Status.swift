internal import KeelsonEngine
public import KeelsonEnvironment
internal import KeelsonMVCC
public import KeelsonPrimitives
public import KeelsonReplicaCore
public import KeelsonTelemetry
internal import Synchronization

extension Member {
  /// The member's current role and progress. Cost: some locks, and no I/O except for the sizes of the engine's files.
  public var status: MemberStatus {
    let cluster = shared.cluster.withLock { $0 }
    let logicalBytes = store.logicalBytes
    // Read before the revision, which must not be one from before the arrival of the data.
    let errors = shared.statusErrors
    let hasData = shared.hasData.load(ordering: .acquiring)
    return MemberStatus(
      cluster: self.cluster, member: id,
      leader: MemberID(shared.leader.load(ordering: .relaxed)),
      isLearner: cluster.member(id)?.isLearner ?? shared.joinsAsLearner, term: term,
      commitIndex: LogIndex(shared.commitIndex.load(ordering: .relaxed)),
      appliedIndex: LogIndex(shared.appliedIndex.load(ordering: .relaxed)),
      flushedIndex: LogIndex(shared.flushedIndex.load(ordering: .relaxed)),
      revision: hasData ? store.currentRevision : .zero,
      // Report at least the logical size: changes that the engine has not flushed take about that space in the log.
      sizeOnDiskBytes: max(store.engine.sizeOnDisk, logicalBytes), logicalBytes: logicalBytes,
      quotaBytes: configuration.quotaBytes,
      alarms: cluster.alarms, errors: errors, isReady: isReady)
  }

  /// The current Raft term, for response headers. Cost: one atomic load.
  public var term: Term { Term(shared.term.load(ordering: .relaxed)) }

  /// The members of the cluster, by ascending identifier.
  public var members: [ClusterMember] { shared.cluster.withLock { $0.members } }

  /// The highest version of the log and state formats that all members support.
  public var level: FeatureLevel { shared.cluster.withLock { $0.level } }

  /// The random ID of the store's history. Nil until the first leader has assigned it.
  public var timeline: TimelineID? { shared.history.timeline }

  /// Returns the newest revision written by `time`, even if it is compacted. Nil if no time that early is recorded.
  public func revision(at time: WallTime) -> Revision? {
    shared.history.revision(at: time, current: store.currentRevision)
  }

  /// Returns the newest revision that is at least `age` old, or nil if there is none.
  public func revision(olderThan age: Duration) -> Revision? {
    shared.revision(olderThan: age, by: clock)
  }

  /// Returns when a revision was written, by the leader's clock, or nil if that is unknown.
  public func time(of revision: Revision) -> WallTime? {
    revision <= store.currentRevision ? shared.history.time(of: revision) : nil
  }

  /// Returns a revision's time, and the last revision before the next time mark, if there is one.
  package func timeSpan(of revision: Revision) -> (time: WallTime?, last: Revision?) {
    shared.history.span(of: revision)
  }

  /// Returns up to `limit` changes of leases, users and roles after a log index, or nil if they are not all known.
  public func journal(after index: LogIndex, limit: Int) -> [JournalEntry]? {
    shared.history.journal(after: index, limit: limit)
  }

  /// The number of bytes that count towards the quota.
  public var quotaUsedBytes: Int64 {
    store.quotaBytes(countingHistory: configuration.autoCompaction.quotaCountsHistory)
  }

  /// The active alarms, sorted.
  public var alarms: [Alarm] { shared.cluster.withLock { $0.alarms } }

  /// Whether the member has joined, has a leader, and has neither failed nor stopped.
  public var isReady: Bool {
    shared.serves.load(ordering: .acquiring) && shared.hasJoined.load(ordering: .acquiring)
  }

  /// Whether `store` holds data that clients may see. A member must serve neither its empty store before it has
  /// joined, nor an old one before its migration. Cost: a lock.
  public var hasData: Bool { shared.hasData.load(ordering: .acquiring) && level >= .oldestServed }

  /// Whether some calls must be rejected, because the member has no leader or no data, is a learner, or may be corrupt.
  /// Cost: one atomic load.
  public var isRestricted: Bool { shared.isRestricted.load(ordering: .relaxed) }

  /// Whether the member's history may differ from the majority's, so that it must not be served. Cost: one atomic load.
  public var isQuarantined: Bool { shared.isQuarantined.load(ordering: .relaxed) }

  /// Whether the member has a leader, or leadership is being transferred. Cost: two atomic loads.
  public var hasLeader: Bool {
    shared.leader.load(ordering: .relaxed) != 0 || shared.serves.load(ordering: .acquiring)
  }

  /// Whether the replica hangs. The member then has no leader.
  package var isHung: Bool { shared.watchdog.isHung }

  /// Whether the log's syncs have been slow for a while. A sync that has not returned counts too.
  package var hasSlowDisk: Bool { logSyncs.isSlow(at: clock.now()) }

  /// The storage that has stopped making writes durable, if any.
  package var stalledStorage: StalledStorage? { shared.watchdog.stalledStorage }

  /// Whether a running peer has another history. Such a peer connects, or refuses, every second.
  package var isSplit: Bool {
    shared.lastSplit.withLock { $0.map { clock.now() - $0 < .seconds(10) } ?? false }
  }

  /// The last log entry that each learner has acknowledged. Empty unless this member is the leader.
  package var learnerProgress: [MemberID: LogIndex] {
    guard isLeader else { return [:] }
    let followers = shared.followers.withLock { $0 }
    let progress = members.filter(\.isLearner).map { learner in
      (learner.id, followers.first { $0.member == learner.id }?.matchIndex ?? .zero)
    }
    return Dictionary(uniqueKeysWithValues: progress)
  }

  /// Whether the member considers itself the leader. Cost: one atomic load.
  public var isLeader: Bool { shared.isLeading }

  /// Whether the member is the leader, and has applied the entries of all earlier terms.
  package var isServingLeader: Bool { shared.isServingLeader.load(ordering: .acquiring) }

  public var isLearner: Bool {
    isRestricted && shared.cluster.withLock { $0.member(id)?.isLearner ?? false }
  }

  /// Whether linearizable reads need no round trip to other members. Cost: one atomic load.
  public var servesReadsLocally: Bool { shared.servesReads.load(ordering: .acquiring) }

  public var isInstallingSnapshot: Bool { shared.isInstallingSnapshot.load(ordering: .relaxed) }

  public var logSyncDurations: Histogram { logSyncs.histogram }

  /// Returns how much of the last `nanoseconds` was spent in log syncs of 5 ms or more, to explain slow requests. Cost:
  /// a lock.
  public func logSyncNanoseconds(inLast nanoseconds: Int64) -> Int64 {
    let now = clock.now()
    let begin = now + .nanoseconds(-nanoseconds)
    return logSyncs.longSyncs(during: begin..<now).saturatingNanoseconds
  }

  /// How long each batch of records took to write to the engine.
  public var engineWriteDurations: Histogram { shared.engineFeeds }

  public var compactionTimes: CompactionDurations { shared.compactions }

  /// The total size of keys and values put since startup. Cost: linear in the changes of the last half second.
  public var putBytes: Int64 { shared.putSizes.count(in: store) }

  public var statistics: MemberStatistics {
    var statistics = MemberStatistics()
    statistics.appliedProposals = shared.counters.applied.load(ordering: .relaxed)
    statistics.refusedProposals = shared.counters.refused.load(ordering: .relaxed)
    statistics.pendingProposals = shared.queue.count + shared.delayedWrites.count
    statistics.batches = shared.counters.batches.load(ordering: .relaxed)
    statistics.logSyncNanoseconds = UInt64(
      max(0, logSyncs.nanoseconds.load(ordering: .relaxed)))
    statistics.engineFlushes = shared.counters.engineFlushes.load(ordering: .relaxed)
    statistics.engineFlushNanoseconds =
      shared.counters.engineFlushNanoseconds.load(ordering: .relaxed)
    statistics.leaderChanges = shared.counters.leaderChanges.load(ordering: .relaxed)
    statistics.expiredLeases = shared.counters.expiredLeases.load(ordering: .relaxed)
    statistics.lateHeartbeats = shared.counters.lateHeartbeats.load(ordering: .relaxed)
    statistics.slowApplies = shared.counters.slowApplies.load(ordering: .relaxed)
    return statistics
  }
}
