internal import KeelsonAPIMachinery
public import KeelsonCertificates
public import KeelsonControllers
internal import KeelsonEncoding
public import KeelsonEncryption
public import KeelsonHTTPServer
public import KeelsonKubernetesAuthentication
internal import KeelsonKubernetesCaches
public import KeelsonKubernetesMetrics
public import KeelsonKubernetesRuntime
internal import KeelsonKubernetesWebhooks
internal import KeelsonMVCC
public import KeelsonMember
public import KeelsonPrimitives
internal import KeelsonProxy
internal import KeelsonRequests
internal import Synchronization

/// The Kubernetes API of a member: typed objects over HTTP, for kubectl and other Kubernetes clients.
///
/// It stores objects under `/registry/` in kube-apiserver's formats, so that both can serve the same store.
public struct KubernetesAPI: HTTPHandler {
  let context: KubernetesContext
  private let controllers = ControllerLifecycle()
  private let registration: ServerRegistration

  /// How long old revisions stay readable, as with a kube-apiserver's compaction interval.
  public static let defaultRevisionWindow = Duration.seconds(300)

  /// - Parameter keyAuthorizer: the etcd API's authorizer, if any, whose RBAC index is then shared.
  /// - Parameter serverAddress: the address that clients connect to, as `HOST:PORT`.
  /// - Parameter slowRequestNanoseconds: requests that take longer are logged.
  /// - Parameter revisionWindow: lists and watches get 410 for a revision that was superseded longer ago. With nil,
  ///   only compacted revisions do.
  /// - Parameter log: receives slow requests and authentication failures.
  public init(
    member: Member, encryption: StorageEncryption = StorageEncryption(),
    clients: AuthenticationOptions, authorization: AuthorizationMode = .rbac,
    keyAuthorizer: RegistryKeyAuthorizer? = nil, serverAddress: ByteString,
    options: KubernetesOptions = KubernetesOptions(),
    metrics: RequestMetrics = RequestMetrics(), auditLog: AuditLog? = nil,
    slowRequestNanoseconds: Int64 = .max,
    revisionWindow: Duration? = KubernetesAPI.defaultRevisionWindow,
    log: @escaping @Sendable (MemberNotice) -> Void = { _ in }
  ) {
    context = KubernetesContext(
      member: member, encryption, clients: clients, authorization, keyAuthorizer,
      serverAddress: serverAddress, options,
      metrics: metrics, auditLog,
      SlowRequestLog(nanosecondsMax: slowRequestNanoseconds, log), revisionWindow: revisionWindow,
      log: log)
    registration = ServerRegistration(context)
  }

  public var store: DecryptingStore { context.store }

  /// The number of stored objects of each resource that is served, for `apiserver_storage_objects`.
  public var objectCounts: [(resource: ByteString, count: Int64)] {
    let usage = context.member.store.usage
    return context.kinds.cache.last.table.types.map {
      ($0.qualifiedName, usage[StorageGroup(prefix: $0.prefix())].keys)
    }
  }

  /// The bytes in each cache of lists and watches.
  package var cacheSizes: [(name: ByteString, bytes: Int)] {
    let reads = context.reads
    return [
      ("watch_events", reads.events.byteCount),
      ("selector_indexes", reads.selectorIndexes.byteCount),
      ("converted_objects", reads.convertedRecords.byteCount),
      ("decrypted_objects", reads.decryptedRecords.byteCount),
      ("table_rows", reads.tableRows.byteCount),
    ]
  }

  public func handle(_ request: HTTPRequest, responder: HTTPResponder) {
    if !request.body.isEmpty, request.method == "GET" {
      // Drop the body of a GET: it has no meaning (RFC 9110, section 9.3.1), and a watch would retain it for hours.
      var request = request
      request.body = []
      return handle(request, responder: responder)
    }
    RequestPipeline.start(request, responder, in: context)
  }

  /// The 413 response that the HTTP server sends, without reading the body, if a request is too large.
  public static var bodyTooLargeResponse: (contentType: ByteString, body: Bytes) {
    let form = ResponseFormat(.json)
    return (
      form.contentType,
      APIError.tooLarge(bytesMax: KubernetesLimits.objectBodyBytes).responseBody(form)
    )
  }

  /// Builds the tables that are otherwise built on first use. A spare processor can do so while the store opens.
  public static func warmUp() {
    _ = bodyTooLargeResponse
    _ = ObjectControllers(ClusterDescription(), .apiServerOnly)
    _ = try? CertificateIssuer.makeCA(commonName: "unused", validSeconds: 1)
  }

  /// Makes `/readyz` fail until `startControllers` has created the default objects.
  public func delayReadiness() { context.awaitsDefaultObjects.store(true, ordering: .releasing) }

  /// Starts the controllers, which run while this member is the leader. Call it once. It does nothing after
  /// `stopControllers`.
  /// - Parameter onReady: called once, when the default objects exist, or this member is not going to create them soon.
  public func startControllers(
    _ selection: ControllerSelection, authorities: CABundle?,
    log: @escaping @Sendable (MemberNotice) -> Void,
    onReady: @escaping @Sendable () -> Void
  ) throws(MemberError) {
    var cluster = ClusterDescription()
    if let authorities {
      cluster.use(authorities)
      context.proxy.credentials.use(authorities)
    }
    cluster.frontProxy = context.options.proxy.frontProxy
    Task { [weak context] in
      while context?.streams.isClosed == false {
        context?.aggregator?.poll()
        try await Task.sleep(for: .seconds(1))
      }
    }
    cluster.serviceRanges = context.options.serviceRanges
    if let endpoint = context.options.endpoint {
      (cluster.serverAddresses, cluster.serverPort) = ([endpoint.address], endpoint.port)
      Task { await registration.run(endpoint) }
    }
    recordTokenUses()
    let thread = ControllerThread(context, cluster, selection, log: log)
    let finish: @Sendable () -> Void = { [weak context] in
      context?.awaitsDefaultObjects.store(false, ordering: .releasing)
      onReady()
    }
    if try !controllers.start(thread, onReady: finish) { finish() }
  }

  /// Lets the controllers publish and sign with other CAs from now on. Thread-safe.
  public func replaceAuthorities(_ authorities: CABundle) {
    context.proxy.credentials.use(authorities)
    controllers.thread?.replaceAuthorities(authorities)
  }

  /// Removes this member from the endpoints of the `kubernetes` Service. Call it before the member stops.
  public func withdrawEndpoint() async {
    await registration.withdraw()
    if context.member.members.count > 1 { controllers.thread?.withdrawEndpoint() }
  }

  /// How long the controllers have been stuck or restarting. It stays within seconds on a follower.
  package var controllerDelay: Duration { controllers.thread?.delay ?? .zero }

  /// Stops the controllers permanently. Call it before the member stops.
  public func stopControllers() { controllers.stop() }

  /// Ends the watches whose client certificate or token is no longer valid. An idle watch would otherwise take up to a
  /// minute to notice. Thread-safe.
  public func endRevokedWatches() { context.streams.recheckAll() }

  /// Replaces the OIDC issuers, and ends the watches of users that they no longer accept.
  package func replaceIssuers(_ issuers: [OpenIDConfiguration]) {
    context.access.authenticator.openID.replace(with: issuers)
    endRevokedWatches()
  }

  /// Replaces the chain of authorizers for new requests. The built-in ones must be those of the start.
  package func replaceAuthorizers(_ entries: [AuthorizerEntry]) {
    context.access.replaceChain(with: entries)
  }

  /// Ends all watches, so that shutdown only waits for short requests. Thread-safe.
  public func endWatches() { context.streams.endAll() }
}
