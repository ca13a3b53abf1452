internal import APIMachinery
internal import Authorization
internal import HTTPTransport
internal import Member
internal import Primitives
internal import Requests

/// Runs a request through its stages, from authentication to the handler of its verb.
///
/// Stages run synchronously on the connection's event loop. A stage that must wait returns `.suspend`, and the pipeline
/// resumes after that stage. The pipeline is a value on the stack, so a request that never waits allocates nothing
/// here.
struct RequestPipeline: Sendable {
  /// The stages, in order. An error that one of them throws becomes the response.
  private enum Stage: UInt8 {
    case authenticate
    case denyAnonymous
    case serveHealthChecks
    case syncCRDs
    case syncRBAC
    case resolve
    case syncNodeGraph
    case authorize
    case offloadLargeBody
    /// Decodes the body, and runs admission and storage. Every handler ends by encoding its result and passing it to
    /// `KubernetesCall.respond` or `begin`, which record the audit event and the metrics.
    case execute
  }

  private enum Outcome {
    case proceed
    /// The request has been responded to, or passed to a handler.
    case finished
    /// Starts a wait, which calls `resume` once, or else restarts or rejects the request.
    case suspend((KubernetesCall, _ resume: @escaping @Sendable () -> Void) -> Void)
  }

  private enum Route {
    case resource(Verb, ObjectPath)
    /// A discovery or OpenAPI document, or `/version`.
    case document(APIDocument)
    case nonResource
  }

  private let call: KubernetesCall
  /// The request's target, as set by `resolve`.
  private var route = Route.nonResource

  /// How often a request is restarted because its CRD keeps changing.
  private static let rerunsMax = 8

  /// Serves a request, immediately or later.
  static func start(_ call: KubernetesCall) {
    call.assertOnLoop()
    var pipeline = RequestPipeline(call: call)
    pipeline.run(from: .authenticate)
  }

  /// Serves an authenticated request again, because the CRDs with which it was resolved may be outdated.
  private static func rerun(_ call: KubernetesCall) {
    call.assertOnLoop()
    (call.subject, call.crd, call.rerun, call.deprecation) = (nil, nil, nil, nil)
    call.rerunCount += 1
    var pipeline = RequestPipeline(call: call)
    pipeline.run(from: .syncCRDs)
  }

  private mutating func run(from first: Stage?) {
    var next = first
    while let stage = next {
      next = Stage(rawValue: stage.rawValue + 1)
      let outcome: Outcome
      do throws(APIError) { outcome = try perform(stage) } catch { return call.reject(error) }
      switch outcome {
      case .proceed: continue
      case .finished: return
      case .suspend(let wait):
        return wait(call) { [self, next] in
          var pipeline = self
          pipeline.run(from: next)
        }
      }
    }
  }

  private mutating func perform(_ stage: Stage) throws(APIError) -> Outcome {
    switch stage {
    case .authenticate: try authenticate()
    case .denyAnonymous: try denyAnonymous()
    case .serveHealthChecks: try serveHealthChecks()
    case .syncCRDs: syncCRDs()
    case .syncRBAC: syncRBAC()
    case .resolve: try resolve()
    case .syncNodeGraph: syncNodeGraph()
    case .authorize: try authorize()
    case .offloadLargeBody: offloadLargeBody()
    case .execute: try execute()
    }
  }

  // MARK: Stages

  /// Identifies the user by client certificate or bearer token. Suspends if that needs the store or an OIDC issuer.
  private func authenticate() throws(APIError) -> Outcome {
    if let sender = try call.context.authenticator.sender(
      of: call.request, call.client, call.fields)
    {
      try call.setSender(sender)
      return .proceed
    }
    return .suspend { call, resume in
      let startTime = RequestTimes.now
      call.context.authenticator.findSender(of: call.request) { result in
        call.responder.execute {
          call.times.add(.authentication, since: startTime)
          call.rejectingErrors { () throws(APIError) in
            try call.setSender(result.get())
            resume()
          }
        }
      }
    }
  }

  /// Rejects anonymous requests for non-public paths. Runs before `resolve`, so that they cannot discover resources.
  private func denyAnonymous() throws(APIError) -> Outcome {
    try call.denyAnonymousUnlessPublic()
    return .proceed
  }

  /// Serves the public health endpoints, which need no RBAC. A member with corrupt data serves nothing else.
  private func serveHealthChecks() throws(APIError) -> Outcome {
    if HealthEndpoints.serve(call, isAuthorized: call.bypassesAuthorization) { return .finished }
    if call.context.member.isQuarantined { throw .unavailable("etcdserver: corrupt cluster") }
    return .proceed
  }

  /// Selects the request's resource table. Suspends if the path may name a custom resource and CRDs have changed.
  private func syncCRDs() -> Outcome {
    let cache = call.context.kinds
    if let kinds = call.rerunCount == 0
      ? cache.version(for: call.request.path) : cache.cache.current
    {
      call.served = kinds
      return .proceed
    }
    return .suspend { call, resume in
      call.onReaderThread {
        guard let kinds = try? call.context.kinds.refresh() else {
          return call.reject(.unreadableStore)
        }
        call.served = kinds
        call.responder.execute(resume)
      }
    }
  }

  /// Suspends while the RBAC index lags behind the store.
  private func syncRBAC() -> Outcome {
    if call.areAuthorizersCurrent() { return .proceed }
    return .suspend { call, resume in call.syncRBAC(then: resume) }
  }

  /// Maps the path and the method to a resource and a verb.
  private mutating func resolve() throws(APIError) -> Outcome {
    let path: RequestPath
    do throws(APIError) { path = try RequestPath(call.request.path, in: call.kinds) } catch {
      if mayLackCRD { return .suspend(Self.rerunAfterReadBarrier) }
      // 403 takes precedence over 404, so that unauthorized clients cannot learn which resources exist.
      try call.authorize(AuthorizationAttributes(call.attributes))
      throw error
    }
    switch path {
    case .objects(let path):
      let isWatch = call.query.flag("watch") ?? false
      let verb = try path.verb(method: call.request.method, isWatch: isWatch)
      call.subject = RequestSubject(verb, path)
      route = .resource(verb, path)
      if let type = path.resource.type, type.isCustom {
        call.crd = call.served.crd(of: type)
        if call.rerunCount < Self.rerunsMax { call.rerun = Self.rerun }
      }
    case .document(let document): route = .document(document)
    case .other: if mayLackCRD { return .suspend(Self.rerunAfterReadBarrier) }
    }
    return .proceed
  }

  /// Whether an unknown path may belong to a CRD that this member has not applied or read yet.
  private var mayLackCRD: Bool {
    call.rerunCount == 0 && call.request.path.begins(with: "/apis/")
      && !(call.context.member.servesReadsLocally
        && call.context.kinds.cache.current === call.served)
  }

  private static func rerunAfterReadBarrier(_ call: KubernetesCall, _: @Sendable () -> Void) {
    call.afterReadBarrier { rerun(call) }
  }

  /// Suspends a kubelet's request that the Node authorizer might deny only because this member lags.
  private func syncNodeGraph() -> Outcome {
    guard case .resource = route, call.needsNodeGraphSync(for: attributes) else { return .proceed }
    return .suspend { call, resume in call.syncNodeGraph(then: resume) }
  }

  /// Authorizes the request with RBAC and the Node authorizer. Only `GET /version` is exempt.
  private func authorize() throws(APIError) -> Outcome {
    if case .document(.version) = route, call.request.method == "GET" { return .proceed }
    try call.authorize(attributes)
    call.deprecation = call.subject?.resource.deprecation
    return .proceed
  }

  /// Moves a write with a large body to a reader thread, because decoding it would stall the event loop.
  private func offloadLargeBody() -> Outcome {
    guard call.request.body.count > SizeThreshold.inlineWrite,
      case .resource(let verb, let path) = route, verb != .get, verb != .list, verb != .watch,
      path.resource.type == nil || !call.isNodeProxy(path)
    else { return .proceed }
    return .suspend { call, resume in call.onReaderThread(resume) }
  }

  private func execute() throws(APIError) -> Outcome {
    switch route {
    case .resource(let verb, let path): try execute(verb, path)
    case .document(let document): call.serve(document)
    case .nonResource:
      if HealthEndpoints.serve(call, isAuthorized: true) { break }
      if let document = IssuerDocument(path: call.request.path), call.request.method == "GET" {
        call.serve(document)
      } else {
        call.respondPageNotFound()
      }
    }
    return .finished
  }

  private func execute(_ verb: Verb, _ path: ObjectPath) throws(APIError) {
    guard let type = path.resource.type else {
      // Virtual resources, which are not stored.
      switch verb {
      case .get, .list, .watch: return try call.serveComponentStatuses(path)
      default: return try call.review(path)
      }
    }
    if call.isNodeProxy(path) { return call.rejectNodeProxy(path, type) }
    switch verb {
    case .get: try call.get(path, type)
    case .list: try ListHandler(call, path, type).start()
    case .watch: try WatchHandler(call, path, type).start()
    case _ where path.subresource == "token": try call.issueToken(path)
    case .deleteCollection: try DeleteCollectionHandler(call, path, type).start()
    default: try WriteHandler.start(call, verb, path, type)
    }
  }

  private var attributes: AuthorizationAttributes {
    switch route {
    case .resource(let verb, let path): AuthorizationAttributes(verb, path, call.query)
    case .document:
      AuthorizationAttributes(call.request.method.lowercased(), path: call.request.path)
    case .nonResource: AuthorizationAttributes(call.attributes)
    }
  }
}
