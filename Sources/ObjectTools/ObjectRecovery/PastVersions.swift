internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// The versions of an apply set, at the revision from which its parent is recovered (ADR 25).
///
/// They may hold Secrets of any namespace, so no report shows them.
struct PastVersions: Sendable {
  typealias Write = (key: Bytes, value: Bytes)

  let parent: PastObject
  private let revision: Revision?
  private let prefix: Bytes
  private var values: [Bytes: Bytes] = [:]
  private var readFailure: ByteString?

  private var indexKey: Bytes { prefix + "index".utf8 }

  /// Returns nil unless the object is the parent of a set, or is encrypted and could be one.
  init?(of object: PastObject, at revision: Revision?, root: Bytes) {
    guard object.type.isA(.secrets) || object.type.isA(.configMaps) else { return nil }
    guard object.record.isEncrypted || Self.isParent(object.record) else { return nil }

    parent = object
    self.revision = revision
    prefix = ApplySetKeys.prefix(
      ofParent: root + object.record.key.dropFirst(ResourceType.root.utf8.count))
  }

  static func isParent(_ record: StoredRecord) -> Bool {
    let tooling = record.object?.string("metadata", "annotations", "applyset.kubernetes.io/tooling")
    return tooling?.hasPrefix("keelson/") == true
  }

  /// Returns the sets with their records. An error must not stop the recovery of the objects,
  /// because only etcd's root user may read versions.
  static func read(_ wanted: [Self], from source: some RecordHistory) async -> [Self] {
    if wanted.isEmpty { return [] }
    var sets = Dictionary(wanted.map { ($0.prefix, $0) }) { first, _ in first }
    func apply(_ record: StoredRecord) {
      let prefix = folder(of: record.key[...])
      if let last = sets[prefix]?.revision, last < record.modRevision { return }
      sets[prefix]?.values[record.key] = record.value.isEmpty ? nil : record.value
    }

    // Thousands of encrypted Secrets could be parents, so there is no read for each.
    let prefixes = Set(sets.keys)
    let namespaces = Set(prefixes.map { folder(of: $0.dropLast()) })
    let revisions = wanted.compactMap(\.revision)
    do {
      let records = try await source.records(at: Array(namespaces), revision: revisions.min()) {
        prefixes.contains(folder(of: $0.key[...]))
      }
      records.forEach(apply)
      if let first = revisions.min(), let last = revisions.max(), first < last {
        try await source.forEachChange(below: ApplySetKeys.prefix, in: first.next...last, apply)
      }
    } catch {
      for prefix in prefixes {
        sets[prefix]?.readFailure = ByteString(String(describing: error))
      }
    }
    return sets.values.filter { !$0.parent.record.isEncrypted || !$0.values.isEmpty }
  }

  private static func folder(of key: ArraySlice<UInt8>) -> Bytes {
    Bytes(key[...(key.lastIndex(of: UInt8(ascii: "/")) ?? 0)])
  }

  /// Returns what to write, with the index last; nothing if the store has versions of this set.
  func missingRecords(in store: some WritableObjectStore) async throws(StoreFailure) -> [Write] {
    func failure(_ reason: ByteString) -> StoreFailure { StoreFailure(reason, isFinal: false) }
    let uid = parent.metadata?.uid
    if let live = try await store.record(indexKey, revision: .zero) {
      guard let uid, let index = try? Value(json: live.value), index.string("uid") != uid else {
        return []
      }
      throw failure("the store has those of another set with its name")
    }

    if let readFailure { throw failure(readFailure) }
    if uid == nil || values.values.contains(where: { $0.starts(with: "k8s:enc:".utf8) }) {
      throw failure("they need an --encryption-provider-config that has their key")
    }
    guard let index = try? Value(json: values[indexKey] ?? []), index["format"] == 1,
      index.string("uid") == uid
    else { throw failure("there are none to read at that revision") }

    var writes: [Write] = []
    for version in index.list("versions") {
      for chunk in 0..<max(1, version.number("chunks")) {
        let name: ByteString = "\(version.number("version")).\(chunk)"
        let key = prefix + name.utf8
        guard let value = values[key] else { throw failure("they are incomplete at that revision") }
        writes.append((key, value))
      }
    }
    // With `writes`, the timeline would take the revisions before the index for an apply.
    return writes + [(indexKey, index.with("writes", nil).json)]
  }

  /// Writes the versions if the store has none. The parent must exist, or the leader deletes them.
  func recover(in store: some WritableObjectStore) async throws(StoreFailure) {
    let writes = try await missingRecords(in: store)
    if writes.isEmpty { return }
    let changed = StoreFailure("the set has changed meanwhile", isFinal: false)
    guard let live = try await store.record(parent.record.key, revision: .zero),
      ObjectMetadata(live.value)?.uid == parent.metadata?.uid
    else { throw changed }

    var transaction = RecordTransaction()
    transaction.conditions = [
      (live.key, .changed(at: live.modRevision)), (indexKey, .changed(at: .zero)),
    ]
    // One chunk may exceed the request limit, and all of them that of a batch.
    transaction.isBatch = true
    for (key, value) in writes {
      transaction.writes = [(key, value)]
      switch try await store.commit(ifSpace: transaction) {
      case .written?: continue
      case .conflict?: throw changed
      case nil:
        // Without an index, the chunks would only take space.
        transaction.writes = writes.map { ($0.key, nil) }
        _ = try await store.commit(ifSpace: transaction)
        throw StoreFailure("there is no space for them", isFinal: false)
      }
    }
  }
}
