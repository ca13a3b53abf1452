internal import KeelsonAPIMachinery
internal import KeelsonEncoding
internal import KeelsonKubernetesRuntime
internal import KeelsonKubernetesWebhooks
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonMemory
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization

extension KubernetesCall {
  /// Reads one object.
  func get(_ path: ObjectPath, _ type: ResourceType) throws(APIError) -> StageOutcome {
    guard let name = path.name else { throw .unknownResource }
    let key = type.key(namespace: path.namespace, name: name)
    let requested = try ListOptions.revision(query["resourceVersion"] ?? "")
    if requested == nil, context.member.servesReadsLocally {
      return try read(key, since: nil, name, path, type)
    }
    return .deferred { call, resume in
      let read: @Sendable () -> Void = {
        call.rejectingErrors { () throws(APIError) in
          resume(try call.read(key, since: requested, name, path, type))
        }
      }
      if let requested { call.afterReaching(requested, read) } else { call.afterReadBarrier(read) }
    }
  }

  /// - Parameter requested: the minimum revision of the store, if any.
  private func read(
    _ key: Bytes, since requested: Revision?, _ name: ByteString, _ path: ObjectPath,
    _ type: ResourceType
  ) throws(APIError) -> StageOutcome {
    let (record, revision) = context.member.store.get(key, in: 0..<key.count)
    try checkCRD()
    if let requested, requested > revision { throw .tooLargeRevision(requested, current: revision) }
    guard let record else { throw .notFound(type, name) }
    if record.valueCount <= SizeThreshold.inlineCopy, let record = context.store.resident(record),
      record.valueCount <= SizeThreshold.inlineRead || isCopied(record, path, type)
    {
      return .read(.resident(record))
    }
    // An event loop must not read from disk, call a KMS plugin, or encode a large object.
    let isLarge = record.valueCount > SizeThreshold.inlineCopy
    let bytes = isLarge ? MemoryEstimate.read(stored: record.valueCount) : 0
    return .deferred { call, resume in
      call.withMemory(bytes, for: .response) {
        call.onReaderThread {
          call.rejectingErrors { () throws(APIError) in
            let record = try call.context.store.range(RangeOperation(KeyRange(key))).records.first
            try call.checkCRD()
            guard let record else { throw .notFound(type, name) }
            resume(
              .read(type.conversion == nil ? .copied(StoredRecord(record)) : .resident(record)))
          }
        }
      }
    }
  }

  /// Whether the response to a get only copies or transcodes the stored protobuf, and nothing decodes it.
  private func isCopied(_ record: Record, _ path: ObjectPath, _ type: ResourceType) -> Bool {
    let writer = ResponseEncoder(type, version: path.resource.version, form: form)
    return writer.copiesStoredBytes && path.subresource == nil && audit?.logsResponse != true
      && record.withValueSpan { writer.stored?.content(of: $0) } != nil
  }

  /// Converts a custom resource to the requested version, if that needs a webhook.
  func convert(_ record: Record, _ path: ObjectPath, _ type: ResourceType) -> StageOutcome {
    guard let converter = RecordConverter(type, version: path.resource.version, for: self),
      converter.changes(record.value)
    else { return .read(.copied(StoredRecord(record))) }
    return .deferred { call, resume in
      call.onReaderThread {
        let startTime = RequestTimes.now
        converter.read([record]) { outcome in
          call.times.add(.conversion, since: startTime)
          call.rejectingErrors { () throws(APIError) in
            resume(.read(.copied(StoredRecord(try outcome.get()[0]))))
          }
        }
      }
    }
  }
}
