internal import KeelsonDocuments
internal import KeelsonPrimitives

/// What the orders of a cluster refer to: repositories, artifacts, and the values of variables.
struct ClusterSources {
  /// ConfigMaps, Secrets and GitRepositories, by `KIND/NAMESPACE/NAME`.
  private var objects: [ByteString: Value] = [:]
  private var selected: Set<ByteString> = []
  /// The copy operations that make each artifact of an ArtifactGenerator.
  private var artifacts: [ByteString: [Value]] = [:]
  /// The sources whose folders were found in this repository, with their revisions.
  private var local: Set<ByteString> = []
  /// The variables that some Kustomization takes from a ConfigMap or a Secret.
  private var shared: [ByteString: Substitution.Variable] = [:]

  mutating func add(_ object: Value, isSelected: Bool) {
    let kind = object.string("kind")
    let namespace = object.string("metadata", "namespace")
    switch kind {
    case "ConfigMap", "Secret", "GitRepository":
      let key: ByteString = "\(kind)/\(namespace)/\(object.string("metadata", "name"))"
      objects[key] = object
      if isSelected { selected.insert(key) }
    case "ArtifactGenerator":
      for artifact in object.list("spec", "artifacts") {
        artifacts["ExternalArtifact/\(namespace)/\(artifact.string("name"))"] = artifact.list(
          "copy")
      }
    default: break
    }
  }

  // MARK: Repositories

  private func revision(of sync: Sync) -> ByteString {
    "\(sync.source) \(sync.spec.string("targetRevision"))"
  }

  mutating func noteLocal(_ sync: Sync) { local.insert(revision(of: sync)) }

  func isLocal(_ sync: Sync) -> Bool { local.contains(revision(of: sync)) }

  private func url(of sync: Sync) -> ByteString? {
    guard sync.isFlux else { return sync.source }
    return objects[sync.source].map { Sync.normalized(url: $0.string("spec", "url")) }
  }

  /// Returns the path of an order within this repository; nil if its source is another one.
  func localPath(of sync: Sync, appliedBy parent: Sync?) -> [Substring]? {
    if sync.hasBootstrapSource || isLocal(sync) && artifacts[sync.source] == nil {
      return sync.path
    }
    for copy in artifacts[sync.source] ?? [] {
      // Both paths begin with an alias.
      let from = Sync.steps(of: copy.string("from")).dropFirst().prefix { !$0.contains("*") }
      let to = Sync.steps(of: copy.string("to")).dropFirst()
      if sync.path.starts(with: to) { return Array(from + sync.path.dropFirst(to.count)) }
    }
    if let own = url(of: sync), let known = parent.flatMap(url), own != known { return nil }
    // Every repository has a root, so finding that folder proves nothing.
    return sync.path.isEmpty ? nil : sync.path
  }

  // MARK: Variables

  private func variableKeys(of sync: Sync) -> [ByteString] {
    sync.spec.list("postBuild", "substituteFrom").map {
      "\($0.string("kind"))/\(sync.namespace)/\($0.string("name"))"
    }
  }

  func hasVariables(of sync: Sync) -> Bool {
    variableKeys(of: sync).allSatisfy { objects[$0] != nil }
  }

  func hasSelectedVariables(of sync: Sync) -> Bool {
    variableKeys(of: sync).contains(where: selected.contains)
  }

  mutating func variables(of sync: Sync, given: [ByteString: ByteString]) -> Variables {
    var variables = Variables()
    for case let object? in variableKeys(of: sync).map({ objects[$0] }) {
      variables.add(dataOf: object)
    }
    shared.merge(variables.values.mapValues { _ in .uncertain }) { first, _ in first }
    variables.add(sync.spec[path: "postBuild", "substitute"])

    // Flux substitutes nothing without a variable, and otherwise takes an undefined one as empty.
    variables.isStrict = !variables.values.isEmpty || !hasVariables(of: sync)
    if variables.isStrict { variables.others = hasVariables(of: sync) ? .known("") : .uncertain }
    // Some clusters have a webhook that gives their settings to every Kustomization.
    variables.values.merge(shared) { own, _ in own }
    variables.supply(given)
    return variables
  }
}
