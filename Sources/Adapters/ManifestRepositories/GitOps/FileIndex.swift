internal import KeelsonDescriptors
internal import KeelsonDocuments
internal import KeelsonManifestFolders
internal import KeelsonManifests
internal import KeelsonPrimitives

/// What the files of a repository are, and which include which. All paths are canonical.
final class FileIndex {
  /// All that a kustomization or a folder is made of.
  struct Parts {
    /// The files whose objects it includes.
    var resources: [String] = []
    /// Kustomization files, patches and the inputs of generators, the outermost first.
    var settings: [String] = []

    var all: [String] { resources + settings }
  }

  let checkout: Checkout
  /// The files that no kustomization uses, and the kustomizations that no other one includes.
  private(set) var tops: [String] = []
  /// The Kustomizations and Applications as they are written or generated, by file.
  private(set) var syncs: [String: [Sync]] = [:]
  /// The ApplicationSets that cannot be expanded, and the ResourceSets of the Flux Operator.
  private(set) var sets: [(file: String, omission: Omission)] = []
  /// The files with an ApplicationSet that Argo CD would fail to expand.
  private(set) var invalidSets: Set<String> = []
  /// The files that may hold a CRD.
  private(set) var crdFiles: Set<String> = []
  /// The files that may hold rules of admission.
  private(set) var policyFiles: Set<String> = []
  /// The files that may give an Application `managedNamespaceMetadata`.
  private(set) var namespaceFiles: Set<String> = []
  /// The files with `${`.
  private(set) var templates: Set<String> = []
  /// The files that an Application leaves out because of a directive in them.
  private(set) var skippedByArgo: Set<String> = []
  private(set) var usesPostBuild = false
  private(set) var toolSettings = ToolSettings()
  /// Whether a policy may have parameters, which can be objects of any kind.
  var hasParameters = false
  /// The names of the ConfigMaps and Secrets that may hold variables.
  private var variableSources: Set<ByteString> = []
  private var fieldCopies: [String: FieldCopies] = [:]
  private var reducedObjects: [String: [Value]] = [:]
  private var kustomizations: [String: Kustomization?] = [:]
  private var references: [String: [(path: String, role: Kustomization.Role)]] = [:]

  /// The API groups of files that configure a tool, and go to no cluster.
  private static let toolGroups: Set<ByteString> = [
    "builtin", "kustomize.config.k8s.io", "config.kubernetes.io", "viaduct.ai", "kpt.dev",
    "fn.kpt.dev", "skaffold", "kind.x-k8s.io", "k3d.io", "ctlptl.dev", "eksctl.io", "backstage.io",
    "k0sctl.k0sproject.io", "kubeadm.k8s.io", "kubelet.config.k8s.io", "kubeproxy.config.k8s.io",
    "kubescheduler.config.k8s.io", "apiserver.config.k8s.io", "audit.k8s.io", "kuttl.dev",
    "cli.kyverno.io", "chainsaw.kyverno.io", "meta.pkg.crossplane.io", "kbld.k14s.io",
    "kapp.k14s.io", "vendir.k14s.io", "tanka.dev", "schema.plugin.fluxcd.io",
  ]

  init(_ files: [String], in checkout: Checkout) {
    self.checkout = checkout
    for file in files { survey(file) }

    let all = files.compactMap(kustomization(at:))
    let used = Set(all.flatMap { references(of: $0).map(\.path) })
    tops = files.filter { !used.contains(kustomization(at: $0)?.folder ?? $0) }
    // Those that no top reaches include each other, which rendering reports.
    let reached = Set(tops.flatMap { parts(of: $0).all })
    tops += all.map(\.path).filter { !reached.contains($0) }
  }

  private func survey(_ file: String) {
    let text = ByteString(decoding: PathFile(path: file).contents ?? [])
    if text.contains("CustomResourceDefinition") { crdFiles.insert(file) }
    if text.contains("managedNamespaceMetadata"), chart(of: file) == nil {
      namespaceFiles.insert(file)
    }
    if text.contains("${") { templates.insert(file) }
    if ["AdmissionPolicy", "LimitRange", "pod-security."].contains(where: {
      text.contains($0 as ByteString)
    }) {
      policyFiles.insert(file)
      hasParameters = hasParameters || text.contains("paramKind")
    }

    toolSettings.read(text)
    if text.contains("substituteFrom") { addVariableSources(in: PathFile(path: file), depth: 1) }

    guard Sync.keywords.contains(where: { text.contains(ByteString($0.description)) }),
      chart(of: file) == nil
    else { return }
    usesPostBuild = usesPostBuild || text.contains("postBuild")
    PathFile(path: file).forEachObject(mentioning: Sync.keywords) { node in
      let object = RenderedObject(node.value, from: file)
      if object.value["kind"] == "ResourceSet" {
        let name = object.value.string("metadata", "name")
        sets.append((file, Omission(.otherSource, "those of ResourceSet \(name)")))
      }
      let set = ApplicationSet(object, in: checkout)
      sets += (set?.omissions ?? []).map { (file, $0) }
      if set?.errors.isEmpty == false { invalidSets.insert(file) }
      for sync in ([object] + (set?.applications ?? [])).flatMap(Sync.all(in:)) {
        syncs[file, default: []].append(sync)
      }
    }
  }

  /// A patch may add `substituteFrom` too, and is a string within its file.
  private func addVariableSources(in file: any ManifestFile, depth: Int) {
    var pending = file.objects
    while let node = pending.popLast() {
      let kind = node["kind"]?.string
      if kind == "ConfigMap" || kind == "Secret", let name = node["name"]?.string {
        variableSources.insert(name)
      }
      if let text = node.string, text.contains("substituteFrom"), depth < 4 {
        addVariableSources(in: LoadedFile(name: "", bytes: Bytes(text.utf8)), depth: depth + 1)
      }
      pending += node.elements ?? node.members?.map(\.node) ?? []
    }
  }

  /// Returns a file that has a Flux Kustomization of this name, in any namespace.
  func file(withOrderNamed name: ByteString) -> String? {
    syncs.filter { $0.value.contains { $0.isFlux && $0.name == name } }.keys.min()
  }

  /// Returns the objects of a file for an `Outline`.
  func reducedObjects(in file: String) -> [Value] {
    if let known = reducedObjects[file] { return known }
    let objects = Paths.isFile(file) ? PathFile(path: file).objects : []
    let reduced = objects.map { Outline.reduced($0.value) }
    reducedObjects[file] = reduced
    return reduced
  }

  // MARK: Kustomizations

  func kustomization(in folder: String) -> Kustomization? {
    if let known = kustomizations[folder] { return known }
    let found = Kustomization.read(in: folder)
    kustomizations[folder] = .some(found)
    return found
  }

  var allKustomizations: [Kustomization] { kustomizations.values.compactMap(\.self) }

  /// Returns nil unless the file is a kustomization.
  func kustomization(at file: String) -> Kustomization? {
    guard ManifestSearch.kustomizations.contains(Paths.name(of: file)) else { return nil }
    return kustomization(in: Paths.parent(of: file))
  }

  func references(of source: Kustomization) -> [(path: String, role: Kustomization.Role)] {
    let isAsWritten = kustomization(in: source.folder)?.content == source.content
    if isAsWritten, let known = references[source.folder] { return known }
    let found = source.references.filter { checkout.allows($0.path, from: source.folder) }
    if isAsWritten { references[source.folder] = found }
    return found
  }

  func top(including file: String) -> String? {
    tops.first { parts(of: $0).resources.contains(file) }
  }

  func parts(of file: String) -> Parts {
    kustomization(at: file).map(parts(of:)) ?? Parts(resources: [file])
  }

  func parts(of root: Kustomization) -> Parts {
    var parts = Parts()
    var seen: Set = [root.folder]
    var pending = [(source: root, holdsObjects: true)][...]
    while let (source, holdsObjects) = pending.popFirst() {
      if kustomization(at: source.path) != nil { parts.settings.append(source.path) }
      for (path, role) in references(of: source) where seen.insert(path).inserted {
        let isResource = holdsObjects && (role == .resource || role == .component)
        if let inner = kustomization(in: path) {
          pending.append((inner, isResource))
        } else if isResource, Paths.isFile(path) {
          parts.resources.append(path)
        } else if Paths.isFile(path) {
          parts.settings.append(path)
        }
      }
    }
    return parts
  }

  /// Returns what some settings of a build copy from one object to another.
  func fieldCopies(in settings: [String]) -> [FieldCopies] {
    settings.map { file in
      let copies = fieldCopies[file] ?? FieldCopies(in: file)
      fieldCopies[file] = copies
      return copies
    }.filter { !$0.isEmpty }
  }

  /// Whether some Kustomization may take variables from an object.
  func mayHoldVariables(_ object: ObjectName) -> Bool {
    /// Whether a name could be another one once its variables have values.
    func mayBecome(_ template: ByteString, _ name: ByteString) -> Bool {
      let parts = template.split(separator: "${", omittingEmptySubsequences: false)
      guard let first = parts.first, let last = parts.dropFirst().last else {
        return template == name
      }
      let ending = last.split(separator: "}", omittingEmptySubsequences: false).last
      return name.hasPrefix(ByteString(first)) && name.hasSuffix(ending.map(ByteString.init) ?? "")
    }
    guard object.kind == "ConfigMap" || object.kind == "Secret" else { return false }
    return variableSources.contains { mayBecome($0, object.name) || mayBecome(object.name, $0) }
  }

  /// Returns the kustomization that Flux or Argo CD builds for a folder.
  /// - Parameter patterns: the `ignore` of Flux's GitRepository.
  func kustomization(for sync: Sync, in folder: String, ignoring patterns: ByteString = "")
    -> Kustomization
  {
    if !sync.isDirectory, let own = kustomization(in: folder) { return sync.edited(own) }
    var resources: [Value] = []
    var otherFiles: [String] = []
    var pending = [""]
    while let prefix = pending.popLast() {
      let names = Directory.names(in: "\(folder)/\(prefix)") ?? []
      let parent = String("\(folder)/\(prefix)".dropLast())
      let ignored = sync.isFlux ? SourceIgnore(in: parent, checkout, adding: patterns) : nil
      for entry in names.sorted().filter({ $0 != ".git" }).map({ prefix + $0 }) {
        let path = "\(folder)/\(entry)"
        let isFolder = Paths.isFolder(path)
        guard sync.takes(entry, isFolder: isFolder) else { continue }
        if isFolder, !sync.isFlux || kustomization(in: path) == nil {
          if Paths.canonical(path) == path { pending.append(entry + "/") }
        } else if !sync.isFlux, Self.hasSkipDirective(path) {
          skippedByArgo.insert(path)
        } else if ignored?.contains(isFolder ? kustomization(in: path)?.path ?? path : path) == true
        {
          continue
        } else if isFolder || entry.hasSuffix(".jsonnet") || omission(of: path) == nil {
          resources.append(.string(ByteString(entry)))
        } else {
          otherFiles.append(path)
        }
      }
    }
    let content = Value.object(["resources": .array(resources)])
    return sync.edited(
      Kustomization(
        path: sync.object.origin, folder: folder, content: content, otherFiles: otherFiles))
  }

  // MARK: Other tools

  private static func hasSkipDirective(_ path: String) -> Bool {
    guard Paths.isFile(path), let bytes = PathFile(path: path).contents else { return false }
    return ByteString(decoding: bytes).contains("+argocd:skip-file-rendering")
  }

  /// Returns the folder of the Helm chart that a file is a template or a setting of.
  private func chart(of file: String) -> String? {
    let parent = Paths.parent(of: file)
    return Paths.ancestry(of: parent, upTo: checkout.root).first { folder in
      (folder == parent || Paths.isWithin(file, folder + "/templates"))
        && Paths.isFile(folder + "/Chart.yaml")
    }
  }

  /// Returns why a file is no manifest, if so. One with a mistake still has a field of an object.
  /// - Parameter isNamed: whether the user has named the file, which settles doubtful cases.
  func omission(of path: String, isNamed: Bool = false) -> Omission? {
    // Opening a pipe or a device could block.
    guard Paths.isFile(path) else { return nil }
    guard let start = try? PathFile(path: path).open().read(upTo: 1 << 20), !start.isEmpty else {
      return nil
    }
    var holdsObject = false
    var holdsOther = false
    let error = LoadedFile(name: "", bytes: start).forEachObject { document in
      let isObject = ["apiVersion", "kind", "metadata"].contains { document[$0] != nil }
      if isObject || isNamed && Self.resemblesObject(document), !Self.configuresTool(document) {
        holdsObject = true
      } else {
        holdsOther = true
      }
    }

    let text = "\n" + ByteString(decoding: start)
    if let chart = chart(of: path) {
      // A manifest beside Chart.yaml, such as the output of the chart, is no part of it.
      let isBeside = Paths.parent(of: path) == chart && error == nil
      let needsNoHelm = isNamed && !text.contains("{{")
      let hasKind =
        (isBeside || needsNoHelm)
        && PathFile(path: path).objects.contains { $0["kind"] != nil && $0["apiVersion"] != nil }
      if !hasKind { return Omission(.chart, ByteString(Paths.relative(chart, to: checkout.root))) }
    }
    let hasObjectFields =
      text.contains(holdsOther ? "\napiVersion:" : "apiVersion")
      || text.contains("\nkind:") && text.contains("\nmetadata:")
    let isBroken = error != nil && hasObjectFields
    if holdsObject || isBroken { return nil }
    return Omission(.otherTool, ByteString(Paths.relative(path, to: checkout.root)))
  }

  /// Whether it is an object with its fields in the wrong case, or a bare list of objects.
  private static func resemblesObject(_ document: SourceNode) -> Bool {
    (document.elements ?? [document]).contains { node in
      let names = Set((node.members ?? []).map { $0.name.lowercased() })
      return names.isSuperset(of: ["kind", "metadata"])
    }
  }

  private static func configuresTool(_ document: SourceNode) -> Bool {
    let apiVersion = document["apiVersion"]?.string ?? ""
    let group = ByteString(apiVersion.prefix { $0 != "/" })
    // The documents of Talos have neither a group nor metadata.
    if group == "v1alpha1" { return document["metadata"] == nil }
    // With a spec, it is a Flux Kustomization that has the wrong apiVersion.
    if document["kind"]?.string == "Kustomization", document["spec"] != nil { return false }
    let annotations = document["metadata"]?["annotations"]
    let isKubeconfig = apiVersion == "v1" && document["kind"]?.string == "Config"
    // Grafana numbers the versions of its files.
    let isNumbered = document["apiVersion"]?.value == 1 && document["kind"] == nil
    return toolGroups.contains(group) || isKubeconfig || isNumbered
      || annotations?["config.kubernetes.io/local-config"]?.string == "true"
  }
}
