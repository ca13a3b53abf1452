internal import KeelsonAPIMachinery
internal import KeelsonEncoding
internal import KeelsonEnvironment
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonKubernetesAuthentication
internal import KeelsonKubernetesCaches
internal import KeelsonKubernetesMetrics
internal import KeelsonKubernetesRuntime
internal import KeelsonKubernetesWebhooks
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonMemory
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import KeelsonRequests

/// The state of one request to the Kubernetes API, shared by `RequestPipeline` and the handlers.
///
/// `@unchecked Sendable`: used by one thread at a time, either the connection's event loop or a worker that the request
/// was handed to.
final class KubernetesCall: @unchecked Sendable {
  let context: KubernetesContext
  let request: HTTPRequest
  let fields: ParsedHeaders
  let client: ConnectionIdentity
  let responder: HTTPResponder
  let query: QueryParameters
  /// What the stages have returned. Only `record` and `restart` change these, on the event loop.
  private(set) var identity = RequestIdentity()
  private(set) var results = StageResults()
  /// The gzip stream that a watch's initial events began, which its changes continue.
  var eventCompression: GzipStream?
  /// The warnings that any response gets: about the credential, or the objects of a collection that are deleted so far.
  var warnings: [ByteString] = []
  private(set) var rerunCount = 0
  let arrival: MonotonicTime
  /// Whether the response has not started yet.
  private(set) var isInFlight = true
  /// Whether the request was logged for blocking its event loop. Confined to that loop.
  private var hasBlockedLoop = false
  let times = RequestTimes()
  /// The memory of a large write or get, until its response is queued.
  var memory: MemoryReservation?
  var authorization = AuthorizationState()
  /// Nil without an authorization webhook.
  var webhookAuthorizer: WebhookAuthorizer?
  /// Runs the stages after authentication.
  private let runStages: @Sendable (KubernetesCall) -> Void
  /// Passes a response to the last stages of the pipeline.
  let finish: @Sendable (KubernetesCall, EncodedResponse) -> Void
  /// The request's audit events, or nil if there is no audit log.
  let audit: AuditedRequest?

  var kinds: ResourceTable { results.served.table }
  var target: RequestTarget? { results.target }
  /// The response format; JSON for a request that negotiates none.
  var form: ResponseFormat { results.form ?? ResponseFormat(.json) }
  private var subject: RequestSubject? { results.target?.subject }

  init(
    _ context: KubernetesContext, _ request: HTTPRequest, _ responder: HTTPResponder,
    restart: @escaping @Sendable (KubernetesCall) -> Void,
    finish: @escaping @Sendable (KubernetesCall, EncodedResponse) -> Void
  ) {
    (runStages, self.finish) = (restart, finish)
    self.context = context
    self.request = request
    self.responder = responder
    query = QueryParameters(request.query ?? "")
    arrival = context.monitoring.metrics.now
    context.monitoring.metrics.inflight.begin(method: request.method)
    client = ConnectionIdentity.at(request.peer)
    fields = client.fields(of: request.headers)
    let id = RequestIdentifier.of(requested: fields.identifier)
    // Reserve room for the headers that every response adds.
    responder.commonHeaders = Headers(RequestIdentifier.header, id, reserving: 256)
    audit = context.monitoring.auditLog.map { [query] in AuditedRequest(id, request, query, in: $0)
    }
  }

  deinit { endInFlight() }

  private static let generatedTokenWarning: ByteString =
    "Use tokens from the TokenRequest API or manually created secret-based tokens instead of auto-generated secret-based tokens."

  /// Keeps the result of a stage for the later stages and the handlers.
  @inline(__always)
  func record(_ outcome: StageOutcome) {
    switch outcome {
    case .authenticated(let sender):
      identity = RequestIdentity(sender: sender, isBypassed: sender.isAdministrator)
      if sender.hasGeneratedToken { warnings = [Self.generatedTokenWarning] }
    case .impersonating(let other): (identity.impersonation, identity.isBypassed) = (other, false)
    case .selected(let kinds): results.served = kinds
    case .resolved(let target): results.target = target
    case .authorized: results.target?.isAuthorized = true
    case .negotiated(let form, let headers):
      (results.form, results.upgradeHeaders) = (form, headers)
    case .proceed, .read, .finished, .suspend, .deferred: break
    }
  }

  /// Runs the stages after authentication again.
  func restart() {
    assertOnLoop()
    results = StageResults()
    runStages(self)
  }

  /// Traps in debug builds if the caller is not on the connection's event loop.
  func assertOnLoop() {
    assert(responder.loop.isCurrent, "a request for \(request.path) left its event loop")
  }

  /// Records the response in the metrics, and in the slow request log if it is complete.
  func recordMetrics(_ status: Int, isComplete: Bool) {
    let nanoseconds = nanoseconds
    if let attempt = authorization.impersonationAttempt {
      context.monitoring.metrics.impersonation.note(attempt)
    }
    endInFlight()
    context.monitoring.metrics.note(
      request, subject, code: status, nanoseconds: nanoseconds, ofWebhooks: times[.webhooks])
    if isComplete { logIfSlow(after: nanoseconds) }
  }

  private var nanoseconds: Int64 { context.monitoring.metrics.nanoseconds(since: arrival) }

  private func endInFlight() {
    if isInFlight { context.monitoring.metrics.inflight.end(method: request.method) }
    isInFlight = false
  }

  /// Logs the request if it was slow. Call it just before the last chunk of the response is sent.
  func logIfSlow() { logIfSlow(after: nanoseconds) }

  private func logIfSlow(after nanoseconds: Int64) {
    guard context.monitoring.slowRequests.includes(nanoseconds: nanoseconds, times) else { return }
    context.monitoring.slowRequests.note(logged, nanoseconds: nanoseconds, times)
  }

  /// Logs the request, once, if it has run on its event loop for too long since `start`.
  func logIfLoopWasBlocked(since start: MonotonicTime) {
    let nanoseconds = context.monitoring.metrics.nanoseconds(since: start)
    guard nanoseconds > context.monitoring.slowRequests.nanosecondsMax, responder.loop.isCurrent,
      !hasBlockedLoop
    else { return }
    hasBlockedLoop = true
    context.monitoring.slowRequests.noteBlockedLoop(by: logged, nanoseconds: nanoseconds)
  }

  /// Reads only what the event loop alone writes, because a reader thread may have the request.
  private var logged: SlowRequestLog.Request {
    SlowRequestLog.Request(
      verb: RequestMetrics.verb(of: request, subject?.verb), resource: subject?.resource.name ?? "",
      target: request.path + (request.query.map { "?\($0)" } ?? ""), user: sender.name,
      remoteAddress: ByteString(request.peer.remoteAddress))
  }

  /// Runs `body`, and responds with the error if it throws.
  func rejectingErrors(_ body: () throws(APIError) -> Void) {
    do throws(APIError) { try body() } catch { reject(error) }
  }

  /// Throws `crdChanged` if the request's CRD is no longer current. Call it after reading objects.
  func checkCRD() throws(APIError) { try target?.crd?.check(in: context.member.store) }

  /// Serves the request again, because the CRDs with which it was resolved may be outdated.
  func rerun() {
    rerunCount += 1
    restart()
  }

  // MARK: Waiting

  /// Runs `body` on the event loop once all writes that were acknowledged before the request are visible here, and the
  /// request is still authorized.
  func afterReadBarrier(_ body: @escaping @Sendable () -> Void) {
    if context.member.servesReadsLocally { return responder.perform(body) }
    if context.member.isUnavailable { return responder.execute { self.reject(.noLeader) } }
    let startTime = RequestTimes.now
    context.member.linearizableRead { result in
      let revision = self.context.member.store.currentRevision
      self.responder.execute {
        self.times.add(.majority, since: startTime)
        let resumeTime = RequestTimes.now
        defer { self.logIfLoopWasBlocked(since: resumeTime) }
        switch result {
        case .success: self.reauthorize(through: revision, then: body)
        case .failure(.tooManyRequests): self.reject(.tooManyRequests)
        case .failure(.stopped): self.reject(.stopping)
        case .failure(.noLeader): self.reject(.noLeader)
        case .failure(let error):
          self.reject(.unavailable("the linearizable read failed: \(error)"))
        }
      }
    }
  }

  /// Runs `body` on the event loop once the store has reached `revision`, which the client may have seen on another
  /// member. If the revision does not exist yet, `body` must reject it.
  func afterReaching(_ revision: Revision, _ body: @escaping @Sendable () -> Void) {
    if context.member.store.currentRevision >= revision { return responder.perform(body) }
    afterReadBarrier(body)
  }

  /// The request's attributes, derived from its method, path and query without the resource table.
  var attributes: RequestAttributes {
    RequestAttributes(method: request.method, path: request.path, query)
  }
}

extension RecordConverter {
  init?(_ type: ResourceType, version: ByteString, for call: KubernetesCall) {
    guard let conversion = RecordConversion(type, version: version, in: call.kinds) else {
      return nil
    }
    let webhooks = call.context.options.callsConversionWebhooks ? call.context.reads.webhooks : nil
    self.init(
      conversion: conversion, readers: call.context.readers, webhooks: webhooks,
      cache: call.context.reads.convertedRecords)
  }
}
