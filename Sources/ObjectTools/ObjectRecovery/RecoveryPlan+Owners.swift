internal import KeelsonAPIMachinery
internal import KeelsonPrimitives
internal import KeelsonSerialization

extension RecoveryPlan {
  /// Returns the metadata at each key after the writes, for the objects that can be decoded.
  func plannedMetadata(_ live: [Bytes: StoredRecord]) -> [Bytes: ObjectMetadata] {
    var planned = live.compactMapValues { ObjectMetadata($0.value) }
    for item in items where item.isWritten { planned[item.past.record.key] = item.past.metadata }
    return planned
  }

  /// Rejects objects that the garbage collector would delete at once.
  mutating func checkOwners(_ live: [Bytes: StoredRecord], _ table: ResourceTable) {
    for (index, owner) in itemsWithoutOwner(live, table, countsTerminating: true) {
      items[index].action = .conflict("its owner \(owner) is gone, so it would be collected")
    }
  }

  /// Reports objects that will go with their owners. They are written, because a finalizer may need them.
  mutating func noteTerminatingOwners(_ live: [Bytes: StoredRecord], _ table: ResourceTable) {
    for (index, owner) in itemsWithoutOwner(live, table, countsTerminating: false) {
      omissions.append(
        "\(items[index].past.fullTitle) will be collected again, because its owner \(owner) is being deleted; recover that too"
      )
    }
  }

  /// Returns the written dependents that have no owner after the writes, each with an owner's title.
  private func itemsWithoutOwner(
    _ live: [Bytes: StoredRecord], _ table: ResourceTable, countsTerminating: Bool
  ) -> [(index: Int, owner: ByteString)] {
    let planned = plannedMetadata(live)
    let written = Set(items.filter(\.isWritten).map(\.past.record.key))

    return items.enumerated().compactMap { index, item in
      guard item.isWritten, let owners = item.past.metadata?.owners, var shown = owners.first
      else { return nil }

      for owner in owners {
        guard let key = Self.key(of: owner, in: item.namespace, table) else { return nil }
        guard live[key] != nil || written.contains(key) else { continue }
        // An encrypted object may be the owner.
        guard let metadata = planned[key] else { return nil }
        guard metadata.uid == owner.uid else { continue }
        if countsTerminating || !metadata.isDeleted { return nil }
        shown = owner
      }
      return (index, "\(shown.kind.lowercased())/\(shown.name)")
    }
  }
}
