internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The objects with which a cluster begins. Once Flux or Argo CD applies one of the orders among
/// them, the applied form replaces the one that was created by hand.
struct FirstObjects {
  typealias Item = RepositoryReader.Item

  private(set) var items: [Item]
  /// The orders that were applied in another form.
  private(set) var changedOrders: [Sync] = []
  /// The orders that nothing has applied yet, by their index in `items`.
  private var unapplied: [(index: Int, sync: Sync)]
  private let revisionCount: Int

  init(_ items: [Item], revisionCount: Int = 0) {
    self.items = items
    self.revisionCount = revisionCount
    unapplied = items.indices.compactMap { index in
      Sync.all(in: items[index].object).first.map { (index: index, sync: $0) }
    }
  }

  /// The objects to start again with; nil if no order has changed, or if they keep changing.
  var revised: FirstObjects? {
    if changedOrders.isEmpty || revisionCount == RepositoryLimits.orderRevisions { return nil }
    return FirstObjects(items, revisionCount: revisionCount + 1)
  }

  mutating func compare(with applied: [Item]) {
    for item in applied {
      guard let sync = Sync.all(in: item.object).first,
        let position = unapplied.firstIndex(where: { $0.sync.isReplaced(by: sync) })
      else { continue }
      let old = unapplied.remove(at: position)
      if old.sync.title == sync.title, old.sync.effectiveSpec == sync.effectiveSpec { continue }

      let isSelected = item.isSelected || items[old.index].isSelected
      items[old.index] = Item(object: item.object, isSelected: isSelected)
      changedOrders.append(sync)
    }
  }
}

extension Sync {
  fileprivate func isReplaced(by other: Sync) -> Bool {
    guard isFlux == other.isFlux, name == other.name else { return false }
    return namespace == other.namespace || namespace.isEmpty && object.origin == other.object.origin
  }

  /// The spec without the fields that are often patched, but are not worth a run of kustomize.
  var effectiveSpec: Value {
    let ignored: [ByteString] = ["decryption", "interval", "serviceAccountName", "timeout"]
    return ignored.reduce(object.value["spec"] ?? Value.emptyObject) { $0.with($1, nil) }
  }
}
