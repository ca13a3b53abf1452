internal import KeelsonAPIMachinery
internal import KeelsonCEL
internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonPrimitives

/// The reasons for which Flux or Argo CD fails to build a folder that kustomize alone would accept.
///
/// They follow kustomize-controller 1.9 and Argo CD 3.5. `Applier` has the rules of the next step.
struct SyncRules {
  let sync: Sync
  let survey: Survey

  private var index: FileIndex { survey.index }

  private var tree: any FileTree { survey.tree }

  private func rejection(at field: ByteString, _ message: ByteString) -> Note {
    Note(.rejection, about: sync.object, at: field, message)
  }

  private func rejection(in file: String, at position: Position = .start, _ message: ByteString)
    -> Note
  {
    Note(.rejection, in: file, at: position, message, causes: sync.object.causes)
  }

  // MARK: Folders

  /// - Parameter files: those that Flux's source has; nil for an archive whose contents are not known.
  func check(_ folder: SyncFolder, in files: SourceFiles?) -> [Note] {
    switch sync.tool {
    case .flux(let settings):
      checkComponents(of: settings) + checkExpressions(of: settings)
        + checkAsFlux(folder, in: files)
    case .argo(_, let source): check(source, in: folder.path) + checkAsArgo(folder)
    }
  }

  private func checkComponents(of settings: FluxKustomization) -> [Note] {
    settings.components.enumerated().compactMap { position, entry in
      guard entry.hasPrefix("/") || Kustomization.isRemote(String(entry)) else { return nil }
      return rejection(at: "spec.components[\(position)]", "Flux needs a local and relative path")
    }
  }

  /// Flux only parses them, because it does not know the types of their objects.
  private func checkExpressions(of settings: FluxKustomization) -> [Note] {
    settings.healthExpressions.compactMap { field, source in
      do throws(ExpressionIssues) {
        _ = try Expression(source, checking: .none)
        return nil
      } catch {
        return rejection(at: field, "Flux cannot parse the expression: \(error.issues[0].message)")
      }
    }
  }

  private func checkAsFlux(_ folder: SyncFolder, in files: SourceFiles?) -> [Note] {
    guard let root = folder.root else { return [] }
    var notes = files == nil ? [] : stray(folder, "Flux", remedy: "list it in .sourceignore")

    let parts = files == nil ? [] : index.parts(of: root).all
    notes += parts.filter(survey.roles.isEncrypted).filter { !isGeneratorInput($0, of: root) }.map {
      rejection(in: $0, "it is encrypted, but Flux decrypts only SOPS for \(sync.title)")
    }

    func reasonForAbsence(of path: String) -> ByteString? {
      guard survey.checkout.isGit else { return nil }
      let inFolder = index.kustomization(in: path)?.path ?? path + "/kustomization.yaml"
      return files?.reasonForAbsence(of: tree.isFolder(path) ? inFolder : path, in: index)
        .map { "is missing when Flux builds \(sync.title), because \($0)" }
    }
    if root.content.list("resources").isEmpty, let reason = reasonForAbsence(of: root.folder) {
      notes.append(rejection(at: "spec.path", "\(survey.names[root.folder]) \(reason)"))
    }

    for source in kustomizations(of: root) where !source.content.list("helmCharts").isEmpty {
      let position = tree.documents(in: source.path).first?.position(of: "helmCharts")
      let message: ByteString = """
        Flux fails to build \(sync.title), because it does not run Helm for helmCharts; use a \
        HelmRelease
        """
      notes.append(rejection(in: source.path, at: position ?? .start, message))
    }
    return notes + checkEntries(of: root) { path, _ in reasonForAbsence(of: path) }
  }

  /// Whether a file becomes the data of a ConfigMap or a Secret as it is.
  private func isGeneratorInput(_ file: String, of root: Kustomization) -> Bool {
    kustomizations(of: root).flatMap(index.references).contains { $0 == (file, .keyedFile) }
  }

  private func check(_ source: ArgoSource, in folder: String) -> [Note] {
    let types = source.types
    let kustomization = index.kustomization(in: folder)
    if sync.writtenPath.hasPrefix("/") {
      return [rejection(at: sync.field("path"), "Argo CD refuses a path that starts with /")]
    }
    if types.count > 1 {
      let names = types.joined(separator: " and ")
      return [rejection(at: sync.field(types[1]), "Argo CD refuses a source with both \(names)")]
    }
    if types == ["helm"], !tree.isFile(folder + "/Chart.yaml") {
      let message: ByteString =
        "Argo CD runs Helm for this source, but its folder has no Chart.yaml"
      return [rejection(at: sync.field("helm"), message)]
    }
    if types == ["kustomize"] {
      guard let kustomization else {
        let message: ByteString =
          "Argo CD runs kustomize for this source, but its folder has no kustomization"
        return [rejection(at: sync.field("kustomize"), message)]
      }
      guard let (field, name, flag) = source.kustomize.conflict(with: kustomization.content) else {
        return []
      }
      let message: ByteString =
        "Argo CD fails to add \(name), because \(survey.names[kustomization.path]) has it; set \(flag)"
      return [
        rejection(at: sync.field("kustomize.\(field)"), message).caused(by: [kustomization.path])
      ]
    }

    return source.valueFiles.compactMap { field, name in
      guard !source.ignoresMissingValueFiles, ArgoSource.isPlainPath(name) else { return nil }
      let start = name.hasPrefix("/") ? survey.checkout.root : folder
      return tree.isFile("\(start)/\(name)") ? nil : rejection(at: field, "\(name) does not exist")
    }
  }

  private func checkAsArgo(_ folder: SyncFolder) -> [Note] {
    let notes =
      stray(folder, "Argo CD", remedy: "list it in directory.exclude")
      + folder.brokenOverrides.map {
        rejection(in: $0.file, at: $0.error.position, $0.error.message)
      }
    guard survey.toolSettings.restrictsLoading, case .kustomize(let root) = folder.method else {
      return notes
    }
    return notes
      + checkEntries(of: root) { path, source in
        guard !Paths.isWithin(path, source.folder), tree.isFile(path) else { return nil }
        return """
          is outside the folder of this kustomization, which Argo CD refuses for \(sync.title); if \
          its kustomize.buildOptions allow that, give --load-restrictor LoadRestrictionsNone
          """
      }
  }

  private func stray(_ folder: SyncFolder, _ tool: ByteString, remedy: ByteString) -> [Note] {
    folder.strayFiles.map {
      rejection(
        in: $0,
        "it is no manifest, but \(tool) reads it as one for \(sync.title); move it, or \(remedy)")
    }
  }

  /// Returns the kustomization files of a build.
  private func kustomizations(of root: Kustomization) -> [Kustomization] {
    let inner = index.parts(of: root).settings.compactMap(index.kustomization(at:))
    return (root.isGenerated ? [] : [root]) + inner.filter { $0.folder != root.folder }
  }

  /// - Parameter reason: returns why the tool cannot load an entry of a kustomization, if so.
  private func checkEntries(
    of root: Kustomization, _ reason: (String, Kustomization) -> ByteString?
  ) -> [Note] {
    let sources = (root.isGenerated ? [root] : []) + kustomizations(of: root)
    return sources.flatMap { source in
      index.references(of: source).compactMap { path, _ in
        guard let reason = reason(path, source) else { return nil }
        let position = source.position(in: tree) { source.resolve($0, in: tree) == path }
        return rejection(in: source.path, at: position, "\(survey.names[path]) \(reason)")
          .caused(by: [path])
      }
    }
  }

  // MARK: Variables

  func check(_ variables: Variables) -> [Note] {
    guard let name = variables.invalidNames.first else { return [] }
    let isOwn = sync.flux?.postBuild.values.contains { $0.name == name } == true
    let field: ByteString = isOwn ? "postBuild.substitute[\(name)]" : "postBuild.substituteFrom"
    let message: ByteString = """
      Flux fails on the variable \(name): a name has only letters, digits and underscores, and \
      does not start with a digit
      """
    return [rejection(at: sync.field(field), message).caused(by: variables.causes)]
  }

  /// Reports the variables that had no value when they were substituted in an object.
  func check(
    undefined names: [ByteString], in object: RenderedObject, _ variables: Variables,
    _ markers: VariableMarkers
  ) -> [Note] {
    guard let first = names.first else { return [] }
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
    let field = object.value.field(containing: markers.marker(for: first))
    let message: ByteString = """
      Flux fails to build \(sync.title), because the variable \(first) is not defined\(others); \(remedy)
      """
    return [Note(.rejection, about: object, at: field ?? "", having: "${\(first)", message)]
  }

  // MARK: Objects

  /// Checks the objects of a Flux Kustomization once their variables are substituted.
  func check(_ objects: [RenderedObject]) -> [Note] {
    guard let settings = sync.flux else { return [] }
    var notes: [Note] = []
    var earlier: [[ByteString]: RenderedObject] = [:]

    for object in objects {
      // kustomize has refused those that were equal before their variables had values.
      let identity = [object.value.string("apiVersion"), object.title]
      if let other = earlier.updateValue(object, forKey: identity) {
        let message: ByteString = """
          Flux fails to build \(sync.title), because \(survey.names[other.origin]) has the \
          \(object.title) too
          """
        notes.append(
          Note(.rejection, about: object, at: "metadata.name", message).caused(by: other.causes))
      }

      if needsDecryption(object.value), !settings.decrypts, !survey.toolSettings.mayAddDecryption {
        let message: ByteString = "SOPS has encrypted it, but \(sync.title) has no decryption"
        notes.append(Note(.rejection, about: object, at: "sops", message))
      }
    }
    return notes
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
