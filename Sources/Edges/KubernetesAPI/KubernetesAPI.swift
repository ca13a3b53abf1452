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

/// The Kubernetes API of a member: typed objects over HTTP, for kubectl and every other client of Kubernetes.
///
/// It reads and writes the records that etcd's clients see under `/registry/`, in the forms in which a kube-apiserver
/// stores them, so that both may serve the same store.
public struct KubernetesAPI: HTTPHandler {
  let context: KubernetesContext
  private let controllers = ControllerLifecycle()

  /// How long old revisions stay readable, as with a kube-apiserver's compaction interval.
  public static let defaultRevisionWindow = Duration.seconds(300)

  /// Serves the objects of `member`.
  /// - Parameter clients: knows who sends requests.
  /// - Parameter authorization: who may do what.
  /// - Parameter keyAuthorizer: follows the roles already, for etcd's clients; nil: nobody does.
  /// - Parameter serverAddress: where clients reach the server, as `HOST:PORT`.
  /// - Parameter metrics: count the requests.
  /// - Parameter auditLog: is told who does what; nil: nobody is.
  /// - Parameter slowRequestNanoseconds: requests that take longer are logged.
  /// - Parameter revisionWindow: lists and watches get 410 for a revision that was superseded longer ago; nil: only for
  ///   compacted ones.
  /// - Parameter log: hears of them, and why tokens are refused.
  public init(
    member: Member, clients: AuthenticationOptions, authorization: AuthorizationMode = .rbac,
    keyAuthorizer: RegistryKeyAuthorizer? = nil, serverAddress: String,
    metrics: RequestMetrics = RequestMetrics(), auditLog: AuditLog? = nil,
    slowRequestNanoseconds: Int64 = .max,
    revisionWindow: Duration? = KubernetesAPI.defaultRevisionWindow,
    log: @escaping @Sendable (MemberNotice) -> Void = { _ in }
  ) {
    context = KubernetesContext(
      member: member, clients: clients, authorization, keyAuthorizer, serverAddress: serverAddress,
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
  public static var bodyTooLargeResponse: (contentType: String, body: Bytes) {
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
    cluster.serviceAddress = ServiceIndex.kubernetesClusterIP
    if let server = ServerAddress(context.serverAddress) {
      cluster.serverAddresses = [server.host]
      cluster.serverPort = server.port
    }
    let thread = ControllerThread(context, cluster, selection, log: log)
    if try !controllers.start(thread, onReady: onReady) { onReady() }
  }

  /// Ends the controllers, and lets none begin. To be called before the member stops.
  public func stopControllers() { controllers.stop() }

  /// Ends the watches whose clients' certificates or tokens count no longer. Without changes to tell, they would notice that
  /// only within a minute. Any thread.
  public func endRevokedWatches() { context.streams.recheckAll() }

  /// Ends all watches, so that a server that stops needs to wait for short requests only. Any thread.
  public func endWatches() { context.streams.endAll() }
}
