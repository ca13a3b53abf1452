internal import KeelsonDocuments
internal import KeelsonManifestFolders
internal import KeelsonManifests
internal import KeelsonPrimitives

/// Decides which files kustomize has to render if the input is only a part of the repository.
///
/// An object matters if the input has a part in it, if it sets a rule or a variable, or if it is an
/// order that leads to such an object. For all others, an `Outline` is enough.
final class Relevance {
  typealias Item = RepositoryReader.Item

  private struct Build: Hashable {
    var folder: String
    var content: Value
    var variables: Value?
  }

  private unowned let reader: RepositoryReader
  private var outlines: [Build: [Item]] = [:]
  private var verdicts: [Build: Bool] = [:]
  private var depth = 0

  private static let ruleKinds: Set<ByteString> = [
    "AppProject", "ApplicationSet", "ArtifactGenerator", "CustomResourceDefinition",
    "GitRepository",
    "LimitRange", "Namespace", "PriorityClass", "RuntimeClass",
  ]
  /// The fields with which a patch can send an order to other files.
  private static let pathFields: [ByteString] = ["path", "components", "source", "sources"]

  private var index: FileIndex { reader.index }

  init(for reader: RepositoryReader) { self.reader = reader }

  func outline(of root: Kustomization, for sync: Sync?) -> [Item] {
    let build = Self.build(root, sync)
    if let known = outlines[build] { return known }

    // Shared components often take their names from the order's own variables.
    var variables = Variables()
    variables.add(build.variables)
    let items = Outline(of: root, in: index).objects.map { object in
      var item = Item(object: object, isSelected: false, isOutline: true)
      item.object.value =
        (try? variables.substituted(in: object.value, reader.result.markers)) ?? object.value
      return item
    }
    outlines[build] = items
    return items
  }

  /// Returns the files of a build whose objects matter. A kustomization stands for its generators.
  /// - Parameter affected: the files that the input has a part in.
  func neededFiles(
    of root: Kustomization, _ parts: FileIndex.Parts, for sync: Sync?, affected: Set<String>
  )
    -> Set<String>
  {
    let needsAll =
      affected.isSuperset(of: parts.resources) && !affected.isEmpty
      || !reader.result.options.allowsOutlines
      || reader.result.options.fetchesRemoteBases || index.hasParameters
      || !index.namespaceFiles.isDisjoint(with: parts.all)
      // An outline lacks the objects of plugins.
      || parts.settings.contains {
        index.kustomization(at: $0)?.content.list("generators").isEmpty == false
      }
    if needsAll { return Set(parts.all + [root.path]) }

    let objects = outline(of: root, for: sync).map(\.object)
    lazy var followsAllOrders = inputHoldsVariables || patchesPaths(root, parts)
    var needed = affected.union(index.policyFiles.intersection(parts.resources))
    for object in objects where !needed.contains(object.origin) {
      let orders = Sync.all(in: object)
      if setsRules(object)
        || !orders.isEmpty && (followsAllOrders || orders.contains(where: leadsToNeededFiles))
      {
        needed.insert(object.origin)
      }
    }
    if needed.isEmpty { return [] }

    // kustomize needs all objects to find duplicates.
    let identities = objects.map {
      [
        $0.value["kind"], $0.value[path: "metadata", "namespace"],
        $0.value[path: "metadata", "name"],
      ]
    }
    let hasDuplicates = Set(identities).count < identities.count
    // A file without an outline cannot be parsed, which kustomize reports.
    let unparsed = Set(parts.resources).subtracting(objects.map(\.origin))
    return hasDuplicates ? Set(parts.all + [root.path]) : needed.union(unparsed)
  }

  private static func build(_ root: Kustomization, _ sync: Sync?) -> Build {
    Build(
      folder: root.folder, content: root.content,
      variables: sync?.spec[path: "postBuild", "substitute"])
  }

  private func setsRules(_ object: RenderedObject) -> Bool {
    let kind = object.value.string("kind")
    // `policyFiles` lacks the files that the search skips, such as hidden ones.
    return Self.ruleKinds.contains(kind)
      || kind.contains("AdmissionPolicy") && !reader.isExcluded(object.origin)
      || ObjectName(of: object.value).map(index.mayHoldVariables) == true
  }

  private func leadsToNeededFiles(_ sync: Sync) -> Bool {
    // Only the rendered order can tell where such a path leads.
    guard !sync.path.isEmpty, !sync.hasArtifactSource,
      let folder = reader.folder(at: sync.path, for: sync), reader.checkout.contains(folder),
      depth < RepositoryLimits.repositoryDepth
    else { return true }
    if reader.selected.contains(where: { Paths.isWithin($0, folder) }) { return true }

    let root = index.kustomization(for: sync, in: folder)
    let build = Self.build(root, sync)
    if let known = verdicts[build] { return known }
    // An order that leads back to itself counts as needed.
    verdicts[build] = true
    depth += 1
    defer { depth -= 1 }

    let parts = index.parts(of: root)
    let needed = neededFiles(
      of: root, parts, for: sync, affected: Set(parts.all.filter(reader.isInput)))
    verdicts[build] = !needed.isEmpty
    return !needed.isEmpty
  }

  /// Whether the input may change variables, and so the objects of any Kustomization.
  private lazy var inputHoldsVariables: Bool = {
    func holdsVariables(_ objects: [Value]) -> Bool {
      objects.flatMap(ObjectName.all(dueTo:)).contains(where: index.mayHoldVariables)
    }
    if reader.selected.contains(where: { holdsVariables(index.reducedObjects(in: $0)) }) {
      return true
    }

    return index.allKustomizations.contains { source in
      let files =
        [source.path] + index.references(of: source).filter { $0.role != .resource }.map(\.path)
      return files.contains(where: reader.isInput)
        && holdsVariables(Outline(of: source, in: index).objects.map(\.value))
    }
  }()

  /// Whether a patch or a replacement of a build may change the folders that its orders apply.
  private func patchesPaths(_ root: Kustomization, _ parts: FileIndex.Parts) -> Bool {
    let copies = index.fieldCopies(in: parts.settings)
    if Self.pathFields.contains(where: { field in
      copies.contains { $0.writes(below: "spec.\(field)") }
    }) {
      return true
    }

    var texts: [ByteString] = []
    for source in [root] + parts.settings.compactMap(index.kustomization(at:)) {
      let fields: [ByteString] = [
        "patches", "patchesStrategicMerge", "patchesJson6902", "transformers",
      ]
      texts += fields.flatMap { source.content.list($0) }.compactMap {
        $0.string ?? $0["patch"]?.string
      }
    }
    for file in parts.settings where index.kustomization(at: file) == nil {
      texts.append(ByteString(decoding: PathFile(path: file).contents ?? []))
    }

    return texts.contains { text in
      let patches = LoadedFile(name: "", bytes: Bytes(text.utf8)).objects
      let pointers = patches.flatMap { $0.elements ?? [] }.compactMap { $0["path"]?.string }
      return Self.pathFields.contains { field in
        patches.contains { $0["spec"]?[field] != nil }
          || pointers.contains { $0 == "/spec" || ($0 + "/").hasPrefix("/spec/\(field)/") }
      }
    }
  }
}
