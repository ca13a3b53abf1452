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
  case roles = "RBAC"
  /// The same, also for etcd's clients that use the keys of objects.
  case rolesOnKeys = "registry"
  /// Administrators everything, and all others nothing.
  case administrators = "AlwaysDeny"
}

/// What requests share.
final class KubernetesContext: Sendable {
  let member: Member
  let clients: ClientIdentification
  /// Nil if roles decide nothing.
  let roles: StoredRoles?
  /// What kubelets may see besides; nil if roles decide nothing.
  let nodes: StoredNodes?
  let authority: any Authorizer
  let kinds: ServedKinds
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
  let events = SharedEvents()
  let convertedChanges = ConvertedChanges()
  /// Watches by the event loops that serve them.
  let watchGroups = PerLoop { loop in
    // A change is written down for each client, which takes some microseconds.
    WatchGroup(execute: loop.execute, executeInNextSlice: loop.executeInNextSlice) {
      loop.isTimeSliceExpired(after: 8 * $0)
    }
  }
  let readers: ReaderThreads
  let services: ServiceIndex
  let policies: PolicyIndex
  let quotas: QuotaIndex
  let needed: NeededRecords
  let webhooks: WebhookClient
  /// Converts what is read. It has bounds of its own, so that no read takes from changes what these need.
  let readWebhooks: WebhookClient
  /// Pieces of answers that wait for a webhook to convert the rest.
  let keptPieces = ByteBudget(limit: PieceSize.allKeptBytes)
  let objects = ObjectCache()
  let serverAddress: String
  /// Whether the ResourceQuota controller is enabled and started on this member.
  let countsQuotas = Atomic<Bool>(false)
  /// For changes of services, which may take something.
  let serviceTurns = TurnQueue(waitingMax: KubernetesLimits.waitingServiceChanges)
  private let revisionWindow: Duration?

  /// The oldest revision that clients may read.
  ///
  /// The store keeps more, but RBAC knows only today's permissions: the owner of a re-created namespace must not read
  /// the Secrets of the former one.
  var oldestReadableRevision: Revision {
    revisionWindow.flatMap(member.revision(olderThan:)) ?? .zero
  }

  init(
    member: Member, clients: ClientAuthenticator, _ authorization: AuthorizationMode,
    _ keyRoles: ObjectKeyRoles?, serverAddress: String, metrics: RequestMetrics,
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
      ? nil : keyRoles?.roles ?? StoredRoles(member.store, member.watches)
    self.roles = roles
    nodes = roles.map { _ in StoredNodes(member.store, member.watches) }
    if let roles, let nodes {
      authority = NodeAuthorizer(roles, nodes)
    } else {
      authority = RBACIndex()
    }
    self.serverAddress = serverAddress
    kinds = ServedKinds(member.store)
    let readers = ReaderThreads(member)
    self.readers = readers
    self.clients = ClientIdentification(
      clients, member, readers, metrics.identifications, log: log)
    discovery = DocumentCache(serverAddress: serverAddress) { [streams] in
      !streams.isClosed && readers.run($0)
    }
    openAPI = DocumentCache(serverAddress: serverAddress) { [streams] in
      !streams.isClosed && readers.run(isLong: true, $0)
    }
    services = ServiceIndex(member.store)
    policies = PolicyIndex(member.store)
    quotas = QuotaIndex(member.store)
    needed = NeededRecords(member.store)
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
