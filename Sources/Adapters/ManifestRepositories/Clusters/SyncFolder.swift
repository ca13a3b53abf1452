internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonPrimitives

/// What Flux or Argo CD makes of the folder at the path of a sync. Both go by the names of files.
struct SyncFolder {
  enum Method {
    case kustomize(Kustomization)
    /// Argo CD applies the listed files as they are.
    case files(Kustomization)
    case chart
    case plugin
  }

  let path: String
  /// The sync, with the settings that the folder overrides.
  private(set) var sync: Sync
  private(set) var method = Method.plugin
  /// The files that the tool reads, and fails on because they are no manifests.
  private(set) var strayFiles: [String] = []
  /// The files that Argo CD leaves out because of a directive in them.
  private(set) var skippedFiles: [String] = []

  /// The files with settings for Argo CD that cannot be parsed.
  private(set) var brokenOverrides: [(file: String, error: SyntaxError)] = []

  private let survey: Survey

  /// - Parameter source: which files reach Flux.
  init(at path: String, of sync: Sync, in survey: Survey, _ source: SourceFiles? = nil) {
    self.path = path
    self.sync = sync
    self.survey = survey

    switch sync.tool {
    case .flux(let settings): readAsFlux(settings, source ?? SourceFiles())
    case .argo(let application, let source): readAsArgo(application, source)
    }
  }

  /// The kustomization that has its files; nil for a chart or a plugin.
  var root: Kustomization? {
    switch method {
    case .kustomize(let root), .files(let root): root
    case .chart, .plugin: nil
    }
  }

  private var tree: any FileTree { survey.tree }

  // MARK: Flux

  private mutating func readAsFlux(_ settings: FluxKustomization, _ source: SourceFiles) {
    let index = survey.index
    var root = index.kustomization(in: path) ?? generatedForFlux(source)
    let written = root
    root.content = settings.edited(root.content) {
      written.resolve(String($0), in: index.tree) != nil
    }
    method = .kustomize(root)
  }

  /// Flux lists all YAML files, and each subfolder with a kustomization in place of its files.
  private mutating func generatedForFlux(_ source: SourceFiles) -> Kustomization {
    var entries: [String] = []
    var pending = [""]
    while let prefix = pending.popLast() {
      let parent = String("\(path)/\(prefix)".dropLast())
      let ignored = source.ignores(in: parent, of: survey.index)

      for entry in self.entries(after: prefix) {
        let file = "\(path)/\(entry)"
        if tree.isFolder(file) {
          let inner = survey.index.kustomization(in: file)
          if let inner, !source.ignores(in: file, of: survey.index).contains(inner.path) {
            entries.append(entry)
          } else if tree.canonical(file) == file {
            pending.append(entry + "/")
          }
          continue
        }
        guard entry.hasSuffix(".yaml") || entry.hasSuffix(".yml"), !ignored.contains(file) else {
          continue
        }
        if survey.roles.mayHoldObjects(file) || holdsNothing(file) {
          entries.append(entry)
        } else {
          strayFiles.append(file)
        }
      }
    }
    return Kustomization(listing: entries, in: path, for: sync.object.origin)
  }

  /// Whether a file has only comments and empty documents.
  private func holdsNothing(_ file: String) -> Bool {
    var holdsDocument = false
    let error = tree.file(at: file).forEachObject { _ in holdsDocument = true }
    return error == nil && !holdsDocument
  }

  // MARK: Argo CD

  private mutating func readAsArgo(_ application: ArgoApplication, _ own: ArgoSource) {
    var source = own
    var object = sync.object
    for name in [".argocd-source.yaml", ".argocd-source-\(sync.name).yaml"] {
      let file = "\(path)/\(name)"
      guard tree.isFile(file) else { continue }
      object.causes.insert(file)
      var settings: Value?
      let error = tree.file(at: file).forEachObject { settings = settings ?? $0.value }
      if error != nil || settings != nil && settings?.object == nil {
        brokenOverrides.append((file, error ?? SyntaxError(.start, "Argo CD needs a map")))
      }
      source = source.overridden(by: settings?.object ?? .init())
    }
    sync = Sync(object, .argo(application, source))

    let kustomization = survey.index.kustomization(in: path)
    let discovered: ByteString =
      kustomization != nil ? "kustomize" : tree.isFile(path + "/Chart.yaml") ? "helm" : "directory"
    switch (source.types.last ?? discovered, kustomization) {
    case ("plugin", _): method = .plugin
    case ("helm", _) where tree.isFile(path + "/Chart.yaml"): method = .chart
    case ("kustomize", let written?):
      var root = written
      let index = survey.index
      let environment = BuildEnvironment(of: application, named: sync.name, source)
      root.content = source.kustomize.edited(root.content, environment) { entry in
        written.resolve(String(entry), in: index.tree).flatMap(index.kustomization(in:)) != nil
      }
      method = .kustomize(root)
    default: method = .files(generatedForArgo(source.directory))
    }
  }

  private mutating func generatedForArgo(_ directory: ArgoSource.Directory) -> Kustomization {
    var entries: [String] = []
    var pending = [""]
    while let prefix = pending.popLast() {
      for entry in self.entries(after: prefix) {
        let file = "\(path)/\(entry)"
        if tree.isFolder(file) {
          if directory.recurses, tree.canonical(file) == file { pending.append(entry + "/") }
        } else if !directory.takes(entry) {
          continue
        } else if tree.text(of: file).contains("+argocd:skip-file-rendering") {
          skippedFiles.append(file)
        } else if entry.hasSuffix(".jsonnet") || survey.roles.mayHoldObjects(file) {
          entries.append(entry)
        } else if failsInArgo(file) {
          strayFiles.append(file)
        }
      }
    }
    return Kustomization(listing: entries, in: path, for: sync.object.origin)
  }

  /// Argo CD ignores YAML that has no kind, unless it has all the words of an object.
  private func failsInArgo(_ file: String) -> Bool {
    if holdsNothing(file) { return false }
    if file.hasSuffix(".json") { return true }
    let text = tree.text(of: file)
    let words: [ByteString] = ["apiVersion:", "kind:", "metadata:"]
    return tree.documents(in: file).contains { $0["kind"]?.string != nil }
      || words.allSatisfy(text.contains)
  }

  /// Returns the entries of a subfolder, as paths within the folder.
  private func entries(after prefix: String) -> [String] {
    (tree.names(in: "\(path)/\(prefix)") ?? []).sorted().filter { $0 != ".git" }.map { prefix + $0 }
  }
}
