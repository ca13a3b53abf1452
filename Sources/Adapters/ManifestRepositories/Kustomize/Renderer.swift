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
    var isSkipped = false
  }

  let survey: Survey
  let demand: Demand
  let options: Repository.Options
  let markers: VariableMarkers

  private var index: FileIndex { survey.index }

  // MARK: Preparing

  /// Prepares a run of kustomize.
  func build(of root: Kustomization, for sync: Sync? = nil) -> Build {
    let remotes = BuildPlan.Remotes(
      areFetched: options.fetchesRemoteBases, excluded: options.search.excluded)
    let plan = BuildPlan(of: root, in: index, remotes, options.builds)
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
    guard let root = index.kustomization(at: file) else {
      var rendering = Rendering()
      rendering.trail.consumed.insert(file)
      addObjects(in: file, causes: [], to: &rendering)
      return rendering
    }
    return rendering(of: build(of: root))
  }

  func rendering(of build: Build) -> Rendering {
    var rendering = Rendering()
    rendering.trail.consumed = Set(build.parts.all)
    rendering.trail.usedLinks = links(usedBy: build)
    let causes = build.causes.union(build.parts.all)
    let leftOut = build.plan?.leftOut ?? []
    // A part that is left out may be needed by any object of the build.
    rendering.trail.notes = leftOut.map { Note($0.omission, in: $0.file, causes: causes) }
    var gap = build.gap ?? leftOut.first(where: \.changesOthers)?.omission

    if let problems = build.plan?.problems, !problems.isEmpty {
      rendering.trail.notes += problems.map { failure($0, of: build) }
    } else if !demand.wants(build, in: index) {
      rendering.isSkipped = true
      rendering.trail.hasSkippedBuilds = true
      for file in build.parts.resources where file.hasSuffix(".jsonnet") {
        addObjects(in: file, causes: build.causes, to: &rendering)
      }
    } else if let plan = build.plan {
      switch options.builds.objects(of: plan.input) {
      case .success(let output):
        rendering.objects = traced(plan.objects(from: output), of: build)
      case .failure(.unavailable(let message)):
        rendering.trail.notes.append(note(.outage, at: .file(build.root.path), message, of: build))
      case .failure(.refused(let message)):
        let problem = plan.problem(from: message)
        if let retried = renderingAsFlux(build, after: problem) { return retried }
        guard let missing = leftOut.first(where: { KustomizeError.mayBeDue(to: $0, problem) })
        else {
          rendering.trail.notes.append(failure(problem, of: build))
          break
        }
        // A patch fails without the part that was left out, so no object gets its changes.
        gap = gap ?? missing.omission
        if missing.changesOthers {
          rendering.trail.notes.append(failure(problem, of: build).doubted(because: gap))
        }
        for file in build.parts.resources where !leftOut.contains(where: { $0.file == file }) {
          addObjects(in: file, causes: causes, to: &rendering)
        }
      }
    } else {
      for file in build.parts.resources {
        addObjects(in: file, causes: build.causes, to: &rendering)
      }
    }

    for position in rendering.objects.indices {
      rendering.objects[position].causes.formUnion(build.causes)
      rendering.objects[position].gap = gap
    }
    return rendering
  }

  /// Adds the objects of a file as they are written.
  private func addObjects(in file: String, causes: Set<String>, to rendering: inout Rendering) {
    let isEncrypted = (try? index.contents(of: file)).map(FileRoles.isEncrypted) == true
    if isEncrypted || file.hasSuffix(".jsonnet") {
      let omission = Omission(isEncrypted ? .encryptedFile : .generator, survey.names[file])
      return rendering.trail.notes.append(Note(omission, in: file, causes: causes))
    }

    let error = survey.tree.file(at: file).forEachObject { node in
      var object = RenderedObject(node.value, from: file)
      object.causes.formUnion(causes)
      rendering.objects.append(object)
    }
    if let error {
      rendering.trail.notes.append(
        Note(.failure, in: file, at: error.position, error.message, causes: causes))
    }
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
  private func renderingAsFlux(_ build: Build, after problem: BuildPlan.Problem) -> Rendering? {
    guard build.sync?.flux != nil, problem.file == build.root.path,
      let field = KustomizeError.unknownField(of: problem)
    else { return nil }
    var root = build.root
    root.content = root.content.removing(field)
    guard root.content != build.root.content else { return nil }

    var without = self.build(of: root, for: build.sync)
    without.causes = build.causes
    without.gap = build.gap
    var rendering = rendering(of: without)
    let message = "Flux ignores the unknown field \(field), and kustomize refuses it"
    rendering.trail.notes.append(
      note(.warning, at: .file(problem.file, problem.position), message, of: build))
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
