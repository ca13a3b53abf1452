internal import APIMachinery
internal import Encoding
internal import HTTPTransport
internal import MVCC
internal import Member
internal import Primitives
internal import Requests
internal import Serialization

extension KubernetesCall {
  /// Answers with one object.
  func read(_ path: ObjectPath, _ type: ResourceType) throws(APIError) {
    guard let name = path.name else { throw .unknownResource }
    try chooseForm(for: .object, isCustom: type.isCustom)
    let key = type.key(namespace: path.namespace, name: name)
    let asked = try ListOptions.revision(query["resourceVersion"] ?? "")
    if asked == nil, context.member.servesReadsLocally {
      return answer(key, since: nil, path, type)
    }
    let answer: @Sendable () -> Void = { self.answer(key, since: asked, path, type) }
    if let asked { afterReaching(asked, answer) } else { afterReadBarrier(answer) }
  }

  /// - Parameter asked: the revision that the store must have reached; nil: any.
  private func answer(
    _ key: Bytes, since asked: Revision?, _ path: ObjectPath, _ type: ResourceType
  ) {
    let (record, revision) = context.member.store.get(key, in: 0..<key.count)
    if let asked, asked > revision {
      return refuse(.tooLargeRevision(asked, current: revision))
    }
    guard let record else { return refuse(.notFound(type, path.name ?? "")) }
    // An event loop neither waits for the engine nor writes for long.
    if record.lacksValue || record.valueCount > SizeThreshold.inlineRead {
      return onReaderThread { self.readValue(key, path, type) }
    }
    if path.part == nil {
      let isAnswered = unsafe record.withValue { value in
        let value = unsafe value.assumingMemoryBound(to: UInt8.self).span
        return path.resource.answer(value, at: record.revision.main, in: form) {
          respond(lending: $0)
        }
      }
      if isAnswered { return }
    }
    respond(StoredRecord(record), path, type)
  }

  private func readValue(_ key: Bytes, _ path: ObjectPath, _ type: ResourceType) {
    answering { () throws(APIError) in
      guard let record = try context.member.store.readRecord(key) else {
        throw .notFound(type, path.name ?? "")
      }
      respond(record, path, type)
    }
  }

  private func respond(_ record: StoredRecord, _ path: ObjectPath, _ type: ResourceType) {
    guard let converter = RecordConverter(type, version: path.resource.version, for: self),
      converter.changes(record.value)
    else { return show(record, path, type) }
    onReaderThread {
      let asked = RequestTimes.now
      converter.convert([record.value]) { outcome in
        self.times.add(.conversion, since: asked)
        self.answering { () throws(APIError) in
          var record = record
          record.value = try outcome.get()[0] ?? record.value
          self.show(record, path, type)
        }
      }
    }
  }

  private func show(_ record: StoredRecord, _ path: ObjectPath, _ type: ResourceType) {
    answering { () throws(APIError) in
      let writer = ResponseEncoder(type, version: path.resource.version, form: form)
      respond(200, try writer.answer(record, part: path.part))
    }
  }
}
