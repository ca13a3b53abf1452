internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonManifestFolders
internal import KeelsonManifests
internal import KeelsonPrimitives

/// The reasons for which Flux or Argo CD fails to build a folder that kustomize alone would accept.
///
/// They follow kustomize-controller 1.9 and Argo CD 3.5. `Applier` has the rules of the next step.
struct BuildRules {
  typealias Item = RepositoryReader.Item

  let sync: Sync
  /// Whether the order is part of the input. Otherwise only errors in files of the input count.
  let isSelected: Bool
  let reader: RepositoryReader

  private var result: Repository { reader.result }

  // MARK: Files

  /// Checks the settings of an Application, before it is known how it is built.
  func checkSource(in folder: String) {
    guard !sync.isFlux, isSelected else { return }
    let types = sync.sourceTypes
    if sync.spec.string("path").hasPrefix("/") {
      result.reject(
        sync.object, at: sync.field("path"), "Argo CD refuses a path that starts with /")
    } else if types.count > 1 {
      let names = types.joined(separator: " and ")
      result.reject(
        sync.object, at: sync.field(types[1]), "Argo CD refuses a source with both \(names)")
    } else if types == ["kustomize"], reader.index.kustomization(in: folder) == nil {
      let message: ByteString =
        "Argo CD runs kustomize for this source, but its folder has no kustomization"
      result.reject(sync.object, at: sync.field("kustomize"), message)
    } else if types == ["helm"], !Paths.isFile(folder + "/Chart.yaml") {
      let message: ByteString =
        "Argo CD runs Helm for this source, but its folder has no Chart.yaml"
      result.reject(sync.object, at: sync.field("helm"), message)
    } else if sync.spec[path: "helm", "ignoreMissingValueFiles"] != true {
      checkValueFiles(in: folder)
    }
  }

  private func checkValueFiles(in folder: String) {
    for (index, entry) in sync.spec.list("helm", "valueFiles").enumerated() {
      // The others are URLs, patterns, or files of another source.
      guard let name = entry.string, !String(name).contains(where: "$:*?[".contains) else {
        continue
      }
      let start = name.hasPrefix("/") ? reader.checkout.root : folder
      if Paths.isFile("\(start)/\(name)") { continue }
      result.reject(
        sync.object, at: sync.field("helm.valueFiles[\(index)]"), "\(name) does not exist")
    }
  }

  /// - Parameter files: those that the source has; nil for an archive whose contents are not known.
  func checkFiles(of root: Kustomization, in files: SourceFiles?) {
    for file in root.otherFiles where files != nil && counts(file) && fails(onOtherFile: file) {
      let (tool, remedy) =
        sync.isFlux
        ? ("Flux", "list it in .sourceignore") : ("Argo CD", "list it in directory.exclude")
      let message: ByteString = """
        it is no manifest, but \(tool) reads it as one for \(sync.title); move it, or \(remedy)
        """
      result.reject(file, at: .start, message)
    }

    let index = reader.index
    let parts = index.parts(of: root)
    guard isSelected || parts.all.contains(where: reader.isInput) else { return }
    let inner = parts.settings.compactMap(index.kustomization(at:)).filter {
      $0.folder != root.folder
    }

    if isSelected, parts.all.isEmpty, let reason = reasonForAbsence(of: root.folder, in: files) {
      result.reject(
        sync.object, at: sync.field("path"), "\(result.name(of: root.folder)) \(reason)")
    }

    for source in [root] + inner where index.kustomization(at: source.path) != nil {
      if sync.isFlux, counts(source.path), !source.content.list("helmCharts").isEmpty {
        let position = PathFile(path: source.path).objects.first?.position(of: "helmCharts")
        result.reject(
          source.path, at: position ?? .start,
          "Flux fails to build \(sync.title), because it does not run Helm for helmCharts; use a HelmRelease"
        )
      }
      for (path, _) in index.references(of: source) where counts(source.path) || counts(path) {
        let reason =
          sync.isFlux ? reasonForAbsence(of: path, in: files) : reasonNotToLoad(path, from: source)
        guard let reason else { continue }
        let position = source.position { source.resolve($0) == path }
        result.reject(source.path, at: position, "\(result.name(of: path)) \(reason)")
      }
    }
  }

  private func counts(_ file: String) -> Bool {
    (isSelected || reader.isInput(file)) && !reader.isExcluded(file)
  }

  /// Flux decodes all YAML as objects. Argo CD ignores YAML that does not look like one.
  private func fails(onOtherFile path: String) -> Bool {
    let file = PathFile(path: path)
    var documents: [SourceNode] = []
    let error = file.forEachObject { documents.append($0) }
    documents.removeAll {
      $0["metadata"]?["annotations"]?["config.kubernetes.io/local-config"]?.string == "true"
    }
    if error == nil, documents.isEmpty { return false }
    if sync.isFlux || path.hasSuffix(".json") { return true }

    let text = ByteString(decoding: file.contents ?? [])
    let signs: [ByteString] = ["apiVersion:", "kind:", "metadata:"]
    return documents.contains { $0["kind"]?.string != nil } || signs.allSatisfy(text.contains)
  }

  private func reasonForAbsence(of path: String, in files: SourceFiles?) -> ByteString? {
    guard sync.isFlux, reader.checkout.isGit else { return nil }
    let file =
      reader.index.kustomization(in: path)?.path
      ?? (Paths.isFolder(path) ? path + "/kustomization.yaml" : path)
    return files?.reasonForAbsence(of: file, in: reader.checkout)
      .map { "is missing when Flux builds \(sync.title), because \($0)" }
  }

  private func reasonNotToLoad(_ path: String, from source: Kustomization) -> ByteString? {
    guard reader.toolSettings.restrictsLoading, !Paths.isWithin(path, source.folder),
      Paths.isFile(path)
    else { return nil }
    return """
      is outside the folder of this kustomization, which Argo CD refuses for \(sync.title); if its \
      kustomize.buildOptions allow that, give --load-restrictor LoadRestrictionsNone
      """
  }

  // MARK: Variables

  func check(_ variables: Variables) {
    guard isSelected, let name = variables.invalidNames.first else { return }
    let isOwn = sync.spec[path: "postBuild", "substitute", name] != nil
    let field: ByteString = isOwn ? "postBuild.substitute[\(name)]" : "postBuild.substituteFrom"
    let message: ByteString = """
      Flux fails on the variable \(name): a name has only letters, digits and underscores, and \
      does not start with a digit
      """
    result.reject(sync.object, at: sync.field(field), message)
  }

  /// Reports the variables that had no value when they were substituted in an object.
  func report(undefined names: [ByteString], in item: Item, _ variables: Variables) {
    guard item.isSelected, let first = names.first else { return }
    let remedy: ByteString =
      if let similar = EditDistance.nearest(first, among: Array(variables.values.keys)).first {
        "did you mean \(similar)?"
      } else if let holder = variables.unusedSources[first] {
        "add the \(holder.kind) \(holder.name) to its postBuild.substituteFrom"
      } else {
        "define it in postBuild, or write $${\(first)} to keep the text"
      }
    let others: ByteString =
      names.count > 1 ? " (also \(names.dropFirst().joined(separator: ", ")))" : ""
    let field = item.object.value.field(containing: result.markers.marker(for: first))
    let message: ByteString = """
      Flux fails to build \(sync.title), because the variable \(first) is not defined\(others); \(remedy)
      """
    result.undefinedVariables.formUnion(names)
    result.reject(item.object, at: field ?? "", having: "${\(first)", message)
  }

  // MARK: Objects

  /// Checks the objects of a Flux Kustomization once their variables are substituted.
  func check(_ items: [Item]) {
    guard sync.isFlux else { return }
    var earlier: [[ByteString]: Item] = [:]

    for item in items where !item.isOutline {
      let object = item.object.value
      let name = object.string("metadata", "name")
      let namespace = object.string("metadata", "namespace", or: "default")
      let identity = [object.string("apiVersion"), object.string("kind"), namespace, name]

      if name.isEmpty {
        // Validation reports an object that has neither field.
        guard item.isSelected, object[path: "metadata", "generateName"] != nil else { continue }
        result.reject(item.object, at: "metadata.generateName", "Flux needs metadata.name")
      } else if let other = earlier.updateValue(item, forKey: identity),
        item.isSelected || other.isSelected
      {
        let message: ByteString = """
          Flux fails to build \(sync.title), because \(result.name(of: other.object.origin)) has \
          the \(object.string("kind")) \(name) too
          """
        result.reject(item.object, at: "metadata.name", message)
      }

      if item.isSelected, needsDecryption(object), sync.spec["decryption"] == nil,
        !reader.toolSettings.mayAddDecryption
      {
        result.reject(
          item.object, at: "sops", "SOPS has encrypted it, but \(sync.title) has no decryption")
      }
    }
  }

  private func needsDecryption(_ object: Value) -> Bool {
    let setting = object.string("metadata", "annotations", "kustomize.toolkit.fluxcd.io/decrypt")
    return object["kind"] == "Secret" && object["sops"] != nil && setting.lowercased() != "disabled"
  }
}

extension Value {
  /// Returns the path of the first field whose name or string has a text.
  fileprivate func field(containing text: ByteString) -> ByteString? {
    if let string { return string.contains(text) ? "" : nil }
    for member in object?.members ?? [] {
      let rest = member.name.contains(text) ? "" : member.value.field(containing: text)
      if let rest { return "[\(member.name)]\(rest)" }
    }
    for (index, element) in (elements ?? []).enumerated() {
      if let rest = element.field(containing: text) { return "[\(index)]\(rest)" }
    }
    return nil
  }
}
