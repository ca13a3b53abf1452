internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonKubernetesAuthentication
internal import KeelsonKubernetesRuntime
internal import KeelsonManifests
internal import KeelsonMember
internal import KeelsonMemory
internal import KeelsonPrimitives
internal import KeelsonRecovery
internal import KeelsonRequests

extension KubernetesCall {
  /// The memory that a rollback, an undo or a recovery waits for, because its request does not show what it needs. Once
  /// it runs, it gets more only if there is room.
  private var firstPlanBytes: Int { min(32 * 1024 * 1024, context.member.memory.capacity / 2) }

  /// Serves `AtomicRequest.path`. POST applies the body, and GET describes apply sets.
  func serveApply() throws(APIError) {
    let check = try authorizeEachObject().check
    guard request.method == "POST" || request.method == "GET" else {
      throw APIError(405, "MethodNotAllowed", "use POST to apply, and GET to list versions")
    }
    let parsed = try AtomicRequest(query.all)
    let author = ChangeAuthor(
      user: requester.name, impersonator: impersonator, manager: AtomicRequest.toolName)
    let apply = ServerApply(
      store: MemberObjectStore(context, author: author), user: requester,
      audit: objectAudit(isDryRun: parsed.options.isDryRun), check: check, authorizer: authorizer)
    let (bytes, largest) = (
      MemoryEstimate.apply(bytes: request.body.count), context.member.memory.largest
    )
    guard bytes <= largest else { throw APIError(MemoryShortage.tooLarge(bytesMax: largest)) }

    // The plan also reads the objects that it replaces.
    let reserved =
      if case .rollBack = parsed.operation { firstPlanBytes } else { bytes + bytes / 2 }
    try enqueue(on: apply.store, reserving: reserved) { () async throws(APIError) in
      try await self.execute(parsed, apply)
    }
  }

  /// Serves `InspectionEndpoint.recover`, once the request is authorized.
  func serveRecovery() throws(APIError) {
    let parsed = try recoveryRequest()
    let recovery = ServerRecovery(
      store: MemberObjectStore(context, author: try writeOptions(.create).author),
      audit: objectAudit(isDryRun: false), user: requester, authorizer: authorizer)
    try enqueue(on: recovery.store, reserving: firstPlanBytes) { () async throws(APIError) in
      self.respond(200, try await recovery.run(parsed).value.json)
    }
  }

  /// Serves `InspectionEndpoint.undo`, once the user may read the history of its namespace.
  func serveUndo() throws(APIError) {
    let namespace = query["namespace"] ?? ""
    if let complaint = NamespaceName.errorMessage(namespace) {
      throw .badRequest("namespace \(complaint)")
    }
    let objects = try authorizeEachObject()
    let parsed = try recoveryRequest()
    let apply = ServerApply(
      store: MemberObjectStore(context, author: try writeOptions(.create).author), user: requester,
      audit: objectAudit(isDryRun: parsed.isDryRun), check: objects.check, authorizer: authorizer)
    let undo = ServerUndo(apply: apply, authorizer: objects, namespace: namespace)
    try enqueue(on: apply.store, reserving: firstPlanBytes) { () async throws(APIError) in
      self.respond(200, try await undo.run(parsed).value.json)
    }
  }

  private func recoveryRequest() throws(APIError) -> RecoveryRequest {
    guard request.method == "POST" else {
      throw APIError(405, "MethodNotAllowed", "only POST is supported")
    }
    guard request.body.count <= KubernetesLimits.recoveryRequestBytes,
      let body = try? Value(json: request.body)
    else {
      throw .badRequest(
        "the body must be JSON of at most \(KubernetesLimits.recoveryRequestBytes) bytes")
    }
    return try RecoveryRequest(body)
  }

  func objectAudit(isDryRun: Bool) -> ObjectAudit? {
    let origin = audit?.origin(of: sender, impersonating: fields.isImpersonating ? requester : nil)
    return ObjectAudit(origin, isDryRun: isDryRun, logsReads: true, in: context)
  }

  /// Runs `body` on an apply thread when it is the user's turn.
  /// - Parameter bytes: the memory to wait for, including that of the request's body.
  func enqueue(
    on store: MemberObjectStore, reserving bytes: Int = 0,
    _ body: @escaping @Sendable () async throws(APIError) -> Void
  ) throws(APIError) {
    guard ApplyExecutor.shared != nil else { throw .unavailable("no thread can be started") }
    responder.onCancel = { store.abort(with: .requestTimeout) }
    // An earlier apply can take minutes, in which other bodies must get through.
    _ = responder.yieldRequestBudget()

    // The barrier also verifies the credentials against the revocations of other members.
    afterReadBarrier { [self] in
      let isQueued = context.applies.submit(of: sender.name) { done in
        self.reserve(bytes, in: store, orElse: done) {
          ApplyExecutor.submit {
            defer {
              store.memory.end()
              done()
            }
            self.webhookAuthorizer?.allowBlocking()
            do throws(APIError) { try await body() } catch { self.reject(error) }
          }
        }
      }
      if !isQueued { reject(.tooManyRequests) }
    }
  }

  /// Calls `body` once the store has its first memory, or `refused` after the request has been rejected.
  private func reserve(
    _ bytes: Int, in store: MemberObjectStore, orElse refused: @escaping @Sendable () -> Void,
    _ body: @escaping @Sendable () -> Void
  ) {
    guard bytes > MemoryLimits.unreservedBytes else { return body() }
    let start: @Sendable (MemoryReservation?) -> Void = { granted in
      guard let granted else { return refused() }
      store.memory.start(with: granted)
      self.responder.execute {
        self.responder.releaseRequestBudget()
        body()
      }
    }
    if let granted = reserve(bytes, for: .plan, later: start) { start(granted) }
  }

  private func execute(_ parsed: AtomicRequest, _ apply: ServerApply) async throws(APIError) {
    if request.method == "GET" {
      return respond(200, try await apply.report(parsed).json)
    }
    guard parsed.hasBody || request.body.isEmpty else {
      throw .badRequest("a rollback has no body, and neither has a deletion or an outcome")
    }
    let files =
      parsed.hasBody
      ? try AtomicRequest.files(in: request.body, contentType: header("content-type")) : []
    let result = try await apply.run(parsed, files)
    if let failure = result.failure { audit?.reject(failure) }
    respond(result.failure?.code ?? 200, result.response.json)
  }
}
