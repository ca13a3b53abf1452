internal import APIMachinery
internal import Documents
internal import Environment
internal import KubernetesRuntime
internal import MVCC
internal import Member
internal import ObjectClient
internal import ObjectPrinting
internal import Primitives
internal import Requests
internal import Serialization

extension Inspection {
  /// Returns the timeline; with `at`, a list as it was; with `name`, an object's versions; and with
  /// `revision` too, one change. The values of Secrets are always masked.
  func history() throws(APIError) -> Value {
    let name = query["name"] ?? ""
    if name.isEmpty, query["at"] == nil { return try timeline() }
    guard let type else { throw .badRequest("name and at need resource") }
    if name.isEmpty { return try pastList(type) }

    guard type.isNamespaced == (namespace != nil), !name.utf8.contains(UInt8(ascii: "/")) else {
      throw .badRequest("namespace and name do not identify one of the \(type.plural)")
    }
    try authorize("get", type, in: namespace, name: name)
    let key = type.key(namespace: namespace, name: name)
    guard let revision = try revision("revision") else { return try versions(of: key) }

    let after = try record(key, at: revision)
    let before = try record(key, at: Revision(revision.rawValue - 1))
    if before == nil, after == nil { throw .notFound(type, name) }
    let states = try [before, after].map { record throws(APIError) -> Value? in
      guard let record else { return nil }
      guard let object = object(record) else {
        throw .internalError("this version cannot be decrypted or decoded")
      }
      return object
    }
    let change = ObjectChange(type, from: states[0], to: states[1])
    let lacksPrevious = revision <= context.member.store.compactedRevision
    return stamp(revision).with("yaml", .string(change.yaml)).with(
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

  func stamp(_ revision: Revision) -> Value {
    Value.object(["revision": .integer(revision.rawValue)])
      .with("time", context.member.time(of: revision).map { .string(Timestamp.text($0.seconds)) })
  }

  /// The newest revision that the request asks for.
  func newestRevision() throws(APIError) -> Revision {
    let current = context.member.store.completeRevision
    return try revision("before").map { min(current, Revision($0.rawValue - 1)) } ?? current
  }

  private func versions(of key: Bytes) throws(APIError) -> Value {
    var (items, next) = ([Value](), try newestRevision())
    while let record = try record(key, at: next, keysOnly: true) {
      if items.count == KubernetesLimits.inspectionItems {
        return .object(["before": .integer(next.next.rawValue), "items": .array(items)])
      }
      items.append(
        stamp(record.revision.main).with("action", record.version == 1 ? "created" : "modified"))
      next = Revision(record.revision.main.rawValue - 1)
    }
    return .object(["items": .array(items)])
  }

  private func pastList(_ type: ResourceType) throws(APIError) -> Value {
    try authorize("list", type, in: namespace)
    guard let time = Timestamp(query["at"] ?? "") else {
      throw .badRequest("at must be an RFC 3339 time")
    }
    let nanoseconds = Int64(
      clamping: Int128(time.seconds) * 1_000_000_000 + Int128(time.nanoseconds))
    guard let revision = context.member.revision(at: WallTime(nanoseconds: nanoseconds)),
      revision >= context.member.store.compactedRevision
    else { throw APIError(410, "Expired", "the store's history does not reach back that far") }
    guard let keys = remainingKeys(of: type) else { return .object(["items": .array([])]) }

    var page = RangeOperation(keys)
    (page.revision, page.limit) = (revision, Int64(KubernetesLimits.inspectionItems))
    let found = try context.store.range(page)
    let items = found.records.compactMap { StoredObject(.init($0), type: type)?.stored.object }
    let next =
      found.more
      ? found.records.last.map { Value.string(ByteString(Base64.encoded($0.key + [0]))) } : nil
    return Value.object(["items": .array(items.map { ObjectChange.redacted($0, type) })])
      .withMetadata { $0["continue"] = next }
  }
}
