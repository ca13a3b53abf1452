internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonPrimitives

/// Resolves the references among the objects that Flux or Argo CD brings to one cluster.
struct ClusterReferences {
  /// The objects that a reference can name.
  private(set) var present = ObjectNames()

  private let objects: [RenderedObject]
  private let origin: Cluster.Origin
  private let scopes: KindScopes
  private let survey: Survey

  /// What Kubernetes and the installers of Flux and Argo CD create.
  private static let preinstalled =
    ["default", "kube-system", "kube-public", "kube-node-lease", "flux-system"].map {
      ObjectName("Namespace", $0)
    } + [ObjectName("AppProject", "default")]

  init(
    among objects: [RenderedObject], _ origin: Cluster.Origin, _ scopes: KindScopes,
    _ rules: ApplicationRules, _ survey: Survey
  ) {
    self.objects = objects
    self.origin = origin
    self.scopes = scopes
    self.survey = survey

    present.insert(Self.preinstalled)
    present.insert(origin.roots.map { ObjectName("Namespace", $0.namespace) })
    func names(dueTo object: Value) -> [ObjectName] {
      ArgoApplication(object).map(rules.refusesNamespace) == true
        ? [] : ObjectName.all(dueTo: object)
    }
    for object in objects {
      present.insert(names(dueTo: object.value))
      // The Application itself may be in another cluster.
      if let sync = object.appliedBy, sync.flux == nil {
        present.insert(names(dueTo: sync.object.value))
      }
    }

    // An installer has created the source of the roots. A name that resembles another is a slip.
    let sources = origin.roots.compactMap(\.flux?.source).filter(\.isSource)
    let byUse = Dictionary(grouping: sources, by: \.self).values
      .sorted { ($1.count, $0[0].title) < ($0.count, $1[0].title) }
    let own = byUse.map { $0[0] }.first { $0.path == ObjectName.bootstrapSource.path }
    present.insert([own ?? .bootstrapSource])
    for uses in byUse where present.suggestions(for: uses[0]).isEmpty {
      present.insert([uses[0]])
    }
  }

  /// Returns the objects that the input needs, and that a new cluster would not get in time.
  func missingObjects(concerning input: Input) -> [MissingObject] {
    let certainKinds = kindsThatAreComplete
    let creation = CreationOrder(of: objects)
    var firsts: [(reference: Reference, reason: ByteString, isCertain: Bool)] = []
    var owners: [ObjectName: Set<Value>] = [:]

    for (reference, object) in references(concerning: input, certainKinds) {
      guard let reason = reasonForAbsence(of: reference, for: object, creation) else { continue }
      let target = reference.target
      if owners[target] == nil {
        firsts.append((reference, reason, certainKinds.contains(target.kind) && object.gap == nil))
      }
      owners[target, default: []].insert(reference.owner.value)
    }

    return firsts.map { reference, reason, isCertain in
      let target = reference.target
      let count = owners[target]?.count ?? 1
      let others: ByteString = count > 1 ? " (\(count) references)" : ""
      let hint = present.contains(target) ? "" : hint(for: target)
      let message: ByteString = "\(reference.field): \(reason)\(others)\(hint)"
      let note = Note(.warning, about: reference.owner, at: reference.field, message)
      return MissingObject(name: target, isCertain: isCertain, origin: origin, note: note)
    }
  }

  /// The kinds of which the repository is known to define all objects in the cluster.
  private var kindsThatAreComplete: Set<ByteString> {
    // An object whose name is unknown, or that a ResourceSet generates, may be the missing one.
    guard origin.isComplete, !objects.contains(where: { $0.value["kind"] == "ResourceSet" }) else {
      return []
    }
    let unknown = present.all.filter { $0.path.contains(UnknownValues.marker) }
    return ObjectName.kindsOfFlux.subtracting(unknown.map(\.kind))
  }

  /// Returns the references of the input, and those that a renamed object of the input may break,
  /// each with the object that needs its target.
  private func references(concerning input: Input, _ certainKinds: Set<ByteString>)
    -> [(reference: Reference, object: RenderedObject)]
  {
    let isConcerned = objects.map(input.concerns)
    let changedKinds = certainKinds.intersection(
      zip(objects, isConcerned).filter(\.1).map { $0.0.value.string("kind") })

    var found: [(reference: Reference, object: RenderedObject)] = []
    for (object, isConcerned) in zip(objects, isConcerned) {
      var own = Reference.all(in: object).filter {
        isConcerned || changedKinds.contains($0.target.kind)
      }
      if isConcerned, let sync = object.appliedBy {
        if scopes.scope(of: object.value).isNamespaced {
          own += [Reference.namespace(of: object, appliedBy: sync)].compactMap(\.self)
        }
        if let crd = scopes.crd(of: object.value) {
          own.append(Reference(owner: object, field: "kind", target: crd, precedesApply: true))
        }
      }
      found += own.map { ($0, object) }
    }

    // With a pattern, a generator names its artifacts after the folders that it finds.
    let namesArtifacts = objects.contains { $0.value[path: "spec", "pathPattern"] != nil }
    return found.filter { reference, _ in
      !reference.target.path.contains(UnknownValues.marker)
        && !(namesArtifacts && reference.target.kind == "ExternalArtifact")
    }
  }

  private func reasonForAbsence(
    of reference: Reference, for object: RenderedObject, _ creation: CreationOrder
  ) -> ByteString? {
    let target = reference.target
    guard present.contains(target) else {
      // The object may be in a folder that has failed, which is reported already.
      return origin.hasFailures ? nil : "the repository gives this cluster no \(target.title)"
    }
    if Self.preinstalled.contains(target) { return nil }
    if reference.precedesApply { return creation.obstacle(to: target, neededBy: object) }

    // An installer has given the first Kustomizations their variables.
    guard let own = ObjectName(of: object.value), own.kind == "Kustomization", !target.isOfFlux,
      !origin.roots.contains(where: { ObjectName(of: $0.object.value) == own })
    else { return nil }
    return creation.obstacle(to: target, readBy: own)
  }

  private func hint(for target: ObjectName) -> ByteString {
    let suggestions = present.suggestions(for: target)
    if target.kind == "Kustomization", suggestions.first?.name != target.name,
      let file = survey.file(withKustomizationNamed: target.name)
    {
      return "; \(survey.names[file]) has one of that name, but this cluster does not apply it"
    }
    if suggestions.isEmpty { return "" }
    let titles = suggestions.map { $0.kind == target.kind ? $0.path : $0.title }
    return "; did you mean \(titles.joined(separator: " or "))?"
  }
}
