package import KeelsonDocuments
package import KeelsonManifests
package import KeelsonPrimitives

/// The objects that a repository sends to each of its clusters, with the files that they come from.
///
/// The input may be any part of the repository. The other objects of its clusters are read too,
/// because they hold variables, CRDs and policies.
package final class Repository {
  package struct Options {
    package var search = ManifestSearch()
    /// The values of variables that the repository lacks.
    package var variables: [ByteString: ByteString] = [:]
    package var fetchesRemoteBases = false

    package init() {}
  }

  package private(set) var clusters: [ClusterManifests] = []
  /// The names of the files in `clusters` that are not part of the input.
  package private(set) var contextFiles: Set<ByteString> = []
  /// What could not be rendered.
  package private(set) var errors: [ManifestError] = []
  package private(set) var skipped: [ManifestError] = []
  /// What could not be read around the input. It may hold rules and variables for the input.
  package private(set) var unread: [ManifestError] = []
  /// Whether input without objects is a mistake. Named files may all belong to other tools.
  package private(set) var expectsObjects = false

  let options: Options
  let markers = VariableMarkers()
  /// The manifests of no cluster that are checked together.
  var looseFiles: [any ManifestFile] = []
  /// The files around the input that may hold rules, but were checked with no part of it.
  var outsideRules: [String] = []
  /// The files around the input whose sources or settings were not followed.
  var unfollowed: Set<String> = []
  /// The files that have a part in the objects of the input, or are listed as skipped.
  var accounted: Set<String> = []
  /// The paths as the user knows them, by canonical path.
  private var names: [String: String] = [:]
  /// The objects that are not files on the disk, by the names of their files in `clusters`.
  private var rendered: [ByteString: RenderedObject] = [:]
  private var warnings: [ManifestError] = []
  private var reported: Set<ManifestError> = []
  package private(set) var unknownVariables: Set<ByteString> = []
  private var parsed: [String: [SourceNode]] = [:]
  private let workingFolder = Paths.canonical(".") ?? "/"

  /// - Parameter paths: regular files and folders.
  /// - Parameter others: input that has no place in a repository, such as standard input.
  package init(_ paths: [String], and others: [any ManifestFile] = [], _ options: Options)
    throws(ManifestSearch.Failure)
  {
    self.options = options
    var search = options.search
    search.takesKustomizations = true
    search.listsFolderLinks = true

    var selections: [Selection] = []
    for path in paths {
      guard let real = Paths.canonical(path) else { throw .init(reading: path) }
      let isFolder = Paths.isFolder(real)
      let checkout = Checkout(around: isFolder ? real : Paths.parent(of: real))
      let index = selections.firstIndex { $0.checkout == checkout } ?? selections.count
      if index == selections.count { selections.append(Selection(checkout: checkout)) }

      if isFolder {
        selections[index].folders.append(real)
        selections[index].folderNames[real] = path
      } else {
        selections[index].namedFiles.insert(real)
      }
      for name in isFolder ? try search.files(in: path).map({ String($0.name) }) : [path] {
        guard let file = Paths.canonical(name) else { throw .init(reading: name) }
        if Paths.isFolder(file) {
          selections[index].folderLinks[Paths.place(of: name) ?? file] = file
          continue
        }
        if checkout.isGit, !checkout.contains(file) {
          let message: ByteString = "the link leads out of the repository"
          errors.append(ManifestError(file: ByteString(name), position: .start, message: message))
          continue
        }
        if let place = Paths.place(of: name), place != file, checkout.contains(place) {
          selections[index].links[place] = file
        }
        if names[file] == nil {
          names[file] = name
          selections[index].files.append(file)
        }
      }
    }

    for selection in selections { try RepositoryReader(selection, into: self).read() }
    looseFiles += others
    let hasFolders = selections.contains { !$0.folders.isEmpty }
    let hasLooseInput = looseFiles.contains { !contextFiles.contains($0.name) }
    expectsObjects = hasFolders || hasLooseInput
    if hasLooseInput, !hasFolders || !others.isEmpty { warnOfSeparateClusters() }
    if !looseFiles.isEmpty {
      let name: ByteString = hasFolders ? "files outside kustomizations" : "named files"
      clusters.insert(ClusterManifests(looseFiles, name: name), at: 0)
    }
    warnOfOutsidePolicies()
    warnOfUnfollowedSources()
  }

  /// A user who names a policy and a workload expects the policy to apply to that workload.
  private func warnOfSeparateClusters() {
    let message: ByteString = """
      this cluster was checked apart from the input that it does not apply; name policies and \
      Namespaces with --with to apply them to all
      """
    for cluster in clusters where cluster.isDeclared && !input(of: cluster).isEmpty {
      warn(about: cluster, message)
    }
  }

  /// Renders one kustomization for `-k`. Nothing is left out, because the result may be applied.
  package static func rendered(_ folder: String) throws(ManifestSearch.Failure) -> LoadedFile {
    var root = Paths.canonical(folder).flatMap(Kustomization.read)
    if root == nil, Kustomization.isRemote(folder), let working = Paths.canonical(".") {
      let content = Value.object(["resources": .array([.string(ByteString(folder))])])
      root = Kustomization(path: working, folder: working, content: content)
    }
    guard let root else { throw .init("\(folder): it is no folder with a kustomization.yaml") }

    // As with kubectl, a base may be in another clone, or in the parent of a submodule.
    var checkout = Checkout(around: root.folder)
    checkout.allowsOutsideBases = true
    let build = try KustomizeBuild(in: checkout, fetchesRemotes: true)
    let result = Result { () throws(KustomizeBuild.Problem) in try build.objects(of: root) }
    if let omitted = build.omissions.first?.omission.subject {
      throw .init("\(omitted) needs Helm or a plugin; render the folder yourself, and use -f -")
    }
    do {
      let text = try result.get().map(\.value.yaml).joined(separator: "---\n")
      return LoadedFile(name: "\(folder) (rendered)", bytes: Bytes(text.utf8))
    } catch { throw .init("\(error.file):\(error.position): \(error.message)") }
  }

  // MARK: Collecting

  func name(of path: String) -> ByteString {
    ByteString(names[path] ?? Paths.relative(path, to: workingFolder))
  }

  /// Whether a file is selected in any checkout. One checkout may lie within another.
  func isSelected(_ path: String) -> Bool { names[path] != nil }

  func add(_ cluster: ClusterManifests) { clusters.append(cluster) }

  func warn(about cluster: ClusterManifests, _ message: ByteString) {
    warnings.append(ManifestError(file: cluster.name, position: nil, message: message))
  }

  func warn(aboutFile path: String, _ message: ByteString) {
    warnings.append(ManifestError(file: name(of: path), position: nil, message: message))
  }

  func file(at path: String, isSelected: Bool) -> any ManifestFile {
    if isSelected {
      accounted.insert(path)
    } else {
      contextFiles.insert(name(of: path))
    }
    return PathFile(path: String(name(of: path)))
  }

  func file(for object: RenderedObject, isSelected: Bool) -> any ManifestFile {
    let file = LoadedFile(
      name: "\(object.origin) (object \(rendered.count))", bytes: object.value.json)
    rendered[file.name] = object
    if isSelected {
      accounted.insert(object.origin)
      unknownVariables.formUnion(markers.names(in: ByteString(decoding: file.bytes)))
    } else {
      contextFiles.insert(file.name)
      // The pods of the input are checked without a level that is unknown.
      let level = object.value.value(at: Self.levelPath)?.string ?? ""
      unknownVariables.formUnion(markers.names(in: level))
    }
    return file
  }

  func fail(_ path: String, at position: Position = .start, _ message: ByteString) {
    let error = ManifestError(file: name(of: path), position: position, message: revealed(message))
    if reported.insert(error).inserted { errors.append(error) }
  }

  func fail(_ object: RenderedObject, _ message: ByteString) {
    let source = object.source(of: .start, read: documents)
    fail(source.file, at: source.position, message)
  }

  func noteUnread(_ path: String, _ reason: ByteString) {
    let message = revealed("the input was checked without its rules and variables: \(reason)")
    let warning = ManifestError(file: name(of: path), position: nil, message: message)
    if reported.insert(warning).inserted { unread.append(warning) }
  }

  func skip(_ path: String, _ omission: Omission) {
    accounted.insert(path)
    let subject = revealed(omission.subject)
    var notice = ManifestError(
      file: name(of: path), position: nil, message: "skipped: \(omission.cause.title): \(subject)")
    notice.omission = Omission(omission.cause, subject)
    if reported.insert(notice).inserted { skipped.append(notice) }
  }

  typealias MessageCounts = (errors: Int, skipped: Int, unread: Int)

  var messageCounts: MessageCounts { (errors.count, skipped.count, unread.count) }

  func discardMessages(after counts: MessageCounts) {
    errors.removeSubrange(counts.errors...)
    skipped.removeSubrange(counts.skipped...)
    unread.removeSubrange(counts.unread...)
    reported = Set(errors + skipped + unread)
  }

  private func documents(in path: String) -> [SourceNode] {
    let documents = parsed[path] ?? PathFile(path: path).objects
    parsed[path] = documents
    return documents
  }

  // MARK: Results

  package var hasUnknownValues: Bool { !markers.isEmpty }

  /// Returns the files of a cluster that are part of the input.
  package func input(of cluster: ClusterManifests) -> [any ManifestFile] {
    cluster.files.filter { !contextFiles.contains($0.name) }
  }

  /// Returns a text with the names of unknown variables in place of their markers.
  package func revealed(_ text: ByteString) -> ByteString { markers.revealed(in: text) }

  /// Points a message about a file in `clusters` to its source.
  package func traced(_ message: ManifestError) -> ManifestError {
    guard let object = rendered[message.file] else { return message }
    let source = object.source(of: message.position ?? .start, read: documents)
    var message = message
    message.file = name(of: source.file)
    message.position = source.position
    message.message = revealed(message.message)
    if let renderer = object.renderer { message.message += " (rendered by \(name(of: renderer)))" }
    return message
  }

  /// Adds what was skipped or could not be rendered, and points messages to the source files.
  package func complete(_ findings: inout ManifestValidation.Findings) {
    findings.errors = findings.errors.map(traced) + errors
    findings.warnings = findings.warnings.map(traced) + warnings + unread + unappliedPodSecurity()
    findings.skipped = findings.skipped.map(traced) + skipped
    for (index, valid) in findings.valid.enumerated() {
      guard let object = rendered[valid.file] else { continue }
      findings.valid[index].file = name(of: object.origin)
      findings.valid[index].title = revealed(valid.title)
    }
    findings.summary.skipped += skipped.count
    findings.summary.failed += errors.count
    findings.renderFailures = errors.count
    findings.unknownVariables = unknownVariables.sorted()
  }

  /// Calls `body` for each object of the input, with the files that hold it and render it.
  /// - Returns: the errors of the files that cannot be parsed.
  package func forEachObject(
    in cluster: ClusterManifests,
    _ body: (Value, _ source: ByteString, _ renderer: ByteString?) -> Void
  ) -> [ManifestError] {
    input(of: cluster).compactMap { file in
      let object = rendered[file.name]
      let source = object.map { name(of: $0.origin) } ?? file.name
      return file.forEachObject { body($0.value, source, object?.renderer.map(name)) }
        .map { ManifestError(file: source, position: $0.position, message: $0.message) }
    }
  }
}
