public import KeelsonAPIMachinery
internal import KeelsonAPITypes
public import KeelsonDocuments
internal import KeelsonKinds
public import KeelsonPrimitives
public import KeelsonRequests

/// The data from which the audit events of one request are written.
public struct AuditRecord: Sendable {
  /// The event's `objectRef`. The request body supplies the fields that the path lacks.
  struct Object: Sendable {
    var name = ""
    var namespace = ""
    var uid = ""
    var resourceVersion = ""
  }

  /// The audit ID, which the client may have chosen.
  let id: ByteString
  let request: RequestAttributes
  /// The request URI, including the query.
  let target: ByteString
  /// The authenticated user; nil if the request is unauthenticated.
  let sender: UserInfo?
  let addresses: [ByteString]
  let userAgent: ByteString
  /// When the request was received, in microseconds since 1970.
  let received: Int64
  public let level: AuditLevel
  public var impersonated: UserInfo?
  /// The verb that allowed a constrained impersonation, such as `impersonate:user-info`.
  public var impersonationConstraint: ByteString?
  private(set) var object = Object()
  /// The request body as JSON.
  private(set) var body: Bytes?
  /// The response body as JSON.
  private(set) var response: Bytes?
  /// Whether a body was dropped for exceeding the size limit.
  private(set) var isTruncated = false
  private(set) var decision: (isAllowed: Bool?, reason: ByteString)?
  /// The HTTP status code; nil until there is a response.
  private(set) var code: Int?
  private(set) var failure: APIError?
  public var annotations: AuditAnnotations?
  /// Whether the body and error details must be kept out of the log.
  let isSecret: Bool
  private let rule: AuditRule

  /// The maximum length of a logged user agent, in Unicode scalars.
  private static let userAgentMax = 1_024

  /// Creates the record of a request; nil if the audit policy does not log the request.
  public init?(
    _ id: @autoclosure () -> ByteString, _ request: RequestAttributes,
    target: @autoclosure () -> ByteString, by sender: UserInfo?,
    from addresses: @autoclosure () -> [ByteString], userAgent: ByteString,
    at received: Int64, _ policy: AuditPolicy
  ) {
    guard let rule = policy.rule(for: request, by: sender) else { return nil }
    self.rule = rule
    self.id = id()
    self.request = request
    self.target = target()
    self.sender = sender
    self.addresses = addresses()
    self.received = received
    let isLong = userAgent.count > Self.userAgentMax
    self.userAgent = isLong ? userAgent.prefix(Self.userAgentMax) + "...TRUNCATED" : userAgent
    isSecret = Self.isSecret(request)
    // Values written through the etcd API are opaque and may hold secrets, so they are never logged.
    level = isSecret || request.isEtcdCall ? .metadata : rule.level
    (object.name, object.namespace) = (request.name, request.namespace)
  }

  /// Whether a resource's contents are kept out of the log regardless of the policy.
  private static func isSecret(_ request: RequestAttributes) -> Bool {
    switch (request.group, request.resource) {
    case ("", "configmaps"), ("", "secrets"), ("authentication.k8s.io", "tokenreviews"): true
    // Their responses may quote any object, also one for which the policy has a lower level.
    case ("keelson.dev", let route):
      ["apply", "history", "recover", "search", "undo"].contains(route)
    case ("", "serviceaccounts"): request.subresource == "token"
    default: false
    }
  }

  /// Whether the request has a `ResponseStarted` stage.
  public var isLongRunning: Bool { request.isLongRunning }

  public func logs(_ stage: AuditStage) -> Bool { !rule.omittedStages.contains(stage) }

  /// An estimate of the memory that the record uses.
  public var byteCount: Int {
    // The URI may be long, and the request attributes hold copies of its parts.
    var count = 1_024 + id.utf8.count + 3 * target.utf8.count + userAgent.utf8.count
    for user in [sender, impersonated] {
      guard let user else { continue }
      count += user.name.utf8.count + user.uid.utf8.count
      count += user.groups.reduce(0) { $0 + $1.utf8.count + 16 }
      for extra in user.extra {
        count += extra.values.reduce(extra.name.utf8.count + 32) { $0 + $1.utf8.count + 16 }
      }
    }
    count += addresses.count * 32 + (decision?.reason.utf8.count ?? 0)
    count += annotations?.byteCount ?? 0
    return count + (body?.count ?? 0) + (response?.count ?? 0) + 2
      * (failure?.message.utf8.count ?? 0)
  }

  // MARK: Recording

  public mutating func setDecision(_ isAllowed: Bool, because reason: ByteString) {
    decision = (isAllowed, reason)
  }

  /// Records a failed authorization as kube-apiserver does: with a reason, and without a decision.
  package mutating func setAuthorizationFailure() { decision = (nil, "internal error") }

  /// The request itself then gets no decision, because it is not known whose it is.
  package mutating func setImpersonationDenied() { decision = (nil, "") }

  package mutating func setRequestName(_ name: ByteString) { object.name = name }

  public mutating func setRequestObject(_ sent: Value) {
    func complete(_ known: inout ByteString, _ field: ObjectMeta.Field) {
      if known.isEmpty { known = sent.metadata.text(field) }
    }
    complete(&object.name, \.name)
    complete(&object.namespace, \.namespace)
    complete(&object.uid, \.uid)
    complete(&object.resourceVersion, \.resourceVersion)
    if level.includesRequest { setRequestBody(logged(sent)) }
  }

  /// Records a body that need not be an object, such as a patch.
  public mutating func setRequestBody(_ sent: Value) {
    if level.includesRequest { body = bounded(sent.goJSON) }
  }

  /// Whether `setResponse` has an effect. As in kube-apiserver, documents and watch events are not logged.
  public var logsResponse: Bool {
    level == .requestResponse && !request.resource.isEmpty && request.verb != "watch"
  }

  /// Records the object in the response.
  /// - Parameter object: nil if the response is too large, or cannot be decoded.
  public mutating func setResponse(_ object: Value?) {
    guard logsResponse else { return }
    if let object { response = bounded(logged(object).goJSON) } else { isTruncated = true }
  }

  private mutating func bounded(_ json: Bytes) -> Bytes? {
    if json.count <= ObjectLimits.auditedBodyBytes { return json }
    isTruncated = true
    return nil
  }

  /// Returns an object or a list without the fields that the policy omits.
  private func logged(_ object: Value) -> Value {
    guard rule.omitsManagedFields else { return object }
    if let items = object["items"]?.elements {
      return object.with("items", .array(items.map(logged)))
    }
    return object.metadata[\.managedFields] == nil
      ? object : object.changingMetadata { $0.managedFields = [] }
  }

  public mutating func setError(_ error: APIError) { failure = error }

  public mutating func setStatusCode(_ code: Int) {
    self.code = code
    // Public paths skip authorization, and some requests are rejected before it, so infer the decision.
    if decision == nil, code < 400 || code == 403 { decision = (code < 400, "") }
  }
}
