internal import APIMachinery
internal import Authorization
internal import Documents
internal import HTTPTransport
internal import Requests

/// Tells the audit log of a request, from its arrival until nobody works on it any more: then its answer has ended.
///
/// Used like the call that it belongs to, by one thread at a time.
final class AuditedRequest: @unchecked Sendable {
  private let id: String
  private let request: HTTPRequest
  private let query: QueryParameters
  private let log: AuditLog
  private let received = AuditLog.now
  private var isAuthenticated = false
  /// Nil before the policy was asked, and if it wants nothing told.
  private var record: AuditRecord?

  /// - Parameter id: what tells the request apart.
  init(_ id: String, _ request: HTTPRequest, _ query: QueryParameters, in log: AuditLog) {
    self.id = id
    self.request = request
    self.query = query
    self.log = log
  }

  deinit {
    guard let record else { return }
    // Of those who are not who they say there is no other stage, as with kube-apiserver.
    log.add(record, isAuthenticated ? .responseComplete : .responseStarted)
  }

  /// Takes note of who sends the request.
  func begin(from sender: UserInfo) {
    isAuthenticated = true
    record = record(of: sender)
    if let record { log.add(record, .requestReceived, at: received) }
  }

  private func record(of sender: UserInfo?) -> AuditRecord? {
    func header(_ name: String) -> String { request.headers.first(named: name) ?? "" }
    return AuditRecord(
      id, RequestAttributes(method: request.method, path: request.path, query),
      target: request.path + (request.query.map { "?\($0)" } ?? ""), by: sender,
      from: RequestSource.addresses(
        forwardedFor: header("x-forwarded-for"), realAddress: header("x-real-ip"),
        peer: request.peer.remoteAddress), userAgent: header("user-agent"), at: received, log.policy
    )
  }

  /// Takes note of in whose name the request counts.
  func impersonate(_ user: UserInfo) { record?.impersonated = user }

  /// Takes note of a decision, and of what allows the request.
  func recordDecision(
    _ isAllowed: Bool, _ access: AuthorizationAttributes, for requester: UserInfo,
    by authorizer: any Authorizer
  ) {
    guard record != nil else { return }
    // Who is refused although roles would allow it is so for another reason, which the answer says.
    let matchesAuthorizer = authorizer.allows(access, to: requester) == isAllowed
    record?.decide(
      isAllowed, because: matchesAuthorizer ? authorizer.reason(for: access, of: requester) : "")
  }

  /// Takes note of the object that was sent.
  func note(_ object: Value) { record?.note(object) }

  /// Where policies and webhooks say what is to be noted; nil if nothing is.
  var annotations: AuditAnnotations? {
    if record != nil, record?.annotations == nil { record?.annotations = AuditAnnotations() }
    return record?.annotations
  }

  /// Takes note of what was sent that is no object.
  func note(body: Value) { record?.note(body: body) }

  /// Takes note of how something is to be deleted, if the log is to have what was sent.
  func noteDeletion() {
    guard record?.level == .request else { return }
    let options = try? ObjectBody(
      request.body, ObjectEncoding(contentType: request.headers.first(named: "content-type") ?? ""),
      as: GroupVersionKind(apiVersion: "v1", kind: "DeleteOptions"), kinds: .kubernetes)
    if let options { record?.note(body: options.object) }
  }

  /// Takes note of why the request is refused.
  func reject(_ error: APIError) {
    if !isAuthenticated, record == nil { record = record(of: nil) }
    record?.refuse(error)
  }

  /// Takes note of an answer that begins.
  func recordResponse(_ code: Int) {
    record?.answer(code)
    if isAuthenticated, let record, record.isLong { log.add(record, .responseStarted) }
  }
}
