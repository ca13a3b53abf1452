internal import APIMachinery
internal import Authorization
internal import HTTPTransport
internal import MVCC
internal import Member
internal import Primitives
internal import ReplicaCore
internal import Requests
internal import Serialization
internal import Synchronization

/// Who may do what, by the names that kube-apiserver has for it.
public enum AuthorizationMode: String, CaseIterable, Sendable {
  /// What stored roles and bindings allow, and kubelets what their nodes need.
  case rbac = "RBAC"
  /// The same, also for etcd's clients that use the keys of objects.
  case rbacWithRegistryKeys = "registry"
  /// Administrators everything, and all others nothing.
  case administrators = "AlwaysDeny"
}

/// What requests share.
final class KubernetesContext: Sendable {
  let member: Member
  let authenticator: RequestAuthenticator
  /// Nil if roles decide nothing.
  let roles: StoredRBACIndex?
  /// What kubelets may see besides; nil if roles decide nothing.
  let nodes: StoredNodeIndex?
  let authorizer: any Authorizer
  let kinds: ResourceTableCache
  /// What there is.
  let discovery: DocumentCache
  /// What it is made of: these documents take longer, and nobody who wants the others waits for them.
  let openAPI: DocumentCache
  let metrics: RequestMetrics
  /// Nil if nobody is told who does what.
  let auditLog: AuditLog?
  let slowRequests: SlowRequestLog
  let storeHealth: SharedHealthCheck
  let streams: OpenStreams
  let events = EncodedEventCache()
  let convertedRecords = ConvertedRecordCache()
  /// Watches by the event loops that serve them.
  let watchGroups = PerLoop { loop in
    // A change is written down for each client, which takes some microseconds.
    WatchGroup(execute: loop.execute, executeInNextSlice: loop.executeInNextSlice) {
      loop.isTimeSliceExpired(after: 8 * $0)
    }
  }
  let readers: ReaderScheduler
  let services: ServiceIndex
  let policies: AdmissionPolicyCache
  let quotas: QuotaIndex
  let admissionRecords: AdmissionRecordCache
  let webhooks: WebhookClient
  /// Converts what is read. It has bounds of its own, so that no read takes from changes what these need.
  let readWebhooks: WebhookClient
  /// Pieces of answers that wait for a webhook to convert the rest.
  let bufferedChunks = ByteBudget(limit: ChunkLimits.totalBufferedBytes)
  let objects = ObjectCache()
  let serverAddress: String
  /// Whether the ResourceQuota controller is enabled and started on this member.
  let countsQuotas = Atomic<Bool>(false)
  /// For changes of services, which may take something.
  let serviceLock = KeyedMutex(waitingMax: KubernetesLimits.waitingServiceChanges)
  private let revisionWindow: Duration?

  /// The oldest revision that clients may read.
  ///
  /// The store keeps more, but RBAC knows only today's permissions: the owner of a re-created namespace must not read
  /// the Secrets of the former one.
  var oldestReadableRevision: Revision {
    revisionWindow.flatMap(member.revision(olderThan:)) ?? .zero
  }

  init(
    member: Member, clients: AuthenticationOptions, _ authorization: AuthorizationMode,
    _ keyAuthorizer: RegistryKeyAuthorizer?, serverAddress: String, metrics: RequestMetrics,
    _ auditLog: AuditLog?, _ slowRequests: SlowRequestLog, revisionWindow: Duration?,
    log: @escaping @Sendable (MemberNotice) -> Void
  ) {
    self.member = member
    self.revisionWindow = revisionWindow
    self.auditLog = auditLog
    self.slowRequests = slowRequests
    storeHealth = Self.storeCheck(of: member)
    self.metrics = metrics
    streams = metrics.streams
    let roles =
      authorization == .administrators
      ? nil : keyAuthorizer?.roles ?? StoredRBACIndex(member.store, member.watches)
    self.roles = roles
    nodes = roles.map { _ in StoredNodeIndex(member.store, member.watches) }
    if let roles, let nodes {
      authorizer = NodeAuthorizer(roles, nodes)
    } else {
      authorizer = RBACIndex()
    }
    self.serverAddress = serverAddress
    kinds = ResourceTableCache(member.store)
    let readers = ReaderScheduler(member)
    self.readers = readers
    self.authenticator = RequestAuthenticator(
      clients, member, readers, metrics.authentication, log: log)
    discovery = DocumentCache(serverAddress: serverAddress) { [streams] in
      !streams.isClosed && readers.run($0)
    }
    openAPI = DocumentCache(serverAddress: serverAddress) { [streams] in
      !streams.isClosed && readers.run(isLong: true, $0)
    }
    services = ServiceIndex(member.store)
    policies = AdmissionPolicyCache(member.store)
    quotas = QuotaIndex(member.store)
    admissionRecords = AdmissionRecordCache(member.store)
    webhooks = WebhookClient(member.store, metrics.webhooks, readers)
    readWebhooks = WebhookClient(member.store, metrics.webhooks, readers)
  }

  /// Returns a view of the store with the current resource table. May block on the engine.
  func storeView() throws(StoreFailure) -> MemberStoreView {
    MemberStoreView(kinds: try kinds.current(), store: member.store)
  }

  /// A linearizable read that waits for the replica thread, and so for a disk that hangs.
  private static func storeCheck(of member: Member) -> SharedHealthCheck {
    SharedHealthCheck(timeout: .seconds(KubernetesLimits.healthCheckSeconds)) { done in
      guard member.isReady, member.hasLeader else { return done("there is no leader") }
      if member.isQuarantined { return done("the member's data may be corrupt") }
      member.probeRead { done($0.map { "\($0)" }) }
    }
  }
}
