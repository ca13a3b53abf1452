internal import KeelsonAPIMachinery
internal import KeelsonAudit
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonEncoding
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization

/// Emits the audit events of one request. The last one is emitted on `deinit`, when the response is complete.
///
/// `@unchecked Sendable`: like its `KubernetesCall`, used by one thread at a time.
final class AuditedRequest: @unchecked Sendable {
  private let id: ByteString
  private let request: HTTPRequest
  private let query: QueryParameters
  private let log: AuditLog
  private let received = AuditLog.now
  private var isAuthenticated = false
  /// The audit record. Nil before the audit policy is evaluated, and if the policy skips the request.
  private var record: AuditRecord?
  /// How long the decision on an impersonation took.
  var impersonationTime: Duration?

  /// As in kube-apiserver, only the event of a request that takes longer says where time was spent.
  private static let slowMicroseconds: Int64 = 500_000

  static let unlogged = APIError.internalError("the audit log cannot be written")

  init(_ id: ByteString, _ request: HTTPRequest, _ query: QueryParameters, in log: AuditLog) {
    self.id = id
    self.request = request
    self.query = query
    self.log = log
  }

  deinit {
    guard let record else { return }
    // As in kube-apiserver, a failed authentication has only the `ResponseStarted` stage.
    log.add(record, isAuthenticated ? .responseComplete : .responseStarted)
  }

  /// Records the authenticated user, and emits the `RequestReceived` event.
  /// - Throws: if the log is in blocking mode and cannot be written.
  func begin(from sender: UserInfo) throws(APIError) {
    isAuthenticated = true
    record = record(of: sender)
    if let record, !log.addAhead(record, at: received) { throw Self.unlogged }
  }

  private func record(of sender: UserInfo?) -> AuditRecord? {
    AuditRecord(
      id, RequestAttributes(method: request.method, path: request.path, query),
      target: request.path + (request.query.map { "?\($0)" } ?? ""), by: sender, from: addresses,
      userAgent: header("user-agent"), at: received, log.policy)
  }

  /// Returns what the events for the objects in this request have in common.
  func origin(of sender: UserInfo, impersonating user: UserInfo?) -> AuditOrigin {
    AuditOrigin(
      id: id, sender: sender, impersonated: user, addresses: addresses,
      userAgent: header("user-agent"), received: received)
  }

  private func header(_ name: ByteString) -> ByteString { request.headers.first(named: name) ?? "" }

  private var addresses: [ByteString] {
    RequestSource.addresses(
      forwardedFor: header("x-forwarded-for"), realAddress: header("x-real-ip"),
      peer: ByteString(request.peer.remoteAddress))
  }

  func impersonate(_ grant: Impersonation.Grant) {
    record?.impersonated = grant.user
    record?.impersonationConstraint = grant.constraint
  }

  /// Records the authorization decision and its reason.
  func recordDecision(
    _ isAllowed: Bool, _ access: AuthorizationAttributes, for requester: UserInfo,
    by authorizer: any Authorizer
  ) {
    guard record != nil else { return }
    // Omit the authorizer's reason if its decision differs, because the denial then has another cause.
    let matchesAuthorizer = authorizer.allows(access, to: requester) == isAllowed
    record?.setDecision(
      isAllowed, because: matchesAuthorizer ? authorizer.reason(for: access, of: requester) : "")
  }

  func recordAuthorizationFailure() { record?.setAuthorizationFailure() }

  func recordDeniedImpersonation() { record?.setImpersonationDenied() }

  /// Records the object in the request body.
  func note(_ object: Value) { record?.setRequestObject(object) }

  /// Collects the audit annotations of admission policies and webhooks. Nil if the request is not audited.
  var annotations: AuditAnnotations? {
    if record != nil, record?.annotations == nil {
      let annotations = AuditAnnotations(includesPatches: logsRequest)
      record?.annotations = annotations
    }
    return record?.annotations
  }

  /// Records a request body that is not an object, such as a patch.
  func note(body: Value) { record?.setRequestBody(body) }

  /// Records the `DeleteOptions`, if the audit level includes request bodies.
  func noteDeletion() {
    guard logsRequest else { return }
    let options = try? ObjectBody(
      request.body, ObjectEncoding(contentType: request.headers.first(named: "content-type") ?? ""),
      as: GroupVersionKind(apiVersion: "v1", kind: "DeleteOptions"), kinds: .kubernetes)
    if let options { record?.setRequestBody(options.object) }
  }

  /// Records the token in the response, by its claims. In blocking mode this writes the last event, before the token is sent.
  func note(issued claims: Bytes) throws(APIError) {
    guard let annotations else { return }
    IssuedCredential(claims: claims).add(to: annotations)
    guard log.isBlocking, var last = record else { return }
    last.setStatusCode(201)
    guard log.addAhead(last, .responseComplete) else { throw Self.unlogged }
    record = nil
  }

  var logsRequest: Bool { record?.level.includesRequest ?? false }

  var logsResponse: Bool { record?.logsResponse ?? false }

  /// Records the body of a response in any format, if the audit level includes it.
  /// - Parameter body: nil if the response is too large to be sent at once.
  func note(response body: Bytes?, in encoding: ObjectEncoding) {
    guard logsResponse else { return }
    guard let body, body.count <= ObjectLimits.auditedBodyBytes else {
      return record?.setResponse(nil) ?? ()
    }
    var reader = DocumentReader(body)
    let object = encoding == .yaml ? (try? reader.next())?.value : StoredValue(body).object
    record?.setResponse(object)
  }

  func reject(_ error: APIError) {
    if !isAuthenticated, record == nil { record = record(of: nil) }
    record?.setError(error)
  }

  /// Records the status code, and emits `ResponseStarted` for a long-running request. In blocking mode, the last events of
  /// a response that is not streamed are written now, so that a client that has its response finds them in the log.
  func recordResponse(_ code: Int, isComplete: Bool) {
    record?.setStatusCode(code)
    if let impersonationTime, AuditLog.now - received > Self.slowMicroseconds {
      let microseconds = Int(impersonationTime / .microseconds(1))
      annotations?.set("apiserver.latency.k8s.io/impersonation", "\(microseconds)µs")
    }
    guard isAuthenticated, let last = record else { return }
    guard isComplete, log.isBlocking else {
      if last.isLongRunning { log.add(last, .responseStarted) }
      return
    }

    // The request has had its effect, so it cannot be rejected any more. The log counts a lost event.
    if last.isLongRunning, last.logs(.responseStarted) { _ = log.addAhead(last, .responseStarted) }
    if last.logs(.responseComplete) { _ = log.addAhead(last, .responseComplete) }
    record = nil
  }
}
