internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonPrimitives

extension RepositoryReader {
  struct Item {
    var object: RenderedObject
    /// Whether a file of the input has a part in it.
    var isSelected: Bool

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
  /// - Parameter isForFlux: Flux runs kustomize even for a folder without a kustomization.
  func render(_ root: Kustomization, isSelected: Bool = false, isForFlux: Bool = false)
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

    // A commit hook names a few files, and each run of kustomize takes tenths of a second.
    if affected.isEmpty, !result.options.fetchesRemoteBases,
      !index.affectsOthers(parts, isExcluded: isExcluded)
    {
      for file in parts.all {
        let hasExternalParts = index.kustomization(at: file)?.hasExternalParts == true
        if hasExternalParts || file.hasSuffix(".jsonnet") { noteUnfollowed(file) }
      }
      return []
    }
    // A mere list of files needs no kustomize, unless that would turn annotations into strings.
    let isList = parts.settings.isEmpty && root.content.object?.count == 1
    if isList, parts.resources.count == root.content.list("resources").count {
      let items = unrendered()
      if !isForFlux || items.allSatisfy(\.hasOnlyStringAnnotations) { return items }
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

    var build = try KustomizeBuild(in: checkout, fetchesRemotes: result.options.fetchesRemoteBases)
    var outcome = Result { () throws(KustomizeBuild.Problem) in try build.objects(of: root) }
    if case .failure(let problem) = outcome,
      build.remotes.contains(where: { problem.message.contains($0) })
    {
      build = try KustomizeBuild(in: checkout, fetchesRemotes: false)
      outcome = Result { () throws(KustomizeBuild.Problem) in try build.objects(of: root) }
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
      return objects.map { object in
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
      return []
    }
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
    if !isExcluded(path) { result.unfollowed.insert(path) }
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
    var affected = Set(parts.all.filter(isInput))
    if affected.isEmpty || affected.count == parts.all.count { return affected }
    if index.copiesFields(parts) { return Set(parts.all) }
    for source in [root] + parts.settings.compactMap(index.kustomization(at:)) {
      let settings = index.references(of: source).filter { $0.role != .resource }.flatMap {
        index.kustomization(in: $0.path).map { index.parts(of: $0).all } ?? [$0.path]
      }
      if (settings + [source.path]).contains(where: isInput) {
        affected.formUnion(index.parts(of: source).all)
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

  /// Returns nil after an error.
  func substituted(_ item: Item, _ variables: Variables) -> Item? {
    var item = item
    do {
      item.object.value = try variables.substituted(in: item.object.value, result.markers)
      return item
    } catch {
      if item.isSelected {
        result.fail(item.object, "its variables cannot be substituted: \(error.message)")
      } else if !isExcluded(item.object.origin) {
        result.noteUnread(item.object.origin, error.message)
      }
      return nil
    }
  }

  func file(for item: Item, _ variables: Variables) -> (any ManifestFile)? {
    substituted(item, variables).map { result.file(for: $0.object, isSelected: $0.isSelected) }
  }
}
