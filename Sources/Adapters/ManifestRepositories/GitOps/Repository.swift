package import KeelsonDocuments
package import KeelsonManifestFolders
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
    /// Whether the files that no cluster applies are skipped.
    package var isLimitedToApplied = false
    package var toolSettings = ToolSettings()
    /// Whether a policy from elsewhere has parameters, which any object of the repository may be.
    package var hasPolicyParameters = false
    /// Whether an `Outline` may stand for the builds that the input has no part in.
    var allowsOutlines = true

    package init() {}
  }

  package private(set) var clusters: [ClusterManifests] = []
  /// The names of the files in `clusters` that are not part of the input.
  package private(set) var contextFiles: Set<ByteString> = []
  /// What could not be rendered.
  package private(set) var errors: [ManifestError] = []
  /// Why Flux or Argo CD would fail, although the objects could be rendered.
  private(set) var rejections: [(error: ManifestError, object: RenderedObject?)] = []
  package internal(set) var missingObjects: [MissingObject] = []
  /// The tools that apply the files in `clusters`, by the names of these.
  package private(set) var appliers: [ByteString: Applier] = [:]
  /// The names of the source files in the input that no cluster applies.
  package internal(set) var unappliedFiles: Set<ByteString> = []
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
  /// The Applications of each ApplicationSet, in the form in which a cluster has it.
  var generated: [Value: [RenderedObject]] = [:]
  /// The Applications whose path leads to a chart.
  var chartApplications: Set<Value> = []
  /// Counts each time that objects are left out, even if the reason has been reported before.
  var gapCount = 0
  /// The variables that have been reported as errors.
  var undefinedVariables: Set<ByteString> = []
  /// The input that has no file, by name.
  private var streams: [ByteString: any ManifestFile] = [:]
  private var streamTitles: [ByteString: DocumentTitles] = [:]
  /// The paths as the user knows them, by canonical path.
  private var names: [String: String] = [:]
  /// The objects that are not files on the disk, by the names of their files in `clusters`.
  private(set) var rendered: [ByteString: RenderedObject] = [:]
  private var warnings: [ManifestError] = []
  private var reported: Set<ManifestError> = []
  package private(set) var unknownVariables: Set<ByteString> = []
  private var parsed: [String: [SourceNode]] = [:]
  private let workingFolder = Paths.canonical(".") ?? "/"

  /// - Parameter paths: regular files and folders.
  /// - Parameter others: input that has no place in a repository, such as standard input.
  package static func read(_ paths: [String], and others: [any ManifestFile], _ options: Options)
    throws(ManifestSearch.Failure) -> Repository
  {
    let repository = try Repository(paths, and: others, options)
    // An outline ignores patches, so it must not be the only evidence of an error.
    guard repository.missingObjects.contains(where: { $0.isCertain && $0.reliesOnOutlines }) else {
      return repository
    }
    var options = options
    options.allowsOutlines = false
    return try Repository(paths, and: others, options)
  }

  private init(_ paths: [String], and others: [any ManifestFile], _ options: Options)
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
    for file in others { streams[file.name] = file }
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
    warnings.append(ManifestError(about: cluster.name, message: message))
  }

  func warn(aboutFile path: String, _ message: ByteString) {
    warnings.append(ManifestError(file: name(of: path), position: .start, message: message))
  }

  func warn(about object: RenderedObject, at field: ByteString, _ message: ByteString) {
    warnings.append(error(in: object, at: field, message))
  }

  func files(for items: [RepositoryReader.Item]) -> [any ManifestFile] {
    items.rendered.map { item in
      let file = file(for: item.object, isSelected: item.isSelected)
      appliers[file.name] = item.order?.applier
      return file
    }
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
    gapCount += 1
    let error = ManifestError(file: name(of: path), position: position, message: revealed(message))
    if reported.insert(error).inserted { errors.append(error) }
  }

  func fail(_ object: RenderedObject, at field: ByteString = "", _ message: ByteString) {
    let source = object.source(ofField: field, read: documents)
    fail(source.file, at: source.position, message)
  }

  func reject(_ path: String, at position: Position, _ message: ByteString) {
    let error = ManifestError(file: name(of: path), position: position, message: revealed(message))
    if reported.insert(error).inserted { rejections.append((error, nil)) }
  }

  /// - Parameter text: what the field has in its source. A patch or a generator may have put it there.
  func reject(
    _ object: RenderedObject, at field: ByteString, having text: ByteString? = nil,
    _ message: ByteString
  ) {
    var error = error(in: object, at: field, message)
    if let text, let source = object.source(ofText: text, near: field, read: documents) {
      error.file = name(of: source.file)
      error.position = source.position
    }
    if reported.insert(error).inserted { rejections.append((error, object)) }
  }

  /// Returns a message at the source of a field.
  func error(in object: RenderedObject, at field: ByteString, _ message: ByteString)
    -> ManifestError
  {
    let source = object.source(ofField: field, read: documents)
    return ManifestError(
      file: name(of: source.file), position: source.position, message: revealed(message))
  }

  func applications(of object: RenderedObject) -> [RenderedObject] {
    object.value["kind"] == "ApplicationSet" ? generated[object.value] ?? [] : []
  }

  func noteUnread(_ path: String, _ reason: ByteString) {
    gapCount += 1
    let message = revealed("the input was checked without its rules and variables: \(reason)")
    let warning = ManifestError(file: name(of: path), position: nil, message: message)
    if reported.insert(warning).inserted { unread.append(warning) }
  }

  func skip(_ path: String, _ omission: Omission) {
    gapCount += 1
    accounted.insert(path)
    let subject = revealed(omission.subject)
    var notice = ManifestError(
      file: name(of: path), position: nil, message: "skipped: \(omission.cause.title): \(subject)")
    notice.omission = Omission(omission.cause, subject)
    if reported.insert(notice).inserted { skipped.append(notice) }
  }

  typealias MessageCounts = (errors: Int, rejections: Int, skipped: Int, unread: Int)

  var messageCounts: MessageCounts { (errors.count, rejections.count, skipped.count, unread.count) }

  func discardMessages(after counts: MessageCounts) {
    errors.removeSubrange(counts.errors...)
    rejections.removeSubrange(counts.rejections...)
    skipped.removeSubrange(counts.skipped...)
    unread.removeSubrange(counts.unread...)
    reported = Set(errors + rejections.map(\.error) + skipped + unread)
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

  /// Whether all the input in a part comes from files that no cluster applies.
  package func isUnapplied(_ part: ClusterManifests) -> Bool {
    input(of: part).allSatisfy { file in
      unappliedFiles.contains(rendered[file.name].map { name(of: $0.origin) } ?? file.name)
    }
  }

  /// Returns a text with the names of unknown variables in place of their markers.
  package func revealed(_ text: ByteString) -> ByteString { markers.revealed(in: text) }

  /// Points a message about a file in `clusters` to its source.
  package func traced(_ message: ManifestError) -> ManifestError {
    if let stream = streams[message.file], !message.message.isEmpty {
      let titles = streamTitles[stream.name] ?? DocumentTitles(of: stream)
      streamTitles[stream.name] = titles
      return titles.naming(message)
    }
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
    countRejections(in: &findings)
    findings.errors = findings.errors.map(traced) + errors + rejections.map(\.error)
    findings.charts = clusters.flatMap(charts).map { chart in
      var notice = ManifestError(about: chart.title, message: "its chart was not rendered")
      notice.omission = Omission(.unrenderedChart, chart.kind)
      return notice
    }
    findings.warnings = findings.warnings.map(traced) + warnings + unread + unappliedPodSecurity()
    // The remedies of the summary would only hide what has been reported as an error.
    let rejected = Set(rejections.map(\.error.file))
    let skipped = skipped.filter { $0.omission?.cause != .otherTool || !rejected.contains($0.file) }
    findings.skipped = findings.skipped.map(traced) + skipped
    for (index, valid) in findings.valid.enumerated() {
      guard let object = rendered[valid.file] else { continue }
      findings.valid[index].file = name(of: object.origin)
      findings.valid[index].title = revealed(valid.title)
    }
    findings.summary.skipped += skipped.count
    findings.summary.failed += errors.count
    findings.renderFailures += errors.count
    findings.unknownVariables = unknownVariables.subtracting(undefinedVariables).sorted()
  }

  /// An object that Flux or Argo CD would refuse does not count as valid.
  private func countRejections(in findings: inout ManifestValidation.Findings) {
    if rejections.isEmpty { return }
    func identity(_ object: RenderedObject) -> [ByteString] {
      [
        ByteString(object.origin), object.value.string("kind"),
        object.value.string("metadata", "name"),
      ]
    }
    let rejected = Set(rejections.compactMap(\.object).map(identity))
    func rejectedObject(_ file: ByteString) -> [ByteString]? {
      rendered[file].map(identity).flatMap { rejected.contains($0) ? $0 : nil }
    }

    let valid = findings.valid.compactMap { rejectedObject($0.file) }
    findings.valid.removeAll { rejectedObject($0.file) != nil }
    findings.summary.created -= valid.count

    let counted = Set(
      valid + findings.errors.filter { $0.omission == nil }.compactMap { rejectedObject($0.file) })
    let others = rejections.count { $0.object.map { !counted.contains(identity($0)) } ?? true }
    findings.summary.failed += valid.count + others
    findings.renderFailures += others
  }

  /// Returns the charts that the input installs in a cluster.
  package func charts(in cluster: ClusterManifests) -> [UnrenderedChart] {
    input(of: cluster).flatMap { file in
      var objects: [Value] = []
      if let object = rendered[file.name] {
        objects = ([object] + applications(of: object)).map(\.value)
      } else {
        file.forEachObject(mentioning: ["HelmRelease", "Application"]) { objects.append($0.value) }
      }
      return objects.compactMap {
        UnrenderedChart(
          $0, hasChartFolder: Sync.isApplication($0) && chartApplications.contains($0))
      }
    }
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
