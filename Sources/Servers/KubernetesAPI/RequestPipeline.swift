internal import KeelsonAPIMachinery
internal import KeelsonAuthentication
internal import KeelsonAuthorization
internal import KeelsonEncoding
internal import KeelsonEncryption
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonKubernetesAuthentication
internal import KeelsonKubernetesCaches
internal import KeelsonKubernetesMetrics
internal import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonManifests
internal import KeelsonMember
internal import KeelsonMemory
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization

/// Runs a request through its stages, from authentication to the audit log.
///
/// Stages start on the connection's event loop. A stage that must wait returns `.suspend`, and the pipeline resumes after
/// that stage, on a reader thread if the rest may block. The pipeline is a value on the stack, so a request that never
/// waits allocates nothing here.
struct RequestPipeline: Sendable {
  /// The stages, in order. An error that one of them throws becomes the response.
  private enum Stage: UInt8 {
    case checkTimeout
    case authenticate
    case beginAudit
    case impersonate
    case denyAnonymous
    case serveHealthChecks
    case syncCRDs
    case syncRBAC
    case resolve
    case syncNodeGraph
    case authorize
    case negotiate
    case offloadLargeBody
    case reserveMemory
    case decode
    case admit
    case execute
    case convert
    /// Passes the response to `finish`, which audits and sends it.
    case encode
  }

  private enum Route {
    case resource(Verb, ObjectPath)
    /// A discovery or OpenAPI document, or `/version`.
    case document(APIDocument)
    case nonResource
  }

  private let call: KubernetesCall
  /// The request's route, as set by `resolve`.
  private var route = Route.nonResource
  /// The write of one object, as set by `decode`.
  private var write: WriteHandler?
  private var object: ReadObject?

  /// Serves a request, immediately or later.
  static func start(
    _ request: HTTPRequest, _ responder: HTTPResponder, in context: KubernetesContext
  ) {
    let call = KubernetesCall(context, request, responder, restart: restart, finish: finish)
    call.assertOnLoop()
    call.webhookAuthorizer = context.access.webhookChain.map { WebhookAuthorizer($0) }
    var pipeline = RequestPipeline(call: call)
    pipeline.run(from: .checkTimeout)
    call.logIfLoopWasBlocked(since: call.arrival)
  }

  private static func restart(_ call: KubernetesCall) {
    var pipeline = RequestPipeline(call: call)
    pipeline.run(from: .syncCRDs)
  }

  /// Takes the outcome of the previous stage, and runs the stages from `first` until one waits or ends the request.
  private mutating func run(from first: Stage?, after previous: StageOutcome = .proceed) {
    var (next, outcome) = (first, previous)
    while true {
      switch outcome {
      case .proceed: break
      case .authenticated, .impersonating, .selected, .resolved, .authorized, .negotiated:
        call.record(outcome)
      case .read(let read): object = read
      case .finished: return
      case .suspend(let wait): return wait(call) { [self, next] in resume(from: next) }
      case .deferred(let wait): return wait(call) { [self, next] in resume(from: next, after: $0) }
      }
      guard let stage = next else { return }
      next = Stage(rawValue: stage.rawValue + 1)
      do throws(APIError) { outcome = try perform(stage) } catch {
        guard error == .needsReader else { return call.reject(error) }
        return call.onReaderThread { [self] in resume(from: stage) }
      }
    }
  }

  private func resume(from stage: Stage?, after outcome: StageOutcome = .proceed) {
    let startTime = RequestTimes.now
    var pipeline = self
    pipeline.run(from: stage, after: outcome)
    call.logIfLoopWasBlocked(since: startTime)
  }

  private mutating func perform(_ stage: Stage) throws(APIError) -> StageOutcome {
    switch stage {
    case .checkTimeout: try checkTimeout()
    case .authenticate: try authenticate()
    case .beginAudit: try beginAudit()
    case .impersonate: try impersonate()
    case .denyAnonymous: try denyAnonymous()
    case .serveHealthChecks: try serveHealthChecks()
    case .syncCRDs: syncCRDs()
    case .syncRBAC: syncRBAC()
    case .resolve: try resolve()
    case .syncNodeGraph: syncNodeGraph()
    case .authorize: try authorize()
    case .negotiate: try negotiate()
    case .offloadLargeBody: offloadLargeBody()
    case .reserveMemory: try reserveMemory()
    case .decode: try decode()
    case .admit: write?.admit() ?? .proceed
    case .execute: try execute()
    case .convert: convert()
    case .encode: try encode()
    }
  }

  // MARK: Stages

  /// Rejects a malformed `timeout` on any path, before authentication, as kube-apiserver does.
  private func checkTimeout() throws(APIError) -> StageOutcome {
    do { try call.query.checkTimeout() } catch {
      guard call.attributes.isLongRunning else { throw error }
    }
    return .proceed
  }

  /// Identifies the user by client certificate or bearer token. Suspends if that needs the store or an OIDC issuer.
  private func authenticate() throws(APIError) -> StageOutcome {
    if let sender = try call.context.access.authenticator.sender(
      of: call.request, call.client, call.fields)
    {
      return .authenticated(sender)
    }
    return .deferred { call, resume in
      let startTime = RequestTimes.now
      call.context.access.authenticator.findSender(of: call.request) { result in
        call.responder.execute {
          call.times.add(.authentication, since: startTime)
          call.rejectingErrors { () throws(APIError) in resume(.authenticated(try result.get())) }
        }
      }
    }
  }

  private func beginAudit() throws(APIError) -> StageOutcome {
    try call.audit?.begin(from: call.sender)
    return .proceed
  }

  /// Parses the impersonation headers. `authorize` decides whether the sender may use them.
  private func impersonate() throws(APIError) -> StageOutcome {
    guard call.fields.isImpersonating else { return .proceed }
    return try Impersonation(call.request.headers.fields).map { .impersonating($0) } ?? .proceed
  }

  /// Rejects anonymous requests for non-public paths. Runs before `resolve`, so that they cannot discover resources.
  private func denyAnonymous() throws(APIError) -> StageOutcome {
    try call.denyAnonymousUnlessPublic()
    return .proceed
  }

  /// Serves the public health endpoints, which need no RBAC. A member with corrupt data or the wrong keys serves nothing else.
  private func serveHealthChecks() throws(APIError) -> StageOutcome {
    if HealthEndpoints.serve(call, isAuthorized: call.bypassesAuthorization) { return .finished }
    if call.context.member.isQuarantined { throw .unavailable("etcdserver: corrupt cluster") }
    if let mismatch = call.context.store.encryption.mismatch { throw .unavailable(mismatch) }
    return .proceed
  }

  /// Selects the request's resource table. Suspends if the path may name a custom resource and CRDs have changed.
  private func syncCRDs() -> StageOutcome {
    let cache = call.context.kinds
    let kinds = call.rerunCount == 0 ? cache.version(for: call.request.path) : cache.cache.current
    if let kinds { return .selected(kinds) }
    return .deferred { call, resume in
      call.onReaderThread {
        call.rejectingErrors { () throws(APIError) in
          let kinds = try call.context.kinds.refresh()
          call.responder.execute { resume(.selected(kinds)) }
        }
      }
    }
  }

  /// Suspends while the RBAC index lags behind the store.
  private func syncRBAC() -> StageOutcome {
    if call.areAuthorizersCurrent() { return .proceed }
    return .suspend { call, resume in call.syncRBAC(then: resume) }
  }

  /// Maps the path and the method to a resource and a verb. An atomic apply has many, and leaves here.
  private mutating func resolve() throws(APIError) -> StageOutcome {
    if call.request.path.utf8.count == AtomicRequest.path.utf8.count,
      call.request.path == AtomicRequest.path
    {
      try call.serveApply()
      return .finished
    }
    if call.request.path.hasPrefix("/apis/keelson.dev/"),
      let endpoint = InspectionEndpoint(rawValue: call.request.path)
    {
      try call.serve(endpoint)
      return .finished
    }
    let path: RequestPath
    do throws(APIError) { path = try RequestPath(call.request.path, in: call.kinds) } catch {
      if mayLackCRD { return .suspend(Self.rerunAfterReadBarrier) }
      try rejectUnrouted(error)
    }
    switch path {
    case .objects(let path):
      let isWatch = call.query.flag("watch") ?? false
      let verb: Verb
      do throws(APIError) {
        verb = try path.verb(method: call.request.method, isWatch: isWatch)
      } catch {
        try rejectUnrouted(error)
      }
      route = .resource(verb, path)
      let crd = path.resource.type.flatMap { $0.isCustom ? call.results.served.crd(of: $0) : nil }
      return .resolved(RequestTarget(subject: RequestSubject(verb, path), crd: crd))
    case .document(let document): route = .document(document)
    case .other: if mayLackCRD { return .suspend(Self.rerunAfterReadBarrier) }
    }
    return .proceed
  }

  /// 403 takes precedence over 404 and 405, so that unauthorized clients cannot learn which resources exist.
  private func rejectUnrouted(_ error: APIError) throws(APIError) -> Never {
    try call.authorize(AuthorizationAttributes(call.attributes, call.query))
    throw error
  }

  /// Whether an unknown path may belong to a CRD that this member has not applied or read yet.
  private var mayLackCRD: Bool {
    call.rerunCount == 0 && call.request.path.hasPrefix("/apis/")
      && !(call.context.member.servesReadsLocally
        && call.context.kinds.cache.current === call.results.served)
  }

  private static func rerunAfterReadBarrier(_ call: KubernetesCall, _: @Sendable () -> Void) {
    call.afterReadBarrier { call.rerun() }
  }

  /// Suspends a kubelet's request that the Node authorizer might deny only because this member lags.
  private func syncNodeGraph() -> StageOutcome {
    guard case .resource = route, call.needsNodeGraphSync(for: attributes) else { return .proceed }
    return .suspend { call, resume in call.syncNodeGraph(then: resume) }
  }

  /// Authorizes the request with RBAC and the Node authorizer. Only `GET /version` is exempt.
  private func authorize() throws(APIError) -> StageOutcome {
    if case .document(.version) = route, call.request.method == "GET", call.mayGetPublicPaths {
      return .proceed
    }
    try call.authorize(attributes)
    return .authorized
  }

  private func negotiate() throws(APIError) -> StageOutcome {
    guard case .resource(let verb, let path) = route else { return .proceed }
    if path.resource.type == nil || !call.isNodeProxy(path) {
      return try call.negotiate(verb, path)
    }
    guard path.subresource == "log", let headers = try call.acceptWebSocket() else {
      return .proceed
    }
    return .negotiated(ResponseFormat(.json), upgrade: headers)
  }

  /// Moves a write with a large body to a reader thread, because decoding it would stall the event loop.
  private func offloadLargeBody() -> StageOutcome {
    guard call.request.body.count > SizeThreshold.inlineWrite,
      case .resource(let verb, let path) = route, verb != .get, verb != .list, verb != .watch,
      path.resource.type == nil || !call.isNodeProxy(path)
    else { return .proceed }
    return .suspend { call, resume in call.onReaderThread(resume) }
  }

  /// Suspends a write with a large body or object until there is memory for it.
  private func reserveMemory() throws(APIError) -> StageOutcome {
    guard case .resource(let verb, let path) = route, verb != .get, verb != .list, verb != .watch,
      path.resource.type == nil || !call.isNodeProxy(path)
    else { return .proceed }
    let bytes = try call.memoryNeeded(to: verb, path)
    if bytes == 0 { return .proceed }

    return .suspend { call, resume in
      let isLong = call.request.body.count > SizeThreshold.inlineWrite
      let isReserved = call.reserveMemory(bytes, for: .write) {
        if isLong { call.onReaderThread(resume) } else { resume() }
      }
      if isReserved { resume() }
    }
  }

  /// Decodes the options and the body of a write of one stored object.
  private mutating func decode() throws(APIError) -> StageOutcome {
    guard case .resource(let verb, let path) = route,
      verb == .create || verb == .update || verb == .patch || verb == .delete,
      let type = path.resource.type, path.subresource != "token", !call.isNodeProxy(path)
    else { return .proceed }
    do throws(APIError) {
      write = try call.responder.withWorkBudget { [call] () throws(APIError) in
        try WriteHandler(call, verb, path, type, in: call.context.writes)
      }
    } catch {
      if call.target?.crd == nil || error == .needsReader { throw error }
      // A newer CRD, which this member has not applied yet, may allow the body.
      return .suspend { call, _ in
        call.afterReadBarrier {
          call.rejectingErrors { () throws(APIError) in
            try call.checkCRD()
            throw error
          }
        }
      }
    }
    return .proceed
  }

  /// Commits a write or reads one object. Other requests go to a handler that encodes its response as it proceeds.
  private func execute() throws(APIError) -> StageOutcome {
    if let write { return write.execute() }
    switch route {
    case .resource(let verb, let path):
      if verb == .get, let type = path.resource.type, !call.isNodeProxy(path) {
        return try call.get(path, type)
      }
      try execute(verb, path)
    case .document(let document): call.serve(document)
    case .nonResource:
      if HealthEndpoints.serve(call, isAuthorized: true) || HealthEndpoints.serveMetrics(call)
        || HealthEndpoints.serveStatus(call)
      {
        break
      }
      if let document = IssuerDocument(path: call.request.path), call.request.method == "GET" {
        call.serve(document)
      } else {
        call.serveExtension()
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
    if call.isNodeProxy(path) { return try call.proxyToNode(path, type) }
    switch verb {
    case .list: try ListHandler(call, path, type, in: call.context.reads).start()
    case .watch: try WatchHandler(call, path, type, in: call.context.reads).start()
    case _ where path.subresource == "token": try call.issueToken(path)
    default: try DeleteCollectionHandler(call, path, type, in: call.context.writes).start()
    }
  }

  /// Converts the object of a get. If its stored bytes can be sent without decoding them, the request ends here.
  private func convert() -> StageOutcome {
    guard case .resource(_, let path) = route, let type = path.resource.type else {
      return .proceed
    }
    switch object {
    case nil, .copied: return .proceed
    case .resident(let record):
      if path.subresource == nil, call.audit?.logsResponse != true,
        sendStoredBytes(of: record, path)
      {
        return .finished
      }
      return call.convert(record, path, type)
    }
  }

  private func sendStoredBytes(of record: Record, _ path: ObjectPath) -> Bool {
    unsafe record.withValue { value in
      let value = unsafe value.assumingMemoryBound(to: UInt8.self).span
      return path.resource.withResponseBody(value, at: record.revision.main, in: call.form) {
        body in
        if body.count >= SizeThreshold.compression {
          return unsafe body.withUnsafeBufferPointer { unsafe call.respond(200, Bytes($0)) }
        }
        Self.audit(call, status: 200, isComplete: true)
        call.responder.respond(status: 200, headers: call.responseHeaders(), lending: body)
      }
    }
  }

  private func encode() throws(APIError) -> StageOutcome {
    try write?.encode()
    if case .copied(let record) = object, case .resource(_, let path) = route,
      let type = path.resource.type
    {
      let encoder = ResponseEncoder(type, version: path.resource.version, form: call.form)
      call.respond(200, try encoder.responseBody(record, part: path.subresource))
    }
    return .finished
  }

  /// The end of every request, also of one that a stage has rejected. Callable from any thread.
  private static func finish(_ call: KubernetesCall, _ response: EncodedResponse) {
    let (status, headers) = (response.status, response.headers)
    audit(call, status: status, isComplete: response.body != nil)
    guard let body = response.body else {
      return call.responder.begin(status: status, headers: headers)
    }
    call.responder.perform {
      call.responder.respond(status: status, headers: headers, body: body)
      call.memory?.settle(at: 0)
    }
  }

  /// Records the response in the audit log and the metrics, before the client can see it.
  private static func audit(_ call: KubernetesCall, status: Int, isComplete: Bool) {
    call.audit?.recordResponse(status, isComplete: isComplete)
    call.recordMetrics(status, isComplete: isComplete)
  }

  private var attributes: AuthorizationAttributes {
    switch route {
    case .resource(let verb, let path): AuthorizationAttributes(verb, path, call.query)
    case .document:
      AuthorizationAttributes(call.request.method.lowercased(), path: call.request.path)
    case .nonResource: AuthorizationAttributes(call.attributes, call.query)
    }
  }
}
