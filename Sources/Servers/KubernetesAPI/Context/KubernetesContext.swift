internal import KeelsonAPIMachinery
internal import KeelsonEncryption
internal import KeelsonKubernetesAuthentication
internal import KeelsonKubernetesCaches
internal import KeelsonKubernetesMetrics
internal import KeelsonKubernetesRuntime
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonProxy
internal import KeelsonRegistry
internal import Synchronization
internal import KeelsonRequests

/// The state of the Kubernetes API. The pipeline passes each handler the part that it uses.
final class KubernetesContext: Sendable {
  let access: AccessContext
  let reads: ReadContext
  let writes: WriteContext
  let monitoring: Monitoring

  let member: Member
  let store: DecryptingStore
  let readers: ReaderPool
  let streams: OpenStreams
  let options: KubernetesOptions
  let kinds: ResourceTableCache
  let discovery: DocumentCache
  /// The OpenAPI documents, cached separately so that discovery requests do not wait for their slower builds.
  let openAPI: DocumentCache
  let proxy: ReverseProxy
  /// Nil if requests are not proxied.
  let aggregator: Aggregator?
  let applies = ApplyQueue()
  let serverAddress: ByteString
  /// When the API started, in seconds since 1970.
  let startSeconds = RequestStamp.now.seconds
  /// Whether the store is new to `--manifests-dir`, which has neither been applied nor failed yet.
  let awaitsManifests = Atomic<Bool>(false)
  /// Whether this member may still have to create the default namespaces and roles.
  let awaitsDefaultObjects = Atomic<Bool>(false)
  /// How far `--manifests-dir` is applied, in words that quote no manifest. Nil without that flag.
  let manifestsSummary = Mutex<ByteString?>(nil)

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
    self.options = options
    self.serverAddress = serverAddress

    // The stored ranges override the flag, which `keelson open` does not even have.
    let decrypting = DecryptingStore(member.store, encryption)
    let ranges = try? decrypting.serviceRanges(options.serviceRanges)
    let defaults = ReadDefaults(serviceCIDRs: ranges?.defaults ?? options.serviceRanges.cidrs)
    store = decrypting.defaulting(with: RecordDefaulter(defaults))
    readers = member.readers
    streams = metrics.streams

    discovery = DocumentCache(serverAddress: serverAddress) { [streams, readers] in
      !streams.isClosed && readers.submit($0)
    }
    openAPI = DocumentCache(serverAddress: serverAddress) { [streams, readers] in
      !streams.isClosed && readers.submit(isLong: true, $0)
    }
    kinds = ResourceTableCache(store.withoutDefaults, options.runtimeConfig) {
      [discovery, openAPI] table in
      metrics.removeResources(notIn: table)
      discovery.removeResources(notIn: table)
      openAPI.removeResources(notIn: table)
    }
    proxy = ReverseProxy(options.proxy, member, auditLog)
    aggregator = options.proxy.isEnabled ? Aggregator(proxy, store, kinds) : nil

    access = AccessContext(
      member, store.withoutDefaults, clients: clients, authorization, keyAuthorizer, options,
      metrics, log: log)
    reads = ReadContext(member, store, kinds, metrics, revisionWindow: revisionWindow, log: log)
    writes = WriteContext(
      member, store, kinds, access, reads.selectorIndexes, options, metrics, defaults)
    monitoring = Monitoring(member, metrics, auditLog, slowRequests)
  }

  /// The checks of `/readyz` that fail until a step of the start is done.
  var pendingStartupChecks: [ByteString] {
    (awaitsDefaultObjects.load(ordering: .acquiring) ? ["default-objects"] : [])
      + (awaitsManifests.load(ordering: .acquiring) ? ["manifests"] : [])
  }
}
