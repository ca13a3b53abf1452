internal import KeelsonDocuments
internal import KeelsonManifestFolders
internal import KeelsonManifests
internal import KeelsonPrimitives

/// One pass through the Flux Kustomizations and Argo CD Applications that some objects lead to.
final class ClusterWalk {
  typealias Failure = ManifestSearch.Failure
  typealias Item = RepositoryReader.Item

  struct Step {
    var sync: Sync
    var isSelected: Bool
    /// The cluster that has the order; empty for this one.
    var cluster: ByteString = ""
    /// The orders that have led to it, the first one first.
    var ancestors: [Sync] = []
    /// The cluster that has the last of the ancestors.
    var parentCluster: ByteString = ""
    /// Whether the order comes from an outline, so that its objects are only outlined too.
    var isOutline = false

    var destination: ByteString { sync.destination ?? cluster }

    var identity: ByteString {
      // The sources of one Application may take different objects from the same folder.
      let choice = Value.array([sync.spec["directory"] ?? .null, sync.spec["kustomize"] ?? .null])
      return "\(cluster) \(sync.title) \(sync.spec.string("path")) \(sync.source) \(choice.yaml)"
    }
  }

  /// The objects of an order, before their variables are substituted.
  private struct Build {
    var step: Step
    var folder: String
    var items: [Item]
    var hadSelectedVariables: Bool
    /// The keys of its ConfigMaps and Secrets that substitution may change.
    var templates: Set<ByteString>
  }

  let role: ClusterReader.Role
  private(set) var first: FirstObjects
  /// The objects by the cluster that they go to.
  private(set) var items: [ByteString: [Item]] = [:]
  /// What Applications send to each cluster.
  private(set) var argoParts: [ByteString: ArgoPart] = [:]
  private(set) var namespaces: [ByteString: [ManagedNamespace]] = [:]
  private(set) var sources: [ByteString: ClusterSources] = [:]
  /// The orders whose folders were not found.
  private(set) var unresolved: [Step] = []
  private(set) var usesFlux = false
  /// The files that the orders apply, and the folders that a chart or a plugin builds for them.
  private(set) var appliedPaths: Set<String> = []

  private let reader: RepositoryReader
  private let entry: String
  private var pending: [Step] = []
  private var seen: [ByteString: Step] = [:]

  init(
    _ reader: RepositoryReader, at entry: String, from first: FirstObjects, role: ClusterReader.Role
  ) {
    self.reader = reader
    self.entry = entry
    self.first = first
    self.role = role
  }

  var isDeclared: Bool { role != .switchedOff }

  /// Orders that nothing applies may rely on patches, so the rules of the tools are not checked.
  private func rules(for sync: Sync, isSelected: Bool) -> BuildRules? {
    role == .root ? BuildRules(sync: sync, isSelected: isSelected, reader: reader) : nil
  }

  /// Follows all orders, but stops early if the first ones have to be revised.
  func run() throws(Failure) {
    register(first.items, appliedBy: nil)
    var waiting: [Build] = []
    while first.revised == nil {
      // A later object may tell where the source of an earlier order is.
      for step in exchange(&unresolved, with: []) + exchange(&pending, with: []) {
        if let folder = folder(of: step) {
          waiting.append(try build(step, in: folder))
        } else {
          unresolved.append(step)
        }
      }
      if waiting.isEmpty { return }

      let chosen = chooseNext(among: waiting)
      for (build, isChosen) in zip(exchange(&waiting, with: []), chosen) {
        if isChosen {
          try finish(build)
        } else {
          waiting.append(build)
        }
      }
    }
  }

  /// An order refers to objects in its own cluster, even if it applies to another one.
  func visibleSources(for step: Step) -> ClusterSources {
    sources[step.cluster] ?? ClusterSources()
  }

  private func register(_ found: [Item], appliedBy parent: Step?) {
    let cluster = parent?.destination ?? ""
    let ancestors = parent.map { $0.ancestors + [$0.sync] } ?? []
    for item in found.flatMap({ [$0] + generated(by: $0, appliedBy: parent) }) {
      sources[cluster, default: ClusterSources()].add(item, isSubstituted: true)
      if let namespace = ManagedNamespace(of: item) {
        namespaces[namespace.application.destination ?? cluster, default: []].append(namespace)
      }
      for sync in Sync.all(in: item.object) {
        let step = Step(
          sync: sync, isSelected: item.isSelected, cluster: cluster, ancestors: ancestors,
          parentCluster: parent?.cluster ?? "", isOutline: item.isOutline)
        if let followed = seen[step.identity] {
          // An order may apply its own file, as the one of `flux bootstrap` does, or that of an ancestor.
          if ancestors.contains(where: { $0.title == sync.title }) { continue }
          let areComparable = !followed.isOutline && !step.isOutline
          guard areComparable, followed.sync.effectiveSpec != sync.effectiveSpec else { continue }
          let omission = Omission(.otherSource, "a second form of \(sync.title)")
          reader.skip(sync.object.origin, omission, isSelected: step.isSelected)
        } else {
          seen[step.identity] = step
          pending.append(step)
        }
      }
    }
  }

  /// Returns the Applications of an ApplicationSet.
  private func generated(by item: Item, appliedBy parent: Step?) -> [Item] {
    let url = parent.flatMap { visibleSources(for: $0).url(of: $0.sync) }
    guard !item.isOutline, let set = ApplicationSet(item.object, in: reader.checkout, at: url)
    else {
      return []
    }
    reader.result.generated[item.object.value] = set.applications
    for omission in set.omissions {
      reader.skip(item.object.origin, omission, isSelected: item.isSelected)
    }

    let isSelected = item.isSelected || set.parameterFiles.contains(where: reader.isInput)
    // A new folder can give an Application an invalid name.
    lazy var hasInput = set.applications.flatMap(Sync.all(in:)).contains { sync in
      guard let folder = reader.folder(at: sync.path, for: sync) else { return false }
      return reader.selected.contains { Paths.isWithin($0, folder) }
    }
    for error in set.errors where (isSelected || hasInput) && role == .root {
      reader.result.reject(item.object, at: error.field, error.message)
    }
    return set.applications.map { Item(object: $0, isSelected: isSelected) }
  }

  private func fail(_ step: Step, _ message: ByteString) {
    if step.isSelected {
      reader.result.fail(step.sync.object, message)
    } else if !reader.isExcluded(step.sync.object.origin) {
      reader.result.noteUnread(step.sync.object.origin, message)
    }
  }

  private func folder(of step: Step) -> String? {
    let parentURL = step.ancestors.last.flatMap { sources[step.parentCluster]?.url(of: $0) }
    let path = visibleSources(for: step).localPath(of: step.sync, parentURL: parentURL)
    return path.flatMap { reader.folder(at: $0, for: step.sync) }
  }

  private func build(_ step: Step, in folder: String) throws(Failure) -> Build {
    sources[step.cluster, default: ClusterSources()].noteLocal(step.sync)
    let hadSelectedVariables = visibleSources(for: step).hasSelectedVariables(of: step.sync)
    let found = try render(step, in: folder)
    // An order may take its variables from its own folder.
    for item in found {
      sources[step.destination, default: ClusterSources()].add(item, isSubstituted: false)
    }
    return Build(
      step: step, folder: folder, items: found, hadSelectedVariables: hadSelectedVariables,
      templates: Set(found.rendered.compactMap { ClusterSources.templateKey(of: $0.object.value) }))
  }

  /// Variables may come from any other folder, so the builds that may supply some go first.
  private func chooseNext(among builds: [Build]) -> [Bool] {
    var suppliers: [[ByteString]: Int] = [:]
    for (index, build) in builds.enumerated() {
      for key in build.templates {
        suppliers[[build.step.destination, key]] = index
      }
    }

    let ranks = builds.enumerated().map { index, build -> Int in
      let step = build.step
      let awaitsOther = step.sync.variableKeys.contains {
        suppliers[[step.cluster, $0], default: index] != index
      }
      if !awaitsOther, visibleSources(for: step).hasVariables(of: step.sync) { return 0 }
      let leadsOn = build.items.contains { $0.object.leadsToOrders }
      if leadsOn { return awaitsOther ? 3 : 1 }
      if !build.templates.isEmpty { return awaitsOther ? 4 : 2 }
      return 5
    }
    let best = ranks.min()
    return ranks.map { $0 == best }
  }

  private func render(_ step: Step, in folder: String) throws(Failure) -> [Item] {
    let sync = step.sync
    reader.followedCount += 1
    guard reader.followedCount <= RepositoryLimits.followedSources else {
      throw Failure("more than \(RepositoryLimits.followedSources) folders are applied")
    }
    guard reader.checkout.contains(folder) else {
      fail(step, "the path \(sync.spec.string("path")) leads out of the repository")
      return []
    }
    // A prefix or a variable can give each round of a cycle new names.
    let repeats = step.ancestors.count { $0.path == sync.path && $0.source == sync.source }
    guard repeats < 2, step.ancestors.count < RepositoryLimits.repositoryDepth else {
      fail(step, "\(sync.title) is part of a cycle, or is nested too deeply")
      return []
    }

    let rules = rules(for: sync, isSelected: step.isSelected)
    rules?.checkSource(in: folder)

    let name = Paths.relative(folder, to: reader.checkout.root)
    let prefersHelm = sync.spec["helm"] != nil || reader.index.kustomization(in: folder) == nil
    let hasPlugin = sync.spec["plugin"]?.object != nil
    let isChart =
      prefersHelm && !hasPlugin && !sync.isDirectory && Paths.isFile(folder + "/Chart.yaml")
    if !sync.isFlux, isChart || hasPlugin {
      appliedPaths.insert(folder)
      if isChart { reader.result.chartApplications.insert(sync.object.value) }
      let omission = Omission(isChart ? .chart : .generator, ByteString(name))
      let holdsInput = !isChart && reader.selected.contains { Paths.isWithin($0, folder) }
      if holdsInput || step.isSelected && !reader.isExcluded(folder) {
        reader.result.skip(sync.object.origin, omission)
      } else if !isChart, !reader.isExcluded(folder) {
        reader.result.noteUnread(sync.object.origin, "\(sync.title) needs a plugin")
      } else if !reader.isExcluded(folder) {
        reader.noteUnfollowed(sync.object.origin)
      }
      return []
    }

    var ignored = sync.unsupportedSettings(in: folder)
    if visibleSources(for: step).includesOtherRepository(at: sync) {
      ignored.append("the included repositories")
    }
    for setting in ignored {
      let omission = Omission(.otherSource, "\(setting) of \(sync.title)")
      reader.skip(sync.object.origin, omission, isSelected: step.isSelected)
    }

    let isSelected = step.isSelected || visibleSources(for: step).hasSelectedVariables(of: sync)
    let files = visibleSources(for: step).files(of: sync)
    let root = reader.index.kustomization(for: sync, in: folder, ignoring: files?.ignored ?? "")
    if !step.isOutline { rules?.checkFiles(of: root, in: files) }
    if sync.isDirectory, let ignored = reader.index.kustomization(in: folder) {
      // Rendering it too would check the same files again, without their cluster.
      let taken = Set(reader.index.parts(of: root).all + [ignored.path])
      if taken.isSuperset(of: reader.index.parts(of: ignored).all) {
        reader.consumed.insert(ignored.path)
      }
    }
    noteSources(of: step, root)
    if step.isOutline {
      // After a failed build, the input among these files is still checked, on its own.
      let parts = reader.index.parts(of: root).all
      if !parts.contains(where: reader.isInput) { reader.consumed.formUnion(parts) }
      return reader.outline(of: root, for: sync)
    }
    return try reader.render(root, isSelected: isSelected && !reader.isExcluded(folder), for: sync)
  }

  private func noteSources(of step: Step, _ root: Kustomization) {
    let sync = step.sync
    let parts = reader.index.parts(of: root)
    appliedPaths.formUnion(parts.all)
    if sync.isFlux {
      usesFlux = true
      return
    }
    let destination = step.destination
    let namespace = root.content.string("namespace", or: sync.defaultNamespace?.string ?? "")
    argoParts[destination, default: ArgoPart()].sources += parts.resources
      .map { ArgoPart.Source(path: $0, defaultNamespace: namespace) }
  }

  private func finish(_ build: Build) throws(Failure) {
    let step = build.step
    let sync = step.sync
    var rendered = build.items
    // Variables from the input make these objects part of it, and may have been found only now.
    let wasSelected = step.isSelected || build.hadSelectedVariables
    let hasSelectedVariables = visibleSources(for: step).hasSelectedVariables(of: sync)
    if !wasSelected, hasSelectedVariables {
      rendered = try render(step, in: build.folder)
    }

    var variables = sources[step.cluster, default: ClusterSources()]
      .variables(of: sync, given: reader.result.options.variables, reader.toolSettings)
    // An order that nothing applies may lack variables that a patch would add.
    if !isDeclared, reader.index.usesPostBuild { variables.others = .uncertain }

    let rules = rules(for: sync, isSelected: step.isSelected || hasSelectedVariables)
    if !step.isOutline { rules?.check(variables) }
    var found = rendered.map { reader.substituted($0, variables, reportingTo: rules) }
    rules?.check(found)
    for index in found.indices {
      if role == .root { found[index].order = sync }
      found[index].object.value = sync.completed(found[index].object.value)
      found[index].object.renderer = sync.object.origin
    }
    let cluster = step.destination
    items[cluster, default: []] += found
    for holder in [step.cluster, cluster] where !sync.isFlux {
      argoParts[holder, default: ArgoPart()].applications.insert(sync.title)
    }
    if cluster.isEmpty { first.compare(with: found.rendered) }
    register(found, appliedBy: step)

    guard isDeclared, sync.isFlux else { return }
    for item in found where !Sync.all(in: item.object).isEmpty {
      for folder in Paths.ancestry(of: item.object.origin).dropFirst() {
        if Paths.isWithin(entry, folder) || reader.appliers[folder] != nil { break }
        reader.appliers[folder] = sync
      }
    }
  }
}

extension RenderedObject {
  fileprivate var leadsToOrders: Bool {
    value["kind"] == "ApplicationSet" || !Sync.all(in: self).isEmpty
  }
}
