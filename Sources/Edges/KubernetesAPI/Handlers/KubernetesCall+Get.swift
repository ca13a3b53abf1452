internal import APIMachinery
internal import Encoding
internal import MVCC
internal import Member
internal import Primitives
internal import Requests
internal import Serialization

extension KubernetesCall {
  func get(_ path: ObjectPath, _ type: ResourceType) throws(APIError) {
    guard let name = path.name else { throw .unknownResource }
    try negotiateFormat(for: .object, isCustom: type.isCustom)
    let key = type.key(namespace: path.namespace, name: name)
    let requested = try ListOptions.revision(query["resourceVersion"] ?? "")
    if requested == nil, context.member.servesReadsLocally {
      return serve(key, since: nil, path, type)
    }
    let resume: @Sendable () -> Void = { self.serve(key, since: requested, path, type) }
    if let requested { afterReaching(requested, resume) } else { afterReadBarrier(resume) }
  }

  /// Responds with an object. `requested` is the minimum revision of the store, if any.
  private func serve(
    _ key: Bytes, since requested: Revision?, _ path: ObjectPath, _ type: ResourceType
  ) {
    let (record, revision) = context.member.store.get(key, in: 0..<key.count)
    do throws(APIError) { try checkCRD() } catch { return reject(error) }
    if let requested, requested > revision {
      return reject(.tooLargeRevision(requested, current: revision))
    }
    guard let record else { return reject(.notFound(type, path.name ?? "")) }
    // Use a reader thread, because an event loop must not read from disk or encode a large object.
    if record.lacksValue || record.valueCount > SizeThreshold.inlineRead {
      return onReaderThread { self.serveFromEngine(key, path, type) }
    }
    if path.subresource == nil {
      let isServed = unsafe record.withValue { value in
        let value = unsafe value.assumingMemoryBound(to: UInt8.self).span
        return path.resource.withResponseBody(value, at: record.revision.main, in: form) {
          respond(lending: $0)
        }
      }
      if isServed { return }
    }
    respond(StoredRecord(record), path, type)
  }

  private func serveFromEngine(_ key: Bytes, _ path: ObjectPath, _ type: ResourceType) {
    rejectingErrors { () throws(APIError) in
      let record = try context.member.store.readRecord(key)
      try checkCRD()
      guard let record else { throw .notFound(type, path.name ?? "") }
      respond(record, path, type)
    }
  }

  private func respond(_ record: StoredRecord, _ path: ObjectPath, _ type: ResourceType) {
    guard let converter = RecordConverter(type, version: path.resource.version, for: self),
      converter.changes(record.value)
    else { return encode(record, path, type) }
    onReaderThread {
      let startTime = RequestTimes.now
      converter.convert([record.value]) { outcome in
        self.times.add(.conversion, since: startTime)
        self.rejectingErrors { () throws(APIError) in
          var record = record
          record.value = try outcome.get()[0] ?? record.value
          self.encode(record, path, type)
        }
      }
    }
  }

  private func encode(_ record: StoredRecord, _ path: ObjectPath, _ type: ResourceType) {
    rejectingErrors { () throws(APIError) in
      let encoder = ResponseEncoder(type, version: path.resource.version, form: form)
      respond(200, try encoder.responseBody(record, part: path.subresource))
    }
  }
}
