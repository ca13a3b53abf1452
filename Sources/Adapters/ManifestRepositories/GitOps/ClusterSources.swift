internal import KeelsonDocuments
internal import KeelsonManifestFolders
internal import KeelsonPrimitives

/// What the orders of a cluster refer to: repositories, artifacts, and the values of variables.
struct ClusterSources {
  /// ConfigMaps, Secrets and GitRepositories, by `KIND/NAMESPACE/NAME`.
  private var objects: [ByteString: Value] = [:]
  private var selected: Set<ByteString> = []
  /// The objects in which variables have yet to be substituted.
  private var unsubstituted: Set<ByteString> = []
  /// The artifacts of ArtifactGenerators, by `KIND/NAMESPACE/NAME`.
  private var artifacts: [ByteString: Artifact] = [:]
  /// The sources whose folders were found in this repository, with their revisions.
  private(set) var local: Set<ByteString> = []
  /// The variables that some Kustomization takes from a ConfigMap or a Secret.
  private var shared: [ByteString: ObjectName] = [:]

  private static func key(of object: Value) -> ByteString {
    let namespace = object.string("metadata", "namespace")
    return "\(object.string("kind"))/\(namespace)/\(object.string("metadata", "name"))"
  }

  /// Returns the key of a ConfigMap or a Secret, if substitution may change it.
  static func templateKey(of object: Value) -> ByteString? {
    guard object["kind"] == "ConfigMap" || object["kind"] == "Secret" else { return nil }
    return object.json.contains(UInt8(ascii: "$")) ? key(of: object) : nil
  }

  mutating func add(_ item: RepositoryReader.Item, isSubstituted: Bool) {
    let object = item.object.value
    let kind = object.string("kind")
    let namespace = object.string("metadata", "namespace")
    if let secret = GeneratedSecret(for: object), let keys = secret.keys {
      var standIn = item
      standIn.isOutline = false
      standIn.object.value = Self.secret(secret.name, withEncrypted: keys)
      add(standIn, isSubstituted: isSubstituted)
    }

    // An outline has no values.
    if item.isOutline { return }

    switch kind {
    case "ConfigMap", "Secret", "GitRepository":
      let key = Self.key(of: object)
      objects[key] = object
      if item.isSelected { selected.insert(key) }
      if isSubstituted {
        unsubstituted.remove(key)
      } else {
        unsubstituted.insert(key)
      }
    case "ArtifactGenerator":
      for entry in object.list("spec", "artifacts") {
        artifacts["ExternalArtifact/\(namespace)/\(entry.string("name"))"] = Artifact(
          entry, of: object)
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

  /// Returns nil if the source is an archive whose contents are not known.
  func files(of sync: Sync) -> SourceFiles? {
    if let artifact = artifacts[sync.source], artifact.isOwn {
      return SourceFiles(copied: artifact.origins)
    }
    return sync.hasPackedSource ? nil : SourceFiles(ignored: ignorePatterns(of: sync))
  }

  /// Returns nil unless the source of the order is an artifact.
  func locationInArtifact(of sync: Sync) -> Artifact.Location? {
    sync.hasArtifactSource ? artifacts[sync.source]?.location(of: sync.path) ?? .unknown : nil
  }

  /// Returns the `ignore` of an order's GitRepository. `flux bootstrap` puts both into one file.
  private func ignorePatterns(of sync: Sync) -> ByteString {
    guard sync.isFlux else { return "" }
    if let source = objects[sync.source] { return source.string("spec", "ignore") }
    guard sync.hasBootstrapSource, sync.name == "flux-system" else { return "" }
    let neighbours = PathFile(path: sync.object.origin).objects.map(\.value)
    return neighbours.first { Self.key(of: $0) == sync.source }?.string("spec", "ignore") ?? ""
  }

  mutating func noteLocal(_ sync: Sync) { local.insert(sync.revision) }

  func isLocal(_ sync: Sync) -> Bool {
    local.contains(sync.revision) || artifacts[sync.source]?.isOwn == true
  }

  /// Whether the GitRepository of an order mounts another one at its path, or above or below it.
  func includesOtherRepository(at sync: Sync) -> Bool {
    (objects[sync.source]?.list("spec", "include") ?? []).contains { entry in
      let target = Sync.steps(of: entry.string("toPath", or: entry.string("repository", "name")))
      return sync.path.starts(with: target) || target.starts(with: sync.path)
    }
  }

  func url(of sync: Sync) -> ByteString? {
    guard sync.isFlux else { return sync.source }
    return objects[sync.source].map { Sync.normalized(url: $0.string("spec", "url")) }
  }

  /// Returns the path of an order within this repository; nil if its source is another one.
  /// - Parameter parentURL: the source of the order that has applied it.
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

  func hasVariables(of sync: Sync) -> Bool {
    sync.variableKeys.allSatisfy { objects[$0] != nil }
  }

  func hasSelectedVariables(of sync: Sync) -> Bool {
    sync.variableKeys.contains(where: selected.contains)
  }

  mutating func variables(of sync: Sync, given: [ByteString: ByteString], _ settings: ToolSettings)
    -> Variables
  {
    var variables = Variables()
    for key in sync.variableKeys {
      guard var object = objects[key] else { continue }
      if unsubstituted.contains(key) {
        // The object depends on this order in turn, so its values with variables are unknown.
        let hiding = Variables(others: .hidden)
        object = (try? hiding.substituted(in: object, VariableMarkers())) ?? object
      }
      variables.add(dataOf: object)
      for name in variables.values.keys where shared[name] == nil {
        shared[name] = ObjectName(of: object)
      }
    }
    variables.add(sync.spec[path: "postBuild", "substitute"])
    variables.invalidNames = variables.values.keys
      .filter { !Variables.isValidName($0) }.sorted()
    variables.unusedSources = shared

    // Flux substitutes nothing without a variable, unless it is told to.
    let isForced = sync.spec[path: "postBuild", "substituteStrategy"] == "Always"
    variables.isStrict = !variables.values.isEmpty || !hasVariables(of: sync) || isForced
    if !hasVariables(of: sync) || sync.isFlux && settings.mayAddVariables {
      variables.others = .uncertain
    } else if variables.isStrict {
      variables.others = settings.hasStrictVariables ? .undefined : .known("")
    }
    variables.supply(given)
    return variables
  }
}
