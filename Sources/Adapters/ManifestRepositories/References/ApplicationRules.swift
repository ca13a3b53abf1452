internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The reasons for which Argo CD refuses the destination of an Application, or one of its objects.
struct ApplicationRules {
  typealias Item = RepositoryReader.Item

  private let result: Repository
  private let scopes: KindScopes
  private var projects: [ByteString: [AppProject]] = [:]

  /// - Parameter projects: those of the cluster in which Argo CD runs.
  init(projects: [AppProject], _ scopes: KindScopes, _ reader: RepositoryReader) {
    result = reader.result
    self.scopes = scopes
    if reader.toolSettings.extendsProjects { return }
    self.projects = Dictionary(grouping: projects) { $0.value.string("metadata", "name") }
  }

  func check(_ item: Item) {
    if Sync.isApplication(item.object.value) { checkApplication(item) }
    if let order = item.order, !order.isFlux { checkNamespace(of: item, appliedBy: order.object) }
  }

  private func checkApplication(_ item: Item) {
    let application = item.object
    let spec = application.value["spec"] ?? .null
    let destination = spec["destination"] ?? .null
    guard destination.string("name").isEmpty != destination.string("server").isEmpty else {
      guard item.isSelected else { return }
      return result.reject(
        application, at: "spec.destination",
        "Argo CD needs a destination with either a name or a server")
    }

    guard let project = project(of: application, for: item) else { return }
    if !project.permits(namespace: destination.string("namespace"), in: destination) {
      result.reject(
        application, at: "spec.destination",
        "\(project.title) does not have this among its destinations")
    }

    // The Secret of a repository can also add it to a project, so this is no error.
    let sources = spec.list("sources") + [spec["source"]].compactMap(\.self)
    for url in sources.map({ $0.string("repoURL") }) where !project.permits(repository: url) {
      result.warn(
        about: application, at: spec["source"] == nil ? "spec.sources" : "spec.source.repoURL",
        "\(project.title) does not have \(url) among its sourceRepos")
    }
  }

  private func checkNamespace(of item: Item, appliedBy application: RenderedObject) {
    let destination = application.value[path: "spec", "destination"] ?? .null
    let namespace = item.object.value.string("metadata", "namespace")
    // The namespace of the destination is reported with the Application.
    guard !namespace.isEmpty, namespace != destination.string("namespace"),
      let project = project(of: application, for: item),
      !project.permits(namespace: namespace, in: destination)
    else { return }

    let message: ByteString =
      "\(project.title) does not have the namespace \(namespace) among its destinations"
    switch scopes.scope(of: item.object.value) {
    case .namespaced: result.reject(item.object, at: "metadata.namespace", message)
    case .probablyNamespaced: result.warn(about: item.object, at: "metadata.namespace", message)
    case .cluster: break
    }
  }

  /// Returns nil if the input has a part in neither, or if several clusters define the project differently.
  private func project(of application: RenderedObject, for item: Item) -> AppProject? {
    let named = projects[application.value.string("spec", "project")] ?? []
    guard Set(named.map(\.value)).count == 1, item.isSelected || named.contains(where: \.isSelected)
    else {
      return nil
    }
    return named.first
  }
}
