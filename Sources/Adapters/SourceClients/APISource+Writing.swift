internal import KeelsonAPIMachinery
internal import KeelsonAuthorization
package import KeelsonDocuments
internal import KeelsonKubernetesConnection
package import KeelsonManifests
package import KeelsonObjectSources
package import KeelsonPrimitives
package import KeelsonRecovery
internal import KeelsonStoredObjects

extension APISource {
  package func apply(
    _ files: [any ManifestFile], _ query: Query, concurrency: Int, report: (ImportEvent) -> Void
  ) async throws -> ApplyResult {
    guard traits.moment == nil else {
      throw SourceFailure(
        "a member plans only against its current state: give --snapshot or --backup-target")
    }
    let body = files.isEmpty ? [] : AtomicRequest.body(of: try LoadedFile.all(files))
    return ApplyResult(try await sendApply("POST", query, body))
  }

  package func applySets(_ query: Query) async throws -> Value {
    try await sendApply("GET", query, [])
  }

  /// Has a member plan a recovery and, unless it is a dry run, execute it.
  package func recover(_ request: RecoveryRequest) async throws -> RecoveryReport {
    RecoveryReport(
      try await send("POST", InspectionEndpoint.recover.rawValue, body: request.value.json))
  }

  /// Has a member plan an undo with the user's own rights and, unless it is a dry run, execute it.
  package func undo(_ request: RecoveryRequest, in namespace: String) async throws -> RecoveryReport
  {
    RecoveryReport(
      try await send(
        "POST", InspectionEndpoint.undo.rawValue, ["namespace": namespace], body: request.value.json
      ))
  }

  /// Whether the server says that the user lacks a verb on `history` in all namespaces.
  package func deniesHistory(_ verb: ByteString) async throws -> Bool {
    let attributes = Value.object([
      "group": "keelson.dev", "resource": "history", "verb": .string(verb),
    ])
    let review = Value.object([
      "apiVersion": "authorization.k8s.io/v1", "kind": "SelfSubjectAccessReview",
      "spec": .object(["resourceAttributes": attributes]),
    ])
    let response = try await client.send(
      "POST", "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews", body: review.json)
    // If an authorizer has failed, an administrator must not get the lesser undo.
    let status = response.body["status"]
    return response.status == 201 && status?["allowed"] != true && status?["evaluationError"] == nil
  }

  /// Has a member revoke a user, and returns the value of its `RevocationReport`.
  package func revoke(_ user: String, allowsUnknown: Bool) async throws -> Value {
    let query: Query = ["user": user, "allowUnknown": "\(allowsUnknown)"]
    return try await send("POST", InspectionEndpoint.revoke.rawValue, query, body: [])
  }

  private func sendApply(_ method: String, _ query: Query, _ body: Bytes) async throws -> Value {
    var query = query
    query["defaultNamespace"] = query["defaultNamespace"] ?? client.namespace
    return try await send(
      method, AtomicRequest.path, query, type: String(AtomicRequest.filesType), body: body)
  }

  private func send(
    _ method: String, _ path: ByteString, _ query: Query = [:], type: String? = nil, body: Bytes
  ) async throws -> Value {
    let (status, response) = try await client.sendWaitingForCapacity(
      method, String(path), query: query.sorted(by: <).map { ($0, $1) }, contentType: type,
      body: body)
    // An apply with errors has another status, and still a result.
    if status == 200 || response["summary"] != nil { return response }

    try await requireKeelson(for: String(path), after: status)
    // An earlier member is strict about parameters and fields, and would not refuse any harm.
    let unknown: [ByteString] = [
      "the parameter allow is unknown", "the field \"allow\" is unknown",
    ]
    if unknown.contains(where: { response.string("message").hasPrefix($0) }) {
      throw SourceFailure(
        "nothing was written, because the member is of an earlier release, which does not check for "
          + "harms: upgrade it, or use the keelsonctl of its release")
    }
    throw SourceFailure(
      String(response.string("message", or: "unexpected response \(status)")),
      reason: String(response.string("reason")))
  }
}
