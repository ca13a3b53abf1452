internal import KeelsonAPIMachinery
internal import KeelsonAdmission
internal import KeelsonAuthorization
internal import KeelsonEncryption
internal import KeelsonHTTPServer
internal import KeelsonKubernetesAuthentication
internal import KeelsonKubernetesCaches
internal import KeelsonKubernetesMetrics
internal import KeelsonKubernetesRuntime
internal import KeelsonKubernetesWebhooks
internal import KeelsonMVCC
internal import KeelsonMember
public import KeelsonPrimitives
internal import KeelsonProxy
internal import KeelsonRegistry
internal import KeelsonSerialization
internal import Synchronization

/// The authorization modes. `RBAC`, `AlwaysDeny` and `AlwaysAllow` are kube-apiserver's names.
public enum AuthorizationMode: ByteString, CaseIterable, Sendable {
  /// RBAC, and the Node authorizer for kubelets.
  case rbac = "RBAC"
  /// Like `rbac`, and RBAC also governs the `/registry/` keys in the etcd API.
  case rbacWithRegistryKeys = "registry"
  /// Only administrators are allowed.
  case administrators = "AlwaysDeny"
  /// Every authenticated user may do everything.
  case everyone = "AlwaysAllow"
}

/// The state that all requests share.
final class KubernetesContext: Sendable {
  let member: Member
  let store: DecryptingStore
  let options: KubernetesOptions
  let authenticator: RequestAuthenticator
  /// The RBAC index. Nil if RBAC is disabled.
  let roles: StoredRBACIndex?
  /// The node graph. Nil if RBAC is disabled.
  let nodes: StoredNodeIndex?
  /// RBAC and the Node authorizer. Requests use their own `authorizer`, which adds the webhook.
  let authorizer: any Authorizer
  let webhookChain: WebhookChain?
  let policyAuthorizer: PolicyAuthorizer
  let kinds: ResourceTableCache
  let discovery: DocumentCache
  /// The OpenAPI documents, cached separately so that discovery requests do not wait for their slower builds.
  let openAPI: DocumentCache
  let metrics: RequestMetrics
  let auditLog: AuditLog?
  let slowRequests: SlowRequestLog
  let storeHealth: SharedHealthCheck
  let healthChecks = HealthCheckMetrics()
  let streams: OpenStreams
  let events = EncodedEventCache()
  let convertedRecords = ConvertedRecordCache()
  /// One group of watches for each event loop.
  let watchGroups = PerLoop { loop in
    // Count each event as 8 µs of the time slice, because writing it to one client takes several microseconds.
    WatchGroup(execute: loop.execute, executeInNextSlice: loop.executeInNextSlice) {
      loop.isTimeSliceExpired(after: 8 * $0)
    }
  }
  let readers: ReaderPool
  let selectorIndexes: SelectorIndexes
  let journals = ChangeJournals()
  let services: ServiceIndex
  let policies: AdmissionPolicyCache
  let quotas: QuotaIndex
  let admissionRecords: AdmissionRecordCache
  let proxy: ReverseProxy
  /// Nil if requests are not proxied.
  let aggregator: Aggregator?
  let webhooks: WebhookClient
  /// Calls conversion webhooks for reads. It has its own limits, so that reads cannot starve writes.
  let readWebhooks: WebhookClient
  /// The memory budget for response chunks that are buffered while a webhook converts the rest.
  let bufferedChunks = ByteBudget(limit: ChunkLimits.totalBufferedBytes)
  let objects = ObjectCache()
  let unchangedApplies = UnchangedApplies()
  let applies = ApplyQueue()
  let serverAddress: ByteString
  /// Whether the ResourceQuota controller is enabled and started on this member.
  let countsQuotas = Atomic<Bool>(false)
  /// Whether the store is new to `--manifests-dir`, which has neither been applied nor failed yet.
  let awaitsManifests = Atomic<Bool>(false)
  /// Serializes the Service writes that may allocate a ClusterIP or NodePort.
  let serviceLock = KeyedMutex(waitingMax: KubernetesLimits.waitingServiceChanges)
  /// Serializes the retries of writes that conflict on an object.
  let objectLocks = KeyedMutex(waitingMax: KubernetesLimits.waitingObjectChanges)
  private let log: @Sendable (MemberNotice) -> Void
  private let decodeErrorLogLimit = LogRateLimiter()
  private let revisionWindow: Duration?

  /// The oldest revision that clients may read.
  ///
  /// The store keeps more, but RBAC knows only today's permissions: the owner of a re-created namespace must not read
  /// the Secrets of the former one.
  var oldestReadableRevision: Revision {
    revisionWindow.flatMap(member.revision(olderThan:)) ?? .zero
  }

  init(
    member: Member, _ encryption: StorageEncryption, clients: AuthenticationOptions,
    _ authorization: AuthorizationMode,
    _ keyAuthorizer: RegistryKeyAuthorizer?, serverAddress: ByteString,
    _ options: KubernetesOptions,
    metrics: RequestMetrics,
    _ auditLog: AuditLog?, _ slowRequests: SlowRequestLog, revisionWindow: Duration?,
    log: @escaping @Sendable (MemberNotice) -> Void
  ) {
    self.member = member
    let store = DecryptingStore(member.store, encryption)
    self.store = store
    self.options = options
    self.log = log
    self.revisionWindow = revisionWindow
    self.auditLog = auditLog
    self.slowRequests = slowRequests
    storeHealth = Self.storeCheck(of: member)
    self.metrics = metrics
    streams = metrics.streams
    let roles =
      authorization == .administrators || authorization == .everyone
      ? nil : keyAuthorizer?.roles ?? StoredRBACIndex(store, member.watches)
    self.roles = roles
    nodes = roles.map { _ in StoredNodeIndex(store, member.watches) }
    if let roles, let nodes {
      authorizer = NodeAuthorizer(roles, nodes)
    } else {
      authorizer = authorization == .everyone ? AlwaysAllowAuthorizer() : RBACIndex()
    }
    webhookChain = WebhookChain(options.authorizers, roles, nodes, metrics.authorization, log: log)
    policyAuthorizer = { [authorizer] request, user throws(APIError) in
      // A policy can ask about another user than the requester, for whom the roles may not be loaded.
      if let roles, !roles.isUpToDate() { try roles.refresh() }
      return (authorizer.allows(request, to: user), authorizer.reason(for: request, of: user))
    }
    self.serverAddress = serverAddress
    let readers = member.readers
    self.readers = readers
    self.authenticator = RequestAuthenticator(
      clients, member, store, readers, metrics.authentication, log: log)
    discovery = DocumentCache(serverAddress: serverAddress) { [streams] in
      !streams.isClosed && readers.submit($0)
    }
    openAPI = DocumentCache(serverAddress: serverAddress) { [streams] in
      !streams.isClosed && readers.submit(isLong: true, $0)
    }
    kinds = ResourceTableCache(store, options.runtimeConfig) {
      [discovery, openAPI] table in
      metrics.removeResources(notIn: table)
      discovery.removeResources(notIn: table)
      openAPI.removeResources(notIn: table)
    }
    selectorIndexes = SelectorIndexes(store, readers) { [streams] in streams.isClosed }
    services = ServiceIndex(store, options.serviceRanges)
    policies = AdmissionPolicyCache(store, options.admission)
    quotas = QuotaIndex(member.store)
    admissionRecords = AdmissionRecordCache(store)
    proxy = ReverseProxy(options.proxy, member, auditLog)
    aggregator = options.proxy.isEnabled ? Aggregator(proxy, store, kinds) : nil
    webhooks = WebhookClient(store, metrics.webhooks, readers)
    readWebhooks = WebhookClient(store, metrics.webhooks, readers)
    // Without a leader, a watch would get no events, and its informer would serve stale objects.
    member.observeLeader { [streams] hasLeader in
      streams.refuseWatches(with: hasLeader ? nil : .noLeader)
      if !hasLeader { streams.endWatches() }
    }
    member.observeQuarantine { [streams] in streams.endWatches() }
  }

  /// Counts and logs a decoding error. The log names the key, because a list that fails midway cannot report it.
  func noteIfUndecodable(_ error: APIError) {
    guard error.reason == APIError.undecodableReason, let details = error.details else { return }
    metrics.decodeErrors.note(group: details.group, resource: details.kind)
    guard decodeErrorLogLimit.take() != nil else { return }
    log(
      MemberNotice(.warning, "a stored object cannot be decoded", [.init("error", error.message)]))
  }

  /// Returns a view of the store with the current resource table. May block on disk I/O.
  func storeView() throws(StoreFailure) -> MemberStoreView {
    MemberStoreView(kinds: try kinds.current(), store: store)
  }

  /// Checks the store with a linearizable read through the replica thread, which also detects a stalled disk.
  private static func storeCheck(of member: Member) -> SharedHealthCheck {
    SharedHealthCheck(timeout: .seconds(KubernetesLimits.healthCheckSeconds)) { done in
      guard member.isReady, member.hasLeader else { return done("there is no leader") }
      if member.isQuarantined { return done("the member's data may be corrupt") }
      member.probeRead { done($0.map { "\($0)" }) }
    }
  }
}
