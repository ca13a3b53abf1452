internal import KeelsonAPIMachinery
internal import KeelsonAuthentication
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonKubernetesAuthentication
internal import KeelsonKubernetesCaches
internal import KeelsonKubernetesMetrics
internal import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonRequests

/// What reauthorization needs, and updates for as long as a stream lasts. Only this file can change it.
struct AuthorizationState {
  /// The impersonated user, once the authenticated user has been authorized to impersonate it.
  fileprivate var impersonated: UserInfo?
  /// The latest decision on the impersonation. A request may be authorized several times, but counts once.
  fileprivate(set) var impersonationAttempt: ImpersonationMetrics.Attempt?
  /// The attributes that were authorized, for reauthorization.
  fileprivate var granted: AuthorizationAttributes?
  /// Whether the decision depends on the node graph: which pods run on a node, and which objects they reference.
  fileprivate var usesNodeGraph = false
  /// Whether the next reauthorization must verify the client's bearer token again.
  fileprivate var isTokenStale = false
  /// Nil unless the request is a cluster-wide list or watch by a user with the verb `list-visible`.
  fileprivate(set) var visibility: Visibility?
}

/// Authorization of requests to the Kubernetes API.
///
/// `enforce` makes every RBAC and Node decision about a request. It runs in the pipeline's `authorize` stage, again after a
/// read barrier, and before each batch of watch events. The rest of the file ensures that it sees current indexes.
extension KubernetesCall {
  var sender: UserInfo { identity.sender }

  /// The effective user: the impersonated one, or else the authenticated one.
  var requester: UserInfo { authorization.impersonated ?? identity.sender }

  /// The sender's name if they impersonate another user, and otherwise empty.
  var impersonator: ByteString { authorization.impersonated == nil ? "" : sender.name }

  var bypassesAuthorization: Bool { identity.isBypassed }

  /// Whether the health checks and the version are served without authorization. Probes send no credentials, and RBAC
  /// grants these paths to all users by default. An impersonation, a webhook and other authorizers need a decision.
  var mayGetPublicPaths: Bool {
    guard identity.impersonation == nil else { return false }
    return identity.sender.isAnonymous || context.access.usesRBAC && webhookAuthorizer == nil
  }

  var authorizer: any Authorizer { webhookAuthorizer ?? context.access.authorizer }

  /// Runs the request again if it has lacked decisions of the authorization webhook.
  func restartsAfterWebhook() -> Bool {
    guard let webhook = webhookAuthorizer, isInFlight, !responder.isCancelled else { return false }
    return webhook.sendMissing { self.responder.execute { self.restart() } }
  }

  // MARK: Decisions

  /// Without `--anonymous-auth`, denies an anonymous request, unless its path is public or an OIDC discovery document,
  /// which RBAC may grant.
  func denyAnonymousUnlessPublic() throws(APIError) {
    guard identity.sender.isAnonymous, !context.access.authenticator.authorizesAnonymous else {
      return
    }
    let isDiscovery =
      identity.impersonation == nil && IssuerDocument(path: request.path) != nil
    guard attributes.isPublic || isDiscovery else {
      throw AuthorizationAttributes(attributes).forbidden(for: sender.name)
    }
  }

  /// Authorizes the request, and records the decision in the audit log.
  /// - Throws: 403 if the request is denied, or the error of an authorizer that has failed.
  func authorize(_ attributes: @autoclosure () -> AuthorizationAttributes) throws(APIError) {
    assertOnLoop()
    if identity.isBypassed, audit == nil { return }
    let attributes = attributes()
    do throws(APIError) { try enforce(attributes) } catch {
      let hasRequester = identity.impersonation == nil || authorization.impersonated != nil
      if error.code != 403 {
        audit?.recordAuthorizationFailure()
      } else if hasRequester {
        audit?.recordDecision(false, attributes, for: requester, by: authorizer)
      } else {
        audit?.recordDeniedImpersonation()
      }
      throw error
    }
    let filter = authorization.visibility.flatMap { $0.isFiltered ? $0 : nil }
    audit?.recordDecision(
      true, filter == nil ? attributes : attributes.listVisible, for: requester, by: authorizer)
    if authorization.visibility != nil {
      let names = filter.map { $0.namespaces?.sorted().joined(separator: ",") ?? "*" }
      audit?.annotations?.set(Visibility.annotation, names)
    }
    authorization.granted = attributes
  }

  /// Authorizes the deletion of an object that cannot be decoded, which requires a separate RBAC verb besides `delete`.
  func authorizeUnsafeDeletion(of path: ObjectPath) throws(APIError) {
    if identity.isBypassed { return }
    var attributes = AuthorizationAttributes(.delete, path, query)
    attributes.verb = "unsafe-delete-ignore-read-errors"
    try authorizer.check(attributes, for: requester)
  }

  /// Lets any authenticated user through, for a request whose objects are authorized one by one.
  func authorizeEachObject() throws(APIError) -> ObjectAuthorizer {
    if identity.isBypassed {
      return ObjectAuthorizer(authorizer: AlwaysAllowAuthorizer(), sender: sender)
    }
    let (whole, impersonation) = (AuthorizationAttributes(attributes), identity.impersonation)
    try impersonate(for: whole)
    if requester.isAnonymous { throw whole.forbidden(for: requester.name) }

    return ObjectAuthorizer(authorizer: authorizer, sender: sender, impersonation: impersonation)
  }

  /// Throws unless the authenticated user may act as the one that the request names, if any.
  private func impersonate(for attributes: AuthorizationAttributes) throws(APIError) {
    guard let impersonation = identity.impersonation else { return }
    authorization.impersonated = nil

    var checks: [ImpersonationMetrics.Decision] = []
    var grantingMode: ByteString?
    let start = ContinuousClock.now
    var last = start
    defer {
      let result = ImpersonationMetrics.Decision(
        mode: grantingMode ?? "", isAllowed: grantingMode != nil, time: last - start)
      authorization.impersonationAttempt = ImpersonationMetrics.Attempt(result, after: checks)
      audit?.impersonationTime = result.time
    }

    let grant = try impersonation.grant(for: attributes, from: sender, authorizer) {
      mode, isAllowed in
      let now = ContinuousClock.now
      checks.append(.init(mode: mode, isAllowed: isAllowed, time: now - last))
      last = now
    }
    grantingMode = grant.mode
    authorization.impersonated = grant.user
    audit?.impersonate(grant)
  }

  private func enforce(_ attributes: AuthorizationAttributes) throws(APIError) {
    if identity.isBypassed { return }
    try impersonate(for: attributes)
    // By default, anonymous users may not access resources, regardless of their RBAC bindings.
    if requester.isAnonymous, attributes.path == nil,
      !context.access.authenticator.authorizesAnonymous
    {
      throw attributes.forbidden(for: requester.name)
    }
    authorization.visibility = attributes.isClusterWideRead ? try visibility(of: attributes) : nil
    if authorization.visibility != nil { return }
    // `check` throws 403 unless RBAC or the Node authorizer allows the request.
    try authorizer.check(attributes, for: requester)
  }

  /// Returns what a cluster-wide list or watch may show, or nil if it is decided as any other request.
  private func visibility(of request: AuthorizationAttributes) throws(APIError) -> Visibility? {
    let user = requester
    guard let roles = context.access.roles, roles.query({ $0.mayFilter(request, for: user) }),
      let type = target?.subject.resource.type, type.isNamespaced || request.isForNamespaces
    else { return nil }
    let whole = authorizer.decision(on: request, by: user)
    if whole == .allowed {
      return Visibility(wholeSince: roles.query { $0.lastChange(allowing: request, for: user) })
    }

    // Read the last change first, so that a concurrent one is noticed by the next decision.
    let since = roles.query { $0.lastChange(for: user) }
    if let known = authorization.visibility, known.isFiltered, known.since == since { return known }
    guard !whole.isVeto, try authorizer.allows(anyOf: [request.listVisible], to: user)
    else { return nil }
    var candidates = roles.query { $0.candidateNamespaces(for: request, of: user) }
    if webhookAuthorizer != nil {
      // If a webhook could add a namespace, its outage would look like the deletion of objects.
      candidates = candidates.filter { roles.allows(request.narrowed(to: $0), to: user) }
    }
    var visibility = try Visibility(
      of: request, by: user, among: candidates,
      since: since, authorizer, mayShowAll: webhookAuthorizer == nil)
    // An empty list would tell a client that has lost its role that all objects were deleted.
    if visibility.namespaces?.isEmpty == true { return nil }
    for namespace in visibility.namespaces ?? [] {
      let grant = roles.query {
        $0.lastChange(allowing: request.narrowed(to: namespace), for: user)
      }
      visibility.granted = max(visibility.granted, grant.revision)
    }
    // After the denial, the request runs again with the webhook's responses.
    return webhookAuthorizer?.hasAllResponses ?? true ? visibility : nil
  }

  /// Runs `body` on the event loop with a revision as of which `authorization.visibility` holds, or
  /// with zero if the request has none. A later revision could hold objects that are already hidden.
  func withVisibleRevision(_ body: @escaping @Sendable (Revision) -> Void) {
    guard let visibility = authorization.visibility else { return body(.zero) }
    let revision = max(context.member.store.currentRevision, visibility.since.revision)
    reauthorize(through: revision) {
      let isOutdated = self.authorization.visibility.map { $0.since.revision > revision } ?? false
      if isOutdated { self.withVisibleRevision(body) } else { body(revision) }
    }
  }

  /// Returns the creation of the request's namespace, if the user's right comes from that namespace
  /// and so does not reach back to `revision`.
  ///
  /// A filtered list or watch needs no such check, because it ends with each change of its bindings.
  func namespaceCreation(hiding revision: Revision) -> Revision? {
    guard !identity.isBypassed, var request = authorization.granted else { return nil }
    let creation = context.reads.creation(of: request.namespace)
    guard revision < creation else { return nil }

    // A webhook is not asked. If the right comes from one, the client lists again.
    request.namespace = ""
    return context.access.authorizer.allows(request, to: requester) ? nil : creation
  }

  // MARK: Reauthorization

  /// Authorizes the request again as of `revision`, and then runs `body` on the event loop. The first decision may have
  /// used roles or revocations that were already outdated on the leader.
  func reauthorize(through revision: Revision, then body: @escaping @Sendable () -> Void) {
    rejectingErrors { () throws(APIError) in
      if try canReauthorize(through: revision) { return try reauthorize(then: body) }
      prepareReauthorization(through: revision) { error in
        if let error { return self.reject(error) }
        self.rejectingErrors { () throws(APIError) in try self.reauthorize(then: body) }
      }
    }
  }

  private func reauthorize(then body: () -> Void) throws(APIError) {
    if let granted = authorization.granted { try authorize(granted) }
    body()
  }

  /// Authorizes a running watch as of `revision`, without an audit event.
  /// - Returns: false if the decision must wait. The caller then uses `reauthorizeWatch(through:completion:)`.
  /// - Throws: 401 or 403 if the watch must end.
  func reauthorizeWatch(through revision: Revision) throws(APIError) -> Bool {
    guard try canReauthorize(through: revision) else { return false }
    try enforceGranted()
    return true
  }

  /// Waits for the indexes, and authorizes a running watch as of `revision`.
  /// - Parameter completion: called on the event loop, with nil if the watch may continue.
  func reauthorizeWatch(
    through revision: Revision, completion: @escaping @Sendable (APIError?) -> Void
  ) {
    prepareReauthorization(through: revision) { failure in
      if let failure { return completion(failure) }
      do throws(APIError) { try self.enforceGranted() } catch { return completion(error) }
      completion(nil)
    }
  }

  /// Makes the next reauthorization verify the client's bearer token again.
  func markTokenStale() { authorization.isTokenStale = true }

  private func enforceGranted() throws(APIError) {
    if !identity.isBypassed, let granted = authorization.granted { try enforce(granted) }
  }

  private func canReauthorize(through revision: Revision) throws(APIError) -> Bool {
    guard try verifyCredentials(canBlock: false) else { return false }
    return areAuthorizersCurrent(through: revision)
  }

  /// Verifies the credentials and syncs the indexes, and then calls `completion` on the event loop.
  private func prepareReauthorization(
    through revision: Revision, _ completion: @escaping @Sendable (APIError?) -> Void
  ) {
    let nodes = authorization.usesNodeGraph ? context.access.nodes : nil
    let sync: @Sendable () -> Void = {
      if self.identity.isBypassed { return completion(nil) }
      self.syncIndexes(including: nodes, through: revision, completion)
    }
    do throws(APIError) { if try verifyCredentials(canBlock: false) { return sync() } } catch {
      return completion(error)
    }
    let startTime = RequestTimes.now
    let isAccepted = submit(in: .short) {
      self.times.add(.queue, since: startTime)
      do throws(APIError) {
        // Shutdown waits for the queue to drain, so queued work fails fast.
        if self.context.streams.isClosed { throw .stopping }
        _ = try self.verifyCredentials(canBlock: true)
        self.responder.execute(sync)
      } catch { self.responder.execute { completion(error) } }
    }
    if !isAccepted { completion(.tooManyRequests) }
  }

  /// Verifies a client certificate every time, which is cheap, and a token only if it is marked stale.
  /// - Returns: false if the check needs a thread that can block.
  /// - Throws: 401 if the credentials have expired or were revoked.
  private func verifyCredentials(canBlock: Bool) throws(APIError) -> Bool {
    if !authorization.isTokenStale, request.peer.certificates.isEmpty { return true }
    guard try context.access.authenticator.reverify(request, from: sender, isFinalAttempt: canBlock)
    else {
      return false
    }
    authorization.isTokenStale = false
    return true
  }

  // MARK: Waiting for indexes

  /// Returns whether the RBAC index and, if needed, the node graph include `revision`. Zero means the current revision.
  func areAuthorizersCurrent(through revision: Revision = .zero) -> Bool {
    if identity.isBypassed { return true }
    guard context.access.roles?.isUpToDate(through: revision) ?? true else { return false }
    return !authorization.usesNodeGraph
      || context.access.nodes?.isUpToDate(through: revision) ?? true
  }

  /// Runs `body` on the event loop once the RBAC index is current, or rejects the request.
  func syncRBAC(then body: @escaping @Sendable () -> Void) {
    syncIndexes(including: nil, through: .zero) { error in
      if let error { self.reject(error) } else { body() }
    }
  }

  /// Returns whether a kubelet's request must wait for `syncNodeGraph` before it is authorized.
  ///
  /// Another member may just have bound a pod to the node, so a denial requires all acknowledged writes.
  /// - Parameter attributes: evaluated only for kubelets.
  func needsNodeGraphSync(for attributes: @autoclosure () -> AuthorizationAttributes) -> Bool {
    guard !identity.isBypassed, let nodes = context.access.nodes else { return false }
    if let impersonation = identity.impersonation {
      // The effective user is not known yet, so use the node graph if the impersonated user could be a node.
      authorization.usesNodeGraph = impersonation.mayBeNode
      return impersonation.mayBeNode
    }
    guard let node = identity.sender.node else { return false }
    let attributes = attributes()
    if !NodeRules(attributes, of: node).dependsOnPods { return false }
    authorization.usesNodeGraph = true
    return !(nodes.isUpToDate() && context.access.authorizer.allows(attributes, to: sender))
  }

  /// Runs `body` on the event loop once the indexes include all acknowledged writes, or rejects the request.
  func syncNodeGraph(then body: @escaping @Sendable () -> Void) {
    guard context.member.servesReadsLocally else { return afterReadBarrier(body) }
    reauthorize(through: context.member.store.currentRevision, then: body)
  }

  /// Runs `body` once the authorization indexes for `subject` are current. Used by access reviews.
  func withCurrentAuthorizers(
    for subject: UserInfo, _ body: @escaping @Sendable () throws(APIError) -> Void
  ) throws(APIError) {
    let nodes = subject.node == nil ? nil : context.access.nodes
    if context.access.roles?.isUpToDate() ?? true, nodes?.isUpToDate() ?? true { return try body() }
    syncIndexes(including: nodes, through: .zero) { error in
      if let error { self.reject(error) } else { self.rejectingErrors(body) }
    }
  }

  /// Brings the RBAC index, and `nodes` if given, up to `revision`, and then calls `completion` on the event loop.
  private func syncIndexes(
    including nodes: StoredNodeIndex?, through revision: Revision,
    _ completion: @escaping @Sendable (APIError?) -> Void
  ) {
    guard let roles = context.access.roles else { return responder.perform { completion(nil) } }
    let threads = IndexThreads(
      readers: context.readers, isStopping: { [streams = context.streams] in streams.isClosed },
      pause: { [responder] seconds, body in
        responder.perform { responder.schedule(afterSeconds: seconds, body) }
      })
    let startTime = RequestTimes.now
    let finish: @Sendable (APIError?) -> Void = { error in
      self.responder.perform {
        self.times.add(.queue, since: startTime)
        completion(error)
      }
    }
    roles.sync(through: revision, on: threads) { error in
      guard error == nil, let nodes else { return finish(error) }
      nodes.sync(through: revision, on: threads, finish)
    }
  }
}
