internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonPrimitives

/// What the syncs of a cluster refer to: repositories, artifacts, and the values of variables.
struct ClusterSources {
  /// ConfigMaps, Secrets and GitRepositories.
  private var objects: [ObjectName: RenderedObject] = [:]
  /// The objects in which variables have yet to be substituted.
  private var unsubstituted: Set<ObjectName> = []
  private var artifacts: [ObjectName: Artifact] = [:]
  /// The sources whose folders were found in this repository.
  private(set) var local: Set<ByteString> = []
  /// The variables that some Kustomization takes from a ConfigMap or a Secret.
  private var shared: [ByteString: ObjectName] = [:]

  /// Returns the name of a ConfigMap or a Secret, if substitution may change it.
  static func templateName(of object: Value) -> ObjectName? {
    guard object["kind"] == "ConfigMap" || object["kind"] == "Secret" else { return nil }
    return object.json.contains(UInt8(ascii: "$")) ? ObjectName(of: object) : nil
  }

  mutating func add(_ object: RenderedObject, isSubstituted: Bool) {
    let value = object.value
    if let secret = GeneratedSecret(for: value), let keys = secret.keys {
      var standIn = object
      standIn.value = Self.secret(secret.name, withEncrypted: keys)
      add(standIn, isSubstituted: isSubstituted)
    }

    switch value.string("kind") {
    case "ConfigMap", "Secret", "GitRepository":
      guard let name = ObjectName(of: value) else { return }
      objects[name] = object
      if isSubstituted {
        unsubstituted.remove(name)
      } else {
        unsubstituted.insert(name)
      }
    case "ArtifactGenerator":
      let namespace = value.string("metadata", "namespace")
      for entry in value.list("spec", "artifacts") {
        let name = ObjectName("ExternalArtifact", entry.string("name"), in: namespace)
        artifacts[name] = Artifact(entry, of: value)
      }
    default: break
    }
  }

  private static func secret(_ name: ObjectName, withEncrypted keys: [ByteString]) -> Value {
    let metadata: Value.Object = ["name": .string(name.name), "namespace": .string(name.namespace)]
    let data = keys.reduce(Value.emptyObject) { $0.with($1, "ENC[]") }
    return .object([
      "apiVersion": "v1", "kind": "Secret", "metadata": .object(metadata), "stringData": data,
    ])
  }

  // MARK: Repositories

  private func artifact(of sync: Sync) -> Artifact? { sync.flux.flatMap { artifacts[$0.source] } }

  /// Returns the GitRepository of a sync. `flux bootstrap` puts both into one file.
  func repository(of sync: Sync, in tree: (any FileTree)? = nil) -> GitRepository? {
    guard let source = sync.flux?.source, source.kind == "GitRepository" else { return nil }
    if let object = objects[source] { return GitRepository(object.value) }
    guard sync.hasBootstrapSource, sync.name == "flux-system" else { return nil }
    let neighbours = tree?.documents(in: sync.object.origin).map(\.value)
    return neighbours?.first { ObjectName(of: $0) == source }.map(GitRepository.init)
  }

  /// Returns the files that can change which files the source of a sync has.
  func causes(ofSourceOf sync: Sync) -> Set<String> {
    sync.flux.flatMap { objects[$0.source]?.causes } ?? []
  }

  /// Returns nil if the source is an archive whose contents are not known.
  func files(of sync: Sync, in tree: any FileTree) -> SourceFiles? {
    if let artifact = artifact(of: sync), artifact.isOwn {
      return SourceFiles(limit: (artifact.origins, "its ArtifactGenerator does not copy it"))
    }
    if sync.hasPackedSource { return nil }
    guard let repository = repository(of: sync, in: tree) else { return SourceFiles() }

    var files = SourceFiles(ignored: repository.ignore)
    if !repository.sparseFolders.isEmpty {
      files.limit = (repository.sparseFolders, "the sparseCheckout of its GitRepository lacks it")
    }
    return files
  }

  /// Returns nil unless the source of the sync is an artifact.
  func locationInArtifact(of sync: Sync) -> Artifact.Location? {
    sync.hasArtifactSource ? artifact(of: sync)?.location(of: sync.path) ?? .unknown : nil
  }

  mutating func noteLocal(_ sync: Sync) { local.insert(sync.source) }

  func isLocal(_ sync: Sync) -> Bool {
    local.contains(sync.source) || artifact(of: sync)?.isOwn == true
  }

  /// Whether the GitRepository of a sync mounts another one at its path, or above or below it.
  func includesOtherRepository(at sync: Sync) -> Bool {
    repository(of: sync)?.includedFolders.contains {
      sync.path.starts(with: $0) || $0.starts(with: sync.path)
    } ?? false
  }

  func url(of sync: Sync) -> ByteString? {
    switch sync.tool {
    case .flux: repository(of: sync)?.url
    case .argo(_, let source): Sync.normalized(url: source.repoURL)
    }
  }

  /// Returns the path of a sync within this repository; nil if its source is another one.
  /// - Parameter parentURL: the source of the sync that has applied it.
  func localPath(of sync: Sync, parentURL: ByteString?) -> [Substring]? {
    if let location = locationInArtifact(of: sync) {
      guard case .folder(let path) = location else { return nil }
      return path
    }
    if sync.hasBootstrapSource || isLocal(sync) { return sync.path }
    if let own = url(of: sync), let parentURL, own != parentURL { return nil }
    // Every repository has a root, so finding that folder proves nothing.
    return sync.path.isEmpty ? nil : sync.path
  }

  // MARK: Variables

  /// Returns the ConfigMaps and Secrets that are to supply variables to a sync, and are not known.
  func missingVariables(of sync: Sync) -> [ObjectName] {
    (sync.flux?.postBuild.sources ?? []).filter { objects[$0] == nil }
  }

  mutating func variables(of sync: Sync, given: [ByteString: ByteString], _ settings: ToolSettings)
    -> Variables
  {
    guard let postBuild = sync.flux?.postBuild else { return Variables() }
    var variables = Variables()
    for source in postBuild.sources {
      guard let object = objects[source] else { continue }
      // If the object depends on this sync in turn, its values with variables are unknown.
      let hiding = Variables(others: .hidden)
      let hidden =
        unsubstituted.contains(source)
        ? try? hiding.substituted(in: object.value, VariableMarkers()) : nil
      variables.add(dataOf: hidden ?? object.value)
      variables.causes.formUnion(object.causes)
      for name in variables.values.keys where shared[name] == nil {
        shared[name] = source
      }
    }
    variables.add(.object(.init(inOrder: postBuild.values)))
    variables.invalidNames = variables.values.keys.filter { !Variables.isValidName($0) }.sorted()
    variables.unusedSources = shared

    // Flux substitutes nothing without a variable, unless it is told to.
    let isComplete = missingVariables(of: sync).isEmpty
    variables.isStrict = !variables.values.isEmpty || !isComplete || postBuild.isForced
    if !isComplete || settings.mayAddVariables {
      variables.others = .uncertain
    } else if variables.isStrict {
      variables.others = settings.hasStrictVariables ? .undefined : .known("")
    } else {
      return variables
    }
    variables.supply(given)
    return variables
  }
}
