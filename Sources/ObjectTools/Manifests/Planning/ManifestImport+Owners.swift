internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// Refuses deletions after which the garbage collector would delete an object that should stay.
///
/// Keeping the owner instead would let any writer of one member prevent the pruning of another,
/// such as a binding, while the apply succeeds.
extension ManifestImport {
  mutating func noteDeletion(of record: StoredRecord?) {
    guard let record else { return }
    deleted[record.key] = StoredValue(record.value).object?.string("metadata", "uid")
  }

  /// Checks all deletions of a staged plan.
  mutating func checkOwners(_ report: Report) async throws(StoreFailure) {
    if deleted.isEmpty { return }
    let errors = try await errors(deleting: deleted, keeping: remainingKeys)
    if !errors.isEmpty { fail(errors, report) }
  }

  /// The objects of a staged plan that should exist afterwards. A hook's Job or Pod need not.
  var remainingKeys: Set<Bytes> {
    let read = (store as? StagedStore)?.versions(below: []).map(\.key) ?? []
    var keys = spared.union(read.filter(applied.contains))
    guard let membership = options.membership else { return keys }
    for (key, manifest) in membership.previous {
      if ReleaseHook(manifest)?.isTask == true { continue }
      let isPruned = options.prune != nil && !applied.contains(key)
      if !isPruned || membership.retainsHook(at: key) { keys.insert(key) }
    }
    return keys
  }

  /// - Parameter deleted: the UIDs of the deleted objects, by key.
  mutating func errors(deleting deleted: [Bytes: ByteString], keeping keys: Set<Bytes>)
    async throws(StoreFailure) -> [ManifestError]
  {
    let orphans = try await ownerGraph(of: keys).orphans { owner, uid in
      if deleted[owner.key] == uid { return owner }
      let name = owner.type.qualifiedName
      let crd = ObjectReference(.customResourceDefinitions, namespace: nil, name: name)
      return deleted[crd.key] == nil ? nil : crd
    }
    return orphans.map { orphan, cause in
      ManifestError(
        cause,
        "it cannot be deleted, because the garbage collector would then delete "
          + "\(orphan.title), which should stay; remove that object's owner reference first")
    }
  }

  mutating func ownerGraph(of keys: Set<Bytes>) async throws(StoreFailure) -> OwnerGraph {
    try await loadCRDs()
    return try await OwnerGraph(of: keys, in: store, table)
  }
}
