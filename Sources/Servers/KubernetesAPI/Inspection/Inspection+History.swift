internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonEnvironment
internal import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonObjectPrinting
internal import KeelsonPrimitives
internal import KeelsonRecovery
internal import KeelsonRequests
internal import KeelsonSerialization
internal import KeelsonStoredObjects

extension Inspection {
  /// Returns the timeline; with `at`, a list as it was; with `name`, an object's versions; and with
  /// `revision` too, one change. With `complete`, lists and versions have whole objects. The values
  /// of Secrets are always masked. With `backups`, the source is the member's backup target.
  func history() throws(APIError) -> Value {
    let name = query["name"] ?? ""
    if name.isEmpty, query["at"] == nil { return try timeline() }
    guard let type else { throw .badRequest("name and at need resource") }
    if usesBackups, query["at"] != nil { throw .badRequest("backups cannot be combined with at") }
    if name.isEmpty { return try pastList(type) }

    guard type.isNamespaced == (namespace != nil), !name.utf8.contains(UInt8(ascii: "/")) else {
      throw .badRequest("namespace and name do not identify one of the \(type.plural)")
    }
    try authorize("get", type, in: namespace, name: name)
    let key = type.key(namespace: namespace, name: name)
    let first = firstRevision(above: .zero, of: type, in: namespace, name: name) ?? .zero
    if usesBackups { return try historyInBackups(of: (key, type), from: first) }
    if isComplete { return try completeVersions(of: key, type, from: first) }
    guard let revision = try revision("revision") else {
      return try versions(of: key, type, from: first)
    }

    if revision < first { throw .notFound(type, name) }
    let after = try record(key, at: revision)
    let before = revision == first ? nil : try record(key, at: Revision(revision.rawValue - 1))
    if before == nil, after == nil { throw .notFound(type, name) }
    // The right to read one object must not reveal who has changed the others.
    let isOwn = context.member.store.hasVersion(of: key, at: revision)
    let stamp = isOwn ? try stamp(revision) : try stamp(revision).with("author", nil)
    let compacted = context.member.store.compactedRevision
    return try change(type, from: before, to: after, stamp, lacksPrevious: revision <= compacted)
      .with("backupsBefore", revision <= compacted ? backupsBefore(compacted) : nil)
  }

  func change(
    _ type: ResourceType, from before: Record?, to after: Record?, _ stamp: Value,
    lacksPrevious: Bool
  ) throws(APIError) -> Value {
    let states = try [before, after].map { record throws(APIError) -> Value? in
      guard let record, !record.isTombstone else { return nil }
      guard let object = object(record) else {
        throw .internalError("this version cannot be decrypted or decoded")
      }
      return object
    }
    let change = ObjectChange(type, from: states[0], to: states[1])
    return stamp.with("yaml", .string(change.yaml)).with(
      "diff", lacksPrevious ? nil : .string(change.diff))
  }

  /// Reads a key at a revision. Below the compacted one, only its last version may be left.
  private func record(_ key: Bytes, at revision: Revision, keysOnly: Bool = false) throws(APIError)
    -> Record?
  {
    var read = RangeOperation(KeyRange(key))
    read.revision = max(revision, context.member.store.compactedRevision, Revision(1))
    read.keysOnly = keysOnly
    do throws(StoreError) {
      return try context.store.raw.range(read).records.first { $0.revision.main <= revision }
    } catch { throw APIError(reading: error) }
  }

  func stamp(_ revision: Revision) throws(APIError) -> Value {
    let time = context.member.time(of: revision).map { Duration.nanoseconds($0.nanoseconds) }
    return Self.stamp(revision, time, try context.member.author(of: revision))
  }

  static func stamp(_ revision: Revision, _ time: Duration?, _ author: ChangeAuthor?) -> Value {
    Value.object(["revision": .integer(revision.rawValue)])
      .with("time", time.map { .string(ChangeTime.text($0)) }).with("author", author?.value)
  }

  /// The newest revision that the request asks for.
  func newestRevision() throws(APIError) -> Revision {
    let current = context.member.store.completeRevision
    return try revision("before").map { min(current, Revision($0.rawValue - 1)) } ?? current
  }

  private func versions(of key: Bytes, _ type: ResourceType, from first: Revision) throws(APIError)
    -> Value
  {
    var (items, next) = ([Value](), try newestRevision())
    while next >= first, let record = try record(key, at: next, keysOnly: true) {
      if items.count == KubernetesLimits.inspectionItems {
        return .object(["before": .integer(next.next.rawValue), "items": .array(items)])
      }
      items.append(try item(record, type, stamp(record.revision.main)))
      next = Revision(record.revision.main.rawValue - 1)
    }
    return Value.object(["items": .array(items)])
      .with("backupsBefore", try backupsBefore(context.member.store.compactedRevision))
  }

  var isComplete: Bool { query.flag("complete") == true }
  var usesBackups: Bool { query.flag("backups") == true }

  func sinceTime() throws(APIError) -> WallTime? { try time("since") }

  func time(_ parameter: ByteString) throws(APIError) -> WallTime? {
    guard let text = query[parameter], !text.isEmpty else { return nil }
    guard case .time(let time, _)? = try? PastMoment(text) else {
      throw .badRequest("\(parameter) must be an RFC 3339 time")
    }
    return WallTime(nanoseconds: time.saturatingNanoseconds)
  }

  /// Returns the last revision before `since`, or nil without it or if the store does not reach back that far.
  func sinceRevision() throws(APIError) -> Revision? {
    let found = try sinceTime().flatMap(context.member.revision(at:))
    return found.flatMap { $0 >= context.member.store.compactedRevision ? $0 : nil }
  }

  /// Describes a version of an object, and with `complete` includes it.
  func item(_ record: Record, _ type: ResourceType, _ stamp: Value) throws(APIError) -> Value {
    let item = stamp.with("action", record.action)
    guard isComplete, !record.isTombstone else { return item }
    let stored = StoredRecord(try context.store.withoutDefaults.decrypted(record))
    guard let object = StoredObject(stored, type: type)?.stored.object else {
      throw .internalError("revision \(record.revision.main) cannot be decoded")
    }
    return item.with("object", ObjectChange.masked(object, type))
      .with("version", .integer(record.version)).with("bytes", .integer(Int64(stored.value.count)))
  }

  /// The revision that `at` selects, or else the newest.
  private func selectedRevision() throws(APIError) -> Revision {
    guard let at = query["at"] else { return context.member.store.completeRevision }
    guard let revision = try context.member.revision(at: PastMoment(at)) else {
      throw APIError(410, "Expired", ByteString(context.member.reach().refusal()))
    }
    return revision
  }

  /// Returns an object's versions, oldest first, across its deletions.
  private func completeVersions(of key: Bytes, _ type: ResourceType, from first: Revision)
    throws(APIError) -> Value
  {
    let (last, compacted) = (try selectedRevision(), context.member.store.compactedRevision)
    var (items, bytes) = ([Value](), 0)
    func add(_ record: Record) throws(APIError) {
      items.append(try item(record, type, stamp(record.revision.main)))
      bytes += record.byteCount
    }

    let resumed = try revision("continue")
    if last < first { throw Self.beforeNamespace(first) }
    let start = max(compacted, first)
    if resumed == nil, start != .zero, let base = try record(key, at: start) {
      try add(base)
    }
    var next = max(resumed ?? start.next, first.next)
    while next <= last {
      let written = VersionQuery.Kind.written(after: Revision(next.rawValue - 1), through: last)
      let page = try context.member.versions(VersionQuery(written, of: KeyRange(key)))
      let records = page.records.prefix(KubernetesLimits.inspectionItems)
      for record in records { try add(record) }
      let hasMore = page.hasMore || records.count < page.records.count
      next = (hasMore ? records.last?.revision.main ?? last : last).next
      if !hasTimeLeft || bytes > KubernetesLimits.inspectionBytes { break }
    }
    return Value.object(["compactedRevision": .integer(compacted.rawValue), "items": .array(items)])
      .with("reach", context.member.reach().value)
      .with("backupsBefore", resumed == nil ? try backupsBefore(compacted) : nil)
      .withMetadata { $0["continue"] = next <= last ? .string("\(next)") : nil }
  }

  private static func beforeNamespace(_ creation: Revision) -> APIError {
    APIError(410, "Expired", "the namespace was created later, at revision \(creation)")
  }

  private func pastList(_ type: ResourceType) throws(APIError) -> Value {
    let name = query["object"] ?? ""
    try authorize(name.isEmpty ? "list" : "get", type, in: namespace, name: name)
    guard name.isEmpty || type.isNamespaced == (namespace != nil) && !name.contains("/") else {
      throw .badRequest("namespace and object do not identify one of the \(type.plural)")
    }
    let revision = try selectedRevision()
    if let first = firstRevision(above: revision, of: type, in: namespace, name: name) {
      throw Self.beforeNamespace(first)
    }
    let single = name.isEmpty ? nil : KeyRange(type.key(namespace: namespace, name: name))
    guard let keys = single ?? remainingKeys(of: type) else {
      return .object(["items": .array([])])
    }

    var page = RangeOperation(keys)
    (page.revision, page.limit) = (revision, Int64(KubernetesLimits.inspectionItems))
    let found = try context.store.withoutDefaults.range(page)
    let items = found.records.compactMap { StoredObject(.init($0), type: type)?.stored.object }
      .map { isComplete ? ObjectChange.masked($0, type) : ObjectChange.redacted($0, type) }
    let next =
      found.more
      ? found.records.last.map { Value.string(ByteString(Base64.encoded($0.key + [0]))) } : nil
    let list = Value.object(["items": .array(items)]).withMetadata { $0["continue"] = next }
    if items.count == found.records.count { return list }
    return list.with("omitted", "those that cannot be decoded")
  }
}
