package import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonOperations
package import KeelsonPrimitives
internal import KeelsonSerialization
package import KeelsonStoredObjects

/// Reads only the writes that decide the undo of a selection: those of the selected objects, of
/// what their deletions took along, and of all that these depend on.
extension WriteLog {
  /// Begins with the writes to CRDs, because a selection may name the kind of a deleted one.
  package init(ofCRDsAfter start: Revision, in history: some RecordHistory) async throws {
    try await self.init(
      after: start, at: [ResourceType.customResourceDefinitions.prefix()], of: history)
  }

  /// - Parameter table: the result of `kinds(besides:)`.
  package mutating func add(
    _ selection: WriteSelection, _ table: ResourceTable, from history: some RecordHistory
  ) async throws {
    // A release can have objects in any namespace.
    let home = selection.release == nil ? selection.namespace : nil
    var places = selection.places(in: home, table)
    var only: Set<Bytes>?
    if !selection.hasOnlyNames, selection.author != nil || selection.readsObjects {
      only = try await candidates(
        for: selection, byContents: selection.readsObjects, at: places, table, in: history)
    }
    try await add(places, only: only, from: history)

    // So can the releases of a namespace, but that search costs as much as the cluster's writes.
    if let home, !selection.hasOnlyNames, try await hasReleaseWrite(in: home, of: history) {
      places = selection.places(in: nil, table)
      only = try await candidates(for: selection, byContents: true, at: places, table, in: history)
      try await add(places, only: only, from: history)
    }

    // Every deletion in these places has been read, whatever has caused it.
    let searched = KeyScope(places)
    if !table.prefixes(in: nil).allSatisfy(searched.covers) {
      let roots = deletions { searched.covers($0.key) && selection.mayInclude($0, table) }
      let dependents = try await PastDependents(of: roots, table, in: history)
      try await add(dependents.keys.filter { !searched.covers($0) }, from: history)
    }
    try await addDependencies(table, from: history)

    // Helm writes a record whenever it changes a release, whose objects can be in any namespace.
    guard selection.namespace != nil, selection.release == nil else { return }
    let records = (initial.values + entries.compactMap(\.state)).filter(HelmRelease.isRecord)
    let releases = Set(records.compactMap { $0.object.flatMap(HelmRelease.init(of:)) })
    for name in releases.filter({ $0.namespace == selection.namespace }).map(\.name).sorted() {
      var ofRelease = selection
      ofRelease.release = name
      try await add(ofRelease, table, from: history)
    }
  }

  /// Whether Helm's record of a release in a namespace has been written or deleted.
  private func hasReleaseWrite(in namespace: ByteString, of history: some RecordHistory)
    async throws -> Bool
  {
    let stores = [ResourceType.configMaps, .secrets].map { $0.prefix(namespace: namespace) }
    let records = stores.map { $0 + "sh.helm.release.".utf8 }
    var isFound = false
    _ = try await history.forEachWrite(of: stores, after: start, through: end) { record in
      isFound = isFound || records.contains { record.key.starts(with: $0) }
      return false
    } body: { _, _ in
    }
    return isFound
  }

  /// Returns the keys that may have a selected write, by their objects or else by their authors.
  private func candidates(
    for selection: WriteSelection, byContents: Bool, at places: [Bytes], _ table: ResourceTable,
    in history: some RecordHistory
  ) async throws -> Set<Bytes> {
    let places = KeyScope(places).keys
    let found = KeyCollector()
    _ = try await history.forEachWrite(of: places, after: start, through: end) { record in
      if found.keys.contains(record.key) { return false }
      // Any deletion may follow from a selected one.
      let isDeletion = record.value.isEmpty || record.isTerminating
      if isDeletion || byContents && selection.mayInclude(record, table) {
        found.keys.insert(record.key)
      }
      return !isDeletion && !byContents
    } body: { record, author in
      // The undo counts the writes that have no user's name.
      if selection.includes(author) || author?.isEtcdClient != false {
        found.keys.insert(record.key)
      }
    }
    guard byContents else { return found.keys }

    _ = try await history.replacedRecords(at: places, since: start) { record in
      if !found.keys.contains(record.key), selection.mayInclude(record, table) {
        found.keys.insert(record.key)
      }
      return false
    }
    return found.keys
  }

  private final class KeyCollector {
    var keys: Set<Bytes> = []
  }

  /// Returns the objects that were deleted or replaced, each with the revision before that began.
  private func deletions(where isWanted: (StoredRecord) -> Bool) -> [PastDependents.Root] {
    var states = initial
    var found: [PastDependents.Root] = []
    for entry in entries {
      let new = entry.record
      guard let old = states.updateValue(new, forKey: new.key), !old.value.isEmpty,
        !old.isTerminating, new.value.isEmpty || new.isTerminating || new.uid != old.uid,
        isWanted(old)
      else { continue }
      found.append((new.key, Revision(new.modRevision.rawValue - 1)))
    }
    return found
  }

  /// Adds the containers, owners and companions of all objects, at any depth. Their deletions tell
  /// who is behind those of the objects.
  private mutating func addDependencies(_ table: ResourceTable, from history: some RecordHistory)
    async throws
  {
    var visited: Set<Bytes> = []
    while true {
      let versions = (initial.values + entries.compactMap(\.state)).filter {
        !visited.contains($0.key)
      }
      visited.formUnion(versions.map(\.key))

      var wanted: Set<Bytes> = []
      for record in versions {
        guard let node = DependencyNode(record, table), let type = node.type else { continue }
        wanted.formUnion(node.dependencies.compactMap(\.key))
        if type.isClaimOrVolume {
          let object = PastObject(record, of: type)
          wanted.formUnion([object.volumeKey, object.claimKey].compactMap(\.self))
        }
      }

      let unread = wanted.filter { !scope.covers($0) }
      if unread.isEmpty { return }
      let kinds = unread.compactMap { table.type(ofKey: $0)?.prefix() }
      try await add(kinds, only: unread, from: history)
    }
  }
}
