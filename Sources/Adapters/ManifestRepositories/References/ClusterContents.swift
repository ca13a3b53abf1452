internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonPrimitives

/// The objects that Flux or Argo CD brings to one cluster, to resolve their references.
struct ClusterContents {
  typealias Item = RepositoryReader.Item

  /// All objects, including the outlines of those that were not rendered.
  var items: [Item] = []
  /// The orders with which the cluster begins. What they need was created by an installer.
  var roots: [Sync] = []
  /// Whether Flux was bootstrapped from this repository, and all its sources were followed.
  var isComplete = false
  /// Whether Flux applies the folder in which the cluster begins.
  var appliesItself = false
  var isRemote = false

  /// What Kubernetes and the installers of Flux and Argo CD create.
  private static let preinstalled =
    ["default", "kube-system", "kube-public", "kube-node-lease", "flux-system"].map {
      ObjectName("Namespace", $0)
    } + [ObjectName("AppProject", "default")]

  /// The source that Flux's installers create. It may also be of another kind.
  private static let bootstrapSource = ObjectName("GitRepository", "flux-system", in: "flux-system")

  /// Reports the references of the input that lead nowhere, or in a circle.
  func check(in reader: RepositoryReader) {
    let items = items.flatMap { item in
      [item]
        + reader.result.applications(of: item.object).map {
          Item(object: $0, isSelected: item.isSelected)
        }
    }
    let scopes = KindScopes(of: items.map(\.object.value))
    checkReferences(among: items, scopes, reader)
    checkApplications(among: items, scopes, reader)
    for cycle in DependencyCycle.all(in: items) {
      reader.result.reject(cycle.reference.owner, at: cycle.reference.field, cycle.message)
    }
  }

  private func checkReferences(
    among items: [Item], _ scopes: KindScopes, _ reader: RepositoryReader
  ) {
    let present = names(of: items)
    reader.appliedNames.insert(present.all)
    let certainKinds = kindsThatAreComplete(in: items, present)
    let hasOutlines = items.contains(where: \.isOutline)
    let creation = CreationOrder(of: items)

    var missing: [(reference: Reference, reason: ByteString, isCertain: Bool)] = []
    var owners: [ObjectName: Set<Value>] = [:]
    for (reference, user) in references(of: items, scopes, certainKinds) {
      let target = reference.target
      let reason: ByteString
      if !present.contains(target) {
        reason = "the repository gives this cluster no \(target.title)"
      } else if let user, !Self.preinstalled.contains(target),
        let creator = creation.creator(of: target, waitingFor: user)
      {
        reason =
          "\(user.title) needs the \(target.title) first, but only \(creator.title) creates it, and that comes later"
      } else {
        continue
      }
      if owners[target] == nil {
        missing.append((reference, reason, certainKinds.contains(target.kind)))
      }
      owners[target, default: []].insert(reference.owner.value)
    }

    for (reference, reason, isCertain) in missing {
      let target = reference.target
      let count = owners[target]?.count ?? 1
      let others: ByteString = count > 1 ? " (\(count) references)" : ""
      let hint = present.contains(target) ? "" : hint(for: target, among: present, reader)
      let message = reader.result.error(
        in: reference.owner, at: reference.field, "\(reference.field): \(reason)\(others)\(hint)")
      reader.result.missingObjects.append(
        MissingObject(
          name: target, isCertain: isCertain, mayShareCluster: !appliesItself,
          reliesOnOutlines: hasOutlines, isRemote: isRemote, message: message))
    }
  }

  /// Returns the kinds of which the repository is known to define all objects in the cluster.
  private func kindsThatAreComplete(in items: [Item], _ present: ObjectNames) -> Set<ByteString> {
    // An object whose name is unknown, or that a ResourceSet generates, may be the missing one.
    guard isComplete, !items.contains(where: { $0.object.value["kind"] == "ResourceSet" }) else {
      return []
    }
    let unknown = present.all.filter { $0.path.contains(UnknownValues.marker) }
    return ObjectName.kindsOfFlux.subtracting(unknown.map(\.kind))
  }

  /// Returns the references of the input, and those that a renamed object of the input may break.
  /// The user is the Kustomization that fails as long as a Namespace or its variables are missing.
  private func references(of items: [Item], _ scopes: KindScopes, _ certainKinds: Set<ByteString>)
    -> [(reference: Reference, user: ObjectName?)]
  {
    let changedKinds = certainKinds.intersection(
      items.filter(\.isSelected).map { $0.object.value.string("kind") })
    let installed = Set(roots.compactMap { ObjectName(of: $0.object.value) })

    var found: [(reference: Reference, user: ObjectName?)] = []
    for item in items {
      let own = ObjectName(of: item.object.value)
      let readsVariables = own.map { $0.kind == "Kustomization" && !installed.contains($0) } == true
      for reference in Reference.all(in: item.object)
      where item.isSelected || changedKinds.contains(reference.target.kind) {
        found.append((reference, readsVariables && !reference.target.isOfFlux ? own : nil))
      }
      if item.isSelected, let order = item.order, scopes.scope(of: item.object.value) != .cluster,
        let reference = Reference.namespace(of: item.object, appliedBy: order)
      {
        found.append((reference, ObjectName(of: order.object.value)))
      }
    }
    // With a pattern, a generator names its artifacts after the folders that it finds.
    let namesArtifacts = items.contains { $0.object.value[path: "spec", "pathPattern"] != nil }
    return found.filter { reference, _ in
      !reference.target.path.contains(UnknownValues.marker)
        && !(namesArtifacts && reference.target.kind == "ExternalArtifact")
    }
  }

  private func checkApplications(
    among items: [Item], _ scopes: KindScopes, _ reader: RepositoryReader
  ) {
    let own = items.rendered.filter { ObjectName(of: $0.object.value)?.kind == "AppProject" }
      .map { AppProject(value: $0.object.value, isSelected: $0.isSelected) }
    // A cluster is checked before those that it manages.
    if !isRemote { reader.projects += own }
    let rules = ApplicationRules(projects: isRemote ? reader.projects + own : own, scopes, reader)
    for item in items.rendered { rules.check(item) }
  }

  private func names(of items: [Item]) -> ObjectNames {
    var names = ObjectNames()
    names.insert(Self.preinstalled)
    names.insert(roots.map { ObjectName("Namespace", $0.namespace) })
    for item in items {
      names.insert(ObjectName.all(dueTo: item.object.value))
      // The Application itself may be in another cluster.
      if let order = item.order, !order.isFlux {
        names.insert(ObjectName.all(dueTo: order.object.value))
      }
    }

    // An installer has created the source of the roots. A name that resembles another is a slip.
    let sources = roots.flatMap { Reference.all(in: $0.object) }.map(\.target).filter(\.isSource)
    let byUse = Dictionary(grouping: sources, by: \.self).values
      .sorted { ($1.count, $0[0].title) < ($0.count, $1[0].title) }
    let own = byUse.map { $0[0] }.first { $0.path == Self.bootstrapSource.path }
    names.insert([own ?? Self.bootstrapSource])
    for uses in byUse where names.suggestions(for: uses[0]).isEmpty {
      names.insert([uses[0]])
    }
    return names
  }

  private func hint(for target: ObjectName, among present: ObjectNames, _ reader: RepositoryReader)
    -> ByteString
  {
    let suggestions = present.suggestions(for: target)
    if target.kind == "Kustomization", suggestions.first?.name != target.name,
      let file = reader.index.file(withOrderNamed: target.name)
    {
      return
        "; \(reader.result.name(of: file)) has one of that name, but this cluster does not apply it"
    }
    if suggestions.isEmpty { return "" }
    let titles = suggestions.map { $0.kind == target.kind ? $0.path : $0.title }
    return "; did you mean \(titles.joined(separator: " or "))?"
  }
}
