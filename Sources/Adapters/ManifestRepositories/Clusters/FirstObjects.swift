internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The objects with which a cluster begins. Once Flux or Argo CD applies one of the syncs among
/// them, the applied form replaces the one that was created by hand.
struct FirstObjects {
  private(set) var objects: [RenderedObject]
  /// The syncs that were applied in another form.
  private(set) var changedSyncs: [Sync] = []
  /// The syncs that nothing has applied yet, by their index in `objects`.
  private var unapplied: [(index: Int, sync: Sync)]
  private let revisionCount: Int

  init(_ objects: [RenderedObject], revisionCount: Int = 0) {
    self.objects = objects
    self.revisionCount = revisionCount
    unapplied = objects.indices.compactMap { index in
      Sync.all(in: objects[index]).first.map { (index: index, sync: $0) }
    }
  }

  /// The objects to start again with; nil if no sync has changed, or if they keep changing.
  var revised: FirstObjects? {
    if changedSyncs.isEmpty || revisionCount == RepositoryLimits.syncRevisions { return nil }
    return FirstObjects(objects, revisionCount: revisionCount + 1)
  }

  mutating func compare(with applied: [RenderedObject]) {
    for object in applied {
      guard let sync = Sync.all(in: object).first,
        let position = unapplied.firstIndex(where: { $0.sync.isReplaced(by: sync) })
      else { continue }
      let old = unapplied.remove(at: position)
      if old.sync.title == sync.title, old.sync.effectiveSpec == sync.effectiveSpec { continue }

      objects[old.index] = object
      objects[old.index].appliedBy = nil
      objects[old.index].causes.formUnion(old.sync.object.causes)
      changedSyncs.append(sync)
    }
  }
}

extension Sync {
  fileprivate func isReplaced(by other: Sync) -> Bool {
    guard object.value["kind"] == other.object.value["kind"], name == other.name else {
      return false
    }
    return namespace == other.namespace || namespace.isEmpty && object.origin == other.object.origin
  }
}
