internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonPrimitives

/// Follows the Flux Kustomizations and Argo CD Applications of one cluster, from its first files.
final class ClusterReader {
  typealias Failure = ManifestSearch.Failure
  private typealias Item = RepositoryReader.Item

  private struct Step {
    var sync: Sync
    var isSelected: Bool
    /// The cluster that has the order; empty for this one.
    var cluster: ByteString = ""
    /// The orders that have led to it, the first one first.
    var ancestors: [Sync] = []

    var identity: ByteString {
      // The sources of one Application may take different objects from the same folder.
      let choice = Value.array([sync.spec["directory"] ?? .null, sync.spec["kustomize"] ?? .null])
      return "\(cluster) \(sync.title) \(sync.spec.string("path")) \(sync.source) \(choice.yaml)"
    }
  }

  private let reader: RepositoryReader
  private let entry: String
  private var isDeclared = true
  private var pending: [Step] = []
  private var seen: Set<ByteString> = []
  private var sources = ClusterSources()
  /// The objects by the cluster that they go to.
  private var items: [ByteString: [Item]] = [:]
  /// The objects that were read before it was known whether an order applies them.
  private var firstItems: [Item] = []
  /// What Applications send to each cluster.
  private var argoParts: [ByteString: ArgoPart] = [:]
  private var usesFlux = false

  /// - Parameter entry: the folder in which the cluster's files begin.
  init(_ reader: RepositoryReader, at entry: String) {
    self.reader = reader
    self.entry = entry
  }

  /// Reads a cluster whose first Kustomization applies its own file.
  func read(startingWith sync: Sync) throws(Failure) {
    let step = Step(sync: sync, isSelected: reader.selected.contains(sync.object.origin))
    seen.insert(step.identity)
    pending = [step]
    try followAll()
  }

  /// - Parameter neighbour: the Kustomization that applies the files around these, but not them.
  ///   They are probably switched off, and rely on its patches.
  func read(_ files: [String], asPartOf neighbour: Sync?) throws(Failure) {
    isDeclared = neighbour == nil
    let patches = neighbour?.spec.list("patches").filter { $0["target"] != nil } ?? []
    for file in files {
      var root = reader.index.kustomization(at: file)
      if !patches.isEmpty {
        let list = Value.object(["resources": .array([.string(ByteString(file))])])
        let content = root?.content ?? list
        let patched = content.with("patches", .array(content.list("patches") + patches))
        root = Kustomization(path: file, folder: Paths.parent(of: file), content: patched)
      }
      let found = if let root { try reader.render(root) } else { reader.objects(in: file) }
      firstItems += found.compactMap { reader.substituted($0, reader.looseVariables) }
    }
    register(firstItems, in: "", ancestors: [])
    try followAll()
  }

  private func register(_ found: [Item], in cluster: ByteString, ancestors: [Sync]) {
    for item in found {
      sources.add(item.object.value, isSelected: item.isSelected)
      for sync in Sync.all(in: item.object) {
        let step = Step(
          sync: sync, isSelected: item.isSelected, cluster: cluster, ancestors: ancestors)
        // An order may apply its own file, as the one of `flux bootstrap` does.
        if ancestors.last?.title == sync.title, seen.contains(step.identity) { continue }
        if let start = ancestors.firstIndex(where: { $0.title == sync.title }),
          seen.contains(step.identity)
        {
          let cycle = (ancestors[start...] + [sync]).map(\.title).joined(separator: ", ")
          fail(step, "these apply each other in a cycle: \(cycle)")
        } else if seen.insert(step.identity).inserted {
          pending.append(step)
        }
      }
    }
  }

  private func fail(_ step: Step, _ message: ByteString) {
    if step.isSelected {
      reader.result.fail(step.sync.object, message)
    } else if !reader.isExcluded(step.sync.object.origin) {
      reader.result.noteUnread(step.sync.object.origin, message)
    }
  }

  private func followAll() throws(Failure) {
    var unresolved: [Step] = []
    var waiting: [(step: Step, items: [Item])] = []
    while !pending.isEmpty || !waiting.isEmpty {
      // A later object may tell where the source of an earlier order is.
      for step in exchange(&unresolved, with: []) + exchange(&pending, with: []) {
        let path = sources.localPath(of: step.sync, appliedBy: step.ancestors.last)
        guard let folder = path.flatMap({ reader.folder(at: $0, for: step.sync) }) else {
          unresolved.append(step)
          continue
        }
        sources.noteLocal(step.sync)
        let found = try render(step, in: folder)
        for item in found { sources.add(item.object.value, isSelected: item.isSelected) }
        waiting.append((step, found))
      }

      // Variables may come from any other folder, so those with missing ones go last.
      let isReady = waiting.map { sources.hasVariables(of: $0.step.sync) }
      let leadsOn = waiting.map { $0.items.contains { !Sync.all(in: $0.object).isEmpty } }
      let chosen = [isReady, leadsOn].first { $0.contains(true) }
      for (index, rendered) in exchange(&waiting, with: []).enumerated() {
        if chosen?[index] == false {
          waiting.append(rendered)
        } else {
          finish(rendered.step, rendered.items)
        }
      }
    }
    for step in unresolved where step.isSelected { reportUnresolved(step) }
    publish()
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

    let name = Paths.relative(folder, to: reader.checkout.root)
    let isChart =
      Paths.isFile(folder + "/Chart.yaml") && reader.index.kustomization(in: folder) == nil
    if !sync.isFlux, isChart || sync.spec["plugin"] != nil {
      let omission = Omission(isChart ? .chart : .generator, ByteString(name))
      if step.isSelected { reader.result.skip(sync.object.origin, omission) }
      return []
    }

    let isSelected = step.isSelected || sources.hasSelectedVariables(of: sync)
    let root = reader.index.kustomization(for: sync, in: folder)
    noteSources(of: step, root)
    return try reader.render(
      root, isSelected: isSelected && !reader.isExcluded(folder), isForFlux: sync.isFlux)
  }

  private func noteSources(of step: Step, _ root: Kustomization) {
    let sync = step.sync
    if sync.isFlux {
      usesFlux = true
      return
    }
    let destination = sync.destination ?? step.cluster
    let namespace = root.content.string("namespace", or: sync.defaultNamespace?.string ?? "")
    argoParts[destination, default: ArgoPart()].sources += reader.index.parts(of: root).resources
      .map { ArgoPart.Source(path: $0, defaultNamespace: namespace) }
  }

  private func finish(_ step: Step, _ rendered: [Item]) {
    let sync = step.sync
    var variables = sources.variables(of: sync, given: reader.result.options.variables)
    // An order that nothing applies may lack variables that a patch would add.
    if !isDeclared, reader.index.usesPostBuild { variables.others = .uncertain }

    var found = rendered.compactMap { reader.substituted($0, variables) }
    for index in found.indices {
      found[index].object.value = sync.completed(found[index].object.value)
      found[index].object.renderer = sync.object.origin
    }
    let cluster = sync.destination ?? step.cluster
    items[cluster, default: []] += found
    for holder in [step.cluster, cluster] where !sync.isFlux {
      argoParts[holder, default: ArgoPart()].applications.insert(sync.title)
    }
    register(found, in: cluster, ancestors: step.ancestors + [sync])

    guard isDeclared, sync.isFlux else { return }
    for item in found where !Sync.all(in: item.object).isEmpty {
      for folder in Paths.ancestry(of: item.object.origin).dropFirst() {
        if Paths.isWithin(entry, folder) || reader.appliers[folder] != nil { break }
        reader.appliers[folder] = sync
      }
    }
  }

  private func reportUnresolved(_ step: Step) {
    let sync = step.sync
    let path = sync.spec.string("path", or: "./")
    let isCertain = isDeclared && !path.contains(UnknownValues.marker)
    if isCertain, sources.isLocal(sync), !sync.path.isEmpty {
      return fail(step, "the repository has no folder \(path)")
    }
    reader.result.skip(sync.object.origin, Omission(.otherSource, "\(path) of \(sync.title)"))
  }

  private func publish() {
    let result = reader.result
    // Orders that all point to other repositories say nothing about the files around them.
    if items.isEmpty { isDeclared = false }
    if items.isEmpty, firstItems.allSatisfy({ $0.object.renderer == nil }) {
      result.looseFiles += firstItems.filter(\.isSelected).map {
        result.file(for: $0.object, isSelected: true)
      }
      return
    }

    let applied = Set(items.values.joined().map(\.object.origin))
    items["", default: []].insert(
      contentsOf: firstItems.filter { !applied.contains($0.object.origin) }, at: 0)

    argoParts["", default: ArgoPart()].sources += Set(firstItems.map(\.object.origin))
      .map { ArgoPart.Source(path: $0, defaultNamespace: "") }

    for (destination, items) in items.sorted(by: { $0.key < $1.key }) {
      let name = result.name(of: entry) + (destination.isEmpty ? "" : " to \(destination)")
      let files = items.map { result.file(for: $0.object, isSelected: $0.isSelected) }
      let manifests = ClusterManifests(files, name: name, isDeclared: isDeclared)
      if isDeclared, !usesFlux, var part = argoParts[destination] {
        part.manifests = manifests
        reader.argoParts[destination, default: []].append(part)
      } else {
        result.add(manifests)
      }
    }
  }
}
