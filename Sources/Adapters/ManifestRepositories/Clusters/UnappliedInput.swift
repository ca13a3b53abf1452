internal import KeelsonDocuments
internal import KeelsonManifestFolders
internal import KeelsonManifests
internal import KeelsonPrimitives

/// The input that no cluster applies. It is checked like the rest, but its mistakes break nothing.
struct UnappliedInput {
  /// A manifest that is checked together with the other loose ones.
  enum Loose {
    case object(RenderedObject)
    /// A file that is read as a stream, because it may be very large.
    case file(String)
  }

  /// The kustomizations that nothing includes, each as a cluster of its own.
  private(set) var clusters: [Cluster] = []
  private(set) var loose: [Loose] = []
  /// The files outside the input whose CRDs all clusters share.
  private(set) var crdFiles: [String] = []
  /// The files of the input that no cluster applies, if any cluster applies anything.
  private(set) var files: Set<String> = []
  /// The trail of the clusters, continued.
  private(set) var trail: Trail

  private let search: ClusterSearch
  private let renderer: Renderer

  private var survey: Survey { renderer.survey }

  private var index: FileIndex { survey.index }

  private var input: Input { renderer.demand.input }

  init(besides search: ClusterSearch, _ renderer: Renderer) {
    self.search = search
    self.renderer = renderer
    trail = search.trail

    if !search.appliedPaths.isEmpty {
      files = Set(input.files.filter { !search.isApplied($0) })
    }
    noteSets()
    noteForgottenFiles()

    if renderer.options.isLimitedToApplied {
      skipAll()
    } else {
      readKustomizations()
      readFiles()
      noteUnusedLinks()
    }
    // CRDs are often installed by hand.
    if renderer.options.isLimitedToApplied || !input.namedFiles.isEmpty {
      let unread = survey.crdFiles.subtracting(trail.consumed)
      crdFiles = unread.filter { renderer.options.isLimitedToApplied || !survey.names.has($0) }
        .sorted()
    }
  }

  /// A set that a cluster applies has been expanded in the form in which it is applied.
  private mutating func noteSets() {
    for (set, omission) in survey.sets where input.lists(set.origin) {
      if omission.cause == .applicationSet, search.isApplied(set.origin) { continue }
      trail.notes.append(Note(omission, about: set))
    }
  }

  /// Warns of the manifests that lie beside or below a kustomization which does not list them.
  private mutating func noteForgottenFiles() {
    for top in survey.tops
    where input.lists(top) && !search.isApplied(top) && !search.covered.contains(top) {
      guard let nearest = survey.nearestKustomization(to: top) else { continue }
      let isBeside = Paths.parent(of: nearest) == Paths.parent(of: top)
      guard isBeside || search.isApplied(nearest), survey.isManifest(top) else { continue }
      files.insert(top)

      // The file may have been moved away from an entry that still names it.
      if search.isApplied(nearest), let source = index.kustomization(at: nearest) {
        for entry in source.missingResources(in: survey.tree) {
          let position = source.position(in: survey.tree) { $0 == entry }
          trail.notes.append(
            Note(.failure, in: nearest, at: position, "\(entry) does not exist", causes: [top]))
        }
      }
      if renderer.options.isLimitedToApplied { continue }
      let message: ByteString =
        "no cluster applies it, because \(survey.names[nearest]) does not list it"
      trail.notes.append(Note(.warning, in: top, message))
    }
  }

  /// Lists the rest of the input as skipped, in place of checking it.
  private mutating func skipAll() {
    for path in input.files where !search.isApplied(path) {
      let other = index.kustomization(at: path) == nil ? survey.roles.omission(of: path) : nil
      // The files of a chart that nothing applies leave no gap.
      let omission = other.flatMap { $0.cause.leavesGap ? nil : $0 }
      trail.notes.append(Note(omission ?? Omission(.unapplied, survey.names[path]), in: path))
    }
    // A root whose syncs are all for other repositories is applied, although it makes no cluster.
    for path in survey.tops where input.lists(path) && search.isApplied(path) {
      guard !trail.consumed.contains(path), index.kustomization(at: path) == nil,
        search.appliedPaths.contains(path)
      else { continue }
      read(file: path)
    }
  }

  private mutating func readKustomizations() {
    let roots = survey.tops.filter { !trail.consumed.contains($0) }
      .compactMap(index.kustomization(at:))
      .filter { index.parts(of: $0).all.contains(where: input.contains) }
    // A component changes the objects of others, so only its own resources can be checked.
    let builds = roots.map {
      $0.isComponent ? renderer.build(ofFilesIn: $0) : renderer.build(of: $0)
    }
    renderer.prefetch(builds)

    var joined: Set<String> = []
    for build in builds where !trail.consumed.contains(build.root.path) {
      let rendering = renderer.substituted(renderer.rendering(of: build), renderer.looseVariables)
      trail.add(rendering.trail)
      let parts = build.parts.all
      if build.root.isComponent {
        let omission = Omission(.unusedComponent, survey.names[build.root.folder])
        trail.notes.append(Note(omission, in: build.root.path, causes: Set(parts)))
      }

      // Named files are checked together, but two overlays of one base are alternatives.
      if parts.contains(where: input.namedFiles.contains), joined.isDisjoint(with: parts) {
        joined.formUnion(parts)
        loose += rendering.objects.map(Loose.object)
      } else {
        clusters.append(
          Cluster(
            name: survey.names[build.root.path],
            identifier: survey.identifier(of: build.root.folder), objects: rendering.objects))
      }
    }
  }

  private mutating func readFiles() {
    let tops = survey.tops.filter {
      !trail.consumed.contains($0) && index.kustomization(at: $0) == nil
    }
    // The other files count only for named ones. Any of them may be the parameter of a policy.
    let needsAll =
      tops.contains(where: input.namedFiles.contains)
      && tops.contains(where: survey.policyFiles.contains)
    let hasSurroundings = input.hasSurroundings(in: survey.tree)

    for path in tops where input.lists(path) || needsAll && !survey.names.has(path) {
      let isNamed = input.namedFiles.contains(path)
      var omission = survey.roles.omission(of: path, isNamed: isNamed)
      // A file that is named outside any repository is meant to be a manifest.
      if isNamed, !hasSurroundings, omission?.cause != .encryptedFile { omission = nil }
      if omission == nil, trail.skippedByArgo.contains(path) {
        omission = Omission(.otherTool, survey.names[path])
      }

      if omission == nil {
        read(file: path)
      } else if let omission, input.lists(path) {
        trail.notes.append(Note(omission, in: path))
      }
      trail.consumed.insert(path)
    }
  }

  private mutating func read(file path: String) {
    let hasVariables = survey.usesPostBuild || !renderer.options.variables.isEmpty
    let isTemplate = hasVariables && survey.tree.text(of: path).contains("${")
    guard isTemplate || survey.leadingFiles.contains(path) else { return loose.append(.file(path)) }

    let rendering = renderer.looseRendering(ofTop: path)
    trail.add(rendering.trail)
    loose += rendering.objects.map(Loose.object)
  }

  /// A link is read as its target, but syncs and kustomizations depend on the files around them.
  private mutating func noteUnusedLinks() {
    for (link, target) in input.links.sorted(by: { $0.key < $1.key })
    where !trail.usedLinks.contains(link) {
      let isSync = survey.syncs[target] != nil && !Paths.isWithin(target, Paths.parent(of: link))
      guard isSync || index.kustomization(at: link) != nil else { continue }
      trail.notes.append(
        Note(.unread, in: link, "it is a link, and was read only in the folder of its target"))
    }
  }
}
