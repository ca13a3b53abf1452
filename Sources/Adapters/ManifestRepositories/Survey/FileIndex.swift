internal import KeelsonDocuments
internal import KeelsonManifestFolders
internal import KeelsonManifests
internal import KeelsonPrimitives

/// Which files of a checkout include which. It remembers what it has read, and has no other state.
///
/// All paths are canonical.
final class FileIndex {
  /// All that a kustomization or a folder is made of.
  struct Parts {
    /// The files whose objects it includes.
    var resources: [String] = []
    /// Kustomization files, patches and the inputs of generators, the outermost first.
    var settings: [String] = []

    var all: [String] { resources + settings }
  }

  /// What a file holds as it is written.
  struct Summary {
    var syntaxError: SyntaxError?
    var kinds: Set<ByteString> = []
    /// Its objects, and those that their controllers create, if a reference can name them.
    var names: [ObjectName] = []
  }

  let tree: any FileTree
  let checkout: Checkout

  private var kustomizations: [String: Kustomization?] = [:]
  private var references: [String: [Kustomization.Entry]] = [:]
  private var contents: [String: Bytes] = [:]
  private var summaries: [String: Summary] = [:]
  private var fieldCopies: [String: FieldCopies] = [:]

  init(of checkout: Checkout, in tree: any FileTree) {
    self.checkout = checkout
    self.tree = tree
  }

  /// Returns what kustomize takes for the kustomization of a folder. It goes by the file's name.
  func kustomization(in folder: String) -> Kustomization? {
    if let known = kustomizations[folder] { return known }
    let found = Kustomization(in: folder, of: tree)
    kustomizations[folder] = .some(found)
    return found
  }

  /// Returns nil unless a file is meant as a kustomization. Flux has a kind of the same name.
  func kustomization(at file: String) -> Kustomization? {
    guard ManifestSearch.kustomizations.contains(Paths.name(of: file)),
      let found = kustomization(in: Paths.parent(of: file))
    else { return nil }
    return FluxKustomization(found.content) == nil ? found : nil
  }

  /// Returns the files and folders that a kustomization names, and is allowed to.
  func references(of source: Kustomization) -> [Kustomization.Entry] {
    let isAsWritten = kustomization(in: source.folder)?.content == source.content
    if isAsWritten, let known = references[source.folder] { return known }
    let found = source.references(in: tree).filter {
      checkout.allows($0.path, from: source.folder, in: tree)
    }
    if isAsWritten { references[source.folder] = found }
    return found
  }

  func parts(of file: String) -> Parts {
    kustomization(at: file).map(parts(of:)) ?? Parts(resources: [file])
  }

  func parts(of root: Kustomization) -> Parts {
    var parts = Parts()
    var seen: Set = [root.folder]
    var pending = [(source: root, holdsObjects: true)][...]

    while let (source, holdsObjects) = pending.popFirst() {
      if !source.isGenerated { parts.settings.append(source.path) }
      for (path, role) in references(of: source) where seen.insert(path).inserted {
        let isResource = holdsObjects && (role == .resource || role == .component)
        if let inner = kustomization(in: path) {
          pending.append((inner, isResource))
        } else if isResource, tree.isFile(path) {
          parts.resources.append(path)
        } else if tree.isFile(path) {
          parts.settings.append(path)
        }
      }
    }
    return parts
  }

  /// Returns a file of a build. Builds that share it share its bytes.
  func contents(of file: String) throws(SourceError) -> Bytes {
    let bytes = if let known = contents[file] { known } else { try tree.contents(of: file) }
    contents[file] = bytes
    return bytes
  }

  func summary(of file: String) -> Summary {
    if let known = summaries[file] { return known }
    var summary = Summary()
    func add(_ object: Value) {
      summary.kinds.insert(object.string("kind"))
      summary.names += ObjectName.all(dueTo: object)
    }

    if let source = kustomization(at: file) {
      source.generatedObjects.forEach(add)
    } else if tree.isFile(file) {
      let error = tree.file(at: file).forEachObject { add($0.value) }
      summary.syntaxError = error
    }
    summaries[file] = summary
    return summary
  }

  /// Returns what some settings of a build copy from one object to another.
  func fieldCopies(in settings: [String]) -> [FieldCopies] {
    settings.map { file in
      let copies = fieldCopies[file] ?? FieldCopies(in: tree.file(at: file))
      fieldCopies[file] = copies
      return copies
    }.filter { !$0.isEmpty }
  }
}
