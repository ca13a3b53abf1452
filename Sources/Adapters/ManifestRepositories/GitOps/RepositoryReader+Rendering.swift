internal import KeelsonDocuments
internal import KeelsonManifestFolders
internal import KeelsonManifests
internal import KeelsonPrimitives

extension RepositoryReader {
  private typealias Attempt = (
    build: KustomizeBuild, outcome: Result<[RenderedObject], KustomizeBuild.Problem>
  )

  struct Item {
    var object: RenderedObject
    /// Whether a file of the input has a part in it.
    var isSelected: Bool
    /// Whether it comes from an `Outline`, and so only tells that the object exists.
    var isOutline = false
    /// What applies it, if that is known.
    var order: Sync?

    fileprivate var hasOnlyStringAnnotations: Bool {
      let annotations = object.value[path: "metadata", "annotations"]?.object?.members ?? []
      return annotations.allSatisfy { $0.value.string != nil }
    }
  }

  /// Returns the objects of a file as they are written.
  func objects(in path: String, isSelected: Bool = false) -> [Item] {
    let isSelected = isSelected || selected.contains(path)
    var items: [Item] = []
    consumed.insert(path)
    if path.hasSuffix(".jsonnet") {
      skip(path, Omission(.generator, result.name(of: path)), isSelected: isSelected)
      return []
    }
    let error = PathFile(path: path).forEachObject {
      items.append(Item(object: RenderedObject($0.value, from: path), isSelected: isSelected))
    }
    if let error, isSelected { result.fail(path, at: error.position, error.message) }
    if let error, !isSelected, !isExcluded(path) { result.noteUnread(path, error.message) }
    return items
  }

  /// Returns the objects of a kustomization, and reports what keeps it from being rendered.
  /// - Parameter isSelected: whether all its objects are part of the input.
  /// - Parameter sync: the order that builds it.
  /// - Returns: outlines for the objects that the input does not need, or if the build fails.
  func render(_ root: Kustomization, isSelected: Bool = false, for sync: Sync? = nil)
    throws(Failure) -> [Item]
  {
    let parts = index.parts(of: root)
    consumed.formUnion(parts.all)
    noteLinks(usedBy: root, parts)
    let touched = isSelected ? Set(parts.all + [root.path]) : affectedFiles(of: root, parts)
    let affected = touched.filter { !isExcluded($0) }
    result.accounted.formUnion(affected.intersection(parts.settings))
    func unrendered() -> [Item] {
      parts.resources.flatMap { objects(in: $0, isSelected: affected.contains($0)) }
    }

    let needed = relevance.neededFiles(of: root, parts, for: sync, affected: affected)
    if needed.isEmpty { return outline(of: root, for: sync) }

    // A mere list of files needs no kustomize. Flux runs it anyway, which makes annotations strings.
    let isList = parts.settings.isEmpty && root.content.object?.count == 1
    if isList, parts.resources.count == root.content.list("resources").count {
      let items = unrendered()
      if sync?.isFlux != true || items.allSatisfy(\.hasOnlyStringAnnotations) { return items }
    }
    if root.isComponent {
      result.skip(root.path, Omission(.unusedComponent, result.name(of: root.folder)))
      return unrendered()
    }
    // Input that consists of plain manifests can be checked without kustomize.
    if KustomizeBuild.installedCommand == nil, selected.isDisjoint(with: parts.settings) {
      let subject = "\(result.name(of: root.path)), which needs kustomize or kubectl in PATH"
      if !affected.isEmpty {
        result.skip(root.path, Omission(.generator, ByteString(subject)))
      } else if !isExcluded(root.path) {
        result.noteUnread(root.path, "it needs kustomize or kubectl in PATH")
      }
      return unrendered()
    }

    var outlined = Set(parts.resources).subtracting(needed)
    var (build, outcome) = try self.build(root, without: outlined)
    // A patch or a replacement may need one of those files.
    if case .failure = outcome, !outlined.isEmpty {
      outlined = []
      (build, outcome) = try self.build(root, without: [])
    }
    // A part that was left out may change any object of the build.
    for (file, omission) in build.omissions {
      skip(file, omission, isSelected: !affected.isEmpty)
    }

    switch outcome {
    case .success(let objects):
      // An object without an origin may come from any file.
      if objects.contains(where: { $0.origin == root.path }) {
        result.accounted.formUnion(affected)
      }
      let others = outlined.isEmpty ? [] : relevance.outline(of: root, for: sync)
      return others.filter { outlined.contains($0.object.origin) }
        + objects.map { object in
          var object = object
          object.renderer = root.path
          object.patches = parts.settings
          // A patch that replaces all annotations erases the origin, which may then be any file.
          let mayBeAffected = object.origin == root.path && !affected.isEmpty
          return Item(object: object, isSelected: mayBeAffected || affected.contains(object.origin))
        }
    case .failure(let problem) where problem.lacksTarget && !build.omissions.isEmpty:
      // A patch fails without the object that was left out, so all objects lose their changes.
      if affected.isEmpty, !isExcluded(root.path) {
        result.noteUnread(
          root.path, "it patches an object of a chart or a plugin, or needs --fetch-remote-bases")
      }
      return unrendered()
    case .failure(let problem):
      if !affected.isEmpty {
        result.fail(problem.file, at: problem.position, ByteString(problem.message))
      } else if !isExcluded(problem.file) {
        result.noteUnread(problem.file, ByteString(problem.message))
      }
      // The references to its objects are no further mistakes.
      result.gapCount += 1
      return relevance.outline(of: root, for: sync)
    }
  }

  /// Returns the outline of a build that is not rendered, and notes what the outline lacks.
  func outline(of root: Kustomization, for sync: Sync?) -> [Item] {
    for file in index.parts(of: root).all {
      let hasExternalParts = index.kustomization(at: file)?.hasExternalParts == true
      if hasExternalParts || file.hasSuffix(".jsonnet") { noteUnfollowed(file) }
    }
    return relevance.outline(of: root, for: sync)
  }

  /// Runs kustomize. A remote base that cannot be fetched is left out.
  private func build(_ root: Kustomization, without files: Set<String>) throws(Failure) -> Attempt {
    func attempt(fetchesRemotes: Bool) throws(Failure) -> Attempt {
      let build = try KustomizeBuild(in: checkout, fetchesRemotes: fetchesRemotes, without: files)
      return (build, Result { () throws(KustomizeBuild.Problem) in try build.objects(of: root) })
    }
    let first = try attempt(fetchesRemotes: result.options.fetchesRemoteBases)
    guard case .failure(let problem) = first.outcome,
      first.build.remotes.contains(where: { problem.message.contains($0) })
    else { return first }
    return try attempt(fetchesRemotes: false)
  }

  /// Lists an omission in the summary, or notes it for a warning if it is outside the input.
  func skip(_ path: String, _ omission: Omission, isSelected: Bool) {
    if isSelected {
      result.skip(path, omission)
    } else {
      noteUnfollowed(path)
    }
  }

  func noteUnfollowed(_ path: String) {
    result.gapCount += 1
    if !isExcluded(path), !isInput(path) { result.unfollowed.insert(path) }
  }

  private func noteLinks(usedBy root: Kustomization, _ parts: FileIndex.Parts) {
    if unusedLinks.isEmpty { return }
    for source in [root] + parts.settings.compactMap(index.kustomization(at:)) {
      let resources = source.content.list("resources").compactMap(\.string).map { String($0) }
      for entry in resources + ManifestSearch.kustomizations {
        if let place = Paths.place(of: "\(source.folder)/\(entry)") { unusedLinks[place] = nil }
      }
    }
  }

  /// Returns the files whose objects are part of the input, or are changed by a part of it.
  private func affectedFiles(of root: Kustomization, _ parts: FileIndex.Parts) -> Set<String> {
    let input = Set(parts.all.filter(isInput))
    if input.isEmpty || input.count == parts.all.count { return input }

    var affected = input
    // The inner ones go first, because an outer one may copy a field from what they have changed.
    for source in parts.settings.compactMap(index.kustomization(at:)).reversed() + [root] {
      let settings =
        [source.path]
        + index.references(of: source).filter { $0.role != .resource }.flatMap {
          index.kustomization(in: $0.path).map { index.parts(of: $0).all } ?? [$0.path]
        }
      let copies = index.fieldCopies(in: settings)
      lazy var own = index.parts(of: source).all
      func isCopiedFrom(_ file: String) -> Bool {
        // The objects of a generator are in no file.
        let generated = index.kustomization(at: file).map(Outline.generated(by:))?.map(\.value)
        return (generated ?? index.reducedObjects(in: file)).contains { object in
          copies.contains { $0.reads(kind: object.string("kind")) }
        }
      }

      if settings.contains(where: isInput)
        || !copies.isEmpty && own.filter(affected.contains).contains(where: isCopiedFrom)
      {
        affected.formUnion(own)
      }
    }
    return affected
  }

  /// Whether a file that is applied is part of the input. The search of a folder alone leaves out
  /// hidden files, and all but YAML and JSON.
  func isInput(_ path: String) -> Bool {
    if selected.contains(path) || selection.links[path] != nil { return true }
    let isInFolder = selection.folders.contains {
      result.options.search.isRecursive ? Paths.isWithin(path, $0) : Paths.parent(of: path) == $0
    }
    return isInFolder && !isExcluded(path)
  }

  func isExcluded(_ path: String) -> Bool {
    let search = result.options.search
    if search.excluded.isEmpty || selected.contains(path) { return false }
    return Paths.ancestry(of: path, upTo: checkout.root).dropLast().contains { part in
      if search.excludes(Paths.relative(part, to: checkout.root)) { return true }
      // As in the search of a folder, a pattern may begin with the name that the user gave it.
      return selection.folderNames.contains { folder, name in
        guard part != folder, Paths.isWithin(part, folder) else { return false }
        let start = name.hasSuffix("/") ? name : name + "/"
        return search.excludes(start + Paths.relative(part, to: folder), depth: 0)
      }
    }
  }

  /// Returns an outline after an error.
  /// - Parameter rules: what reports the undefined variables.
  func substituted(_ item: Item, _ variables: Variables, reportingTo rules: BuildRules? = nil)
    -> Item
  {
    var item = item
    var undefined: [ByteString] = []
    do {
      item.object.value = try variables.substituted(in: item.object.value, result.markers) {
        if !undefined.contains($0) { undefined.append($0) }
      }
      rules?.report(undefined: undefined, in: item, variables)
      return item
    } catch {
      if item.isOutline { return item }
      if item.isSelected {
        result.fail(item.object, "its variables cannot be substituted: \(error.message)")
      } else if !isExcluded(item.object.origin) {
        result.noteUnread(item.object.origin, error.message)
      }
      // The object still exists for those that refer to it.
      result.gapCount += 1
      return Item(object: item.object, isSelected: false, isOutline: true)
    }
  }

  /// Returns the files for objects whose Flux Kustomization is not known.
  func looseFiles(for items: [Item]) -> [any ManifestFile] {
    result.files(for: items.map { substituted($0, looseVariables) })
  }
}

extension [RepositoryReader.Item] {
  /// The items that are no outlines.
  var rendered: Self { filter { !$0.isOutline } }
}
