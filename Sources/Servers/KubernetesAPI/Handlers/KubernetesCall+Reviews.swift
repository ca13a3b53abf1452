internal import KeelsonAPIMachinery
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonEncoding
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonKubernetesAuthentication
internal import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonRequests
internal import KeelsonSerialization

/// Virtual resources, which are not stored.
extension KubernetesCall {
  /// Serves a TokenReview, a SelfSubjectReview, or an access or rules review.
  func review(_ path: ObjectPath) throws(APIError) {
    let options = try writeOptions(.create)
    let legacy = LegacyReview(request.body, for: path.resource)
    let decoded = try decode(legacy?.request ?? request.body, for: path, options)
    audit?.note(decoded.object)
    let review = Review(
      path.resource, namespace: path.namespace, options: options, authorizer: authorizer,
      at: .now)
    try admit(.review, decoded.object, path, options: options) { object, _ throws(APIError) in
      try review.validate(object)
      return object
    } then: { object, warnings throws(APIError) in
      try self.evaluate(review, object) { response in
        if self.restartsAfterWebhook() { return }
        self.respond(
          201, self.form.responseBody(legacy?.downgrade(response) ?? response),
          warnings: decoded.warnings + warnings)
      }
    }
  }

  private func evaluate(
    _ review: Review, _ object: Value, then respond: @escaping @Sendable (Value) -> Void
  ) throws(APIError) {
    guard let token = review.token(in: object, context.access.authenticator.rules) else {
      return try withCurrentAuthorizers(for: review.subject(of: object)) {
        self.offloadingIfLarge { respond(review.response(to: object)) }
      }
    }
    context.access.authenticator.reviewToken(token.text, for: token.audiences) { result in
      self.rejectingErrors { () throws(APIError) in
        let verdict = try result.get()
        self.offloadingIfLarge { respond(review.response(to: object, about: verdict)) }
      }
    }
  }

  /// Serves `componentstatuses`. The store is the only component.
  func serveComponentStatuses(_ path: ObjectPath) throws(APIError) {
    context.monitoring.storeHealth.run(for: responder) { failure in
      self.rejectingErrors { () throws(APIError) in
        try self.serveStoreStatus(path, failure: failure.map(ByteString.init))
      }
    }
  }

  private func serveStoreStatus(_ path: ObjectPath, failure: ByteString?) throws(APIError) {
    let name = "etcd-0"
    let component: Value.Object = [
      "metadata": .object(["name": .string(name)]),
      "conditions": .array([
        .object([
          "type": "Healthy", "status": failure == nil ? "True" : "False",
          "message": .string(failure ?? "ok"),
        ])
      ]),
    ]
    var response: Value.Object = ["apiVersion": "v1", "kind": "ComponentStatusList"]
    if let requested = path.name {
      guard requested == name else {
        var details = APIError.Details()
        (details.name, details.kind) = (requested, path.resource.name)
        throw APIError(404, "NotFound", "\(path.resource.name) \"\(requested)\" not found", details)
      }
      response = component
      response["apiVersion"] = "v1"
      response["kind"] = "ComponentStatus"
    } else {
      response["metadata"] = .emptyObject
      response["items"] = .array([.object(component)])
    }
    respond(200, form.responseBody(.object(response)))
  }
}
