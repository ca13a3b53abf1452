internal import KeelsonLinuxEnvironment
public import KeelsonMVCC
package import KeelsonMemory
public import KeelsonPrimitives
public import KeelsonRaft
public import KeelsonReplicaCore

/// An initial member of a cluster (`--initial-cluster`).
public struct InitialMember: Hashable, Sendable {
  public var name: String
  public var peerURLs: [String]

  public init(name: String, peerURLs: [String]) {
    self.name = name
    self.peerURLs = peerURLs.map { MemberURL.canonical($0) }
  }
}

/// The inputs that the peer transport needs from a member.
public struct PeerSetup: Sendable {
  public var cluster: ClusterID
  public var member: MemberID
  /// The ID of this member's data directory. It changes when the disk is replaced.
  public var instance: MemberInstance
  /// Receives the messages and calls of peers.
  public var peerHandler: any PeerHandler
}

/// The auto-compaction policy (`--auto-compaction-mode`, `--auto-compaction-retention`).
public enum AutoCompaction: Hashable, Sendable {
  /// Only clients compact. What a kube-apiserver compacts is kept for `deferredSeconds`.
  case off
  /// Keeps every version that was current within the last `seconds`.
  case periodic(seconds: Int64)
  /// Keeps this many of the latest revisions.
  case revision(Int64)
  /// Like `periodic`, but keeps less if history takes too much space. History then does not count towards the quota.
  case adaptive(seconds: Int64)

  /// How long deferred history is kept without a retention.
  static let deferredSeconds: Int64 = 3_600

  /// Whether old versions count towards the quota.
  var quotaCountsHistory: Bool { if case .adaptive = self { false } else { true } }

  /// The age at which history is compacted, or an estimate if it is not compacted by age.
  var retentionSeconds: Int64 {
    switch self {
    case .periodic(let seconds), .adaptive(let seconds): seconds
    case .off, .revision: HistorySpace.defaultRetentionSeconds
    }
  }
}

public struct MemberConfiguration: Sendable {
  /// The data directory (`--data-dir`). It is created if needed.
  public var dataDirectory: String
  /// The log directory, if it is outside the data directory (`--wal-dir`).
  public var logDirectory: String?
  /// The member name (`--name`).
  public var name = "default"
  /// The advertised peer URLs (`--initial-advertise-peer-urls`). They enter the member list only at the first start,
  /// and are announced to peers at every start.
  public var peerURLs = MemberConfiguration.defaultPeerURLs
  /// The advertised client URLs (`--advertise-client-urls`), published at every start.
  public var clientURLs: [String] = ["http://localhost:2379"]
  /// Distinguishes clusters with the same URLs (`--initial-cluster-token`). Used only at the first start.
  public var clusterToken = "etcd-cluster"
  /// How long the member runs before it agrees to a newer feature level (`--upgrade-finalize-after`).
  package var finalizeAfterSeconds: Int64 = 0
  /// The newest feature level that the member supports. Tests raise it to rehearse the next upgrade.
  package var newestLevel = FeatureLevel.newest
  /// The program's version and commit, for `keelsonctl upgrade status`.
  package var release = Version.keelson
  /// The maximum total size of keys and values (`--quota-backend-bytes`).
  public var quotaBytes = ReplicaLimits.quotaBytes
  /// Whether small groups of keys may grow beyond the quota (`--quota-reserve`).
  public var quotaReserve = QuotaReserve.off
  /// Whether a store with Kubernetes objects that exceeds its quota is compacted by size.
  public var compactsBeyondQuota = false
  /// Finds the budget of a namespace in one of its ResourceQuotas.
  public var decodeQuota: StorageBudgets.QuotaDecoder = { _, _ in nil }
  /// Tells what an update does to an object, once a lack of space has refused it.
  package var classifyUpdate: UpdateEffect.Classifier = { _, _, _ in nil }
  /// The approximate memory for keys and their latest values (`--memory-budget`). Further values stay in the engine.
  public var memoryBytes = Int.max
  /// Whether a large store keeps values in memory that are not in use. The Kubernetes API lists them, whereas a
  /// kube-apiserver has a cache of its own.
  package var keepsUnusedValues = true
  /// The memory of requests. The member adapts its size to that of the store.
  package var requestMemory = MemoryBudget(
    capacity: ResourceLimits.present.memoryPlan.requestBytes(besideStore: 0))
  /// The number of applied entries that triggers an engine flush and a log truncation (`--snapshot-count`).
  public var snapshotCount: UInt64 = 10_000
  /// The size of applied log that triggers an engine flush, even if `snapshotCount` is not reached.
  public var snapshotLogBytes = 64 * 1024 * 1024
  /// The initial members of a new cluster, including this one. Empty for a single member. Used only at the first start.
  public var initialMembers: [InitialMember] = []
  /// The cluster that a member without data joins, as reported by a peer. Used only at the first start.
  public var joining: ClusterState?
  /// Restarts as a single-member cluster with the existing data (`--force-new-cluster`).
  public var forcesNewCluster = false
  /// The responses from `urlsToAskBeforeForcing`.
  package var runningPeers: [JoinStateMachine.PeerResponse] = []
  /// Rejects membership changes that would cause a loss of quorum (`--strict-reconfig-check`).
  public var checksReconfiguration = true
  /// The maximum number of learners in the cluster (`--max-learners`).
  public var maxLearners = 1
  /// Creates the peer transport. Called once, before anything is sent. Nil for a member without peers.
  public var connect: (@Sendable (PeerSetup) throws -> any PeerMessenger)?
  /// The number of flushed entries that stay in the log for lagging followers (`--snapshot-catchup-entries`).
  public var catchUpEntries: UInt64 = 5_000
  /// The size of flushed log that is kept for lagging followers, if the member has peers.
  public var catchUpBytes = ReplicaLimits.logBytesForFollowers
  /// The leader's heartbeat interval (`--heartbeat-interval`).
  public var heartbeatMilliseconds = 100
  /// The minimum seconds between hash comparisons after compactions, or 0 to disable them
  /// (`--compact-hash-check-time`).
  public var historyCheckSeconds: Int64 = 60
  /// Seconds between hash comparisons at the current revision, or 0 to disable them (`--corrupt-check-time`).
  public var historySweepSeconds: Int64 = 0
  /// Whether the member compares its history with the others' before it serves
  /// (`--feature-gates=InitialCorruptCheck=true`).
  public var comparesHistoryAtStart = false
  /// Called when the member has been removed from the cluster and can exit.
  public var onRemoved: @Sendable () -> Void = {}
  /// The size of one log segment. The log is truncated by whole segments.
  public var logSegmentBytes = 64 * 1024 * 1024
  /// The base of the request timeout, to which two election timeouts are added.
  public var patience = Duration.seconds(5)
  /// Whether an empty data directory bootstraps a new cluster. If false, starting with one is an error
  /// (`--initial-cluster-state existing`).
  public var allowsBootstrap = true
  /// Whether an empty cluster needs all initial members, instead of a majority (`--bootstrap-record`).
  package var bootstrapNeedsAllMembers = false
  /// Whether a sole initial member waits for `bootstrapDelay` too, because its cluster may have grown.
  package var waitsAlone = false
  /// Whether `initialMembers` must equal the members of the cluster that a new member joins.
  package var listsAllMembers = true
  /// Returns the member lists of those peers at the URLs that respond.
  package var fetchMemberLists: @Sendable ([String]) async -> [ClusterState] = { _ in [] }
  /// Starts the process again, after the cluster has given this member another identity. If it
  /// returns, the member fails.
  package var onRestart: @Sendable () -> Void = {}
  /// Whether every peer must present a certificate.
  package var authenticatesPeers = false
  /// Whether client certificates are issued by the same CA as peer certificates.
  public var sharesCAWithClients = false
  /// How long initial members without data wait before a bootstrap. Running members of an existing cluster reconnect
  /// within a second, and prevent the bootstrap.
  public var bootstrapDelay = Duration.milliseconds(1_250)
  /// Whether the log is synced before a write is acknowledged; without it a machine that fails
  /// loses acknowledged writes (`--unsafe-no-fsync`).
  public var syncsLog = true
  /// The duration above which a log sync is logged as slow (`--warning-unary-request-duration`).
  public var slowSyncNanoseconds: Int64 = 300_000_000
  /// Seconds between progress notifications of idle watches (`--watch-progress-notify-interval`).
  public var watchProgressSeconds: Int64 = 600
  /// The maximum size of a request to the etcd API (`--max-request-bytes`).
  public var requestBytes = ProtocolLimits.requestBytes
  /// The maximum size of an encoded command, and of one put in a batch.
  public var commandBytes: Int { requestBytes + ProtocolLimits.messageOverheadBytes }
  /// How long a follower waits before it campaigns (`--election-timeout`). The minimum lease TTL is 1.5 times this.
  public var electionTimeoutMilliseconds = 1_000
  public var autoCompaction = AutoCompaction.off
  /// Returns a mode that replaces the age or the revision count of `autoCompaction`. The leader calls it twice a second.
  public var compactionPolicy: @Sendable (Store) -> AutoCompaction? = { _ in nil }
  /// Whether the changes of leases, users and roles are recorded for a backup archive.
  public var keepsJournal = false
  /// Whether the finalization of an upgrade waits for a full backup.
  package var backsUpBeforeUpgrade = false
  /// Returns why `--force-new-cluster` must not act on this data, or nil. It may block.
  package var objectionToForcing: @Sendable (Survivor, Store) -> String? = { _, _ in nil }
  /// Whether the engine is in memory instead of RocksDB. The member starts faster, and its directory cannot be opened again.
  public var isTemporary = false
  /// The data with which a temporary member starts. Its revisions are kept.
  package var initialData: (@Sendable () -> RestoreSource)?
  /// The backlog of applied bytes not yet in the engine above which writes are delayed.
  var engineBacklogBytes = ResourceLimits.present.memoryPlan.engineBacklogBytes
  /// Terminates the process after an error that must not be retried, such as a failed fsync or a corrupt log or engine.
  /// The argument is a message for the operator.
  public var onFatal: @Sendable (String) -> Void
  public var log: @Sendable (MemberNotice) -> Void
  package var debugLog: DebugLog?

  /// Creates a configuration with etcd's defaults.
  public init(
    dataDirectory: String,
    onFatal: @escaping @Sendable (String) -> Void = { fatalError($0) },
    log: @escaping @Sendable (MemberNotice) -> Void = { _ in }
  ) {
    self.dataDirectory = dataDirectory
    self.onFatal = onFatal
    self.log = log
  }
}

extension MemberConfiguration {
  /// The default of `--initial-advertise-peer-urls`.
  public static let defaultPeerURLs = ["http://localhost:2380"]

  /// How long a request may wait for a leader and in the queue. The default is etcd's: five seconds plus two election
  /// timeouts.
  public var requestTimeout: Duration {
    patience + .milliseconds(2 * electionTimeoutMilliseconds)
  }

  /// The advice for an operator when the quota is reached.
  public var fullStoreRemedy: String {
    autoCompaction.quotaCountsHistory
      ? "delete data and compact the history (keelsonctl compaction), or raise --quota-backend-bytes"
      : "delete data, or raise --quota-backend-bytes"
  }

  /// Raft's timeouts, in heartbeat ticks.
  var raftSettings: RaftSettings {
    var settings = RaftSettings(
      electionTicks: max(2, electionTimeoutMilliseconds / heartbeatMilliseconds))
    settings.windowBytes = min(settings.windowBytes, ResourceLimits.present.budgetBytes / 32)
    return settings
  }

  var tickInterval: Duration { .milliseconds(heartbeatMilliseconds) }
}

/// A log message for the operator.
public struct MemberNotice: Hashable, Sendable {
  public enum Level: Hashable, Sendable { case information, warning, error }

  public struct Detail: Hashable, Sendable {
    public var name: String
    public var value: String

    public init(_ name: String, _ value: String) {
      self.name = name
      self.value = value
    }

    @_disfavoredOverload
    public init(_ name: String, _ value: ByteString) { self.init(name, String(value)) }
  }

  public var level: Level
  public var message: String
  public var details: [Detail]

  public init(_ level: Level, _ message: String, _ details: [Detail] = []) {
    self.level = level
    self.message = message
    self.details = details
  }
}
