internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonEncoding
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonKubernetesRuntime
internal import KeelsonKubernetesWebhooks
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonMemory
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonRequests
internal import KeelsonSerialization

/// Serves `deletecollection`: deletes the matching objects one at a time, and responds with a list of them.
///
/// `@unchecked Sendable`: a reader thread lists the objects, and then hands over to the connection's event loop. The
/// deletion stops if the client disconnects.
final class DeleteCollectionHandler: @unchecked Sendable {
  private let call: KubernetesCall
  private let context: WriteContext
  private let path: ObjectPath
  private let type: ResourceType
  private let selector: ObjectSelector
  private let writer: ResponseEncoder
  private let options: WriteOptions
  private var records: [Record] = []
  private let memory: MemoryLedger
  /// The revision at which `records` was read.
  private var revision = Revision.zero
  private var next = 0

  init(_ call: KubernetesCall, _ path: ObjectPath, _ type: ResourceType, in context: WriteContext)
    throws(APIError)
  {
    self.call = call
    self.context = context
    self.path = path
    self.type = type
    memory = MemoryLedger(for: .response, in: context.member.memory)
    let version = path.resource.version
    selector = try ListOptions(call.query, type, version: version).selector
    writer = ResponseEncoder(type, version: version, form: call.form)
    var options = try call.responder.withWorkBudget { () throws(APIError) in
      try call.deletionOptions(call.writeOptions(.deleteCollection))
    }
    options.isPartOfCollection = true
    self.options = options
    if options.ignoresReadError {
      let error = FieldError.invalid(
        WriteOptions.ignoreReadError, true,
        "is not allowed with DELETECOLLECTION, try again after removing the option")
      throw .invalid(group: "meta.k8s.io", kind: "DeleteOptions", name: "", [error])
    }
  }

  func start() {
    call.afterReadBarrier {
      self.call.inListQueue(isLong: self.isLong) { self.read() }
    }
  }

  /// Whether the collection is so large that its scan is scheduled as slow work, apart from short reads.
  private var isLong: Bool {
    let all = RangeOperation(.prefix(type.prefix(namespace: path.namespace)))
    return context.member.store.estimatedCost(of: all) > SizeThreshold.longReadObjects
  }

  private func read() {
    find { outcome in
      if self.call.responder.isCancelled { return }
      self.call.rejectingErrors { () throws(APIError) in
        try self.call.checkCRD()
        self.records = try outcome.get().filter {
          !self.call.responder.isCancelled && self.selector.matches($0)
        }
        self.call.responder.execute { self.deleteNext() }
      }
    }
  }

  /// Reads the objects that may match, converted to the request's API version.
  private func find(completion: @escaping RecordConverter.Completion) {
    let converter = RecordConverter(type, version: path.resource.version, for: call)
    let records: [Record]
    do throws(APIError) { records = try candidates(areConverted: converter != nil) } catch {
      return call.reject(error)
    }
    guard let converter else { return completion(.success(records)) }
    converter.convert(
      records, while: { !self.call.responder.isCancelled }, completion: completion)
  }

  /// Reads the collection in batches, and reserves memory for the objects that it keeps.
  /// - Parameter areConverted: whether the selector applies only after a conversion.
  private func candidates(areConverted: Bool) throws(APIError) -> [Record] {
    let store = context.store
    let prefix = type.prefix(namespace: path.namespace)
    revision = store.raw.appliedRevision
    let read = RetainedRead(of: [.prefix(prefix)], at: revision, in: store.raw)
    var source = ListSource.ranges([.prefix(prefix)], read, store)
    // Otherwise the records are those of the store.
    let areCopies = areConverted || store.covering(prefix) != nil || store.raw.hasValuesInEngine

    var (records, byteCount) = ([Record](), 0)
    while true {
      try call.checkIsWanted()
      let batch = try source.next(isContinuation: false, isSkimmed: false)
      for record in batch.records
      where type.identity(ofKey: record.key) != nil && (areConverted || selector.matches(record)) {
        records.append(record)
        byteCount += areCopies ? record.byteCount : 0
      }
      do { try memory.hold(byteCount, for: prefix) } catch { throw APIError(error) }
      if batch.isLast { return records }
    }
  }

  private func deleteNext() {
    call.assertOnLoop()
    if call.responder.isFinished { return }
    guard next < records.count, let object = type.identity(ofKey: records[next].key) else {
      return respond()
    }
    next += 1
    call.rejectingErrors { () throws(APIError) in
      var write = try WriteRequest(
        .delete, type: type, version: path.resource.version, namespace: object.namespace,
        name: object.name, body: nil, options: options, kinds: call.kinds, at: .now)
      call.prepareAdmission(of: &write)
      // A write clears its annotations whenever it is planned, so each object has its own.
      let annotations = write.auditAnnotations.map {
        AuditAnnotations(includesPatches: $0.includesPatches)
      }
      write.auditAnnotations = annotations

      ObjectTransaction(
        write, of: type, definedBy: call.target?.crd, in: context, on: call.threads,
        noting: call.times
      ).run { outcome in
        if let annotations { self.call.audit?.annotations?.merge(annotations) }
        switch outcome {
        case .success(let done):
          self.call.warnings = WarningHeaders.texts(of: self.call.warnings + done.plan.warnings)
        case .failure(let error):
          // An object that is already gone counts as deleted.
          if error.code != 404 { return self.call.reject(error) }
        }
        self.call.responder.execute { self.deleteNext() }
      }
    }
  }

  private func respond() {
    let source = ListSource.records(records[...], at: revision)
    call.onReaderThread(in: .bulk) {
      // The objects are deleted, so the response must not wait for memory.
      ChunkedResponse(self.call, ListChunks(RecordSource(source, nil), self.selector, self.writer))
        .start(holding: self.memory)
    }
  }
}
