internal import KeelsonDocuments
internal import KeelsonManifestFolders
internal import KeelsonManifests
internal import KeelsonPrimitives

/// Finds the clusters of one checkout, and then reads what none of them applies.
final class RepositoryReader {
  typealias Failure = ManifestSearch.Failure

  let result: Repository
  let index: FileIndex
  let selection: Selection
  let selected: Set<String>
  /// The files that have been rendered.
  var consumed: Set<String> = []
  /// The files that a cluster applies, and the folders that a chart or a plugin builds for one.
  var appliedPaths: Set<String> = []
  /// The objects that references can name, in all clusters.
  var appliedNames = ObjectNames()
  /// The projects of the clusters that have been checked.
  var projects: [AppProject] = []
  /// The files that some order names, whether or not a cluster has that order.
  private(set) var covered: Set<String> = []
  /// The files of folders whose orders are all for other repositories. They count as loose files.
  var filesOfNoCluster: Set<String> = []
  /// For a folder, the first Flux Kustomization that has applied a file below it.
  var appliers: [String: Sync] = [:]
  /// The parts that may share a cluster with others, by their destination.
  var argoParts: [ByteString: [ArgoPart]] = [:]
  var unresolved = UnresolvedOrders()
  /// The links of the input that no rendered kustomization has used.
  var unusedLinks: [String: String]
  var followedCount = 0
  private(set) lazy var relevance = Relevance(for: self)

  var checkout: Checkout { selection.checkout }

  var toolSettings: ToolSettings { index.toolSettings.relaxed(by: result.options.toolSettings) }

  init(_ selection: Selection, into result: Repository) {
    self.result = result
    self.selection = selection
    selected = Set(selection.files)
    unusedLinks = selection.links
    var others: [String] = []
    do {
      others = try selection.surroundings(excluding: result.options.search.excluded)
    } catch {
      result.noteUnread(selection.checkout.root, "\(error.message); --exclude skips folders")
    }
    index = FileIndex(others + selection.files, in: selection.checkout)
    if result.options.hasPolicyParameters { index.hasParameters = true }
  }

  func read() throws(Failure) {
    try readClusters()
    // A set that a cluster applies has been expanded in the form in which it is applied.
    for (file, omission) in index.sets where selected.contains(file) {
      let isDone = omission.cause == .applicationSet && isApplied(file)
      if !isDone { result.skip(file, omission) }
    }
    for top in index.tops where !consumed.contains(top) {
      if index.namespaceFiles.isDisjoint(with: index.parts(of: top).all) { continue }
      try ClusterReader(self, at: Paths.parent(of: top)).readNamespaces(in: top)
    }
    // Input that nothing applies may have been moved away from the path of its order.
    unresolved.report(
      to: self, includingOthers: selection.files.contains { !isApplied($0) && isManifest($0) })
    for (_, parts) in argoParts.sorted(by: { $0.key < $1.key }) {
      ArgoPart.publish(parts, in: self)
    }
    for (index, missing) in result.missingObjects.enumerated()
    where missing.mayShareCluster && appliedNames.contains(missing.name) {
      result.missingObjects[index].isCertain = false
    }
    noteUnappliedInput()
    if result.options.isLimitedToApplied { return skipUnappliedInput() }

    let unused = index.tops.compactMap(index.kustomization(at:))
    var joined: Set<String> = []
    for root in unused where !consumed.contains(root.path) {
      let parts = index.parts(of: root).all
      guard parts.contains(where: isInput) else { continue }
      let files = try looseFiles(for: render(root))
      // Named files are checked together, but two overlays of one base are alternatives.
      if parts.contains(where: selection.namedFiles.contains), joined.isDisjoint(with: parts) {
        joined.formUnion(parts)
        result.looseFiles += files
      } else {
        result.add(ClusterManifests(files, name: result.name(of: root.path)))
      }
    }
    consumed.subtract(filesOfNoCluster.subtracting(selected))
    readLooseFiles()
    reportUnusedLinks()
    reportUnaccountedInput()
    reportUnreadSubfolders()
    result.outsideRules += index.policyFiles.subtracting(consumed).subtracting(selected).sorted()
      .filter { index.omission(of: $0) == nil }
  }

  // MARK: Clusters

  /// The state to return to if a `ClusterWalk` is discarded.
  struct Checkpoint {
    let consumed: Set<String>
    let appliers: [String: Sync]
    let messages: Repository.MessageCounts
  }

  var checkpoint: Checkpoint {
    Checkpoint(consumed: consumed, appliers: appliers, messages: result.messageCounts)
  }

  func restore(_ checkpoint: Checkpoint) {
    consumed = checkpoint.consumed
    appliers = checkpoint.appliers
    result.discardMessages(after: checkpoint.messages)
  }

  private func syncs(in top: String) -> [Sync] {
    index.parts(of: top).resources.flatMap { index.syncs[$0] ?? [] }
  }

  private func holdsOrders(_ top: String) -> Bool {
    !syncs(in: top).isEmpty || !index.invalidSets.isDisjoint(with: index.parts(of: top).resources)
  }

  private func readClusters() throws(Failure) {
    // The orders that apply their own file.
    var bootstraps: [(sync: Sync, folder: String)] = []
    for sync in index.syncs.sorted(by: { $0.key < $1.key }).flatMap(\.value) {
      guard !sync.path.isEmpty || sync.hasBootstrapSource,
        let folder = folder(at: sync.path, for: sync), checkout.contains(folder)
      else { continue }
      let files = index.parts(of: index.kustomization(for: sync, in: folder)).all
      if files.contains(sync.object.origin) {
        // No cluster begins with an artifact. Its path only has the name of the order's own folder.
        if sync.hasArtifactSource { continue }
        bootstraps.append((sync, folder))
      }
      covered.formUnion(files)
    }

    let holders = index.tops.filter {
      holdsOrders($0) && index.kustomization(at: $0)?.isComponent != true
    }.sorted { Paths.ancestry(of: $0).count < Paths.ancestry(of: $1).count }
    if holders.isEmpty { return }
    bootstraps.sort { Paths.ancestry(of: $0.folder).count < Paths.ancestry(of: $1.folder).count }

    for (sync, folder) in bootstraps where sync.isFlux && !consumed.contains(sync.object.origin) {
      try ClusterReader(self, at: folder).read(startingWith: sync)
    }
    // Other clusters begin in a folder that is applied by hand, or by an operator.
    let free = index.tops.filter { !covered.contains($0) }
    let appliedFolders = Set(covered.map(Paths.parent))
    func liesAmongApplied(_ file: String) -> Bool {
      Paths.ancestry(of: file, upTo: checkout.root).contains(where: appliedFolders.contains)
    }
    // Files that are switched off go last, because they need the patches of their neighbours.
    let ordered = holders.filter { !liesAmongApplied($0) } + holders.filter(liesAmongApplied)
    for holder in ordered where !covered.contains(holder) && !consumed.contains(holder) {
      try readCluster(around: holder, among: free, isRoot: true)
    }
    // What is left applies itself, or is part of a cycle.
    let selfApplied = Set(bootstraps.map(\.sync.object.origin))
    let roots = holders.filter { !selfApplied.isDisjoint(with: index.parts(of: $0).resources) }
    for holder in roots + holders where !consumed.contains(holder) {
      try readCluster(around: holder, among: [holder], isRoot: roots.contains(holder))
    }
  }

  /// - Parameter isRoot: whether no other order names the holder.
  private func readCluster(around holder: String, among tops: [String], isRoot: Bool)
    throws(Failure)
  {
    let folder = Paths.parent(of: holder)
    let neighbour = Paths.ancestry(of: folder, upTo: checkout.root).compactMap { appliers[$0] }
      .first
    let isForgotten = nearestKustomization(to: holder).map(isApplied) == true
    let role: ClusterReader.Role =
      neighbour != nil ? .switchedOff : isRoot && !isForgotten ? .root : .fragment
    if role != .root, result.options.isLimitedToApplied { return }

    let cluster = ClusterReader(self, at: folder, as: role)
    if neighbour != nil || index.kustomization(at: holder) != nil {
      return try cluster.read([holder], asPartOf: neighbour)
    }

    // Flux applies subfolders too. At the root, these are the rest of the repository.
    let isTop = folder == checkout.root || selection.folders.contains(folder) && !checkout.isGit
    let isRecursive = !isTop && syncs(in: holder).contains(where: \.isFlux)
    var titles = Set(syncs(in: holder).map(\.title))
    var members = [holder]
    for top in tops where Paths.isWithin(top, folder) && top != holder && !consumed.contains(top) {
      let kustomization = index.kustomization(at: top)
      guard isRecursive || Paths.parent(of: top) == folder,
        kustomization.map({ !$0.isComponent }) ?? (index.omission(of: top) == nil)
      else { continue }
      // Two orders of one name are meant for two clusters.
      let own = syncs(in: top).map(\.title)
      guard titles.isDisjoint(with: own) else { continue }
      titles.formUnion(own)
      members.append(top)
    }
    try cluster.read(members, asPartOf: nil)
  }

  /// Returns the canonical folder at a path in the source of an order, if the checkout has it.
  func folder(at path: [Substring], for sync: Sync) -> String? {
    let above = Paths.ancestry(of: Paths.parent(of: sync.object.origin), upTo: checkout.root)
      .reversed()
    let named = above.filter(selection.folders.contains)
    var roots = checkout.isGit ? [checkout.root] + named : named
    if sync.hasPackedSource || !checkout.isGit { roots += above }
    let suffix = "/" + path.joined(separator: "/")
    return roots.compactMap { Paths.canonical($0 + suffix) }.first(where: Paths.isFolder)
  }

  // MARK: Other files

  /// The variables of objects whose Flux Kustomization is not known.
  var looseVariables: Variables {
    var variables = Variables(others: index.usesPostBuild ? .uncertain : .literal)
    variables.supply(result.options.variables)
    return variables
  }

  /// A link is read as its target, but orders and kustomizations depend on the files around them.
  private func reportUnusedLinks() {
    for (link, target) in unusedLinks.sorted(by: { $0.key < $1.key }) {
      let isOrder = index.syncs[target] != nil && !Paths.isWithin(target, Paths.parent(of: link))
      guard isOrder || index.kustomization(at: link) != nil else { continue }
      result.noteUnread(link, "it is a link, and was read only in the folder of its target")
    }
  }

  /// Reports the input that was neither checked nor skipped, whatever has dropped it.
  private func reportUnaccountedInput() {
    var search = result.options.search
    search.takesKustomizations = true
    search.allowsNoFiles = true
    for (link, target) in selection.folderLinks.sorted(by: { $0.key < $1.key }) {
      let files = checkout.contains(target) ? try? search.files(in: target) : nil
      let paths = files?.compactMap { Paths.canonical(String($0.name)) }
      if paths?.allSatisfy({ selected.contains($0) || result.accounted.contains($0) }) == true {
        continue
      }
      result.skip(link, Omission(.otherSource, "the linked folder \(result.name(of: link))"))
    }

    // A build that fails drops all its files, and has an error already.
    guard result.errors.isEmpty else { return }
    for path in selection.files where !result.accounted.contains(path) {
      guard index.kustomization(at: path) == nil, index.omission(of: path) == nil,
        !PathFile(path: path).objects.isEmpty
      else { continue }
      result.warn(aboutFile: path, "none of its objects was checked, because no build outputs them")
    }
  }

  /// Reports the subfolders with manifests that were left out because the search is not recursive.
  func reportUnreadSubfolders() {
    if result.options.search.isRecursive { return }
    let kustomizations = selection.files.compactMap(index.kustomization(at:))
    let rendered = Set(kustomizations.flatMap { index.parts(of: $0).all })

    var reported: Set<String> = []
    for folder in selection.folders {
      let written = selection.folderNames[folder] ?? folder
      for file in result.options.search.files(inSubfoldersOf: written) {
        guard let path = Paths.canonical(String(file.name)), !result.isSelected(path),
          !result.accounted.contains(path), !rendered.contains(path),
          index.kustomization(at: path) == nil, index.omission(of: path) == nil
        else { continue }
        let subfolder = Paths.parent(of: path)
        guard reported.insert(subfolder).inserted else { continue }
        result.skip(path, Omission(.subfolder, result.name(of: subfolder)))
      }
    }
  }

  private func readLooseFiles() {
    let loose = index.tops.filter { !consumed.contains($0) && index.kustomization(at: $0) == nil }
    let hasVariables = index.usesPostBuild || !result.options.variables.isEmpty
    let hasSurroundings = selection.hasSurroundings
    // The other files count only for named ones. Any of them may be the parameter of a policy.
    let needsAll =
      (loose + filesOfNoCluster).contains(where: selection.namedFiles.contains)
      && loose.contains(where: index.policyFiles.contains)

    for path in loose where selected.contains(path) || needsAll && !result.isSelected(path) {
      let isSelected = selected.contains(path)
      let isNamed = selection.namedFiles.contains(path)
      // A file that is named outside any repository is meant to be a manifest.
      let mayBeOther = hasSurroundings || !isNamed
      if mayBeOther, let omission = index.omission(of: path, isNamed: isNamed) {
        if isSelected { result.skip(path, omission) }
      } else if index.skippedByArgo.contains(path), !isNamed {
        if isSelected { result.skip(path, Omission(.otherSource, result.name(of: path))) }
      } else if hasVariables, index.templates.contains(path) {
        result.looseFiles += looseFiles(for: objects(in: path))
      } else {
        result.looseFiles.append(result.file(at: path, isSelected: isSelected))
      }
      consumed.insert(path)
    }

    if !selection.namedFiles.isEmpty {
      addContext(index.crdFiles.subtracting(consumed).filter { !result.isSelected($0) })
    }
  }

  /// Adds files of no cluster that are not reported, but whose CRDs all clusters share.
  func addContext(_ files: Set<String>) {
    if files.isEmpty { return }
    result.add(ClusterManifests(files.sorted().map { result.file(at: $0, isSelected: false) }))
  }
}
