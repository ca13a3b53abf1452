internal import KeelsonDocuments
internal import KeelsonPrimitives

/// Which Flux Kustomizations create each object, and which others they have to wait for.
struct CreationOrder {
  typealias Item = RepositoryReader.Item

  /// Nil stands for anything but Flux, such as a person or an installer.
  private var creators: [ObjectName: [ObjectName?]] = [:]
  /// For a Kustomization, its dependencies and the one that applies it.
  private var predecessors: [ObjectName: [ObjectName]] = [:]

  init(of items: [Item]) {
    for item in items {
      let order = item.order.flatMap { ObjectName(of: $0.object.value) }
      for name in ObjectName.all(dueTo: item.object.value) {
        creators[name, default: []].append(order)
      }

      guard let own = ObjectName(of: item.object.value), own.kind == "Kustomization" else {
        continue
      }
      let dependencies = Reference.all(in: item.object).map(\.target).filter { $0.kind == own.kind }
      predecessors[own, default: []] += dependencies + [order].compactMap(\.self)
    }
  }

  /// Returns the Kustomization that creates an object, if none can do so before another has succeeded.
  func creator(of object: ObjectName, waitingFor user: ObjectName) -> ObjectName? {
    let all = creators[object] ?? []
    let waiting = all.compactMap(\.self).filter { creator in
      // A Kustomization applies its Namespaces first, but reads its variables before anything else.
      creator == user ? object.kind != "Namespace" : waits(creator, for: user)
    }
    return waiting.count == all.count ? waiting.first : nil
  }

  private func waits(_ later: ObjectName, for earlier: ObjectName) -> Bool {
    var seen: Set<ObjectName> = []
    var pending = [later]
    while let next = pending.popLast() {
      pending += (predecessors[next] ?? []).filter { seen.insert($0).inserted }
    }
    return seen.contains(earlier)
  }
}
