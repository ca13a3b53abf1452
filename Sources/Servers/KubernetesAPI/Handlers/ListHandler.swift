internal import KeelsonAPIMachinery
internal import KeelsonAuthorization
internal import KeelsonEncoding
internal import KeelsonKubernetesCaches
internal import KeelsonKubernetesRuntime
internal import KeelsonKubernetesWebhooks
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonRequests

/// Serves `list`: the objects of a resource at one revision.
///
/// Reader threads read and encode the objects in chunks, as fast as the client receives them.
final class ListHandler: Sendable {
  private let call: KubernetesCall
  private let context: ReadContext
  private let options: ListOptions
  private let writer: ResponseEncoder
  private let prefix: Bytes
  private let query: ListQuery
  private let converter: RecordConverter?

  /// The page limit above which encoding a page is scheduled as slow work, apart from short reads.
  private static let longPageObjects: Int64 = 1_000

  init(_ call: KubernetesCall, _ path: ObjectPath, _ type: ResourceType, in context: ReadContext)
    throws(APIError)
  {
    self.call = call
    self.context = context
    let version = path.resource.version
    options = try ListOptions(call.query, type, version: version, path: path)
    writer = ResponseEncoder(type, version: version, form: call.form)
    prefix = type.prefix(namespace: path.namespace)
    query = ListQuery(type, path, options)
    converter = RecordConverter(type, version: version, for: call)
  }

  func start() {
    let read: @Sendable () -> Void = { self.call.withVisibleRevision(self.begin) }
    switch options.consistency {
    case .newest: call.afterReadBarrier(read)
    case .notOlderThan(let requested), .exactly(let requested): call.afterReaching(requested, read)
    }
  }

  /// Serves a small list on the event loop, as a get does.
  /// - Parameter latest: the revision to read unless the client has named one. Zero for the current one.
  private func begin(at latest: Revision) {
    if case .exactly(let requested) = options.consistency {
      guard call.namespaceCreation(hiding: requested) == nil else {
        return call.reject(APIError(reading: .compacted, isContinuation: options.start != nil))
      }
      return scheduleRead(at: latest, mayWait: true)
    }
    guard converter == nil, call.authorization.visibility?.namespaces == nil,
      let (records, count) = query.smallResult(
        in: context, isCheapToEncode: writer.copiesStoredBytes),
      latest == .zero || latest == records.revision
    else {
      return scheduleRead(at: latest, mayWait: true)
    }
    call.rejectingErrors { () throws(APIError) in
      if case .notOlderThan(let requested) = options.consistency, requested > records.revision {
        throw .tooLargeRevision(requested, current: records.revision)
      }
      try send(records, count: count)
    }
  }

  /// Whether the requested page is large enough to be slow to encode. A list without a limit is streamed in small
  /// chunks instead.
  private var hasLongPage: Bool { options.limit > Self.longPageObjects }

  /// Whether the list must first count very many keys at a past revision, which is slow.
  private var countsMany: Bool {
    guard case .exactly(let requested) = options.consistency else { return false }
    var operation = RangeOperation(query.keys)
    operation.revision = requested
    return context.member.store.estimatedCost(of: operation) > SizeThreshold.longCountKeys
  }

  /// - Parameter mayWait: whether the list may wait for an index to be built.
  private func scheduleRead(at latest: Revision, mayWait: Bool) {
    call.inListQueue(isLong: hasLongPage || countsMany) {
      self.read(at: latest, mayWait: mayWait)
    }
  }

  private func read(at latest: Revision, mayWait: Bool) {
    do throws(APIError) {
      let visibility = call.authorization.visibility
      var revision = latest
      switch options.consistency {
      case .newest: break
      case .notOlderThan(let requested): try check(requested)
      case .exactly(let requested):
        try check(requested)
        if requested < context.oldestReadableRevision {
          throw APIError(reading: .compacted, isContinuation: options.start != nil)
        }
        // The earlier pages may have shown other namespaces.
        if let visibility, requested < visibility.since.revision { throw .visibilityChanged }
        revision = requested
      }
      let retry: SelectorIndexes.Waiter = { self.scheduleRead(at: latest, mayWait: false) }
      guard
        let (records, count) = try query.open(
          at: revision, showing: visibility, in: context, retry: mayWait ? retry : nil)
      else { return }
      try send(records, count: count)
    } catch {
      call.reject(error)
    }
  }

  private func send(_ records: ListSource, count: Int) throws(APIError) {
    try call.checkCRD()
    // A conversion webhook need not return the same object each time.
    let rows = converter == nil ? CachedRows(context.tableRows, writer) : nil
    // The columns of a CRD can be slow to compute, so their batches stay small.
    let hasCheapRows = rows != nil && !writer.type.isCustom
    let isSkimmed = writer.metadataVersion != nil || hasCheapRows || !options.selector.selectsAll
    let source = RecordSource(records, converter, isSkimmed: isSkimmed)
    if options.limit > 0 {
      let page = PageChunks(
        source, count: count, options, prefix: prefix, writer, rows: rows, in: context.member.memory
      )
      ChunkedResponse(call, page, isLong: hasLongPage).start()
    } else {
      ChunkedResponse(call, ListChunks(source, options.selector, writer, rows: rows)).start()
    }
  }

  private func check(_ requested: Revision) throws(APIError) {
    let current = context.member.store.currentRevision
    if requested > current { throw .tooLargeRevision(requested, current: current) }
  }
}
