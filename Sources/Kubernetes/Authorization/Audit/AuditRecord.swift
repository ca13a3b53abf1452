public import APIMachinery
public import Documents
internal import Primitives
public import Requests

/// What the audit log knows of one request.
public struct AuditRecord: Sendable {
  /// The object that the request is about, as far as its path does not say it.
  struct Object: Sendable {
    var name = ""
    var namespace = ""
    var uid = ""
    var resourceVersion = ""
  }

  /// What tells the request apart, which its client may have chosen.
  let id: String
  let request: RequestAttributes
  /// The path with the query, as they were sent.
  let target: String
  /// Nil if nobody knows who it is.
  let sender: UserInfo?
  let addresses: [String]
  let userAgent: String
  /// When the request came, in microseconds since 1970.
  let received: Int64
  /// How much is told.
  public let level: AuditLevel
  /// In whose name the request counts, if not in the sender's.
  public var impersonated: UserInfo?
  private(set) var object = Object()
  /// What was sent, in JSON.
  private(set) var body: Bytes?
  /// Whether that was too long.
  private(set) var isTruncated = false
  private(set) var decision: (isAllowed: Bool, reason: String)?
  /// Nil as long as there is no answer.
  private(set) var code: Int?
  private(set) var failure: APIError?
  /// What policies and webhooks have the log say.
  public var annotations: AuditAnnotations?
  /// Whether what was sent is secret, and what is said about it may be.
  let isSecret: Bool
  private let rule: AuditRule

  /// Characters of a program's description of itself that are noted.
  private static let userAgentMax = 1_024

  /// Begins with what a request says by itself.
  /// - Parameter id: what tells the request apart.
  /// - Parameter target: the path with the query, as they were sent.
  /// - Parameter sender: nil if nobody knows who it is.
  /// - Parameter addresses: where it comes from.
  /// - Parameter received: when it came, in microseconds since 1970.
  /// - Returns: nil if the log is to tell nothing of it.
  public init?(
    _ id: @autoclosure () -> String, _ request: RequestAttributes,
    target: @autoclosure () -> String, by sender: UserInfo?,
    from addresses: @autoclosure () -> [String], userAgent: String,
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
    let isLong = userAgent.unicodeScalars.count > Self.userAgentMax
    self.userAgent =
      isLong
      ? String(String.UnicodeScalarView(userAgent.unicodeScalars.prefix(Self.userAgentMax)))
        + "...TRUNCATED" : userAgent
    isSecret = Self.isSecret(request)
    // What etcd's clients write is anything: nobody can say what is secret of it.
    level = isSecret || request.isEtcdCall ? .metadata : rule.level
    (object.name, object.namespace) = (request.name, request.namespace)
  }

  /// Whether the contents of a resource are kept from the log, whatever the policy says.
  private static func isSecret(_ request: RequestAttributes) -> Bool {
    switch (request.group, request.resource) {
    case ("", "configmaps"), ("", "secrets"), ("authentication.k8s.io", "tokenreviews"): true
    case ("", "serviceaccounts"): request.subresource == "token"
    default: false
    }
  }

  /// Whether the answer lasts, so that its beginning is told as well.
  public var isLongRunning: Bool {
    ["proxy", "watch"].contains(request.verb)
      || ["attach", "exec", "log", "portforward", "proxy"].contains(request.subresource)
  }

  /// Whether the policy wants to hear of a stage.
  public func logs(_ stage: AuditStage) -> Bool { !rule.omittedStages.contains(stage) }

  /// About how much memory the record takes.
  public var byteCount: Int {
    // A header may be long, and each text that was made of it counts.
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
    return count + (body?.count ?? 0) + 2 * (failure?.message.utf8.count ?? 0)
  }

  // MARK: What becomes of the request

  /// Takes note of what was decided about the request, and why.
  public mutating func setDecision(_ isAllowed: Bool, because reason: String) {
    decision = (isAllowed, reason)
  }

  /// Takes note of the object that was sent.
  public mutating func setRequestObject(_ sent: Value) {
    func complete(_ known: inout String, _ field: String) {
      if known.isEmpty { known = sent.text("metadata", field) }
    }
    complete(&object.name, "name")
    complete(&object.namespace, "namespace")
    complete(&object.uid, "uid")
    complete(&object.resourceVersion, "resourceVersion")
    let hasManagers = sent[path: "metadata", "managedFields"] != nil
    setRequestBody(
      rule.omitsManagedFields && hasManagers
        ? sent.withMetadata { $0["managedFields"] = nil } : sent)
  }

  /// Takes note of what was sent that is no object.
  public mutating func setRequestBody(_ sent: Value) {
    guard level == .request else { return }
    let json = sent.goJSON
    isTruncated = json.count > ObjectLimits.auditedBodyBytes
    body = isTruncated ? nil : json
  }

  /// Takes note of why the request is refused.
  public mutating func setError(_ error: APIError) { failure = error }

  /// Takes note of the answer's code.
  public mutating func setStatusCode(_ code: Int) {
    self.code = code
    // What everybody may have, nobody decides about; and some are refused before anybody asks what roles say.
    if decision == nil, code < 400 || code == 403 { decision = (code < 400, "") }
  }
}
