internal import KeelsonDocuments
package import KeelsonManifestFolders
package import KeelsonManifests
internal import KeelsonPrimitives

/// The last stage, and the only one that sorts objects and notes by whether they concern the input.
extension Repository {
  /// - Parameter paths: regular files and folders.
  /// - Parameter others: input that has no place in a repository, such as standard input.
  package init(_ paths: [String], and others: [any ManifestFile] = [], _ options: Options)
    throws(ManifestSearch.Failure)
  {
    var names = FileNames(relativeTo: options.tree.workingFolder)
    let found = try Input.all(paths, options.search, in: options.tree, naming: &names)
    self.options = options
    sources = SourceMap(names, VariableMarkers(), in: options.tree)
    errors = found.errors

    var loose: [any ManifestFile] = []
    var unfollowed: Set<String> = []
    for input in found.inputs {
      let deployment = try Deployment.read(input, names, sources.markers, options)
      loose += addObjects(of: deployment)
      unfollowed.formUnion(try addNotes(of: deployment))
    }
    loose += others
    for file in others {
      streams[file.name] = file
    }

    let hasFolders = found.inputs.contains { !$0.folders.isEmpty }
    let hasLooseInput = loose.contains { !contextFiles.contains($0.name) }
    expectsObjects = hasFolders || hasLooseInput
    if hasLooseInput, !hasFolders || !others.isEmpty { warnOfSeparateClusters() }
    if !loose.isEmpty {
      let name: ByteString = hasFolders ? "files outside kustomizations" : "named files"
      clusters.insert(ClusterManifests(loose, name: name), at: 0)
    }
    warnOfOutsidePolicies()
    warn(ofUnfollowed: unfollowed)
  }

  /// Renders one kustomization for `-k`. Nothing is left out, because the result may be applied.
  package static func rendered(_ folder: String, _ options: Options = Options())
    throws(ManifestSearch.Failure) -> LoadedFile
  {
    let tree = options.tree
    var root = tree.canonical(folder).flatMap { Kustomization(in: $0, of: tree) }
    if root == nil, Kustomization.isRemote(folder) {
      root = Kustomization(listing: [folder], in: tree.workingFolder, for: tree.workingFolder)
    }
    guard let root else { throw .init("\(folder): it is no folder with a kustomization.yaml") }

    // As with kubectl, a base may be in another clone, or in the parent of a submodule.
    var checkout = Checkout(around: root.folder, in: tree)
    checkout.allowsOutsideBases = true
    let plan = BuildPlan(
      of: root, in: FileIndex(of: checkout, in: tree), .init(areFetched: true), options.builds)
    if let omission = plan.leftOut.first?.omission {
      let reason: ByteString =
        omission.cause == .encryptedFile ? "is encrypted" : "needs Helm or a plugin"
      throw .init("\(omission.subject) \(reason); render the folder yourself, and use -f -")
    }

    func failure(_ problem: BuildPlan.Problem) -> ManifestSearch.Failure {
      .init("\(problem.file):\(problem.position): \(problem.message)")
    }
    if let problem = plan.problems.first { throw failure(problem) }
    switch options.builds.objects(of: plan.input) {
    case .failure(.refused(let message)): throw failure(plan.problem(from: message))
    case .failure(.unavailable(let message)): throw .init("\(folder): \(message)")
    case .success(let output):
      let text = plan.objects(from: output).map(\.value.yaml).joined(separator: "---\n")
      return LoadedFile(name: "\(folder) (rendered)", bytes: Bytes(text.utf8))
    }
  }

  // MARK: Objects

  /// Adds the clusters, and returns the manifests of no cluster.
  private mutating func addObjects(of deployment: Deployment) -> [any ManifestFile] {
    let input = deployment.input
    let unapplied = deployment.unapplied
    for cluster in deployment.clusters {
      let files = cluster.objects.map { add($0, of: input) }
      clusters.append(ClusterManifests(files, name: cluster.name, isDeclared: cluster.isDeclared))
      identifiers[cluster.name] = cluster.identifier
    }
    if !unapplied.crdFiles.isEmpty {
      clusters.append(ClusterManifests(unapplied.crdFiles.map { add(file: $0, isInput: false) }))
    }

    trail.add(deployment.trail)
    missingObjects += deployment.missingObjects
    warnings += deployment.warnings
    unappliedFiles.formUnion(unapplied.files.map { sources.names[$0] })
    if !options.isLimitedToApplied {
      let survey = deployment.survey
      outsideRules += survey.policyFiles.subtracting(deployment.trail.consumed).sorted()
        .filter { !input.lists($0) && survey.roles.omission(of: $0) == nil }
    }

    return unapplied.loose.map { loose in
      switch loose {
      case .object(let object): add(object, of: input)
      case .file(let path): add(file: path, isInput: input.lists(path))
      }
    }
  }

  private mutating func add(file path: String, isInput: Bool) -> any ManifestFile {
    let name = sources.names[path]
    if !isInput { contextFiles.insert(name) }
    return options.tree.file(at: String(name))
  }

  private mutating func add(_ object: RenderedObject, of input: Input) -> any ManifestFile {
    let file = LoadedFile(
      name: "\(object.origin) (object \(rendered.count))", bytes: object.value.json)
    rendered[file.name] = object
    if input.concerns(object) {
      unknownVariables.formUnion(sources.markers.names(in: ByteString(decoding: file.bytes)))
    } else {
      contextFiles.insert(file.name)
      // The pods of the input are checked without a level that is unknown.
      unknownVariables.formUnion(sources.markers.names(in: object.value.podSecurityLevel ?? ""))
    }
    return file
  }

  // MARK: Notes

  /// Returns the files around the input whose sources or settings were not followed.
  private mutating func addNotes(of deployment: Deployment) throws(ManifestSearch.Failure)
    -> Set<String>
  {
    let input = deployment.input
    let checked = deployment.objects.filter(input.concerns)
    var concerning: [Note] = []
    var others: [Note] = []
    for note in deployment.trail.notes {
      if note.kind == .unread || input.concerns(note) {
        concerning.append(note)
      } else if !note.files.allSatisfy(input.excludes) {
        others.append(note)
      }
    }

    // What an object of the input depends on is listed, even if it lies outside the input.
    var listed = Set(concerning.compactMap(\.omission))
    let gaps = checked.compactMap { object -> Note? in
      guard let gap = object.gap, listed.insert(gap).inserted else { return nil }
      return Note(gap, in: object.renderer ?? object.origin)
    }
    let notes = concerning + gaps
    var seen: Set<ManifestError> = []
    for note in notes + deployment.unreadInput(besides: checked, notes, options) {
      try add(note, unless: &seen)
    }

    // A failure that the input is concerned by is an error already.
    let failed = Set(notes.filter(\.isFailure).map(\.message))
    for var note in others where note.isFailure && !failed.contains(note.message) {
      note.kind = .unread
      try add(note, unless: &seen)
    }
    let unfollowed = others.filter {
      $0.omission.map { !listed.contains($0) && $0.cause.hidesObjects } == true
    }
    return Set(unfollowed.map(\.file).filter { !input.contains($0) })
  }

  private mutating func add(_ note: Note, unless seen: inout Set<ManifestError>)
    throws(ManifestSearch.Failure)
  {
    var error =
      note.omission.map { sources.notice(of: $0, in: note.file) } ?? sources.error(for: note)
    if note.omission != nil, let object = note.object { unjudged.append(object) }
    if note.kind == .unread {
      error.position = nil
      error.message = "the input was checked without its rules and variables: \(error.message)"
    }
    guard seen.insert(error).inserted else { return }

    switch note.kind {
    case .outage: throw .init("\(error.file): \(error.message)")
    case .failure: errors.append(error)
    case .rejection: rejections.append((error, note.object))
    case .warning: warnings.append(error)
    case .omission: skipped.append(error)
    case .unread: unread.append(error)
    }
  }
}

extension Omission.Cause {
  /// Whether objects that may set rules are missing because of it.
  fileprivate var hidesObjects: Bool { self != .serviceAccount && self != .otherTool }
}
