package import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonMemory
package import KeelsonPrimitives
internal import KeelsonRegistry
package import KeelsonSerialization
package import KeelsonStoredObjects

/// The writes to objects after a revision, and the states that they started from.
///
/// It lacks Events and Leases, and has the pods and ReplicaSets of controllers only from the first
/// write that a person has made to them.
package struct WriteLog: Sendable {
  struct Entry: Sendable {
    /// Its value is empty for a removal.
    var record: StoredRecord
    var author: ChangeAuthor?
    /// Whether only a comparison with the live store has shown it.
    var isInferred = false

    var state: StoredRecord? { record.value.isEmpty ? nil : record }

    /// Without a user, only a field manager can tell.
    fileprivate var mayBeByPerson: Bool {
      if let author, !author.isEtcdClient { return ClientName.isHuman(author) }
      let entries = state?.object?.list("metadata", "managedFields") ?? []
      return entries.contains { ClientName.isInteractive(manager: $0.string("manager")) }
    }
  }

  private static let root = Bytes(ResourceType.root.utf8)

  let start: Revision
  /// The last revision of the history.
  private(set) var end: Revision
  /// The keys whose writes it has read.
  private(set) var scope = KeyScope()
  /// The same, or that of the live store after a comparison with it.
  package private(set) var newest: Revision
  private(set) var entries: [Entry] = []
  /// The records before the first write of each key.
  private(set) var initial: [Bytes: StoredRecord] = [:]
  /// The UIDs in the owner references of the objects that the log lacks.
  private(set) var formerOwners: Set<ByteString> = []
  private var derivedKeys: Set<Bytes> = []
  /// The revision from which the log has the writes to a derived object.
  private var editedKeys: [Bytes: Revision] = [:]
  private var lastIndexes: [Bytes: Int] = [:]
  private var byteCount = 0
  private let entriesMax: Int

  /// - Parameter last: nil to read all that the history has.
  /// - Parameter keys: the keys and prefixes to read; nil for all objects.
  /// - Parameter entriesMax: the number of writes beyond which it throws.
  package init(
    after start: Revision, through last: Revision? = nil, at keys: [Bytes]? = nil,
    entriesMax: Int = .max, of history: some RecordHistory
  ) async throws {
    self.start = start
    self.entriesMax = entriesMax
    end = start
    newest = start
    end = max(start, try await read(keys ?? [Self.root], through: last, from: history))
    newest = end
  }

  /// Adds the writes to further keys and prefixes.
  /// - Parameter only: the keys among them that are wanted; nil for all.
  mutating func add(_ keys: [Bytes], only: Set<Bytes>? = nil, from history: some RecordHistory)
    async throws
  {
    try await read(keys, only: only, through: end, from: history)
  }

  /// Returns the last revision that it has read.
  @discardableResult
  private mutating func read(
    _ wanted: [Bytes], only: Set<Bytes>? = nil, through last: Revision?,
    from history: some RecordHistory
  ) async throws -> Revision {
    let known = scope
    let places = Self.cheapest(only, in: KeyScope(wanted.filter { !known.covers($0) }).keys)
    if places.isEmpty { return end }
    let count = entries.count

    // Both closures change the log, and they never run at the same time.
    let reader = Reader(self)
    let read = try await history.forEachWrite(of: places, after: start, through: last) {
      only?.contains($0.key) != false && !known.covers($0.key) && Self.isObject($0)
    } body: {
      try reader.log.take(Entry(record: $0, author: $1))
    }
    self = reader.log
    scope.insert(only.map(Array.init) ?? places)

    let written = Set(entries[count...].map(\.record.key))
    if written.isEmpty { return read }
    let records = try await history.replacedRecords(
      at: Self.cheapest(written, in: places), since: start
    ) { written.contains($0.key) }
    for record in records where admits(record) {
      // The record and its entries share one copy of the key.
      let key = written.firstIndex(of: record.key).map { written[$0] } ?? record.key
      initial[key] = StoredRecord(key: key, value: record.value, modRevision: record.modRevision)
    }
    for (key, revision) in editedKeys where written.contains(key) {
      let before = Revision(revision.rawValue - 1)
      initial[key] = try await history.records(at: [key], revision: before) { _ in true }.first
    }

    // A history may pass the writes of one key after those of another.
    entries.sort { $0.record.modRevision < $1.record.modRevision }
    for (index, entry) in entries.enumerated() {
      lastIndexes[entry.record.key] = index
    }
    return read
  }

  /// Returns what to request for some keys: themselves, or the prefixes that have them. Each costs
  /// a request through the etcd API.
  private static func cheapest(_ keys: Set<Bytes>?, in places: [Bytes]) -> [Bytes] {
    guard let keys, keys.count <= RecoveryLimits.singleKeyReads else { return places }
    return KeyScope(keys).keys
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

  private static func isObject(_ record: StoredRecord) -> Bool {
    guard let type = ResourceTable.kubernetes.type(ofKey: record.key) else {
      // The key of a custom resource starts with its group, which has a dot.
      let folder = record.key.dropFirst(root.count).prefix { $0 != UInt8(ascii: "/") }
      return folder.contains(UInt8(ascii: "."))
    }
    return !type.isTransient
  }

  private mutating func take(_ entry: Entry) throws {
    let key = entry.record.key
    let isAdmitted = admits(entry.record)
    // A removal does not show whether its object had an owner.
    let mayBeDerived = !isAdmitted || ResourceTable.kubernetes.type(ofKey: key)?.isDerived == true
    if mayBeDerived, editedKeys[key] == nil, entry.mayBeByPerson {
      editedKeys[key] = lastIndexes[key] == nil ? entry.record.modRevision : start.next
    }
    if isAdmitted || editedKeys[key] != nil {
      try append(entry)
    }
  }

  /// Returns whether a version belongs in the log, regardless of its author. Most writes of a cluster
  /// do not, so this decodes as little as it can.
  private mutating func admits(_ record: StoredRecord) -> Bool {
    guard Self.isObject(record) else { return false }
    guard ResourceTable.kubernetes.type(ofKey: record.key)?.isDerived == true else { return true }
    if record.value.isEmpty { return !derivedKeys.contains(record.key) }

    let owners = ObjectMetadata(record.value)?.owners ?? []
    if !owners.isEmpty {
      formerOwners.formUnion(owners.map(\.uid))
      derivedKeys.insert(record.key)
    }
    return !derivedKeys.contains(record.key)
  }

  /// Whether an object had an owner at some time, is of a kind that controllers derive, and no person
  /// has written it.
  func isDerived(_ key: Bytes) -> Bool { derivedKeys.contains(key) && editedKeys[key] == nil }

  private mutating func append(_ entry: Entry) throws {
    let key = entry.record.key
    // Nodes report their status for ever, and only the last one counts.
    if entry.author.map(ClientName.isHuman) != true, let index = lastIndexes[key],
      let old = entries[index].state?.object,
      let new = entry.state?.object, PastWrite.content(of: old) == PastWrite.content(of: new)
    {
      entries[index].record.value = entry.record.value
      return
    }

    byteCount += key.count + entry.record.value.count
    guard byteCount <= RecoveryLimits.undoHistoryBytes, entries.count < entriesMax else {
      throw SourceFailure(
        "more than \(RecoveryLimits.undoHistoryBytes >> 20) MiB of objects have been written since the start"
          + " of the period; choose a later start, or use recover")
    }
    try MemoryLedger.hold(version: entry.record)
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
