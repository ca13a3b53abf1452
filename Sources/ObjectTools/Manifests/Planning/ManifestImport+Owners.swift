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
    let errors = try await errors(deleting: deleted, keeping: remainingKeys, report)
    if !errors.isEmpty { fail(errors, report) }
  }

  /// The objects of a staged plan that should exist afterwards. A hook's Job or Pod need not.
  var remainingKeys: Set<Bytes> {
    let read = (store as? StagedStore)?.versions(below: []).map(\.key) ?? []
    var keys = spared.union(read.filter(applied.contains))
    guard let membership = options.membership else { return keys }
    keys.formUnion(membership.skipped)
    if !membership.isRemoval { keys.insert(membership.parent.key) }
    for (key, manifest) in membership.previous {
      if ReleaseHook(manifest)?.isTask == true { continue }
      let isPruned = options.prune != nil && !applied.contains(key)
      if !isPruned || membership.retainsHook(at: key) { keys.insert(key) }
    }
    return keys
  }

  /// Objects that go without an owner reference only get a warning, because there is none to remove.
  /// - Parameter deleted: the UIDs of the deleted objects, by key.
  mutating func errors(
    deleting deleted: [Bytes: ByteString], keeping keys: Set<Bytes>, _ report: Report
  )
    async throws(StoreFailure) -> [ManifestError]
  {
    let graph = try await ownerGraph(of: keys)
    for (object, owner) in graph.companions
    where deleted[owner.key] != nil && deleted[object.key] == nil {
      let message: ByteString =
        "it may be deleted together with \(owner.title), even if it is kept; apply it again afterwards"
      report(.warned(ManifestError(object, message)))
    }

    let orphans = graph.orphans { owner, uid in
      if deleted[owner.key] == uid { return owner }
      let crd = Self.crd(of: owner.type)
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
    // An object also goes with its Namespace, and with its CRD.
    var roots = keys
    var namespaces = applied.namespaces
    for key in keys {
      guard let type = table.type(ofKey: key) else { continue }
      if type.isCustom { roots.insert(Self.crd(of: type).key) }
      if let namespace = type.identity(ofKey: key)?.namespace { namespaces.insert(namespace) }
    }
    roots.formUnion(namespaces.map { ResourceType.namespaces.key(namespace: nil, name: $0) })

    let graph = try await OwnerGraph(of: roots, in: store, table)
    let ownerTypes = graph.ownerKeys.compactMap { table.type(ofKey: $0) }.filter(\.isCustom)
    let all = roots.union(ownerTypes.map { Self.crd(of: $0).key })
    return all == roots ? graph : try await OwnerGraph(of: all, in: store, table)
  }

  /// Whether an object has a direct or indirect owner that stays in the apply set.
  func isOwnedByMember(_ object: ObjectReference, besides leaving: Set<Bytes>)
    async throws(StoreFailure) -> Bool
  {
    guard let membership = options.membership, !membership.isRemoval else { return false }
    return try await OwnerGraph(of: [object.key], in: store, table).ownerKeys.contains { key in
      applied.contains(key) || membership.previous[key] != nil && !leaving.contains(key)
    }
  }

  private static func crd(of type: ResourceType) -> ObjectReference {
    ObjectReference(.customResourceDefinitions, namespace: nil, name: type.qualifiedName)
  }
}
