internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonEncoding
internal import KeelsonFieldManager
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonKubernetesRuntime
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonRequests
internal import KeelsonSerialization

/// The stages of `create`, `update`, `patch` and `delete` of one object.
struct WriteHandler {
  private let call: KubernetesCall
  private let context: WriteContext
  private let type: ResourceType
  private let version: ByteString
  private let transaction: ObjectTransaction
  private let warnings: [ByteString]
  private let applySet: ApplySetDeletion?

  /// Decodes the request's options and body.
  init(
    _ call: KubernetesCall, _ verb: Verb, _ path: ObjectPath, _ type: ResourceType,
    in context: WriteContext
  ) throws(APIError) {
    self.call = call
    self.context = context
    self.type = type
    let request = call.request
    var options = try call.writeOptions(verb)
    let contentType = call.header("content-type")
    let version = path.resource.version
    self.version = version
    var body: Value?
    var encodedBody: EncodedBody?
    var patch: ObjectPatch?
    var warnings: [ByteString] = []
    let action: WriteRequest.Verb
    switch verb {
    case .delete:
      action = .delete
      options = try call.deletionOptions(options)
      if options.ignoresReadError { try call.authorizeUnsafeDeletion(of: path) }
    case .patch:
      action = .patch
      patch = try ObjectPatch(contentType: contentType, request.body, isCustom: type.isCustom)
      if let patch { call.audit?.note(body: patch.body) }
    default:
      action = verb == .update ? .update : .create
      let encoding = try ObjectEncoding(contentType: contentType, isCustom: type.isCustom)
      let kind = ObjectBody.bodyKind(of: type, version: version, subresource: path.subresource)
      if verb == .update, encoding == .protobuf, call.audit?.logsRequest != true {
        encodedBody = try EncodedBody(request.body, type, as: kind)
        body = encodedBody?.object.value
      }
      if body == nil {
        let written = try ObjectBody(
          request.body, encoding, as: kind, kinds: call.kinds, validation: options.fieldValidation)
        (body, warnings) = (written.object, written.warnings)
      }
      if let body { call.audit?.note(body) }
    }
    self.warnings = warnings
    applySet = verb == .delete ? ApplySetDeletion(of: type, path, in: context) : nil
    var write = try WriteRequest(
      action, type: type, version: version, namespace: path.namespace, name: path.name ?? "",
      subresource: path.subresource, body: body, patch: patch, options: options, kinds: call.kinds,
      at: .now)
    write.encodedBody = encodedBody
    write.keepRawExtensions(of: request.body)
    call.prepareAdmission(of: &write)
    write.unchangedApplies = context.unchangedApplies
    transaction = ObjectTransaction(
      write, of: type, definedBy: call.target?.crd,
      isLong: request.body.count > SizeThreshold.inlineWrite,
      in: context, on: call.threads, noting: call.times)
  }

  /// Reads the current object, and runs defaulting, admission and validation.
  func admit() -> StageOutcome {
    .suspend { [transaction, applySet] call, resume in
      // A large body was decoded on a reader thread, which can go on unless it must wait for a majority.
      if call.request.body.count > SizeThreshold.inlineWrite, applySet == nil,
        context.member.servesReadsLocally
      {
        return transaction.admit(isOnReader: true, then: resume)
      }
      call.afterReadBarrier {
        guard let applySet else { return transaction.admit(then: resume) }
        applySet.prepare(for: call) { transaction.admit(then: resume) }
      }
    }
  }

  /// Commits the admitted write. After a conflict, admission runs again.
  func execute() -> StageOutcome {
    .suspend { [transaction] call, resume in
      transaction.commit {
        // A committed write must get its response, so it is encoded inline if the reader queue is full.
        let isLong = (try? transaction.outcome.get())?.plan.isLong(in: call.form) == true
        if !isLong || !call.submit(in: .short, resume) { resume() }
      }
    }
  }

  func encode() throws(APIError) {
    let done = try transaction.outcome.mapError { error in
      var error = error
      error.warnings = warnings + error.warnings
      return error
    }.get()
    let encoder = ResponseEncoder(type, version: version, form: call.form)
    let body = try encoder.responseBody(done.plan, at: done.revision)
    call.respond(
      done.plan.status, body, warnings: warnings + done.plan.warnings + (applySet?.warnings ?? []))
  }
}

extension WritePlan {
  /// Whether the response is too large to encode on an event loop.
  fileprivate func isLong(in form: ResponseFormat) -> Bool {
    guard case .write(let value) = change else { return false }
    return value.count
      > (form.encoding == .yaml ? SizeThreshold.inlineRead : SizeThreshold.inlineCopy)
  }
}

extension KubernetesCall {
  /// Lets admission check what the user may do, and annotate the request's audit event.
  func prepareAdmission(of write: inout WriteRequest) {
    if !requester.isAdministrator { write.authorizer = authorizer }
    write.auditAnnotations = audit?.annotations
  }

  func writeOptions(_ verb: Verb) throws(APIError) -> WriteOptions {
    let kind =
      switch verb {
      case .update: "UpdateOptions"
      case .patch: "PatchOptions"
      case .delete, .deleteCollection: "DeleteOptions"
      default: "CreateOptions"
      }
    var options = try WriteOptions(query.all, kind: kind)
    options.userAgent = header("user-agent")
    (options.requester, options.impersonator) = (requester, impersonator)
    return options
  }

  /// Returns the `DeleteOptions` in the body, or the query's `options` if there is no body.
  func deletionOptions(_ options: WriteOptions) throws(APIError) -> WriteOptions {
    if request.body.isEmpty { return options }
    var written = try WriteOptions(deletion: request.body, contentType: header("content-type"))
    audit?.noteDeletion()
    (written.requester, written.userAgent) = (options.requester, options.userAgent)
    written.impersonator = options.impersonator
    return written
  }
}
