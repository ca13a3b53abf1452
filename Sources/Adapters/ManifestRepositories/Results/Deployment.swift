internal import KeelsonDocuments
internal import KeelsonManifestFolders
internal import KeelsonManifests
internal import KeelsonPrimitives

/// What one checkout sends to its clusters, and all that was noticed on the way.
///
/// The stages are: `Survey` reads the files as they are written, `ClusterSearch` builds what Flux
/// and Argo CD apply, `UnappliedInput` builds the rest of the input, and `ClusterReferences` and
/// `ApplicationRules` relate the objects of each cluster. `Repository` keeps what concerns the input.
struct Deployment {
  let survey: Survey
  let input: Input
  private(set) var clusters: [Cluster]
  let unapplied: UnappliedInput
  private(set) var trail: Trail
  private(set) var missingObjects: [MissingObject] = []
  /// The warnings about whole clusters.
  private(set) var warnings: [ManifestError] = []

  /// Reads a checkout, in further passes if the input needs objects from folders that were not built.
  static func read(
    _ input: Input, _ names: FileNames, _ markers: VariableMarkers, _ options: Repository.Options
  ) throws(ManifestSearch.Failure) -> Deployment {
    var others: [String] = []
    var notes: [Note] = []
    do { others = try input.surroundings(in: options.tree) } catch {
      notes.append(
        Note(.unread, in: input.checkout.root, "\(error.message); --exclude skips folders"))
    }
    let survey = Survey(
      others + input.files, of: input, in: options.tree, names, options.toolSettings)
    var demand = Demand(
      of: input, parameterKinds: survey.parameterKinds.union(options.parameterKinds))

    while true {
      let renderer = Renderer(survey: survey, demand: demand, options: options, markers: markers)
      var deployment = try Deployment(renderer)
      deployment.trail.notes += notes

      let missing = deployment.missingObjects
      let names = deployment.trail.missingVariables.union(missing.map(\.name))
      let isError = missing.contains { $0.isCertain || options.hasStrictReferences }
      guard deployment.trail.hasSkippedBuilds,
        let wider = demand.widened(by: names, isError: isError)
      else { return deployment }
      demand = wider
    }
  }

  private init(_ renderer: Renderer) throws(ManifestSearch.Failure) {
    survey = renderer.survey
    input = renderer.demand.input
    let search = try ClusterSearch(renderer)
    unapplied = UnappliedInput(besides: search, renderer)
    clusters = search.clusters
    trail = unapplied.trail

    for (destination, parts) in search.argoParts.sorted(by: { $0.key < $1.key }) {
      add(
        ArgoPart.joined(
          parts, as: destination.isEmpty ? "in-cluster" : destination, in: survey.tree))
    }
    let strays = input.files.lazy.filter { !search.isApplied($0) && renderer.survey.isManifest($0) }
    trail.notes += search.unresolved.notes(in: survey, strays: Array(strays.prefix(1)))
    relateObjects(search.unresolved.localSources)

    for index in clusters.indices {
      let created = clusters[index].createdNamespaces()
      clusters[index].objects.insert(contentsOf: created.objects, at: 0)
      trail.notes += created.notes
    }
    clusters += unapplied.clusters
  }

  /// Adds the clusters of one destination of Argo CD.
  private mutating func add(_ parts: [ArgoPart]) {
    clusters += parts.map(\.cluster)
    for (index, part) in parts.enumerated()
    where parts.count > 1 && part.cluster.objects.contains(where: \.value.setsRules) {
      // Only two Applications of one name prove that there are two clusters.
      let other = parts.indices.first {
        $0 != index && parts[$0].applications.isDisjoint(with: part.applications)
          && parts[$0].cluster.objects.contains(where: input.concerns)
      }
      guard let other else { continue }
      let message: ByteString = """
        its policies and LimitRanges were not applied to \(parts[other].cluster.name), because \
        several clusters seem to have their destination; if they share one, name the rules with --with
        """
      warnings.append(ManifestError(about: part.cluster.name, message: message))
    }
  }

  /// - Parameter localSources: the repositories of Argo CD that are known to be this one.
  private mutating func relateObjects(_ localSources: Set<ByteString>) {
    var applied = ObjectNames()
    let managing = clusters.filter { $0.origin?.isRemote == false }
    let sharedProjects = managing.flatMap(\.objects).compactMap(AppProject.init)

    for cluster in clusters {
      guard let origin = cluster.origin else { continue }
      let objects = cluster.objects.flatMap { [$0] + trail.applications(of: $0) }
      let scopes = KindScopes(of: objects.map(\.value))
      let projects = objects.compactMap(AppProject.init) + (origin.isRemote ? sharedProjects : [])
      let rules = ApplicationRules(projects: projects, scopes, survey.toolSettings)
      let references = ClusterReferences(among: objects, origin, scopes, rules, survey)
      applied.insert(references.present.all)
      missingObjects += references.missingObjects(concerning: input)

      trail.notes += ApplicationRules.checkOwners(of: objects)
      for object in objects {
        trail.notes += rules.check(object) + notes(about: object, localSources)
      }
      for cycle in DependencyCycle.all(in: objects, concerning: input) {
        let owner = cycle.reference.owner
        let note = Note(.rejection, about: owner, at: cycle.reference.field, cycle.message)
        trail.notes.append(note.doubted(because: owner.gap))
      }
    }

    // A folder that is applied by hand may be meant for a cluster that has the object.
    for (index, missing) in missingObjects.enumerated()
    where !missing.origin.appliesItself && applied.contains(missing.name) {
      missingObjects[index].isCertain = false
    }
  }

  /// Returns what keeps an object of Flux or Argo CD from working, or from being judged.
  private func notes(about object: RenderedObject, _ localSources: Set<ByteString>) -> [Note] {
    if let application = ArgoApplication(object.value) {
      // The walk has seen these only for the sources that it has followed.
      let unmodelled = application.unmodelled.map {
        Note(Omission(.unmodelled, "\($0) of \(object.title)"), about: object)
      }
      return unmodelled
        + application.sharedValueFiles.compactMap { file in
          guard !file.isOptional, localSources.contains(file.source.version),
            survey.locations(of: file.path, near: object.origin).isEmpty
          else { return nil }
          let message: ByteString = "the repository has no file \(file.path.joined(separator: "/"))"
          return Note(.rejection, about: object, at: file.field, message).doubted(
            because: object.gap)
        }
    }

    guard let settings = FluxKustomization(object.value) else { return [] }
    var notes: [Note] = []
    // Flux may apply the first folder too, from a source that an installer has created.
    if object.appliedBy == nil, object.value.string("metadata", "namespace").isEmpty {
      let message: ByteString =
        "it has no namespace, so Flux cannot apply it, and kubectl would choose one"
      notes.append(Note(.warning, about: object, at: "metadata", message))
    }
    if !settings.serviceAccount.isEmpty {
      let subject: ByteString = "\(settings.serviceAccount) of \(object.title)"
      notes.append(Note(Omission(.serviceAccount, subject), about: object))
    }
    if settings.readyExpressions.contains(where: { !$0.isEmpty }) {
      notes.append(Note(Omission(.unmodelled, "the readyExpr of \(object.title)"), about: object))
    }
    return notes
  }
}
