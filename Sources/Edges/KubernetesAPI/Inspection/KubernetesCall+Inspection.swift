internal import APIMachinery
internal import Authorization
internal import Documents
internal import HTTPTransport
internal import Primitives
internal import Requests

extension KubernetesCall {
  /// Serves history, search and health on a reader thread.
  func serve(_ endpoint: InspectionEndpoint) throws(APIError) {
    try authorize(endpoint.attributes(namespace: query["namespace"] ?? ""))
    if endpoint == .recover { return try serveRecovery() }
    let check = try authorizeEachObject()
    guard request.method == "GET" else {
      throw APIError(405, "MethodNotAllowed", "only GET is supported")
    }
    // Health matters most when there is no leader, so it takes no read barrier.
    if endpoint == .health {
      return onReaderThread { self.respond(200, self.context.options.health().json) }
    }

    afterReadBarrier { [self] in
      inListQueue { [self] in
        rejectingErrors { () throws(APIError) in
          let inspection = try Inspection(query, in: context, check: check)
          let response = endpoint == .search ? try inspection.search() : try inspection.history()
          if !restartsAfterWebhook() { respond(200, response.json) }
        }
      }
    }
  }
}
