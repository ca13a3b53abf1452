internal import KeelsonAPIMachinery
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// The objects of a state that controllers will delete once all finalizers have finished.
struct PendingDeletions {
  /// For each of them, the key of its owner or container that goes first, or its own if nothing does.
  private(set) var causes: [Bytes: Bytes] = [:]

  /// - Parameter records: they must include the `parents` of each, as far as those exist.
  init(among records: [Bytes: StoredRecord], _ table: ResourceTable) {
    let metadata = records.compactMapValues { ObjectMetadata($0.value) }
    let origins = metadata.filter { key, object in
      let hasOnlyReplacedOwners = object.owners.allSatisfy { owner in
        let ownerKey = RecoveryPlan.key(of: owner, in: Self.namespace(of: key, table), table)
        return ownerKey.flatMap { metadata[$0]?.uid } ?? owner.uid != owner.uid
      }
      return object.isDeleted || !object.owners.isEmpty && hasOnlyReplacedOwners
    }
    var pending = origins.keys.sorted { isOrdered($0, before: $1) }
    if pending.isEmpty { return }
    for key in pending { causes[key] = key }

    let children = Self.children(among: records, table)
    while let parent = pending.popLast() {
      for key in children[parent] ?? [] where causes[key] == nil {
        let namespace = Self.namespace(of: key, table)
        let hasLastingOwner = (metadata[key]?.owners ?? []).contains { owner in
          guard let ownerKey = RecoveryPlan.key(of: owner, in: namespace, table) else {
            return true
          }
          // An encrypted object may be the owner.
          return records[ownerKey] != nil && causes[ownerKey] == nil
            && metadata[ownerKey]?.uid ?? owner.uid == owner.uid
        }
        let containers = records[key].map { Self.containers(of: $0, table) } ?? []
        if hasLastingOwner, !containers.contains(parent) { continue }
        causes[key] = parent
        pending.append(key)
      }
    }
  }

  /// Returns the keys of the objects that have one of `keys` as an owner or container, at any depth.
  static func descendants(
    of keys: [Bytes], among records: [Bytes: StoredRecord], _ table: ResourceTable
  ) -> Set<Bytes> {
    let children = children(among: records, table)
    var found: Set<Bytes> = []
    var pending = keys
    while let parent = pending.popLast() {
      pending += (children[parent] ?? []).filter { found.insert($0).inserted }
    }
    return found
  }

  private static func children(among records: [Bytes: StoredRecord], _ table: ResourceTable)
    -> [Bytes: [Bytes]]
  {
    var children: [Bytes: [Bytes]] = [:]
    for record in records.values {
      for parent in parents(of: record, table) {
        children[parent, default: []].append(record.key)
      }
    }
    return children
  }

  /// Returns the keys of an object's owners and containers.
  static func parents(of record: StoredRecord, _ table: ResourceTable) -> [Bytes] {
    let namespace = namespace(of: record.key, table)
    let owners = (ObjectMetadata(record.value)?.owners ?? []).map {
      RecoveryPlan.key(of: $0, in: namespace, table)
    }
    return owners.compactMap(\.self) + containers(of: record, table)
  }

  /// Returns what takes an object along whatever its owners: its Namespace, its CRD, a token's
  /// ServiceAccount, and the claim of a volume that is not retained.
  private static func containers(of record: StoredRecord, _ table: ResourceTable) -> [Bytes] {
    guard let type = table.type(ofKey: record.key) else { return [] }
    let namespace = type.identity(ofKey: record.key)?.namespace
    var keys = namespace.map { [ResourceType.namespaces.key(namespace: nil, name: $0)] } ?? []
    if type.isCustom {
      keys.append(
        ResourceType.customResourceDefinitions.key(namespace: nil, name: type.qualifiedName))
    }
    if let account = TokenAccount(of: record, type) { keys.append(account.key) }
    if type.isA(Volume.type), let volume = Volume(record), !volume.isRetained,
      let claim = volume.claimKey
    {
      keys.append(claim)
    }
    return keys
  }

  private static func namespace(of key: Bytes, _ table: ResourceTable) -> ByteString? {
    table.type(ofKey: key)?.identity(ofKey: key)?.namespace
  }
}
