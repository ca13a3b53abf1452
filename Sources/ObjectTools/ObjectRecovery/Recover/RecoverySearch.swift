package import KeelsonAPIMachinery
internal import KeelsonDependencies
package import KeelsonDocuments
package import KeelsonPrimitives
internal import KeelsonSerialization
package import KeelsonStoredObjects

/// Finds the objects to recover: those that a user selects, with their dependents and contents.
package struct RecoverySearch {
  /// One object, or with a nil name all that match the filter.
  package struct Selection: Sendable {
    package let type: ResourceType
    package let namespace: ByteString?
    package let name: ByteString?

    package init(_ type: ResourceType, namespace: ByteString?, name: ByteString?) {
      (self.type, self.namespace, self.name) = (type, namespace, name)
    }

    var key: Bytes {
      name.map { type.key(namespace: namespace, name: $0) } ?? type.prefix(namespace: namespace)
    }
  }

  /// The selections that no source has had an object for.
  package private(set) var missing: [Selection]
  package private(set) var objects: [PastObject] = []
  /// The revisions from which objects were taken. It is empty if all come from the last state of a backup.
  package private(set) var revisions: Set<Revision> = []
  /// The CRDs that no longer exist, and without which some custom resources cannot be recovered.
  private var lostCRDs: Set<ByteString> = []
  /// The keys of encrypted objects that may match the filter, or have a recovered owner.
  package private(set) var undecided: Set<Bytes> = []
  /// Whether the store's history has a later state of an object that was taken from a backup.
  package private(set) var isBehindHistory = false
  /// Who began the last deletion of each selected object, if that is recorded.
  private var deleters: [Bytes: ChangeAuthor] = [:]
  /// The versions of the apply sets among the objects, by the keys of their parents.
  private var versions: [Bytes: PastVersions] = [:]
  /// The key prefix under which the objects are stored, which is a part of the keys of versions.
  package var storageRoot = Bytes(ResourceType.root.utf8)
  private var table: ResourceTable
  /// The same, with the kinds whose CRDs have been deleted since the objects existed.
  private var pastTable: ResourceTable
  private let filter: ((Value) -> Bool)?
  /// The index in `objects` for each key.
  private var indexes: [Bytes: Int] = [:]
  /// The titles of deleted objects that are left out, because another object has their name.
  private var displaced: Set<ByteString> = []
  /// Named objects in the last state of a backup that the store still has. They are taken only if
  /// no deletion turns up, because they may be replacements for the deleted objects.
  private var undeleted: [Bytes: PastObject] = [:]
  /// False if the user has not asked for a backup, and so expects only deleted objects.
  private var takesUndeleted = true
  /// Whether a selected object has been deleted, even if it exists again.
  private var hasSeenDeletion = false
  private var surroundings: WiderAccident?

  package init(_ selections: [Selection], in table: ResourceTable, filter: ((Value) -> Bool)?) {
    (missing, self.table, self.filter) = (selections, table, filter)
    pastTable = table
  }

  /// Adds the missing objects as they were at a revision, or in the last state for nil.
  package mutating func addObjects(at revision: Revision?, in source: some RecordHistory)
    async throws
  {
    let records = try await source.records(at: missing.map(\.key), revision: revision) { _ in true }
    let roots = records.compactMap { selected($0) }.filter { $0.metadata?.isDeleted != true }
    try await add(roots.map { ($0, revision) }, in: source)
    updateMissing()
  }

  /// Adds the missing objects as they were before their last deletion in the store's history started.
  package mutating func addDeletedObjects(in history: some RecordHistory) async throws {
    let versions = try await LastVersions(of: missing.map(\.key), in: history)
    try await addDeletions(versions, except: [], in: history)
    updateMissing()
  }

  /// The selection for whose lack the command fails: a name, or a selector if nothing was found.
  package var unsatisfied: Selection? {
    missing.first { $0.name != nil } ?? (objects.isEmpty && undecided.isEmpty ? missing.first : nil)
  }

  /// Prepares to search the backups after the store's history, and returns whether that may help.
  package mutating func continueBeforeHistory() -> Bool {
    takesUndeleted = false
    // A repeated command with a selector must not go on to objects that were deleted long before.
    return unsatisfied?.name != nil || !hasSeenDeletion
  }

  /// Adds deleted objects from a backup, whose last ones may have been deleted since. Backups must be
  /// searched from the newest to the oldest, and `addUndeletedObjects` must follow.
  package mutating func addDeletedObjects(
    inBackup backup: some RecordHistory, of history: some RecordHistory
  ) async throws {
    let past = try await LastVersions(of: missing.map(\.key), in: backup)
    let survivors = past.alive.values.filter { undeleted[$0.key] == nil }.compactMap {
      selected($0)
    }
    if past.alive.isEmpty, past.deleted.isEmpty { return }
    let present = try await LastVersions(of: missing.map(\.key), in: history)

    var lost: [PastObject] = []
    for object in survivors {
      let record = object.record
      // A repeated command must choose the object that it has already recovered.
      if let deletion = past.deleted[record.key], present.has(deletion.record) { continue }
      if present.has(record), !object.isNamed || !present.hasDeletion(of: record) {
        if object.isNamed { undeleted[record.key] = object }
        continue
      }
      lost.append(object)
      if let last = present.deleted[record.key], last.record.value != record.value {
        isBehindHistory = true
      }
    }
    let named = Set(missing.map(\.key))
    let recovered = past.deleted.filter { !named.contains($0.key) && present.has($0.value.record) }
    try await addDeletions(
      past, except: Set(lost.map(\.record.key)).union(recovered.keys), in: backup)
    try await add(lost.map { ($0, nil) }, in: backup)
    updateMissing()
  }

  /// Names the first objects that are left out because their names were used again.
  package var reusedNamesNote: ByteString? {
    if displaced.isEmpty { return nil }
    return "note: several objects have had these names, and not all of them return: "
      + displaced.sorted().listed
      + ". To choose one, give its name, with --at if necessary"
  }

  /// The objects that were found, as the goal of a plan.
  package var goal: RecoveryGoal {
    var goal = RecoveryGoal(table: table, pastTable: pastTable)
    goal.targets = objects.map {
      .init(object: $0, deletedBy: deleters[$0.key], versions: versions[$0.key])
    }
    goal.undecided = undecided
    goal.lostCRDs = lostCRDs
    return goal
  }

  /// The deletions around those of the objects, if they include others.
  package var widerAccident: WiderAccident? {
    guard var accident = surroundings else { return nil }
    accident.lost = accident.lost.filter { indexes[$0.key] == nil }
    return accident.lost.isEmpty ? nil : accident
  }

  /// Whether a missing object may have been deleted after a revision.
  package func mayHaveDeletion(after revision: Revision) -> Bool {
    missing.contains { selection in
      guard let object = undeleted[selection.key] else { return selection.name != nil }
      return object.record.modRevision > revision
    }
  }

  /// Adds the named objects of which no deletion was found, and returns a note about each.
  /// - Parameter backup: the newest one.
  package mutating func addUndeletedObjects(in backup: some RecordHistory) async throws
    -> [ByteString]
  {
    let roots = takesUndeleted ? missing.compactMap { undeleted[$0.key] } : []
    try await add(roots.map { ($0, nil) }, in: backup)
    updateMissing()
    return roots.map {
      "note: \($0.type.title(of: $0.name)) exists, and no deletion of it was found, so its last state "
        + "in the backup is taken; for an earlier object with its name, use --at or an older backup"
    }
  }

  private mutating func addDeletions(
    _ versions: LastVersions, except superseded: Set<Bytes>, in source: some RecordHistory
  ) async throws {
    var roots: [(object: PastObject, revision: Revision)] = []
    for deletion in versions.deleted.values.sorted(by: { $0.lastRevision < $1.lastRevision }) {
      let key = deletion.record.key
      guard !superseded.contains(key), let object = selected(deletion.record) else { continue }
      hasSeenDeletion = true
      guard object.isNamed || versions.alive[key] == nil else {
        if !versions.has(deletion.record) { displaced.insert(object.fullTitle) }
        continue
      }
      roots.append((object, deletion.lastRevision))
      deleters[key] = deleters[key] ?? deletion.author
    }
    try await add(roots.map { ($0.object, $0.revision) }, in: source)

    // This is only a hint, and the user may lack the right to read other objects.
    if surroundings == nil {
      surroundings = try? await WiderAccident(
        around: roots, in: source, compacted: versions.compacted, table)
    }
  }

  private mutating func selected(_ record: StoredRecord) -> PastObject? {
    let selection = missing.first {
      $0.name == nil ? record.key.starts(with: $0.key) : record.key == $0.key
    }
    guard let selection, selection.type.identity(ofKey: record.key) != nil else { return nil }
    if filter != nil, record.isEncrypted { undecided.insert(record.key) }
    if let filter, StoredValue(record.value).object.map(filter) != true { return nil }
    var object = PastObject(record, of: selection.type)
    object.isNamed = selection.name != nil
    return object
  }

  private mutating func updateMissing() {
    missing.removeAll { selection in
      if selection.name == nil { return indexes.keys.contains { $0.starts(with: selection.key) } }
      guard let index = indexes[selection.key] else { return false }
      // A dependent that still exists may be the replacement of the named object.
      return objects[index].isNamed || undeleted[selection.key] == nil
    }
  }

  /// Returns whether the object is taken. Of two with one name, a named one wins, or else the later one.
  private mutating func insert(_ object: PastObject) -> Bool {
    guard let index = indexes[object.record.key] else {
      indexes[object.record.key] = objects.count
      objects.append(object)
      return true
    }

    let other = objects[index]
    if other.metadata?.uid != object.metadata?.uid { displaced.insert(object.fullTitle) }
    guard !other.isNamed, object.isNamed || object.record.modRevision > other.record.modRevision
    else { return false }
    objects[index] = object
    versions[object.record.key] = nil
    return true
  }

  /// Adds objects, each with what it contained and owned at its own revision. It reads the state at the first revision
  /// and the changes until the last, because one read for each of thousands of roots would take too long.
  /// - Parameter roots: in the order of their revisions.
  private mutating func add(
    _ roots: [(object: PastObject, revision: Revision?)], in source: some RecordHistory
  ) async throws {
    guard let first = roots.first, let last = roots.last else { return }
    for (root, _) in roots where root.type.isA(.customResourceDefinitions) {
      table.define(pastCRD: root.record)
      pastTable.define(pastCRD: root.record)
    }
    for record in try await goneCRDs(from: first.revision, to: last.revision, in: source) {
      pastTable.define(pastCRD: record)
    }
    var state = RelatedObjects(to: roots.map(\.object), in: pastTable)
    var namespaces = PastNamespaces()
    let scope = PastNamespaces.adding(to: state.scope, for: roots.map(\.object))
    let initial = try await source.records(at: scope, revision: first.revision) {
      state.isCandidate($0) || PastNamespaces.isNamespace($0)
    }
    for record in initial {
      state.apply(record)
      namespaces.apply(record)
    }
    var found = roots
    var rest = roots[...]
    if let start = first.revision, let end = last.revision, start < end {
      try await source.forEachChange(below: Bytes("/registry/".utf8), in: start.next...end) {
        change in
        while let root = rest.first, root.revision ?? end < change.modRevision {
          found += state.dependents(of: rest.removeFirst().object).map { ($0, root.revision) }
        }
        state.apply(change)
        namespaces.apply(change)
      }
    }
    for root in rest { found += state.dependents(of: root.object).map { ($0, root.revision) } }

    // An owned Namespace or CRD has taken its contents along, and only those of roots were read.
    let rootRevisions = Dictionary(grouping: roots, by: \.object.record.key)
      .mapValues { $0.map(\.revision) }
    let further = found.filter {
      !state.covers($0.object) && rootRevisions[$0.object.record.key]?.contains($0.revision) != true
    }
    guard further.isEmpty else {
      let all = (roots + further).sorted { ($0.revision ?? .zero) < ($1.revision ?? .zero) }
      return try await add(all, in: source)
    }

    undecided.formUnion(state.encrypted)
    var sets: [PastVersions] = []
    // The winner for each name comes first, so that only its versions are read.
    found.sort { ($0.revision ?? .zero) > ($1.revision ?? .zero) }
    for (var object, revision) in roots.filter(\.object.isNamed) + found {
      object.namespaceUID = object.namespace.flatMap { namespaces.uid(of: $0, at: revision) }
      if table.type(ofKey: object.record.key) == nil {
        lostCRDs.insert(object.type.qualifiedName)
      } else if insert(object), let set = PastVersions(of: object, at: revision, root: storageRoot)
      {
        sets.append(set)
      }
    }
    for set in await PastVersions.read(sets, from: source) {
      versions[set.parent.record.key] = set
    }
    revisions.formUnion(roots.compactMap(\.revision))
  }

  /// Returns the CRDs that existed at some time between two revisions, and that `table` lacks.
  private func goneCRDs(from first: Revision?, to last: Revision?, in source: some RecordHistory)
    async throws -> [StoredRecord]
  {
    let crds = ResourceType.customResourceDefinitions
    let served = Set(table.types.map(\.qualifiedName))
    func isGone(_ record: StoredRecord) -> Bool {
      !record.value.isEmpty && !served.contains(crds.identity(ofKey: record.key)?.name ?? "")
    }

    let initial = try await source.records(at: [crds.prefix()], revision: first, where: isGone)
    var later: [Bytes: StoredRecord] = [:]
    if let first, let last, first < last {
      try await source.forEachChange(below: crds.prefix(), in: first.next...last) {
        if isGone($0) { later[$0.key] = $0 }
      }
    }
    return initial + later.values
  }
}
