internal import KeelsonAPIMachinery
internal import KeelsonAudit
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonRequests
internal import KeelsonStoredObjects
internal import Synchronization

/// Audits each object or collection that a request reads or writes as a request of its own, so
/// that the policy's rules for its resource apply. All events have the request's audit ID.
final class ObjectAudit: Sendable {
  private let log: AuditLog
  private let authorizer: any Authorizer
  private let origin: AuditOrigin
  private let isDryRun: Bool
  private let logsReads: Bool
  /// The last attempt for each object. Its outcome is known only after the commit.
  private let records = Mutex<[Bytes: (verb: ByteString, record: AuditRecord, isRejected: Bool)]>(
    [:])

  private static let methods = [
    "create": "POST", "update": "PUT", "patch": "PATCH", "delete": "DELETE",
  ]

  /// - Parameter logsReads: whether reads are logged. An unchanged object counts as a `get`.
  init?(_ origin: AuditOrigin?, isDryRun: Bool, logsReads: Bool, in context: KubernetesContext) {
    guard let log = context.monitoring.auditLog, let origin else { return nil }
    self.log = log
    authorizer = context.access.authorizer
    self.origin = origin
    (self.isDryRun, self.logsReads) = (isDryRun, logsReads)
  }

  private func makeRecord(_ verb: ByteString, _ object: ObjectReference) -> AuditRecord? {
    let type = object.type
    let parts =
      (type.group.isEmpty ? ["api"] : ["apis", type.group]) + [object.version]
      + (object.namespace.map { ["namespaces", $0] } ?? []) + [type.plural]
      + (verb == "create" || object.name.isEmpty ? [] : [object.name])
    let path = parts.map { "/" + PercentEncoding.encoded(Bytes($0.utf8)) }.joined()
    return origin.record(
      RequestAttributes(method: Self.methods[verb] ?? "GET", path: path, QueryParameters("")),
      target: path + (isDryRun ? "?dryRun=All" : ""), log.policy)
  }

  /// Returns the key in `records`. An object's read sorts first, and then its deletion if it is replaced.
  private static func slot(_ verb: ByteString, _ object: ObjectReference) -> Bytes {
    object.key + [0, isRead(verb) ? 0 : verb == "delete" ? 1 : 2]
  }

  static func isRead(_ verb: ByteString) -> Bool { verb == "get" || verb == "list" }

  /// Records a read that was authorized.
  /// - Throws: if the log is in blocking mode and cannot be written.
  func recordRead(_ verb: ByteString, _ object: ObjectReference) throws(APIError) {
    let key = Self.slot(verb, object)
    guard logsReads, records.withLock({ $0[key] == nil }), var record = makeRecord(verb, object)
    else { return }
    if !log.addAhead(record) { throw AuditedRequest.unlogged }

    let user = origin.impersonated ?? origin.sender
    record.setDecision(true, because: authorizer.reason(for: object.access(verb), of: user))
    record.setStatusCode(200)
    records.withLock { $0[key] = (verb, record, false) }
  }

  func recordDenial(of verb: ByteString, _ object: ObjectReference, _ error: APIError) {
    guard var record = makeRecord(verb, object) else { return }
    record.setRequestName(object.name)
    record.setError(error)
    record.setStatusCode(error.code)
    records.withLock { $0[Self.slot(verb, object)] = (verb, record, true) }
  }

  /// Records the admission of an authorized write.
  /// - Throws: if the log is in blocking mode and cannot be written.
  func record(
    _ write: ObjectWrite, _ access: AuthorizationAttributes, _ outcome: Result<WritePlan, APIError>,
    _ annotations: AuditAnnotations?
  ) throws(APIError) {
    let (key, verb) = (Self.slot(access.verb, write.object), access.verb)
    if verb == "get" { return try recordRead(verb, write.object) }
    let earlier = records.withLock { $0[key]?.verb }
    guard var record = makeRecord(verb, write.object) else { return }
    record.setRequestName(write.object.name)
    if earlier != verb, !log.addAhead(record) { throw AuditedRequest.unlogged }

    record.annotations = annotations
    let user = origin.impersonated ?? origin.sender
    record.setDecision(true, because: authorizer.reason(for: access, of: user))
    if let body = write.body { record.setRequestObject(body) }
    switch outcome {
    case .success(let plan):
      record.setStatusCode(plan.status)
      if record.logsResponse { record.setResponse(plan.response(at: .zero)) }
    case .failure(let error):
      record.setError(error)
      record.setStatusCode(error.code)
    }
    records.withLock { $0[key] = (verb, record, (try? outcome.get()) == nil) }
  }

  /// Marks the admitted writes as failed, because a new plan follows. It may leave some of them out.
  func discardPlan() {
    records.withLock { records in
      for (key, entry) in records where !entry.isRejected && !Self.isRead(entry.verb) {
        records[key]?.record.setError(APIError(409, "Conflict", "the write was left out"))
        records[key]?.record.setStatusCode(409)
      }
    }
  }

  /// Records a recovered object as a create, an update or a delete, which the policy's rules know.
  /// - Parameter isCommitted: nil before the write.
  /// - Throws: if the log is in blocking mode and cannot be written.
  func record(_ write: RecoveredWrite, isCommitted: Bool?) throws(APIError) {
    let verb = write.verb
    let object = write.object
    guard var record = makeRecord(verb, object) else { return }
    record.setRequestName(object.name)
    record.annotations = AuditAnnotations()
    record.annotations?.add("keelson.dev/recovered-revision", "\(write.revision)")
    guard let isCommitted else {
      if !log.addAhead(record) { throw AuditedRequest.unlogged }
      return
    }
    if !isCommitted { record.setError(APIError(409, "Conflict", "the write was not confirmed")) }
    record.setStatusCode(!isCommitted ? 409 : verb == "create" ? 201 : 200)
    records.withLock { $0[Self.slot(verb, object)] = (verb, record, !isCommitted) }
  }

  /// Logs the outcomes. After a `failure`, the admitted writes have failed too.
  func finish(failure: APIError?) async {
    let deadline = ContinuousClock.now + .seconds(10)
    for record in outcomes(after: failure) {
      await log.waitForRoom(until: deadline)
      log.add(record, .responseComplete)
    }
  }

  /// Logs the outcomes of a request that has few, without waiting for room in the log's queue.
  func finishAtOnce() { for record in outcomes(after: nil) { log.add(record, .responseComplete) } }

  private func outcomes(after failure: APIError?) -> [AuditRecord] {
    let entries = records.withLock { $0 }
    return entries.sorted { isOrdered($0.key, before: $1.key) }.map { key, entry in
      var record = entry.record
      if entry.isRejected || Self.isRead(entry.verb) { return record }
      if entry.verb == "delete", entries[Bytes(key.dropLast()) + [2]]?.isRejected == true {
        record.setError(APIError(409, "Conflict", "the object's replacement was rejected"))
        record.setStatusCode(409)
      }
      if let failure {
        // Its message may quote an object whose contents the policy keeps out of the log.
        record.setError(APIError(failure.code, failure.reason, "the apply failed as a whole"))
        record.setStatusCode(failure.code)
      }
      return record
    }
  }
}
