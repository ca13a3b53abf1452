internal import KeelsonDocuments
internal import KeelsonManifestFolders
internal import KeelsonManifests
internal import KeelsonPrimitives

/// What the files of a checkout say as they are written, before anything is built.
struct Survey {
  let index: FileIndex
  let names: FileNames
  private(set) var roles: FileRoles
  private(set) var toolSettings: ToolSettings
  /// The files that no kustomization uses, and the kustomizations that no other one includes.
  private(set) var tops: [String] = []
  /// The Kustomizations and Applications as they are written or generated, by file.
  private(set) var syncs: [String: [Sync]] = [:]
  /// The ApplicationSets that cannot be expanded, and the ResourceSets of the Flux Operator.
  private(set) var sets: [(object: RenderedObject, omission: Omission)] = []
  /// The files with an ApplicationSet that Argo CD would fail to expand.
  private(set) var invalidSets: Set<String> = []
  /// The files with any of these.
  private(set) var leadingFiles: Set<String> = []
  private(set) var crdFiles: Set<String> = []
  /// The files with admission policies, LimitRanges or Pod Security levels.
  private(set) var policyFiles: Set<String> = []
  /// The kinds of the parameters of admission policies.
  private(set) var parameterKinds: Set<ByteString> = []
  /// The files that give an Application `managedNamespaceMetadata`.
  private(set) var namespaceFiles: Set<String> = []
  /// Whether a Flux Kustomization has variables, or a patch gives it some.
  private(set) var usesPostBuild = false

  /// The folders that the user has named, which may be the root of a source.
  private let namedFolders: Set<String>

  /// Only documents with one of these words are parsed, because the input may be very large.
  private static let keywords: [StaticString] =
    [
      ".fluxcd.io", "argoproj.io/", "fluxcd.controlplane.io/", "CustomResourceDefinition",
      "AdmissionPolicy", "LimitRange", "pod-security.", "managedNamespaceMetadata",
    ] + ToolSettings.keywords

  var tree: any FileTree { index.tree }

  var checkout: Checkout { index.checkout }

  init(
    _ files: [String], of input: Input, in tree: any FileTree, _ names: FileNames,
    _ settings: ToolSettings
  ) {
    index = FileIndex(of: input.checkout, in: tree)
    roles = FileRoles(tree: tree, checkout: input.checkout)
    namedFolders = Set(input.folders.map(\.path))
    toolSettings = settings
    self.names = names

    var objects: [RenderedObject] = []
    for file in files {
      objects += read(file)
    }
    // The settings of Argo CD bear on its generators, so these come last.
    for object in objects {
      addSyncs(of: object)
    }

    let all = files.compactMap(index.kustomization(at:))
    let used = Set(all.flatMap { index.references(of: $0).map(\.path) })
    tops = files.filter { !used.contains(index.kustomization(at: $0)?.folder ?? $0) }
    // Those that no top reaches include each other, which their build reports.
    let reached = Set(tops.flatMap { index.parts(of: $0).all })
    tops += all.map(\.path).filter { !reached.contains($0) }
  }

  /// Returns the objects of Flux and Argo CD that lead to further folders.
  private mutating func read(_ file: String) -> [RenderedObject] {
    let roles = roles
    lazy var isInChart = roles.chart(of: file) != nil
    var objects: [RenderedObject] = []

    tree.file(at: file).forEachObject(mentioning: Self.keywords) { node in
      let value = node.value
      if value["kind"] == "CustomResourceDefinition" {
        crdFiles.insert(file)
        return
      }
      if value.setsRules || value.podSecurityLevel != nil {
        policyFiles.insert(file)
        parameterKinds.formUnion(
          [value[path: "spec", "paramKind", "kind"]?.string].compactMap(\.self))
      }
      toolSettings.read(value)
      if isInChart { return }

      usesPostBuild = usesPostBuild || value.sets(field: "postBuild")
      if value.sets(field: "managedNamespaceMetadata") { namespaceFiles.insert(file) }
      if Sync.leadingKinds.contains(value.string("kind")) {
        objects.append(RenderedObject(value, from: file))
        leadingFiles.insert(file)
      }
    }
    return objects
  }

  private mutating func addSyncs(of object: RenderedObject) {
    if object.value["kind"] == "ResourceSet" {
      let name = object.value.string("metadata", "name")
      sets.append((object, Omission(.unmodelled, "the objects of ResourceSet \(name)")))
    }
    let set = ApplicationSet(object, in: self)
    sets += (set?.omissions ?? []).map { (object, $0) }
    if set?.errors.isEmpty == false { invalidSets.insert(object.origin) }

    for holder in [object] + (set?.applications ?? []) {
      for sync in Sync.all(in: holder) {
        syncs[object.origin, default: []].append(sync)
      }
      for file in ArgoApplication(holder.value)?.sharedValueFiles ?? [] {
        let found = locations(of: file.path, near: object.origin).filter(tree.isFile)
        roles.valueFiles.formUnion(found.prefix(1))
      }
    }
  }

  // MARK: Queries

  /// Returns the canonical folder at a path in the source of a sync, if the checkout has it.
  func folder(at path: [Substring], for sync: Sync) -> String? {
    locations(of: path, near: sync.object.origin, isPacked: sync.hasPackedSource)
      .first(where: tree.isFolder)
  }

  /// Returns what exists at a path below each folder that may be the root of a source.
  /// - Parameter isPacked: whether the source is an archive, which may hold any subfolder.
  func locations(of path: [Substring], near file: String, isPacked: Bool = false) -> [String] {
    let above = Paths.ancestry(of: Paths.parent(of: file), upTo: checkout.root).reversed()
    let named = above.filter(namedFolders.contains)
    var roots = checkout.isGit ? [checkout.root] + named : named
    if isPacked || !checkout.isGit { roots += above }
    return roots.compactMap { tree.canonical($0 + "/" + path.joined(separator: "/")) }
  }

  /// Whether the user has named a folder that is not known to be a part of something larger.
  func isTop(_ folder: String) -> Bool {
    folder == checkout.root || namedFolders.contains(folder) && !checkout.isGit
  }

  /// Returns a name for a folder that does not depend on the working folder.
  func identifier(of folder: String) -> ByteString {
    ByteString(
      Paths.relative(folder, to: Paths.ancestry(of: folder).first(where: isTop) ?? checkout.root))
  }

  /// Returns a file that has a Flux Kustomization of this name, in any namespace.
  func file(withKustomizationNamed name: ByteString) -> String? {
    syncs.filter { $0.value.contains { $0.flux != nil && $0.name == name } }.keys.min()
  }

  /// Returns the kustomization that would have to list a file, or a folder's kustomization.
  func nearestKustomization(to file: String) -> String? {
    Paths.ancestry(of: Paths.parent(of: file), upTo: checkout.root).lazy
      .compactMap { index.kustomization(in: $0)?.path }.first { $0 != file }
  }

  /// Whether a file has objects of its own, or is a kustomization that can be built alone.
  func isManifest(_ file: String) -> Bool {
    index.kustomization(at: file).map { !$0.isComponent } ?? (roles.omission(of: file) == nil)
  }
}
