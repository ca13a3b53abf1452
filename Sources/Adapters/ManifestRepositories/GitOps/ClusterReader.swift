internal import KeelsonDocuments
internal import KeelsonManifestFolders
internal import KeelsonManifests
internal import KeelsonPrimitives

/// Reads one cluster, and those that it manages, from its first files.
struct ClusterReader {
  typealias Failure = ManifestSearch.Failure
  private typealias Item = RepositoryReader.Item

  /// Why the first files are read on their own.
  enum Role {
    /// A user or an installer applies them.
    case root
    /// They seem to be forgotten, or to be left over from orders that were not reached.
    case fragment
    /// They lie among the orders that a Flux Kustomization applies, and rely on its patches.
    case switchedOff
  }

  private let reader: RepositoryReader
  private let entry: String
  private let role: Role
  /// The number of gaps before this cluster was read.
  private let earlierGaps: Int

  /// - Parameter entry: the folder in which the cluster's files begin.
  init(_ reader: RepositoryReader, at entry: String, as role: Role = .root) {
    self.reader = reader
    self.entry = entry
    self.role = role
    earlierGaps = reader.result.gapCount
  }

  /// Reads a cluster whose first Kustomization applies its own file.
  func read(startingWith sync: Sync) throws(Failure) {
    let origin = sync.object.origin
    let start = reader.checkpoint
    let first = Item(object: sync.object, isSelected: reader.selected.contains(origin))
    let walk = try settledWalk(from: [first])

    // If a patch has moved its path away from its own file, that file is applied by hand.
    if !reader.consumed.contains(origin), let holder = reader.index.top(including: origin) {
      reader.restore(start)
      return try read([holder], asPartOf: nil)
    }
    publish(walk, firstItems: [])
  }

  /// - Parameter neighbour: the Kustomization that applies the files around these, but not them.
  func read(_ files: [String], asPartOf neighbour: Sync?) throws(Failure) {
    var firstItems: [Item] = []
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
      firstItems += found.map { reader.substituted($0, reader.looseVariables) }
    }
    let walk = try settledWalk(from: firstItems)
    if role == .root {
      reader.appliedPaths.formUnion(files.flatMap { reader.index.parts(of: $0).all })
    }
    publish(walk, firstItems: firstItems)
  }

  /// Reads the Namespaces of Applications that have only charts. The file itself is checked later.
  func readNamespaces(in file: String) throws(Failure) {
    let start = reader.checkpoint
    let root = reader.index.kustomization(at: file)
    if root?.isComponent == true { return }
    let found = if let root { try reader.render(root) } else { reader.objects(in: file) }
    let namespaces = found.map { reader.substituted($0, reader.looseVariables) }.rendered
      .compactMap(ManagedNamespace.init(of:))
    reader.restore(start)
    let byDestination = Dictionary(grouping: namespaces) { $0.application.destination ?? "" }
    addParts(creating: byDestination, isDeclared: true)
  }

  private func name(for destination: ByteString) -> ByteString {
    reader.result.name(of: entry) + (destination.isEmpty ? "" : " to \(destination)")
  }

  /// Adds the Namespaces of destinations that get nothing else from here.
  private func addParts(creating namespaces: [ByteString: [ManagedNamespace]], isDeclared: Bool) {
    for (destination, namespaces) in namespaces.sorted(by: { $0.key < $1.key }) {
      let manifests = ClusterManifests([], name: name(for: destination))
      if isDeclared {
        let titles = Set(namespaces.map(\.application.title))
        let part = ArgoPart(manifests: manifests, applications: titles, namespaces: namespaces)
        reader.argoParts[destination, default: []].append(part)
      } else {
        reader.result.add(manifests, creating: namespaces)
      }
    }
  }

  /// Starts again whenever one of the first orders turns out to be applied in another form.
  private func settledWalk(from items: [Item]) throws(Failure) -> ClusterWalk {
    let start = reader.checkpoint
    var first = FirstObjects(items)
    while true {
      let walk = ClusterWalk(reader, at: entry, from: first, role: role)
      try walk.run()
      guard let revised = walk.first.revised else { return walk }
      reader.restore(start)
      first = revised
    }
  }

  /// Returns what the orders apply to this cluster, after the first objects that they leave alone.
  private func ownItems(of walk: ClusterWalk, firstItems: [Item]) -> [Item] {
    var appliedFiles: Set<String> = []
    for item in walk.items.values.joined() {
      appliedFiles.insert(item.object.origin)
      appliedFiles.formUnion(item.object.patches)
    }
    var applied = walk.items[""] ?? []
    let byOrigin = Dictionary(grouping: applied.indices) { applied[$0].object.origin }

    var byHand: [Item] = []
    for item in firstItems {
      let object = item.object
      let twin = byOrigin[object.origin]?.first { object.isReplaced(by: applied[$0].object) }
      // A plain file or a whole kustomization that an order applies is written for that order.
      let isForOrder = appliedFiles.isSuperset(of: [
        object.origin, object.renderer ?? object.origin,
      ])
      if let twin {
        if item.isSelected { applied[twin].isSelected = true }
      } else if !isForOrder {
        byHand.append(item)
      }
    }
    return byHand + applied
  }

  private func publish(_ walk: ClusterWalk, firstItems: [Item]) {
    let result = reader.result
    for sync in walk.first.changedOrders {
      result.skip(sync.object.origin, Omission(.otherSource, "further changes to \(sync.title)"))
    }
    reader.unresolved.add(walk)
    for step in walk.unresolved where !step.isSelected && walk.isDeclared {
      reader.noteUnfollowed(step.sync.object.origin)
    }

    if role == .root { reader.appliedPaths.formUnion(walk.appliedPaths) }

    var items = walk.items
    // Orders that all point to other repositories say nothing about the files around them.
    let isDeclared = walk.isDeclared && !items.isEmpty
    if items.isEmpty, firstItems.allSatisfy({ $0.object.renderer == nil }) {
      result.looseFiles += result.files(for: firstItems.filter(\.isSelected))
      reader.filesOfNoCluster.formUnion(firstItems.map(\.object.origin))
      addParts(creating: walk.namespaces, isDeclared: walk.isDeclared)
      return
    }

    items[""] = ownItems(of: walk, firstItems: firstItems)
    addParts(
      creating: walk.namespaces.filter { items[$0.key] == nil },
      isDeclared: walk.isDeclared && !walk.usesFlux)

    var argoParts = walk.argoParts
    argoParts["", default: ArgoPart()].sources += Set(firstItems.map(\.object.origin))
      .map { ArgoPart.Source(path: $0, defaultNamespace: "") }

    for (destination, items) in items.sorted(by: { $0.key < $1.key }) {
      let files = result.files(for: items)
      let contents = role == .root && isDeclared ? contents(items, at: destination, walk) : nil
      let manifests = ClusterManifests(files, name: name(for: destination), isDeclared: isDeclared)
      let namespaces = walk.namespaces[destination] ?? []
      if isDeclared, !walk.usesFlux, var part = argoParts[destination] {
        part.manifests = manifests
        part.namespaces = namespaces
        part.contents = contents
        reader.argoParts[destination, default: []].append(part)
      } else {
        result.add(manifests, creating: namespaces)
        contents?.check(in: reader)
      }
    }
  }

  private func contents(_ items: [Item], at destination: ByteString, _ walk: ClusterWalk)
    -> ClusterContents
  {
    guard destination.isEmpty else { return ClusterContents(items: items, isRemote: true) }
    let roots = walk.first.items.flatMap { Sync.all(in: $0.object) }
    let hasGaps = reader.result.gapCount > earlierGaps || !walk.unresolved.isEmpty
    let isComplete = !hasGaps && roots.allSatisfy(\.hasBootstrapSource)

    // Flux may apply the first folder too, from a source that an installer has created.
    for item in items where item.order == nil && item.isSelected {
      guard Sync.all(in: item.object).contains(where: { $0.isFlux && $0.namespace.isEmpty }) else {
        continue
      }
      let message: ByteString =
        "it has no namespace, so Flux cannot apply it, and kubectl would choose one"
      reader.result.warn(about: item.object, at: "metadata", message)
    }
    let appliesItself = roots.allSatisfy { walk.appliedPaths.contains($0.object.origin) }
    return ClusterContents(
      items: items, roots: roots, isComplete: isComplete, appliesItself: appliesItself)
  }
}

extension RenderedObject {
  /// Whether both are one object, once an order has filled in the namespace and the variables.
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
