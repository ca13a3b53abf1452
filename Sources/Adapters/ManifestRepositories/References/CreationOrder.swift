internal import KeelsonDocuments
internal import KeelsonPrimitives

/// What creates each object of a new cluster, and what that has to wait for.
struct CreationOrder {
  private var creators: [ObjectName: [RenderedObject]] = [:]
  /// For a Flux Kustomization, its dependencies and the one that applies it.
  private var predecessors: [ObjectName: [ObjectName]] = [:]

  init(of objects: [RenderedObject]) {
    for object in objects {
      for name in ObjectName.all(dueTo: object.value) {
        creators[name, default: []].append(object)
      }

      guard let own = ObjectName(of: object.value), own.kind == "Kustomization" else { continue }
      let dependencies = Reference.all(in: object).map(\.target).filter { $0.kind == own.kind }
      predecessors[own, default: []] +=
        dependencies + [Self.kustomization(of: object)].compactMap(\.self)
    }
  }

  /// Returns why a Kustomization never gets an object that it reads before it builds.
  func obstacle(to target: ObjectName, readBy user: ObjectName) -> ByteString? {
    obstacle(to: target, for: user) { $0 == user || waits($0, for: user) }
  }

  /// Returns why an object never gets its Namespace or its CRD.
  func obstacle(to target: ObjectName, neededBy object: RenderedObject) -> ByteString? {
    guard let sync = object.appliedBy else { return nil }
    if let user = Self.kustomization(of: object) {
      // A Kustomization applies its own Namespaces and CRDs first.
      return obstacle(to: target, for: user) { $0 != user && waits($0, for: user) }
    }

    guard let all = creators[target], !ObjectName.all(dueTo: sync.object.value).contains(target),
      all.allSatisfy({
        $0.appliedBy?.title == sync.title && Self.wave(of: object) < Self.wave(of: $0)
      })
    else { return nil }
    return
      "it needs the \(target.title) first, but \(sync.title) applies that in a later phase or wave"
  }

  private func obstacle(to target: ObjectName, for user: ObjectName, isLate: (ObjectName) -> Bool)
    -> ByteString?
  {
    let all = (creators[target] ?? []).map(Self.kustomization)
    guard all.allSatisfy({ $0.map(isLate) == true }), case let creator?? = all.first else {
      return nil
    }
    return """
      \(user.title) needs the \(target.title) first, but only \(creator.title) creates it, and \
      that comes later
      """
  }

  private func waits(_ later: ObjectName, for earlier: ObjectName) -> Bool {
    var seen: Set<ObjectName> = []
    var pending = [later]
    while let next = pending.popLast() {
      pending += (predecessors[next] ?? []).filter { seen.insert($0).inserted }
    }
    return seen.contains(earlier)
  }

  /// Returns the Flux Kustomization that applies an object; nil for a person or another tool.
  private static func kustomization(of object: RenderedObject) -> ObjectName? {
    object.appliedBy.flatMap { ObjectName(of: $0.object.value) }
  }

  /// Source: https://argo-cd.readthedocs.io/en/stable/user-guide/sync-waves.
  private static func wave(of object: RenderedObject) -> (phase: Int, wave: Int64) {
    let annotations = object.value[path: "metadata", "annotations"] ?? .null
    // Argo CD also takes the hooks of Helm, unless the object has its own.
    let written = annotations.string(
      "argocd.argoproj.io/hook", or: annotations.string("helm.sh/hook"))
    let hooks = Set(written.split(separator: ",").map(\.trimmed))
    let isEarly = !hooks.isDisjoint(with: ["PreSync", "pre-install", "pre-upgrade"])
    let isRegular = hooks.isEmpty || !hooks.isDisjoint(with: ["Sync", "crd-install"])
    let wave = annotations.string(
      "argocd.argoproj.io/sync-wave", or: annotations.string("helm.sh/hook-weight"))
    return (isEarly ? -1 : isRegular ? 0 : 1, Int64(wave) ?? 0)
  }
}
