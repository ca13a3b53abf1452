internal import KeelsonDocuments
internal import KeelsonManifestFolders
internal import KeelsonManifests
internal import KeelsonPrimitives

/// Finds where the clusters of a checkout begin, and walks each of them.
struct ClusterSearch {
  typealias Failure = ManifestSearch.Failure

  private(set) var clusters: [Cluster] = []
  /// What Applications send to each destination, before the parts are joined.
  private(set) var argoParts: [ByteString: [ArgoPart]] = [:]
  private(set) var trail = Trail()
  private(set) var unresolved = UnresolvedSyncs()
  /// The files that a cluster applies, and the folders that a chart or a plugin builds for one.
  private(set) var appliedPaths: Set<String> = []
  /// The files that some sync names, whether or not a cluster has that sync.
  private(set) var covered: Set<String> = []

  private let renderer: Renderer
  /// The files of folders whose syncs are all for other repositories. They count as loose files.
  private var filesOfNoCluster: Set<String> = []
  /// For a folder, the first Flux Kustomization that has applied a sync below it.
  private var appliers: [String: Sync] = [:]

  private var survey: Survey { renderer.survey }

  private var index: FileIndex { survey.index }

  init(_ renderer: Renderer) throws(Failure) {
    self.renderer = renderer
    try readClusters()
    for top in survey.tops where !trail.consumed.contains(top) {
      readNamespaces(in: top)
    }
    trail.consumed.subtract(filesOfNoCluster)
  }

  func isApplied(_ path: String) -> Bool {
    Paths.ancestry(of: path, upTo: survey.checkout.root).contains(where: appliedPaths.contains)
  }

  // MARK: Roots

  private func syncs(in top: String) -> [Sync] {
    index.parts(of: top).resources.flatMap { survey.syncs[$0] ?? [] }
  }

  private func holdsSyncs(_ top: String) -> Bool {
    guard index.kustomization(at: top)?.isComponent != true else { return false }
    return !syncs(in: top).isEmpty
      || !survey.invalidSets.isDisjoint(with: index.parts(of: top).resources)
  }

  /// Returns the syncs that apply their own file, the outermost first. It also finds `covered`.
  private mutating func findBootstraps() -> [(sync: Sync, folder: String)] {
    var bootstraps: [(sync: Sync, folder: String)] = []
    for sync in survey.syncs.sorted(by: { $0.key < $1.key }).flatMap(\.value) {
      guard !sync.path.isEmpty || sync.hasBootstrapSource,
        let folder = survey.folder(at: sync.path, for: sync), survey.checkout.contains(folder),
        let root = SyncFolder(at: folder, of: sync, in: survey).root
      else { continue }
      let files = index.parts(of: root).all
      if files.contains(sync.object.origin) {
        // No cluster begins with an artifact. Its path only has the name of the sync's own folder.
        if sync.hasArtifactSource { continue }
        bootstraps.append((sync, folder))
      }
      covered.formUnion(files)
    }
    return bootstraps.sorted { Self.isShallower($0.folder, $1.folder) }
  }

  private static func isShallower(_ first: String, _ second: String) -> Bool {
    Paths.ancestry(of: first).count < Paths.ancestry(of: second).count
  }

  private mutating func readClusters() throws(Failure) {
    let bootstraps = findBootstraps()
    let holders = survey.tops.filter(holdsSyncs).sorted(by: Self.isShallower)
    if holders.isEmpty { return }

    for (sync, folder) in bootstraps
    where sync.flux != nil && !trail.consumed.contains(sync.object.origin) {
      try readCluster(startingWith: sync, at: folder)
    }

    // Other clusters begin in a folder that is applied by hand, or by an operator.
    let free = survey.tops.filter { !covered.contains($0) }
    let appliedFolders = Set(covered.map(Paths.parent))
    let root = survey.checkout.root
    func liesAmongApplied(_ file: String) -> Bool {
      Paths.ancestry(of: file, upTo: root).contains(where: appliedFolders.contains)
    }
    // Files that are switched off go last, because only their neighbours show what they are.
    let ordered = holders.filter { !liesAmongApplied($0) } + holders.filter(liesAmongApplied)
    for holder in ordered where !covered.contains(holder) && !trail.consumed.contains(holder) {
      try readCluster(around: holder, among: free, isRoot: true)
    }

    // What is left applies itself, or is part of a cycle.
    let selfApplied = Set(bootstraps.map(\.sync.object.origin))
    let roots = holders.filter { !selfApplied.isDisjoint(with: index.parts(of: $0).resources) }
    for holder in roots + holders where !trail.consumed.contains(holder) {
      try readCluster(around: holder, among: [holder], isRoot: roots.contains(holder))
    }
  }

  /// Reads a cluster whose first Kustomization applies its own file.
  private mutating func readCluster(startingWith sync: Sync, at folder: String) throws(Failure) {
    let origin = sync.object.origin
    let walk = try ClusterWalk.settled(from: [sync.object], as: .root, renderer)

    // If a patch has moved its path away from its own file, that file is applied by hand.
    if !walk.trail.consumed.contains(origin),
      let holder = survey.tops.first(where: { index.parts(of: $0).resources.contains(origin) })
    {
      return try readCluster(from: [holder], at: folder, as: .root)
    }
    add(walk, at: folder, after: Renderer.Rendering())
  }

  /// - Parameter isRoot: whether no other sync names the holder.
  private mutating func readCluster(around holder: String, among tops: [String], isRoot: Bool)
    throws(Failure)
  {
    let folder = Paths.parent(of: holder)
    let ancestry = Paths.ancestry(of: folder, upTo: survey.checkout.root)
    let neighbour = ancestry.compactMap { appliers[$0] }.first
    let isForgotten = survey.nearestKustomization(to: holder).map(isApplied) == true
    let role: ClusterWalk.Role =
      neighbour != nil ? .switchedOff : isRoot && !isForgotten ? .root : .fragment
    if role != .root, renderer.options.isLimitedToApplied { return }

    if let neighbour, neighbour.flux?.patchesByTarget == true {
      let gap = Omission(
        .switchedOff, "\(survey.names[holder]) and the patches of \(neighbour.title)")
      return try readCluster(from: [holder], at: folder, as: role, gap: gap)
    }
    let isAlone = neighbour != nil || index.kustomization(at: holder) != nil
    try readCluster(
      from: isAlone ? [holder] : members(beside: holder, among: tops), at: folder, as: role)
  }

  /// Returns the files that are applied by hand together with one that holds syncs.
  private func members(beside holder: String, among tops: [String]) -> [String] {
    let folder = Paths.parent(of: holder)
    // Flux applies subfolders too. At the root, these are the rest of the repository.
    let isRecursive = !survey.isTop(folder) && syncs(in: holder).contains { $0.flux != nil }
    var titles = Set(syncs(in: holder).map(\.title))
    var members = [holder]

    for top in tops where top != holder && Paths.isWithin(top, folder) {
      guard isRecursive || Paths.parent(of: top) == folder, !trail.consumed.contains(top),
        survey.isManifest(top)
      else { continue }
      // Two syncs of one name are meant for two clusters.
      let own = syncs(in: top).map(\.title)
      guard titles.isDisjoint(with: own) else { continue }
      titles.formUnion(own)
      members.append(top)
    }
    return members
  }

  private mutating func readCluster(
    from files: [String], at folder: String, as role: ClusterWalk.Role, gap: Omission? = nil
  ) throws(Failure) {
    var first = Renderer.Rendering()
    for rendering in files.map(renderer.looseRendering(ofTop:)) {
      first.objects += rendering.objects
      first.trail.add(rendering.trail)
    }
    for position in first.objects.indices {
      first.objects[position].gap = first.objects[position].gap ?? gap
    }

    let walk = try ClusterWalk.settled(from: first.objects, as: role, renderer)
    if role == .root {
      appliedPaths.formUnion(first.trail.consumed)
    }
    add(walk, at: folder, after: first)
  }

  /// Reads the Namespaces of Applications that have only charts. The file itself is checked later.
  private mutating func readNamespaces(in top: String) {
    guard !survey.namespaceFiles.isDisjoint(with: index.parts(of: top).all),
      index.kustomization(at: top)?.isComponent != true
    else { return }
    let namespaces = renderer.looseRendering(ofTop: top).objects.compactMap(ManagedNamespace.init)
    let byDestination = Dictionary(grouping: namespaces) { $0.destination ?? "" }
    addParts(creating: byDestination, at: Paths.parent(of: top), isDeclared: true)
  }

  // MARK: Results

  private func name(at folder: String, for destination: ByteString) -> ByteString {
    survey.names[folder] + (destination.isEmpty ? "" : " to \(destination)")
  }

  private func identifier(at folder: String, for destination: ByteString) -> ByteString {
    let path = survey.identifier(of: folder)
    return destination.isEmpty ? path : "\(path) to \(destination)"
  }

  /// - Parameter first: what was applied by hand.
  private mutating func add(_ walk: ClusterWalk, at folder: String, after first: Renderer.Rendering)
  {
    var own = first.trail
    own.add(walk.trail)
    own.notes += walk.first.changedSyncs.map {
      Note(Omission(.unmodelled, "further changes to \($0.title)"), about: $0.object)
    }
    trail.add(own)
    unresolved.add(walk)
    if walk.role == .root { appliedPaths.formUnion(walk.appliedPaths) }
    for (file, sync) in walk.appliers {
      let above = Paths.ancestry(of: file).dropFirst().prefix { !Paths.isWithin(folder, $0) }
      appliers.merge(above.map { ($0, sync) }) { known, _ in known }
    }

    let isSwitchedOn = walk.role != .switchedOff
    // Syncs that all point to other repositories say nothing about the files around them.
    let isPlain = first.objects.allSatisfy { $0.renderer == nil && $0.gap == nil }
    if walk.objects.isEmpty, isPlain {
      filesOfNoCluster.formUnion(first.objects.map(\.origin))
      return addParts(creating: walk.namespaces, at: folder, isDeclared: isSwitchedOn)
    }

    var objects = walk.objects
    objects[""] = Self.objects(of: walk, after: first.objects)
    let namespacesOnly = walk.namespaces.filter { objects[$0.key] == nil }
    addParts(creating: namespacesOnly, at: folder, isDeclared: isSwitchedOn && !walk.usesFlux)

    var parts = walk.argoParts
    parts["", default: ArgoPart()].sources += Set(first.objects.map(\.origin))
      .map { ArgoPart.Source(path: $0, defaultNamespace: "") }

    for (destination, objects) in objects.sorted(by: { $0.key < $1.key }) {
      var cluster = Cluster(
        name: name(at: folder, for: destination),
        identifier: identifier(at: folder, for: destination), objects: objects,
        namespaces: walk.namespaces[destination] ?? [],
        isDeclared: isSwitchedOn && !walk.objects.isEmpty)
      if walk.role == .root, cluster.isDeclared {
        cluster.origin = Self.origin(of: walk, at: destination, own.notes)
      }

      if cluster.isDeclared, !walk.usesFlux, var part = parts[destination] {
        part.cluster = cluster
        argoParts[destination, default: []].append(part)
      } else {
        clusters.append(cluster)
      }
    }
  }

  /// Adds the Namespaces of destinations that get nothing else from a folder.
  private mutating func addParts(
    creating namespaces: [ByteString: [ManagedNamespace]], at folder: String, isDeclared: Bool
  ) {
    for (destination, namespaces) in namespaces.sorted(by: { $0.key < $1.key }) {
      let cluster = Cluster(name: name(at: folder, for: destination), namespaces: namespaces)
      if isDeclared {
        let titles = Set(namespaces.map(\.application.title))
        argoParts[destination, default: []].append(ArgoPart(cluster: cluster, applications: titles))
      } else {
        clusters.append(cluster)
      }
    }
  }

  /// Returns what the syncs apply to their own cluster, after the first objects that they leave alone.
  private static func objects(of walk: ClusterWalk, after first: [RenderedObject])
    -> [RenderedObject]
  {
    var appliedFiles: Set<String> = []
    for object in first.isEmpty ? [] : Array(walk.objects.values.joined()) {
      appliedFiles.insert(object.origin)
      appliedFiles.formUnion(object.patches)
    }
    var applied = walk.objects[""] ?? []
    let byOrigin = Dictionary(grouping: applied.indices) { applied[$0].origin }

    var byHand: [RenderedObject] = []
    for object in first {
      // A plain file or a whole kustomization that a sync applies is written for that sync.
      let isForSync = appliedFiles.isSuperset(of: [object.origin, object.renderer ?? object.origin])
      if let twin = byOrigin[object.origin]?.first(where: { object.isReplaced(by: applied[$0]) }) {
        applied[twin].causes.formUnion(object.causes)
      } else if !isForSync {
        byHand.append(object)
      }
    }
    return byHand + applied
  }

  private static func origin(of walk: ClusterWalk, at destination: ByteString, _ notes: [Note])
    -> Cluster.Origin
  {
    let hasFailures = notes.contains(where: \.isFailure)
    guard destination.isEmpty else {
      return Cluster.Origin(isRemote: true, hasFailures: hasFailures)
    }

    let roots = walk.first.objects.flatMap(Sync.all)
    let hasGaps = notes.contains(where: \.leavesGap) || !walk.unresolved.isEmpty
    return Cluster.Origin(
      roots: roots, isComplete: !hasGaps && roots.allSatisfy(\.hasBootstrapSource),
      appliesItself: roots.allSatisfy { walk.appliedPaths.contains($0.object.origin) },
      hasFailures: hasFailures)
  }
}

extension RenderedObject {
  /// Whether both are one object, once a sync has filled in the namespace and the variables.
  fileprivate func isReplaced(by other: RenderedObject) -> Bool {
    func group(of object: Value) -> ByteString {
      ByteString(object.string("apiVersion").prefix { $0 != "/" })
    }
    func agrees(in field: ByteString) -> Bool {
      let own = value.string("metadata", field)
      return own.isEmpty || own.contains(UnknownValues.marker)
        || own == other.value.string("metadata", field)
    }
    return value["kind"] == other.value["kind"] && group(of: value) == group(of: other.value)
      && agrees(in: "name") && agrees(in: "namespace")
  }
}
