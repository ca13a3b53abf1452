internal import KeelsonClient
internal import KeelsonCommandRuntime
internal import KeelsonDocuments
internal import KeelsonEncryption
internal import KeelsonObjectPrinting
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonSourceClients

extension KeyBrowser {
  /// Returns a page of a key's versions, newest first.
  ///
  /// Each version leads to the one before it, but finding a deletion takes a scan of the history.
  /// So a page also ends with the key's creation, and the user decides whether to look further.
  func versions(of key: Bytes, before: Revision?) async throws -> Value {
    let deadline = ContinuousClock.now + ConsoleLimits.pageDuration
    var request = RangeRequest(.key(key), revision: before.map(Self.previous) ?? .zero)
    request.keysOnly = true
    var items: [Value] = []

    while true {
      let page: RangeResponse
      do throws(KeelsonError) {
        page = try await client.range(request)
      } catch {
        guard error.code == .compacted else { throw error }
        return .object(["isCompacted": .bool(true), "items": .array(items)])
      }

      let record = page.records.first
      var found = record?.modRevision
      if record == nil {
        let last = request.revision == .zero ? page.header.revision : request.revision
        found = try await lastDeletion(of: key, through: last)
      }
      guard let revision = found else { return .object(["items": .array(items)]) }

      let isCreation = record?.version == 1
      let action: Value = record == nil ? "deleted" : isCreation ? "created" : "modified"
      items.append(await stamp(revision).with("action", action))
      if isCreation || items.count == ConsoleLimits.keyVersions || .now > deadline {
        return .object(["before": .integer(revision.rawValue), "items": .array(items)])
      }
      request.revision = Self.previous(revision)
    }
  }

  /// Returns the value that a revision has written or deleted, and its diff unless the value before
  /// it is compacted.
  func change(of key: Bytes, at revision: Revision) async throws(KeelsonError) -> Value {
    let after: KeyValue?
    do throws(KeelsonError) {
      after = try await client.get(key, revision: revision)
    } catch {
      guard error.code == .compacted else { throw error }
      // A key's last version outlives the compaction of its revision.
      let oldest = try? await client.historyStart().revision
      after = try await client.get(key, revision: oldest ?? .zero)
      guard after?.modRevision == revision else { throw error }
    }

    var before: KeyValue?
    var isComparable = true
    do throws(KeelsonError) {
      before = try await client.get(key, revision: Self.previous(revision))
    } catch {
      guard error.code == .compacted else { throw error }
      isComparable = after?.version == 1
    }
    guard let value = (after ?? before)?.value else {
      throw KeelsonError(.notFound, "the history has no value of this key at that revision")
    }

    func text(_ record: KeyValue?) -> ByteString {
      record.map { KeyText.excerpt(of: $0.value).text } ?? ""
    }
    let shown = KeyText.excerpt(of: value)
    let diff = LineDiff.unified(text(before), text(after), oldName: "before", newName: "after")
    return Value.object([
      "bytes": .integer(Int64(value.count)), "shownBytes": .integer(Int64(shown.byteCount)),
      "text": .string(shown.text),
    ]).with("diff", isComparable ? .string(diff) : nil)
  }

  private static func previous(_ revision: Revision) -> Revision { Revision(revision.rawValue - 1) }

  private func stamp(_ revision: Revision) async -> Value {
    // etcd records no times, and a mirror's copy may hide them.
    let time = try? await client.time(of: revision)
    return Value.object(["revision": .integer(revision.rawValue)])
      .with("time", time.map { .string(Timestamp.text($0.components.seconds)) })
  }

  /// Returns the revision of an absent key's last deletion, if the history still has one.
  private func lastDeletion(of key: Bytes, through last: Revision) async throws -> Revision? {
    // A watch has no timeout, and would wait for a lost server for ever.
    try await withThrowingTaskGroup(of: Revision?.self) { group in
      defer { group.cancelAll() }
      group.addTask {
        do {
          return try await lastDeletion(of: key, from: Revision(1), through: last)
        } catch let error as KeelsonError where error.code == .compacted {
          return try await lastDeletion(of: key, from: error.compactRevision.next, through: last)
        }
      }
      group.addTask {
        try await Task.sleep(for: timeout)
        throw Failure(.error, "searching the history takes longer than --command-timeout")
      }
      return try await group.next() ?? nil
    }
  }

  private func lastDeletion(of key: Bytes, from first: Revision, through last: Revision)
    async throws -> Revision?
  {
    if first > last { return nil }

    // The key does not exist at `last`, so its newest change until then is a deletion.
    var found: Revision?
    let history = EtcdHistory(KeelsonStore(client, .none))
    try await history.forEachChange(below: key, in: first...last) { record in
      if record.key == key {
        found = record.modRevision
      }
    }
    return found
  }
}
