internal import APIMachinery
internal import Authorization
public import Controllers
internal import Encoding
public import HTTPTransport
internal import MVCC
public import Member
public import Primitives
internal import Requests
internal import Serialization
internal import Synchronization

/// The Kubernetes API of a member: typed objects over HTTP, for kubectl and every other client of Kubernetes.
///
/// It reads and writes the records that etcd's clients see under `/registry/`, in the forms in which a kube-apiserver
/// stores them, so that both may serve the same store.
public struct KubernetesAPI: HTTPHandler {
  let context: KubernetesContext

  /// How long old revisions stay readable, as with a kube-apiserver's compaction interval.
  public static let defaultRevisionWindow = Duration.seconds(300)

  /// Serves the objects of `member`.
  /// - Parameter clients: knows who sends requests.
  /// - Parameter authorization: who may do what.
  /// - Parameter keyRoles: follows the roles already, for etcd's clients; nil: nobody does.
  /// - Parameter serverAddress: where clients reach the server, as `HOST:PORT`.
  /// - Parameter metrics: count the requests.
  /// - Parameter auditLog: is told who does what; nil: nobody is.
  /// - Parameter slowRequestNanoseconds: requests that take longer are logged.
  /// - Parameter revisionWindow: lists and watches get 410 for a revision that was superseded longer ago; nil: only for
  ///   compacted ones.
  /// - Parameter log: hears of them, and why tokens are refused.
  public init(
    member: Member, clients: ClientAuthenticator, authorization: AuthorizationMode = .roles,
    keyRoles: ObjectKeyRoles? = nil, serverAddress: String,
    metrics: RequestMetrics = RequestMetrics(), auditLog: AuditLog? = nil,
    slowRequestNanoseconds: Int64 = .max,
    revisionWindow: Duration? = KubernetesAPI.defaultRevisionWindow,
    log: @escaping @Sendable (MemberNotice) -> Void = { _ in }
  ) {
    context = KubernetesContext(
      member: member, clients: clients, authorization, keyRoles, serverAddress: serverAddress,
      metrics: metrics, auditLog,
      SlowRequestLog(nanosecondsMax: slowRequestNanoseconds, log), revisionWindow: revisionWindow,
      log: log)
  }

  public func handle(_ request: HTTPRequest, responder: HTTPResponder) {
    if !request.body.isEmpty, request.method == "GET" {
      // It means nothing (RFC 9110, section 9.3.1), and a watch would hold it for hours.
      var request = request
      request.body = []
      return handle(request, responder: responder)
    }
    RequestPipeline.start(KubernetesCall(context, request, responder))
  }

  /// What a client is told whose object is longer than any may be: what a server needs that reads no such body.
  public static var longBodyAnswer: (contentType: String, body: Bytes) {
    let form = ResponseFormat(.json)
    return (
      form.contentType, APIError.tooLarge(bytesMax: KubernetesLimits.objectBodyBytes).answer(form)
    )
  }

  /// Has done what happens to objects after the answer, whenever the member leads: namespaces empty themselves, dependents
  /// of deleted owners go, definitions are served. Once, and not after `stopControllers`: then nothing begins.
  /// - Parameters:
  ///   - selection: which controllers run.
  ///   - rootCertificates: by which clients know the members' servers, in PEM.
  ///   - authorityKey: the private key of the first of them, in PEM, for the certificates of users; empty: there are none.
  ///   - proxyCertificates: by which other programs know servers that send them the requests of users, in PEM; empty: none
  ///     are published.
  ///   - log: hears of what fails.
  ///   - onReady: called once, when everything is there that every cluster has, another member sees to that, or nobody will.
  public func startControllers(
    _ selection: ControllerSelection, rootCertificates: Bytes, caKey: Bytes = [],
    proxyCertificates: Bytes = [], log: @escaping @Sendable (MemberNotice) -> Void,
    onReady: @escaping @Sendable () -> Void
  ) throws(MemberError) {
    var cluster = ClusterDescription()
    cluster.rootCertificates = String(decoding: rootCertificates, as: UTF8.self)
    cluster.caKey = String(decoding: caKey, as: UTF8.self)
    cluster.proxyCertificates = String(decoding: proxyCertificates, as: UTF8.self)
    cluster.serviceAddress = ServiceIndex.ownAddress
    if let server = ServerAddress(context.serverAddress) {
      cluster.serverAddresses = [server.host]
      cluster.serverPort = server.port
    }
    let thread = ControllerThread(context, cluster, selection, log: log)
    let begins = try context.controllers.withLock { (state) throws(MemberError) in
      if case .stopped = state { return false }
      try thread.start(onReady: onReady)
      state = .running(thread)
      return true
    }
    if !begins { onReady() }
  }

  /// Ends the controllers, and lets none begin. To be called before the member stops.
  public func stopControllers() {
    let thread = context.controllers.withLock { state in
      defer { state = .stopped }
      return if case .running(let thread) = state { thread } else { nil as ControllerThread? }
    }
    thread?.stop()
  }

  /// Ends the watches whose clients' certificates or tokens count no longer. Without changes to tell, they would notice that
  /// only within a minute. Any thread.
  public func endRevokedWatches() { context.streams.doubt() }

  /// Ends all watches, so that a server that stops needs to wait for short requests only. Any thread.
  public func endWatches() { context.streams.endAll() }
}

/// Whether controllers run. A member may stop while they are about to begin: then they must not, for they would use what it
/// closes.
enum ControllerState {
  case idle
  case running(ControllerThread)
  case stopped
}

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
    WatchGroup(execute: loop.execute, executeInTurn: loop.executeInTurn) {
      loop.isTurnOver(after: 8 * $0)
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
  let controllers = Mutex(ControllerState.idle)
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
    storeHealth = HealthPages.storeCheck(of: member)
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
}
