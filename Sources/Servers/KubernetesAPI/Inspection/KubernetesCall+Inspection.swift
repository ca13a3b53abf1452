internal import KeelsonAPIMachinery
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonKubernetesRuntime
internal import KeelsonMember
internal import KeelsonMemory
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import KeelsonRequests

extension KubernetesCall {
  /// Serves history, search, health and usage on a reader thread.
  func serve(_ endpoint: InspectionEndpoint) throws(APIError) {
    try authorize(endpoint.attributes(namespace: query["namespace"] ?? ""))
    if endpoint == .recover { return try serveRecovery() }
    if endpoint == .undo { return try serveUndo() }
    if endpoint == .revoke { return try serveRevocation() }
    let objects = try authorizeEachObject()
    guard request.method == "GET" else {
      throw APIError(405, "MethodNotAllowed", "only GET is supported")
    }
    // Health matters most when there is no leader, so it takes no read barrier.
    if endpoint == .health { return serveHealth() }

    if endpoint == .history, query.flag("backups") == true {
      return try enqueue(on: MemberObjectStore(context)) { () throws(APIError) in
        try self.inspect(endpoint, objects)
      }
    }
    let bytes =
      endpoint == .usage ? 0 : MemoryEstimate.read(stored: KubernetesLimits.inspectionBytes)
    afterReadBarrier { [self] in
      withMemory(bytes, for: .response) { [self] in
        inListQueue { [self] in
          rejectingErrors { () throws(APIError) in
            if endpoint == .usage { return try serveUsage() }
            try inspect(endpoint, objects)
          }
        }
      }
    }
  }

  private func inspect(
    _ endpoint: InspectionEndpoint, _ objects: ObjectAuthorizer
  ) throws(APIError) {
    let audit = objectAudit(isDryRun: false)
    let inspection = try Inspection(query, in: context, audit: audit, authorizer: objects)
    let response = Result { () throws(APIError) in
      endpoint == .search ? try inspection.search(by: requester) : try inspection.history()
    }
    if restartsAfterWebhook() { return }
    audit?.finishAtOnce()
    respond(200, try response.get().json)
  }

  private func serveHealth() {
    guard query["view"] == "cluster" else {
      return onReaderThread { self.respond(200, self.context.options.health().json) }
    }
    Task {
      let report = await self.context.options.clusterReport()
      self.respond(200, report.json)
    }
  }

  private func serveUsage() throws(APIError) {
    guard let usage = UsageQuery(parameter: { query[ByteString($0)].map { String($0) } }) else {
      throw .badRequest(ByteString(UsageQuery.rules))
    }
    respond(200, context.member.usage(usage).json)
  }
}
