internal import APIMachinery
internal import Authorization
internal import Documents
internal import ObjectClient
internal import ObjectRecovery
internal import Primitives
internal import Registry
internal import Requests
internal import Synchronization

/// Audits each object of an apply as a request of its own, so that the policy's rules for its
/// resource apply. All events have the audit ID of the apply.
final class ApplyAudit: Sendable {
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

  /// - Parameter logsReads: whether an unchanged object is logged, as a `get`.
  init?(_ origin: AuditOrigin?, isDryRun: Bool, logsReads: Bool, in context: KubernetesContext) {
    guard let log = context.auditLog, let origin else { return nil }
    (self.log, authorizer, self.origin) = (log, context.authorizer, origin)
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

  /// Returns the key in `records`. A replaced object has two events, and its deletion sorts first.
  private static func slot(_ verb: ByteString, _ object: ObjectReference) -> Bytes {
    object.key + (verb == "delete" ? [] : [0])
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
    let earlier = records.withLock { $0[key]?.verb }
    // An object that occurs twice must not hide its write behind a read.
    if verb == "get", !logsReads || earlier != nil { return }
    guard var record = makeRecord(verb, write.object) else { return }
    record.setRequestName(write.object.name)
    if earlier != verb, !log.addAhead(record) { throw AuditedRequest.unlogged }

    record.annotations = annotations
    let user = origin.impersonated ?? origin.sender
    record.setDecision(true, because: authorizer.reason(for: access, of: user))
    if let body = write.body, verb != "get" { record.setRequestObject(body) }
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

  /// Records a recovered object as a create or an update, which the policy's rules know.
  /// - Parameter isCommitted: nil before the write.
  /// - Throws: if the log is in blocking mode and cannot be written.
  func record(recoveryOf item: RecoveryPlan.Item, isCommitted: Bool?) throws(APIError) {
    let (verb, object) = (item.action == .create ? "create" : "update", item.reference)
    guard var record = makeRecord(verb, object) else { return }
    record.setRequestName(object.name)
    record.annotations = AuditAnnotations()
    record.annotations?.add("keelson.dev/recovered-revision", "\(item.revision)")
    guard let isCommitted else {
      if !log.addAhead(record) { throw AuditedRequest.unlogged }
      return
    }
    if !isCommitted { record.setError(APIError(409, "Conflict", "the write was not confirmed")) }
    record.setStatusCode(!isCommitted ? 409 : item.action == .create ? 201 : 200)
    records.withLock { $0[object.key] = (verb, record, !isCommitted) }
  }

  /// Logs the outcomes. After a `failure`, the admitted writes have failed too.
  func finish(failure: APIError?) async {
    let entries = records.withLock { $0 }
    let deadline = ContinuousClock.now + .seconds(10)
    for (key, entry) in entries.sorted(by: { isOrdered($0.key, before: $1.key) }) {
      var record = entry.record
      if entries[key + [0]]?.isRejected == true, !entry.isRejected {
        record.setError(APIError(409, "Conflict", "the object's replacement was rejected"))
        record.setStatusCode(409)
      }
      if let failure, !entry.isRejected, entry.verb != "get" {
        // Its message may quote an object whose contents the policy keeps out of the log.
        record.setError(APIError(failure.code, failure.reason, "the apply failed as a whole"))
        record.setStatusCode(failure.code)
      }
      await log.waitForRoom(until: deadline)
      log.add(record, .responseComplete)
    }
  }
}
