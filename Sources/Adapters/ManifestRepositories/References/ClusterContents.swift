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
    let present = names(of: items)
    reader.appliedNames.insert(present.all)
    // An object whose name is unknown, or that a ResourceSet generates, may be the missing one.
    let uncertainKinds = Set(
      present.all.filter { $0.path.contains(UnknownValues.marker) }.map(\.kind))
    let hasResourceSet = items.contains { $0.object.value["kind"] == "ResourceSet" }

    for references in missingReferences(of: items, among: present) {
      let first = references[0]
      let target = first.target
      let isCertain =
        isComplete && target.isOfFlux && !hasResourceSet && !uncertainKinds.contains(target.kind)
      let others: ByteString = references.count > 1 ? " (\(references.count) references)" : ""
      let message: ByteString = """
        \(first.field): the repository gives this cluster no \(target.title)\(others)\
        \(hint(for: target, among: present, reader))
        """
      reader.result.missingObjects.append(
        MissingObject(
          name: target, isCertain: isCertain, mayShareCluster: !appliesItself, isRemote: isRemote,
          message: reader.result.error(in: first.owner, at: first.field, message)))
    }

    for cycle in DependencyCycle.all(in: items) {
      reader.result.reject(cycle.reference.owner, at: cycle.reference.field, cycle.message)
    }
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

  /// Returns the references of the input to each object that is missing.
  private func missingReferences(of items: [Item], among present: ObjectNames) -> [[Reference]] {
    var groups: [[Reference]] = []
    var indexes: [ObjectName: Int] = [:]

    for item in items where item.isSelected {
      let namespace = item.order.flatMap { Reference.namespace(of: item.object, appliedBy: $0) }
      for reference in Reference.all(in: item.object) + [namespace].compactMap(\.self) {
        let target = reference.target
        if present.contains(target) || target.path.contains(UnknownValues.marker) { continue }
        if let index = indexes[target] {
          let isRepeated = groups[index].last?.owner.value == reference.owner.value
          if !isRepeated { groups[index].append(reference) }
        } else {
          indexes[target] = groups.count
          groups.append([reference])
        }
      }
    }
    return groups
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
