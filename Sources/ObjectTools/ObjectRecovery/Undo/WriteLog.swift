package import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonKinds
package import KeelsonPrimitives
internal import KeelsonRegistry
package import KeelsonSerialization
package import KeelsonStoredObjects

/// The writes to objects after a revision, and the states that they started from.
///
/// It lacks Events, Leases, and the pods and ReplicaSets of controllers.
package struct WriteLog: Sendable {
  struct Entry: Sendable {
    /// Its value is empty for a removal.
    var record: StoredRecord
    var author: ChangeAuthor?
    /// Whether only a comparison with the live store has shown it.
    var isInferred = false

    var state: StoredRecord? { record.value.isEmpty ? nil : record }
  }

  private static let root = Bytes(ResourceType.root.utf8)

  /// The last revision of the history.
  private var end: Revision
  /// The same, or that of the live store after a comparison with it.
  package private(set) var newest: Revision
  private(set) var entries: [Entry] = []
  /// The records before the first write of each key.
  private(set) var initial: [Bytes: StoredRecord] = [:]
  /// The UIDs in the owner references of the objects that the log lacks.
  private(set) var formerOwners: Set<ByteString> = []
  private var derivedKeys: Set<Bytes> = []
  private var lastIndexes: [Bytes: Int] = [:]
  private var byteCount = 0

  /// - Parameter last: nil to read all that the history has.
  /// - Parameter namespaces: the only ones to read, besides the cluster-scoped objects; nil for all.
  package init(
    after start: Revision, through last: Revision? = nil, in namespaces: Set<ByteString>? = nil,
    of history: some RecordHistory
  ) async throws {
    end = start
    newest = start

    // Both closures change the log, and they never run at the same time.
    let reader = Reader(self)
    let read = try await history.forEachWrite(below: Self.root, after: start, through: last) {
      Self.isKey($0.key, in: namespaces) && reader.log.admits($0)
    } body: {
      try reader.log.append(Entry(record: $0, author: $1))
    }
    self = reader.log
    end = max(start, read)
    newest = end

    let keys = lastIndexes.keys.sorted { isOrdered($0, before: $1) }
    let records =
      keys.isEmpty ? [] : try await history.records(at: keys, revision: start) { _ in true }
    for record in records where admits(record) {
      initial[record.key] = record
    }
  }

  private final class Reader {
    var log: WriteLog

    init(_ log: WriteLog) { self.log = log }
  }

  /// Adds a write for each difference between the end of a backup and the live store.
  package mutating func addDifferences(from backup: some RecordHistory, to store: some ObjectStore)
    async throws
  {
    let records = try await backup.records(at: [Self.root], revision: nil) { admits($0) }
    var past = Dictionary(records.map { ($0.key, $0) }) { $1 }
    var changes: [(old: StoredRecord?, new: StoredRecord)] = []
    let revision = try await store.forEach(below: Self.root) { live in
      let old = past.removeValue(forKey: live.key)
      if old?.value != live.value, admits(live) {
        changes.append((old, live))
      }
    }
    changes += past.values.map { ($0, StoredRecord(key: $0.key, value: [], modRevision: .zero)) }
    newest = max(end.next, revision)

    for (old, var new) in changes.sorted(by: { isOrdered($0.new.key, before: $1.new.key) }) {
      try Self.checkIsSameCluster(old, new)
      if lastIndexes[new.key] == nil {
        initial[new.key] = old
      }
      new.modRevision = max(new.modRevision, end.next)
      try append(Entry(record: new, isInferred: true))
    }
  }

  /// The undo of all differences from another cluster's backup would delete this cluster's objects.
  private static func checkIsSameCluster(_ old: StoredRecord?, _ new: StoredRecord) throws {
    guard new.key == ResourceType.namespaces.key(namespace: nil, name: "kube-system"),
      let past = old?.uid, let live = new.uid, past != live
    else { return }
    throw SourceFailure(
      "the backup is that of another cluster: its namespace kube-system has another UID")
  }

  private static func isKey(_ key: Bytes, in namespaces: Set<ByteString>?) -> Bool {
    guard let namespaces else { return true }
    let record = StoredRecord(key: key, value: [], modRevision: .zero)
    return DependencyNode(record, .kubernetes)?.namespace.map(namespaces.contains) ?? true
  }

  /// Returns whether a version belongs in the log. Most writes of a cluster do not, so this decodes
  /// as little as it can.
  private mutating func admits(_ record: StoredRecord) -> Bool {
    guard let type = ResourceTable.kubernetes.type(ofKey: record.key) else {
      // The key of a custom resource starts with its group, which has a dot.
      let folder = record.key.dropFirst(Self.root.count).prefix { $0 != UInt8(ascii: "/") }
      return folder.contains(UInt8(ascii: "."))
    }
    if type.isTransient { return false }
    guard type.isDerived else { return true }
    if record.value.isEmpty { return !derivedKeys.contains(record.key) }

    let owners = ObjectMetadata(record.value)?.owners ?? []
    if !owners.isEmpty {
      formerOwners.formUnion(owners.map(\.uid))
      derivedKeys.insert(record.key)
    }
    return !derivedKeys.contains(record.key)
  }

  /// Whether an object had an owner at some time, and is of a kind that controllers derive.
  func isDerived(_ key: Bytes) -> Bool { derivedKeys.contains(key) }

  private mutating func append(_ entry: Entry) throws {
    let key = entry.record.key
    // Nodes report their status for ever, and only the last one counts.
    if let index = lastIndexes[key], let old = entries[index].state?.object,
      let new = entry.state?.object, PastWrite.content(of: old) == PastWrite.content(of: new)
    {
      entries[index].record.value = entry.record.value
      return
    }

    byteCount += key.count + entry.record.value.count
    guard byteCount <= RecoveryLimits.undoHistoryBytes else {
      throw SourceFailure(
        "more than \(RecoveryLimits.undoHistoryBytes >> 20) MiB of objects have been written since the start"
          + " of the period; choose a later start, or use recover")
    }
    lastIndexes[key] = entries.count
    entries.append(entry)
  }

  /// Returns a table with the kinds of the CRDs that were deleted too.
  package func kinds(besides served: ResourceTable) -> ResourceTable {
    let prefix = ResourceType.customResourceDefinitions.prefix()
    let versions =
      initial.values.sorted { isOrdered($0.key, before: $1.key) } + entries.map(\.record)
    var table = served
    let crds = versions.reversed().filter { $0.key.starts(with: prefix) && !$0.value.isEmpty }
    // The kind of a terminating CRD takes no objects.
    for crd in crds.filter({ !$0.isTerminating }) + crds {
      let name = ResourceType.customResourceDefinitions.identity(ofKey: crd.key)?.name
      if !table.types.contains(where: { $0.isCustom && $0.qualifiedName == name }) {
        table.define(pastCRD: crd)
      }
    }
    return table
  }
}

extension ResourceTable {
  mutating func define(pastCRD crd: StoredRecord) {
    guard let served = StoredCRDs.served(StoredValue(crd.value), at: crd.key), define(served) == nil
    else { return }
    // Another CRD has taken its kind, but its objects must be found and reported.
    define(served.with(path: ["spec", "names", "kind"], served[path: "spec", "names", "plural"]))
  }
}
