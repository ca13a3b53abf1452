internal import KeelsonDocuments
internal import KeelsonManifestFolders
internal import KeelsonManifests
internal import KeelsonPrimitives

/// Turns folders and files into objects. It changes nothing, and returns all that it has noticed.
struct Renderer {
  struct Rendering {
    var objects: [RenderedObject] = []
    var trail = Trail()

    /// Whether it was not built, because the input does not need it.
    var isSkipped: Bool { trail.hasSkippedBuilds }
  }

  let survey: Survey
  let demand: Demand
  let options: Repository.Options
  let markers: VariableMarkers

  private var index: FileIndex { survey.index }

  // MARK: Preparing

  /// Prepares a run of kustomize.
  func build(of root: Kustomization, for sync: Sync? = nil, as partial: PartialBuild? = nil)
    -> Build
  {
    let remotes = BuildPlan.Remotes(
      areFetched: options.fetchesRemoteBases, excluded: options.search.excluded)
    let plan = BuildPlan(of: root, in: index, remotes, options.builds, as: partial)
    return build(root, plan, for: sync)
  }

  /// Prepares to take the resources of a kustomization as they are written.
  func build(ofFilesIn root: Kustomization, for sync: Sync? = nil) -> Build {
    build(root, nil, for: sync)
  }

  private func build(_ root: Kustomization, _ plan: BuildPlan?, for sync: Sync?) -> Build {
    Build(
      root: root, parts: index.parts(of: root), plan: plan, sync: sync,
      causes: sync?.object.causes ?? [], gap: sync?.object.gap)
  }

  /// Runs kustomize for all the builds that will be needed, several at a time.
  func prefetch(_ builds: [Build]) {
    let plans = builds.filter { demand.wants($0, in: index) }.compactMap(\.plan)
    options.builds.prefetch(plans.filter(\.problems.isEmpty).map(\.input))
  }

  // MARK: Rendering

  /// Returns the objects of a file that nothing includes, which may be a kustomization.
  func rendering(ofTop file: String) -> Rendering {
    if let root = index.kustomization(at: file) { return rendering(of: build(of: root)) }
    var rendering = rendering(ofFiles: [file], causes: [])
    rendering.trail.consumed.insert(file)
    return rendering
  }

  func rendering(of build: Build) -> Rendering {
    var rendering = objects(of: build)
    let leftOut = build.plan?.leftOut ?? []
    let gap = build.gap ?? leftOut.first(where: \.changesOthers)?.omission
    for position in rendering.objects.indices {
      rendering.objects[position].causes.formUnion(build.causes)
      rendering.objects[position].gap = gap ?? rendering.objects[position].gap
    }

    // A part that is left out may be needed by any object of the build.
    let causes = build.causes.union(build.parts.all)
    rendering.trail.notes += leftOut.map { Note($0.omission, in: $0.file, causes: causes) }
    rendering.trail.consumed = Set(build.parts.all)
    rendering.trail.usedLinks = links(usedBy: build)
    return rendering
  }

  private func objects(of build: Build) -> Rendering {
    if let problems = build.plan?.problems, !problems.isEmpty {
      return Rendering(trail: Trail(notes: problems.map { failure($0, of: build) }))
    }
    guard demand.wants(build, in: index) else {
      // Jsonnet is never rendered, and may hold rules for the input.
      let programs = build.parts.resources.filter { $0.hasSuffix(".jsonnet") }
      var skipped = rendering(ofFiles: programs, causes: build.causes)
      skipped.trail.hasSkippedBuilds = true
      return skipped
    }
    guard let plan = build.plan else {
      return rendering(ofFiles: build.parts.resources, causes: build.causes)
    }

    switch options.builds.objects(of: plan.input) {
    case .success(let output):
      return Rendering(objects: traced(plan.objects(from: output), of: build))
    case .failure(.unavailable(let message)):
      return Rendering(
        trail: Trail(notes: [note(.outage, at: .file(build.root.path), message, of: build)]))
    case .failure(.refused(let message)):
      let problem = plan.problem(from: message)
      return objectsAsFlux(of: build, after: problem) ?? unpatchedObjects(of: build, after: problem)
        ?? Rendering(trail: Trail(notes: [failure(problem, of: build)]))
    }
  }

  /// Returns the objects of some files as they are written.
  private func rendering(ofFiles files: [String], causes: Set<String>) -> Rendering {
    var rendering = Rendering()
    for file in files {
      let isEncrypted = survey.roles.isEncrypted(file)
      if isEncrypted || file.hasSuffix(".jsonnet") {
        let omission = Omission(isEncrypted ? .encryptedFile : .generator, survey.names[file])
        rendering.trail.notes.append(Note(omission, in: file, causes: causes))
        continue
      }

      let error = survey.tree.file(at: file).forEachObject { node in
        var object = RenderedObject(node.value, from: file)
        object.causes.formUnion(causes)
        rendering.objects.append(object)
      }
      if let error {
        let note = Note(.failure, in: file, at: error.position, error.message, causes: causes)
        rendering.trail.notes.append(note)
      }
    }
    return rendering
  }

  private func traced(_ objects: [RenderedObject], of build: Build) -> [RenderedObject] {
    let influences = build.influences(in: index)
    return objects.map { object in
      var object = object
      object.renderer = build.root.path
      object.patches = build.parts.settings
      // A patch that replaces all annotations erases the origin, which may then be any file.
      let isUntraced = object.origin == build.root.path
      object.causes.formUnion(isUntraced ? Set(build.parts.all) : influences[object.origin] ?? [])
      return object
    }
  }

  private func links(usedBy build: Build) -> Set<String> {
    if demand.input.links.isEmpty { return [] }
    let sources = [build.root] + build.parts.settings.compactMap(index.kustomization(at:))
    let entries = sources.flatMap { source in
      let resources = source.content.list("resources").compactMap(\.string).map { String($0) }
      return (resources + ManifestSearch.kustomizations).map { "\(source.folder)/\($0)" }
    }
    return Set(entries.compactMap(survey.tree.place))
  }

  // MARK: Failures

  /// Flux rewrites the kustomization at its path, and so drops the fields that kustomize refuses.
  private func objectsAsFlux(of build: Build, after problem: BuildPlan.Problem) -> Rendering? {
    guard build.sync?.flux != nil, problem.file == build.root.path,
      let field = KustomizeError.unknownField(of: problem)
    else { return nil }
    var root = build.root
    root.content = root.content.removing(field)
    guard root.content != build.root.content else { return nil }

    var without = self.build(of: root, for: build.sync)
    without.causes = build.causes
    var rendering = objects(of: without)
    let message = "Flux ignores the unknown field \(field), and kustomize refuses it"
    rendering.trail.notes.append(
      note(.warning, at: .file(problem.file, problem.position), message, of: build))
    return rendering
  }

  /// A change may fail only because a part was left out. If the build cannot do without such changes,
  /// no object gets its changes or a verdict.
  private func unpatchedObjects(of build: Build, after problem: BuildPlan.Problem) -> Rendering? {
    let leftOut = build.plan?.leftOut ?? []
    guard let missing = leftOut.first(where: { KustomizeError.mayBeDue(to: $0, problem) }) else {
      return nil
    }
    let partial = PartialBuild(of: build, in: index)
    if let plan = self.build(of: build.root, for: build.sync, as: partial).plan,
      plan.problems.isEmpty,
      case .success(let output) = options.builds.objects(of: plan.input)
    {
      var objects = traced(plan.objects(from: output), of: build)
      for position in objects.indices where partial.lacksChanges(to: objects[position].value) {
        objects[position].gap = missing.omission
      }
      return Rendering(objects: objects)
    }

    let files = build.parts.resources.filter { file in !leftOut.contains { $0.file == file } }
    var rendering = rendering(ofFiles: files, causes: Set(build.parts.all))
    for position in rendering.objects.indices {
      rendering.objects[position].gap = missing.omission
    }
    if missing.changesOthers {
      rendering.trail.notes.append(failure(problem, of: build).doubted(because: missing.omission))
    }
    return rendering
  }

  /// Returns a note at the file that has the mistake, which may be that of the sync.
  private func failure(_ problem: BuildPlan.Problem, of build: Build) -> Note {
    var place = Note.Place.file(problem.file, problem.position)
    if let sync = build.sync, problem.file == build.root.path, isDueToSync(problem, of: build) {
      place = .field(sync.object, sync.field(editingField(of: sync, causing: problem)))
    }
    return note(.failure, at: place, problem.message, of: build)
  }

  /// Whether the folder has no such problem without the changes that the sync makes to it.
  private func isDueToSync(_ problem: BuildPlan.Problem, of build: Build) -> Bool {
    guard !build.root.isGenerated, let written = index.kustomization(in: build.root.folder) else {
      return true
    }
    guard let plan = self.build(of: written).plan else { return false }
    if build.plan?.problems.isEmpty == false {
      return !plan.problems.contains { $0.message == problem.message }
    }
    if plan.input == build.plan?.input { return false }
    if case .success = options.builds.objects(of: plan.input) { return true }
    return false
  }

  private func editingField(of sync: Sync, causing problem: BuildPlan.Problem) -> ByteString {
    guard let flux = sync.flux else { return "kustomize" }
    let component = flux.components.firstIndex { problem.message.hasPrefix("\($0) ") }
    let fallback: ByteString =
      sync.object.value[path: "spec", "patches"] == nil ? "path" : "patches"
    return component.map { "components[\($0)]" } ?? fallback
  }

  /// Returns a note that counts unless all the files of the build are excluded.
  private func note(_ kind: Note.Kind, at place: Note.Place, _ message: String, of build: Build)
    -> Note
  {
    let files = build.parts.all.isEmpty ? [build.root.folder] : build.parts.all
    return Note(
      kind: kind, place: place, message: ByteString(message), files: files, causes: build.causes)
  }
}

extension Value {
  /// Returns the value without the fields of a name, at any depth.
  fileprivate func removing(_ name: ByteString) -> Value {
    switch self {
    case .array(let elements): .array(elements.map { $0.removing(name) })
    case .object(let object):
      object.members.reduce(self) {
        $0.with($1.name, $1.name == name ? nil : $1.value.removing(name))
      }
    default: self
    }
  }
}
