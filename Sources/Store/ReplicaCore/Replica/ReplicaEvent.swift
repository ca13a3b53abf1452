public import KeelsonAccess
public import KeelsonEnvironment
public import KeelsonPrimitives
public import KeelsonRaft
public import KeelsonWriteAheadLog

/// An opaque request ID, chosen by the replica's owner and returned with the response.
public struct RequestID: RawRepresentable, Hashable, Sendable {
  public var rawValue: UInt64

  public init(rawValue: UInt64) { self.rawValue = rawValue }
}

/// A command to be appended to the log.
public struct Proposal: Sendable {
  public var id: RequestID
  public var command: Command { content.command }
  public var author: CommandAuthor { content.author }
  /// The encoded command, with the identity of its proposer.
  public var payload: Bytes { content.payload }

  /// Whether a follower has forwarded the proposal to this member.
  package var isForwarded: Bool { payload.first == Envelope.version }

  /// Returns whether the leader of a term may append the proposal.
  package func isValid(in term: Term) -> Bool { content.term ?? term == term }

  var changesMembership: Bool { content.changesMembership }
  /// Whether the command may increase the store's size.
  var mayGrow: Bool { content.mayGrow }

  /// Boxed, because a proposal is copied many times between admission and apply.
  private final class Content: Sendable {
    let command: Command
    let author: CommandAuthor
    let payload: Bytes
    let term: Term?
    let changesMembership: Bool
    let mayGrow: Bool

    init(_ command: Command, _ author: CommandAuthor, _ payload: Bytes, _ term: Term?) {
      self.command = command
      self.author = author
      self.payload = payload
      self.term = term
      changesMembership = if case .membership = command { true } else { false }
      mayGrow = command.mayGrow
    }
  }

  private let content: Content

  /// Creates a proposal. Encode the payload on the requesting thread, not on the replica thread.
  /// - Parameter term: that of the `ForwardedProposal`.
  public init(
    id: RequestID, command: Command, by author: CommandAuthor = .unknown, payload: Bytes,
    term: Term? = nil
  ) {
    self.id = id
    content = Content(command, author, payload, term)
  }
}

public enum ReplicaRequest: Sendable {
  /// Replicates and applies a command. The response is `.command`.
  case propose(Proposal)
  /// Resets a lease to its full TTL. The response is `.leaseRenewed`.
  case renewLease(RequestID, LeaseID)
  /// Queries a lease's remaining TTL. The response is `.leaseTimeToLive`.
  case leaseTimeToLive(RequestID, LeaseID)
  /// Lists all leases. The response is `.leases`.
  case leases(RequestID)
  /// Waits until the store reflects every write that any member has acknowledged. The response is `.readable`.
  /// Followers accept this too.
  case read(RequestID)
}

public enum ReplicaResponse: Sendable {
  case command(CommandResult)
  case leaseRenewed(seconds: Int64)
  case leaseTimeToLive(grantedSeconds: Int64, remainingSeconds: Int64)
  /// All leases, in order of expiry.
  case leases([LeaseID])
  /// The store reflects every write that was acknowledged before the request.
  case readable
}

/// An input to a replica.
public enum ReplicaEvent: Sendable {
  /// Replays the log and, as the only voter, campaigns. Must be the first event, and occur once.
  case start(MonotonicTime)
  /// A batch of requests, in order. Their log entries share one fsync.
  case requests([ReplicaRequest], MonotonicTime)
  /// The `nextTimer` deadline has passed. Early or extra timer events are harmless.
  case timer(MonotonicTime)
  /// The write from `beginLogWrite` is done. Early or extra events are harmless.
  case logWritten(MonotonicTime)
  /// The read of a `readLog` effect is done.
  case logRead(FollowerRead.Outcome)
  /// Delete the log's recycled and preallocated files with its next write, because disk space is short.
  case removeSpareLogFiles(MonotonicTime)
  /// The engine has flushed all entries up to this index.
  case engineFlushed(through: LogIndex)
  /// A large range deletion has written all its tombstones (`Store.writeTombstones`), so more events can be published.
  case deletionsWritten
  /// One tick of Raft's logical clock. A group of one member needs none.
  case tick(MonotonicTime)
  /// Messages from other members, in arrival order. A snapshot message is delivered only once its snapshot is complete,
  /// verified and durable.
  case messages([Message], MonotonicTime)
  /// A `sendSnapshot` transfer finished. `last` is the snapshot's last index, or nil if it failed.
  case snapshotSent(to: MemberID, last: LogIndex?)
  /// Recent messages to a member may have been lost.
  case unreachable(MemberID)
  /// A member's process seems to have ended. The report may be wrong, late or repeated.
  case down(MemberID, MonotonicTime)
  /// This member has no connections to a majority, so its reports of `down` prove nothing.
  case cutOff
  /// Another member rejects this member's messages, because this member was removed from the cluster.
  case removalKnown(by: MemberID)
  /// The leader rejected forwarded proposals, or they were certainly not sent.
  case forwardRefused([(number: UInt64, error: ProposalError)])
  /// Transfer leadership to another member, if this one is the leader.
  case transferLeadership(to: MemberID)
  /// The member is about to stop, so checkpoint the remaining lease TTLs.
  case prepareStop(MonotonicTime)
  /// The last event before a stop. It blocks until the log is durable, so that the engine can take all applied entries.
  case stop
}

/// An action that the replica's owner must perform, in the order given.
public enum ReplicaEffect: Sendable {
  /// Complete a request. Any write that it reports is durable on a quorum, and applied here.
  case respond(RequestID, Result<ReplicaResponse, ProposalError>)
  /// A new revision is visible to readers: notify the watches.
  case publish(Revision)
  /// The store has batches or tombstones to write: do so in the background.
  case writeToEngine
  /// Write to the engine, flush it, and report with `engineFlushed`, so that the log can be truncated. Not repeated
  /// until then.
  case flushEngine
  /// Run this once, off the replica thread. It preallocates the next log segment, or records how far the log is synced.
  /// Only the latest of each kind matters.
  case prepareLog(LogMaintenance)
  /// Run this off the replica thread, and report it with `logRead`. Only the latest for each member matters.
  case readLog(FollowerRead)
  /// Send these to other members. Any state that they depend on is already durable.
  case send([Message])
  /// Forward these proposals to the leader. Report those that are rejected or not sent with `forwardRefused`. The
  /// others complete when they are applied here.
  case forward(to: MemberID, [ForwardedProposal])
  /// Send a member a snapshot (`Store.snapshotView`, chunked by `RaftSnapshotReader`), and report with `snapshotSent`.
  case sendSnapshot(to: MemberID)
  /// The log now starts after the received snapshot. Switch to the snapshot's engine and create a new replica. This
  /// replica does nothing more.
  case installSnapshot(SnapshotMetadata)
  /// Another member runs on a data directory that a newer one has replaced. It has been notified, and will stop.
  /// Emitted once per data directory.
  case superseded(MemberID)
  /// The member has lost durable state, for the given reason. It must restart with an empty log, an engine initialized
  /// by `ClusterTable.bootstrap(joining:as:into:)`, and a new data directory ID. This replica does nothing more.
  case reinitialize(String)
  /// This member and another have committed different entries from the given index on. Neither overwrites the other:
  /// alert an operator. May be repeated.
  case contradicted(by: MemberID, at: LogIndex)
  /// This leader is transferring its leadership, because its disk is stalled, or much slower than the others'.
  case diskFarBehind(successor: MemberID)
  /// The member was removed and may stop. Unless `isHeard`, the remaining members may not know of the removal yet.
  case retired(isHeard: Bool)
  /// Members, alarms or the ID of the store's history have changed.
  case clusterChanged(ClusterState)
  /// Users or roles changed, or authentication was enabled or disabled. Invalidate these tokens, and reauthorize
  /// watches.
  case accessChanged(AccessOutcome.VoidTokens)
  /// A token is now valid for a user.
  case tokenIssued(Bytes, user: AccessName)
  /// The term or the leader has changed, or the startup replay has finished.
  case statusChanged
  /// Exit the process with this message, after a failure that must not be retried. The replica does nothing more, and
  /// its pending requests never complete.
  case fatal(String)
}

public struct ReplicaConfiguration: Sendable {
  public var member: MemberID
  /// The ID of the member's data directory. Unknown if there is none, as in tests.
  public var instance = MemberInstance.unknown
  /// The maximum total size of keys and values.
  public var quotaBytes: Int64
  /// Whether old versions count towards the quota. If not, the owner must bound them by compaction.
  public var quotaCountsHistory = true
  public var quotaReserve = QuotaReserve.off
  /// The time for which history is kept, over which a throttled group's writes are spread.
  package var retentionSeconds = HistorySpace.defaultRetentionSeconds
  /// The budgets that this member enforces while it is the leader.
  public var budgets: StorageBudgets?
  /// Whether the changes of leases, users and roles are recorded for a backup archive.
  public var keepsJournal = false
  /// The number of applied entries that triggers an engine flush.
  public var snapshotCount: UInt64
  /// The size of applied log payload that triggers an engine flush.
  public var snapshotLogBytes: Int
  /// The number of flushed entries that stay in the log for lagging followers. Those further behind get a snapshot.
  public var catchUpEntries: UInt64
  /// The maximum total size of the `catchUpEntries`. Without it, 5,000 large entries would take gigabytes.
  public var catchUpEntriesBytesMax: Int
  /// The size of flushed log that is also kept if there are other members, so that one that was down briefly can catch
  /// up without a snapshot.
  public var catchUpBytes: Int
  /// The engine backlog in bytes at which applying pauses, unless the member is the leader or has no peers.
  public var unwrittenBytes = Int.max
  /// The maximum size of unapplied log, rounded to whole segments. Above it, the member accepts no more entries.
  public var unappliedLogBytes = ReplicaLimits.unappliedLogBytes
  /// The maximum size of log kept for a member that is receiving a snapshot.
  public var bytesHeldForState = ReplicaLimits.bytesHeldForState
  public var raft: RaftSettings
  /// A random seed, unique to this member and this start. It randomizes election timeouts.
  public var seed: UInt64
  /// How long a proposal waits for another leader to commit it. If nil, a member that is not the
  /// leader fails its proposals at once.
  public var forwardTimeout: Duration?
  /// Leases with a longer TTL than this are checkpointed at this interval, so that a new leader does not reset them to
  /// their full TTL.
  public var leaseCheckpointInterval = Duration.seconds(300)
  /// The maximum number of learners, enforced while this member is the leader.
  public var learnersMax = Int.max
  /// The newest version of the log and state formats that this member's release supports.
  public var level = FeatureLevel.newest
  /// Whether membership changes in the log are ignored, for `--force-new-cluster`.
  public var ignoresMembership = false

  /// Creates a configuration whose defaults match etcd's.
  public init(
    member: MemberID, quotaBytes: Int64 = ReplicaLimits.quotaBytes, snapshotCount: UInt64 = 10_000,
    snapshotLogBytes: Int = 64 * 1024 * 1024, catchUpEntries: UInt64 = 5_000,
    catchUpBytes: Int = ReplicaLimits.logBytesForFollowers,
    raft: RaftSettings = RaftSettings(), seed: UInt64 = 0, forwardTimeout: Duration? = nil
  ) {
    self.forwardTimeout = forwardTimeout
    self.catchUpEntries = catchUpEntries
    catchUpEntriesBytesMax = max(
      ReplicaLimits.logBytesForFollowers, Int(min(catchUpEntries, 1 << 40)) * 4_096)
    self.catchUpBytes = catchUpBytes
    self.raft = raft
    self.seed = seed
    self.member = member
    self.quotaBytes = quotaBytes
    self.snapshotCount = snapshotCount
    self.snapshotLogBytes = snapshotLogBytes
  }
}

/// Why a replica could not be opened.
public enum ReplicaError: Error, Hashable, Sendable {
  /// The engine has no cluster state: the directory was never fully initialized, or is not a member's.
  case noClusterState
  /// The engine's cluster state is unreadable, or of a later release.
  case unreadableClusterState
  /// The engine's users and roles are unreadable, or of a later release.
  case unreadableAccessState
  case notAMember(MemberID)
  /// The cluster uses a newer data format version than this release supports.
  case tooOld(FeatureLevel, cluster: FeatureLevel)
  /// The log starts after the first entry that the engine lacks, so one of the two is an older copy.
  case missingEntries(from: LogIndex, logBegins: LogIndex)
  /// The engine could not be read.
  case engine(String)

  public static func describe(tooOld level: FeatureLevel, cluster: FeatureLevel) -> String {
    "the cluster has reached feature level \(cluster), and this release knows level \(level) at most; run the "
      + "release that the other members run"
  }
}
