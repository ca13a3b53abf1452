internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonPrimitives

/// The reasons for which Argo CD refuses the destination of an Application, or one of its objects.
struct ApplicationRules {
  private let scopes: KindScopes
  private let projects: [ByteString: [AppProject]]
  /// Whether a project may permit more than it says.
  private let areProjectsExtended: Bool

  /// - Parameter projects: those of the cluster in which Argo CD runs.
  init(projects: [AppProject], _ scopes: KindScopes, _ settings: ToolSettings) {
    self.scopes = scopes
    self.projects = Dictionary(grouping: projects, by: \.name)
    areProjectsExtended = settings.extendsProjects
  }

  func check(_ object: RenderedObject) -> [Note] {
    var notes = ArgoApplication(object.value).map { check(object, $0) } ?? []
    if case .argo(let application, _)? = object.appliedBy?.tool {
      notes += check(object, appliedBy: application)
    }
    return notes.map { $0.doubted(because: object.gap) }
  }

  /// Whether the project of an Application is known to keep it from creating its Namespace.
  func refusesNamespace(of application: ArgoApplication) -> Bool {
    guard application.createsNamespace, !areProjectsExtended,
      let project = projects[application.project].flatMap(Self.only)
    else { return false }
    let metadata = Value.object(["name": .string(application.destination.namespace)])
    let namespace = Value.object(["apiVersion": "v1", "kind": "Namespace", "metadata": metadata])
    return !project.permits(kindOf: namespace, isNamespaced: false)
  }

  /// An Application can belong to only one ApplicationSet.
  static func checkOwners(of objects: [RenderedObject]) -> [Note] {
    var owners: [ByteString: RenderedObject] = [:]
    return objects.compactMap { object in
      guard let set = object.generator?.string("metadata", "name"),
        let other = owners.updateValue(object, forKey: object.title),
        let otherSet = other.generator?.string("metadata", "name"), otherSet != set
      else { return nil }
      let message: ByteString = "the ApplicationSet \(otherSet) generates the \(object.title) too"
      return Note(.rejection, about: object, at: "metadata.name", message).caused(by: other.causes)
        .doubted(because: object.gap ?? other.gap)
    }
  }

  private func check(_ object: RenderedObject, _ application: ArgoApplication) -> [Note] {
    let destination = application.destination
    guard destination.name.isEmpty != destination.server.isEmpty else {
      let message: ByteString = "Argo CD needs a destination with either a name or a server"
      return [Note(.rejection, about: object, at: "spec.destination", message)]
    }
    guard let forms = projects[application.project] else { return [] }
    guard let project = Self.only(of: forms) else {
      let subject: ByteString = "which form of \(forms[0].title) holds for \(object.title)"
      return [Note(Omission(.unmodelled, subject), about: object)]
    }

    var notes = project.unmodelled.map {
      Note(Omission(.unmodelled, "\($0) of \(project.title)"), about: object)
    }
    if project.impersonates {
      notes.append(Note(Omission(.serviceAccount, "those of \(project.title)"), about: object))
    }
    notes += verdict(
      project.admits(applicationIn: object.value.string("metadata", "namespace")) ? true : nil,
      on: object, at: "metadata.namespace", "\(object.title) among its sourceNamespaces", project)
    let place: ByteString =
      "the namespace \"\(destination.namespace)\" of \(destination.name)\(destination.server)"
    notes += verdict(
      project.permits(namespace: destination.namespace, in: destination), on: object,
      at: "spec.destination", "\(place) among its destinations", project)

    // Without metadata, Argo CD leaves an existing Namespace alone, and the references report a missing one.
    if application.namespaceMetadata != nil, refusesNamespace(of: application) {
      notes += verdict(
        false, on: object, at: "spec.syncPolicy.managedNamespaceMetadata",
        "Namespace among its cluster-scoped kinds", project)
    }

    // The Secret of a repository can also add it to a project, so this is no error.
    for source in application.sources
    where !areProjectsExtended && !project.permits(repository: source.repoURL) {
      let message: ByteString =
        "\(project.title) does not have \(source.repoURL) among its sourceRepos"
      notes.append(Note(.warning, about: object, at: "\(source.field).repoURL", message))
    }
    return notes.map { $0.caused(by: project.object.causes) }
  }

  private func check(_ object: RenderedObject, appliedBy application: ArgoApplication) -> [Note] {
    guard let project = projects[application.project].flatMap(Self.only) else { return [] }
    let scope = scopes.scope(of: object.value)
    let kind = object.value.string("kind")

    // Without its CRD, a kind is refused for certain only if neither scope would be permitted.
    var isPermitted: Bool? = project.permits(kindOf: object.value, isNamespaced: scope.isNamespaced)
    if isPermitted == false, !scope.isCertain,
      project.permits(kindOf: object.value, isNamespaced: !scope.isNamespaced)
    {
      isPermitted = nil
    }
    let list: ByteString = scope.isNamespaced ? "namespaced" : "cluster-scoped"
    var notes = verdict(
      isPermitted, on: object, at: "kind", "\(kind) among its \(list) kinds", project)

    // The namespace of the destination is reported with the Application.
    let namespace = object.value.string("metadata", "namespace")
    if scope.isNamespaced, !namespace.isEmpty, namespace != application.destination.namespace {
      let isPermitted = project.permits(namespace: namespace, in: application.destination)
      notes += verdict(
        isPermitted == false && !scope.isCertain ? nil : isPermitted, on: object,
        at: "metadata.namespace", "the namespace \(namespace) among its destinations", project)
    }
    return notes.map { $0.caused(by: project.object.causes) }
  }

  /// - Parameter entry: what the project must have, as in "X among its destinations".
  private func verdict(
    _ isPermitted: Bool?, on object: RenderedObject, at field: ByteString, _ entry: ByteString,
    _ project: AppProject
  ) -> [Note] {
    if isPermitted == true { return [] }
    guard isPermitted == false, !areProjectsExtended else {
      return [Note(Omission(.unmodelled, "whether \(project.title) has \(entry)"), about: object)]
    }
    let message: ByteString = "\(project.title) does not have \(entry)"
    return [
      Note(.rejection, about: object, at: field, message).doubted(because: project.object.gap)
    ]
  }

  /// Returns nil if several clusters define the project differently.
  private static func only(of forms: [AppProject]) -> AppProject? {
    Set(forms.map(\.object.value)).count == 1 ? forms.first : nil
  }
}
