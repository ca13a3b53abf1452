internal import KeelsonAPIMachinery
internal import KeelsonControllers
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonObjectPrinting
package import KeelsonOperations
internal import KeelsonPrimitives
internal import KeelsonSerialization
package import KeelsonStoredObjects

extension StoreSource {
  package func versions(
    of object: ObjectReference, _ query: HistoryQuery, _ body: (ObjectVersion) throws -> Void
  ) async throws -> HistoryGaps {
    try await forEachVersion(of: object.key, query) { version in
      let record = version.record
      try body(
        ObjectVersion(
          record.value.isEmpty ? nil : StoredObject(record, type: object.type),
          at: record.modRevision, number: version.number, time: version.time,
          by: version.author, isCompacted: version.isCompacted))
    }
  }

  package func changes(_ query: HistoryQuery, _ body: (StoreChange) -> Bool) async throws
    -> HistoryGaps
  {
    let prefix = query.type?.prefix(namespace: query.namespace) ?? Bytes(ResourceType.root.utf8)
    let table = try await kinds().table
    var found: [StoreChange] = []
    var controllerChanges = 0
    var hasAuthors = false
    var hasUndatedWrites = false
    var values: [Bytes: Bytes] = [:]
    var newest = Revision.zero

    func listedType(of key: Bytes) -> ResourceType? {
      guard let type = table.type(ofKey: key), let identity = type.identity(ofKey: key) else {
        return nil
      }
      let object = ObjectReference(type, namespace: identity.namespace, name: identity.name)
      guard query.namespace == nil || query.namespace == object.authorizationScope,
        query.type != nil || !ObjectChange.isRoutine(type),
        !key.starts(with: CollectorProbe.keyPrefix)
      else { return nil }
      return type
    }

    func add(_ version: RecordVersion) {
      let record = version.record
      let author = version.author
      hasAuthors = hasAuthors || author != nil
      newest = max(newest, record.modRevision)
      guard let type = listedType(of: record.key), let identity = type.identity(ofKey: record.key)
      else { return }

      let previous = values.removeValue(forKey: record.key)
      if version.number > 0 {
        values[record.key] = record.value
      }

      hasUndatedWrites = hasUndatedWrites || version.time == nil
      guard !version.isCompacted, query.matches(version.time, author) else { return }
      // Once authors are recorded, a modification without one is a status update.
      if hasAuthors, author == nil, version.number > 1, !ObjectChange.isRoutine(type) { return }

      let write = PastWrite(
        type, identity, version: version.number, from: previous.flatMap { StoredValue($0).object },
        to: StoredValue(record.value).object, by: author)
      // A few new writes may not show that authors are recorded.
      if query.after != nil, author == nil, write.changesOnlyStatus { return }

      let isControllerWork = write.isControllerWork
      if query.omitsControllers, isControllerWork {
        controllerChanges += 1
        return
      }

      // A controller removes an object that has finalizers, so the user's write must say "deleted".
      let isDeletion = version.number == 0 || query.omitsControllers && write.kind == .deletion
      found.append(
        StoreChange(
          isDeletion ? "deleted" : version.number == 1 ? "created" : "modified",
          of: ObjectReference(type, namespace: identity.namespace, name: identity.name),
          at: record.modRevision, time: version.time, by: author,
          isControllerWork: isControllerWork,
          traits: WriteTraits(of: write, at: record.key, by: author, table)))
    }

    var gaps: HistoryGaps
    if let start = query.after {
      gaps = try await forEachVersion(
        below: prefix, after: start, where: { listedType(of: $0) != nil }, add)
    } else {
      gaps = try await forEachVersion(of: prefix, query, add)
      gaps.newest = max(newest, gaps.compacted)
    }
    gaps.controllerChanges = controllerChanges
    if hasUndatedWrites, gaps.compacted == .zero, let since = query.since?.components.seconds,
      let start = try? await history?.reach().seconds, since <= start
    {
      gaps.warnings.append(
        "changes before \(Timestamp.text(start + 1)) have no times, and are not shown; --people without a period lists them"
      )
    }
    _ = found.reversed().allSatisfy(body)
    return gaps
  }

  private func forEachVersion(
    of key: Bytes, _ query: HistoryQuery, _ body: (RecordVersion) throws -> Void
  ) async throws -> HistoryGaps {
    guard let history else { throw SourceFailure("manifests have no history") }
    if let readArchivedVersions { return try readArchivedVersions(key, query.since, body) }

    let last = traits.moment == nil ? .zero : revision
    let compacted = try await history.forEachVersion(of: [key]) {
      if last == .zero || $0.record.modRevision <= last { try body($0) }
    }
    var gaps = HistoryGaps(compacted: compacted)
    if compacted != .zero {
      // The versions are shown already, and the cause must not make the command fail.
      gaps.reportedReach = try? await history.reach()
    }
    return gaps
  }

  /// Passes the writes after a revision to `body`, each key's first one after the version that it
  /// replaces. It reads no older history, and no times.
  private func forEachVersion(
    below prefix: Bytes, after start: Revision, where isWanted: (Bytes) -> Bool,
    _ body: (RecordVersion) -> Void
  ) async throws -> HistoryGaps {
    guard let history else { throw SourceFailure("manifests have no history") }
    var writes: [(record: StoredRecord, author: ChangeAuthor?)] = []
    var gaps = HistoryGaps()
    gaps.newest = try await history.forEachWrite(of: [prefix], after: start, through: nil) {
      isWanted($0.key)
    } body: {
      writes.append(($0, $1))
    }

    var existing: Set<Bytes> = []
    let keys = Array(Set(writes.map(\.record.key)))
    for record in try await history.records(at: keys, revision: start, where: { _ in true }) {
      existing.insert(record.key)
      body(RecordVersion(record, number: 1, isCompacted: true, author: nil))
    }
    for (record, author) in writes.sorted(by: { $0.record.modRevision < $1.record.modRevision }) {
      // The list needs only to tell a creation from a later write.
      var number: Int64 = 0
      if record.value.isEmpty {
        existing.remove(record.key)
      } else {
        number = existing.insert(record.key).inserted ? 1 : 2
      }
      body(RecordVersion(record, number: number, isCompacted: false, author: author))
    }
    return gaps
  }
}
