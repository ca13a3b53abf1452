internal import KeelsonDocuments
internal import KeelsonManifestFolders
internal import KeelsonManifests
internal import KeelsonPrimitives

/// One pass through the Flux Kustomizations and Argo CD Applications that some objects lead to.
struct ClusterWalk {
  typealias Failure = ManifestSearch.Failure

  /// Why the first objects are read on their own.
  enum Role {
    /// A user or an installer applies them.
    case root
    /// They seem to be forgotten, or to be left over from syncs that were not reached.
    case fragment
    /// They lie among the syncs that a Flux Kustomization applies, which does not list them.
    case switchedOff
  }

  struct Step {
    var sync: Sync
    /// The cluster that has the sync; empty for this one.
    var cluster: ByteString = ""
    /// The syncs that have led to it, the first one first.
    var ancestors: [Sync] = []
    /// The cluster that has the last of the ancestors.
    var parentCluster: ByteString = ""

    var destination: ByteString { sync.destination ?? cluster }

    var identity: ByteString {
      // The sources of one Application may take different objects from the same folder.
      "\(cluster) \(sync.title) \(sync.field("path")) \(sync.writtenPath) \(sync.source)"
    }
  }

  /// The objects of a sync, before their variables are substituted.
  private struct Waiting {
    let step: Step
    let build: Build
    let rendering: Renderer.Rendering
    /// Its ConfigMaps and Secrets that substitution may change.
    let templates: Set<ObjectName>
    let leadsOn: Bool
  }

  let role: Role
  private(set) var first: FirstObjects
  private(set) var trail = Trail()
  /// The objects by the cluster that they go to.
  private(set) var objects: [ByteString: [RenderedObject]] = [:]
  /// What Applications send to each cluster.
  private(set) var argoParts: [ByteString: ArgoPart] = [:]
  private(set) var namespaces: [ByteString: [ManagedNamespace]] = [:]
  private(set) var sources: [ByteString: ClusterSources] = [:]
  /// The syncs whose folders were not found.
  private(set) var unresolved: [Step] = []
  private(set) var usesFlux = false
  /// The files that the syncs apply, and the folders that a chart or a plugin builds for them.
  private(set) var appliedPaths: Set<String> = []
  /// The files with syncs that a Flux Kustomization has applied, each with that Kustomization.
  private(set) var appliers: [(file: String, sync: Sync)] = []

  private let renderer: Renderer
  private var pending: [Step] = []
  private var seen: [ByteString: Sync] = [:]

  private var survey: Survey { renderer.survey }

  private init(role: Role, first: FirstObjects, renderer: Renderer) {
    self.role = role
    self.first = first
    self.renderer = renderer
  }

  /// Follows all syncs, and starts again whenever one of the first is applied in another form.
  static func settled(from objects: [RenderedObject], as role: Role, _ renderer: Renderer)
    throws(Failure) -> ClusterWalk
  {
    var first = FirstObjects(objects)
    while true {
      var walk = ClusterWalk(role: role, first: first, renderer: renderer)
      try walk.run()
      guard let revised = walk.first.revised else { return walk }
      first = revised
    }
  }

  /// A sync refers to objects in its own cluster, even if it applies to another one.
  func visibleSources(for step: Step) -> ClusterSources {
    sources[step.cluster] ?? ClusterSources()
  }

  /// Syncs that nothing applies may rely on patches, so the rules of the tools are not checked.
  private func rules(for sync: Sync) -> SyncRules? {
    role == .root ? SyncRules(sync: sync, survey: survey) : nil
  }

  private mutating func run() throws(Failure) {
    register(first.objects, appliedBy: nil)
    var waiting: [Waiting] = []

    while first.revised == nil {
      guard seen.count <= RepositoryLimits.followedSources else {
        throw Failure("more than \(RepositoryLimits.followedSources) folders are applied")
      }
      // A later object may tell where the source of an earlier sync is.
      var prepared: [(step: Step, build: Build)] = []
      for step in exchange(&unresolved, with: []) + exchange(&pending, with: []) {
        guard let folder = folder(of: step) else {
          unresolved.append(step)
          continue
        }
        sources[step.cluster, default: ClusterSources()].noteLocal(step.sync)
        prepared += [prepare(step, in: folder)].compactMap(\.self)
      }

      renderer.prefetch(prepared.map(\.build))
      for (step, build) in prepared {
        waiting.append(render(build, of: step))
      }
      if waiting.isEmpty { return }

      let chosen = chooseNext(among: waiting)
      for (next, isChosen) in zip(exchange(&waiting, with: []), chosen) {
        if isChosen {
          finish(next)
        } else {
          waiting.append(next)
        }
      }
    }
  }

  // MARK: Finding syncs

  private mutating func register(_ found: [RenderedObject], appliedBy parent: Step?) {
    let cluster = parent?.destination ?? ""
    let ancestors = parent.map { $0.ancestors + [$0.sync] } ?? []

    for object in found.flatMap({ [$0] + generated(by: $0, appliedBy: parent) }) {
      sources[cluster, default: ClusterSources()].add(object, isSubstituted: true)
      if let namespace = ManagedNamespace(of: object) {
        namespaces[namespace.destination ?? cluster, default: []].append(namespace)
      }

      for sync in Sync.all(in: object) {
        let step = Step(
          sync: sync, cluster: cluster, ancestors: ancestors, parentCluster: parent?.cluster ?? "")
        guard let followed = seen[step.identity] else {
          seen[step.identity] = sync
          pending.append(step)
          continue
        }
        // A sync may apply its own file, as the one of `flux bootstrap` does, or that of an ancestor.
        let isAncestor = ancestors.contains { $0.title == sync.title }
        if isAncestor || followed.effectiveSpec == sync.effectiveSpec { continue }
        trail.notes.append(
          Note(Omission(.unmodelled, "a second form of \(sync.title)"), about: object))
      }
    }
  }

  /// Returns the Applications of an ApplicationSet.
  private mutating func generated(by object: RenderedObject, appliedBy parent: Step?)
    -> [RenderedObject]
  {
    guard object.value["kind"] == "ApplicationSet" else { return [] }
    let url = parent.flatMap { visibleSources(for: $0).url(of: $0.sync) }
    guard let set = ApplicationSet(object, in: survey, at: url) else { return [] }
    trail.generated[object.value] = set.applications
    trail.notes += set.omissions.map { Note($0, about: object) }
    guard role == .root, !set.errors.isEmpty else { return set.applications }

    // A new folder can give an Application an invalid name.
    let folders = set.applications.flatMap(Sync.all).compactMap {
      survey.folder(at: $0.path, for: $0)
    }
    for error in set.errors {
      let note = Note(.rejection, about: object, at: error.field, error.message)
      trail.notes.append(note.caused(by: set.parameterFiles + folders).doubted(because: object.gap))
    }
    return set.applications
  }

  private func folder(of step: Step) -> String? {
    let parentURL = step.ancestors.last.flatMap { sources[step.parentCluster]?.url(of: $0) }
    let path = visibleSources(for: step).localPath(of: step.sync, parentURL: parentURL)
    return path.flatMap { survey.folder(at: $0, for: step.sync) }
  }

  // MARK: Building

  /// Returns nil if the folder has no objects that can be rendered.
  private mutating func prepare(_ found: Step, in path: String) -> (step: Step, build: Build)? {
    if let obstacle = obstacle(to: found, in: path) {
      trail.notes.append(Note(.failure, about: found.sync.object, obstacle))
      return nil
    }

    let visible = visibleSources(for: found)
    let files = visible.files(of: found.sync, in: survey.tree)
    let folder = SyncFolder(at: path, of: found.sync, in: survey, files)
    var step = found
    step.sync = folder.sync
    let sync = step.sync

    let gaps = unmodelledSettings(of: sync, visible).map { Omission(.unmodelled, $0) }
    let gap = sync.object.gap ?? gaps.first
    trail.notes += gaps.map { Note($0, about: sync.object) }
    trail.notes += (rules(for: sync)?.check(folder, in: files) ?? []).map {
      $0.caused(by: visible.causes(ofSourceOf: sync)).doubted(because: gap)
    }
    trail.skippedByArgo.formUnion(folder.skippedFiles)

    var build: Build
    switch folder.method {
    case .kustomize(let root): build = renderer.build(of: root, for: sync)
    case .files(let root): build = renderer.build(ofFilesIn: root, for: sync)
    case .chart, .plugin:
      noteUnrendered(folder)
      return nil
    }
    build.gap = gap
    noteSources(of: step, build)
    return (step, build)
  }

  private func obstacle(to step: Step, in folder: String) -> ByteString? {
    let sync = step.sync
    guard survey.checkout.contains(folder) else {
      return "the path \(sync.writtenPath) leads out of the repository"
    }
    // A prefix or a variable can give each round of a cycle new names.
    let repeats = step.ancestors.count { $0.path == sync.path && $0.source == sync.source }
    guard repeats < 2, step.ancestors.count < RepositoryLimits.repositoryDepth else {
      return "\(sync.title) is part of a cycle, or is nested too deeply"
    }
    return nil
  }

  /// Returns what may change the objects of a sync, and is not evaluated.
  private func unmodelledSettings(of sync: Sync, _ visible: ClusterSources) -> [ByteString] {
    var settings: [ByteString] = sync.unmodelled.map { "\($0) of \(sync.title)" }
    settings += (visible.repository(of: sync)?.unmodelled ?? []).map { "\($0) of \(sync.source)" }
    if visible.includesOtherRepository(at: sync) {
      settings.append("the repositories that \(sync.source) includes")
    }
    return settings
  }

  private mutating func noteUnrendered(_ folder: SyncFolder) {
    let application = folder.sync.object
    let name = ByteString(Paths.relative(folder.path, to: survey.checkout.root))
    appliedPaths.insert(folder.path)

    var note = Note(Omission(.generator, name), in: application.origin, causes: application.causes)
    note.files = [folder.path]
    if case .chart = folder.method {
      trail.chartApplications.insert(application.value)
      note.kind = .omission(Omission(.chart, name))
      // Its values are no manifests, so naming them leaves nothing unchecked.
      note.files = [folder.path + "/templates"]
    }
    trail.notes.append(note)
  }

  private mutating func noteSources(of step: Step, _ build: Build) {
    appliedPaths.formUnion(build.parts.all)
    guard case .argo(let application, _) = step.sync.tool else {
      usesFlux = true
      return
    }
    let namespace = build.root.content.string("namespace", or: application.destination.namespace)
    argoParts[step.destination, default: ArgoPart()].sources += build.parts.resources
      .map { ArgoPart.Source(path: $0, defaultNamespace: namespace) }

    // Building a kustomization that Argo CD ignores would check the same files without their cluster.
    guard build.plan == nil, let ignored = survey.index.kustomization(in: build.root.folder) else {
      return
    }
    if Set(build.parts.all + [ignored.path]).isSuperset(of: survey.index.parts(of: ignored).all) {
      trail.consumed.insert(ignored.path)
    }
  }

  private mutating func render(_ build: Build, of step: Step) -> Waiting {
    let rendering = renderer.rendering(of: build)
    // A sync may take its variables from its own folder.
    for object in rendering.objects {
      sources[step.destination, default: ClusterSources()].add(object, isSubstituted: false)
    }
    let values = rendering.objects.map(\.value)
    return Waiting(
      step: step, build: build, rendering: rendering,
      templates: Set(values.compactMap(ClusterSources.templateName)),
      leadsOn: values.contains { Sync.leadingKinds.contains($0.string("kind")) })
  }

  // MARK: Applying

  /// Variables may come from any other folder, so the builds that may supply some go first.
  private func chooseNext(among waiting: [Waiting]) -> [Bool] {
    var suppliers: [ByteString: [ObjectName: Int]] = [:]
    for (index, next) in waiting.enumerated() {
      for name in next.templates {
        suppliers[next.step.destination, default: [:]][name] = index
      }
    }

    let ranks = waiting.enumerated().map { index, next -> Int in
      let step = next.step
      let awaitsOther = (step.sync.flux?.postBuild.sources ?? []).contains {
        (suppliers[step.cluster]?[$0] ?? index) != index
      }
      if !awaitsOther, visibleSources(for: step).missingVariables(of: step.sync).isEmpty {
        return 0
      }
      if next.leadsOn { return awaitsOther ? 3 : 1 }
      if !next.templates.isEmpty { return awaitsOther ? 4 : 2 }
      return 5
    }
    let best = ranks.min()
    return ranks.map { $0 == best }
  }

  private mutating func finish(_ next: Waiting) {
    let step = next.step
    let sync = step.sync
    var variables = sources[step.cluster, default: ClusterSources()]
      .variables(of: sync, given: renderer.options.variables, survey.toolSettings)
    // A sync that nothing applies may lack variables that a patch would add.
    if role == .switchedOff, survey.usesPostBuild {
      variables.others = .uncertain
      variables.supply(renderer.options.variables)
    }

    // The input may have a part in the variables, which were not known before.
    var build = next.build
    build.causes.formUnion(variables.causes)
    let rendered = next.rendering.isSkipped ? renderer.rendering(of: build) : next.rendering

    let rules = rules(for: sync)
    var found = renderer.substituted(rendered, variables, checking: rules)
    found.trail.notes += (rules?.check(variables) ?? []) + (rules?.check(found.objects) ?? [])
    found.trail.notes = found.trail.notes.map { $0.doubted(because: $0.object?.gap ?? build.gap) }
    if !rendered.isSkipped {
      found.trail.missingVariables.formUnion(visibleSources(for: step).missingVariables(of: sync))
    }
    trail.add(found.trail)

    let applied = found.objects.map { object in
      var object = object
      object.value = sync.completed(object.value)
      object.renderer = sync.object.origin
      object.appliedBy = role == .root ? sync : nil
      return object
    }
    add(applied, by: step)
  }

  private mutating func add(_ applied: [RenderedObject], by step: Step) {
    let sync = step.sync
    let cluster = step.destination
    objects[cluster, default: []] += applied
    if cluster.isEmpty { first.compare(with: applied) }
    register(applied, appliedBy: step)

    if sync.flux == nil {
      for holder in [step.cluster, cluster] {
        argoParts[holder, default: ArgoPart()].applications.insert(sync.title)
      }
    } else if role != .switchedOff {
      appliers += applied.filter { !Sync.all(in: $0).isEmpty }.map { ($0.origin, sync) }
    }
  }
}
