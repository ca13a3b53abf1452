internal import KeelsonDocuments
internal import KeelsonManifestFolders
internal import KeelsonManifests
internal import KeelsonPrimitives

/// The files that the user has named in one checkout, which decide what is reported.
///
/// All paths are canonical.
struct Input {
  typealias Failure = ManifestSearch.Failure

  let checkout: Checkout
  /// The files that were named, or found in `folders`.
  private(set) var files: [String] = []
  private(set) var namedFiles: Set<String> = []
  /// The targets of the files that are links, by the places of those links.
  private(set) var links: [String: String] = [:]
  /// The folders, each with the name that the user gave it.
  private(set) var folders: [(path: String, name: String)] = []

  private let search: ManifestSearch
  private var selected: Set<String> = []
  /// The folders above the files.
  private var parents: Set<String> = []

  /// Returns the input of each checkout, and a failure for each link that leads out of one.
  /// - Parameter paths: regular files and folders.
  static func all(
    _ paths: [String], _ search: ManifestSearch, in tree: any FileTree,
    naming names: inout FileNames
  ) throws(Failure) -> (inputs: [Input], errors: [ManifestError]) {
    var inputs: [Input] = []
    var errors: [ManifestError] = []

    for path in paths {
      guard let real = tree.canonical(path) else { throw Failure(reading: path) }
      let isFolder = tree.isFolder(real)
      let checkout = Checkout(around: isFolder ? real : Paths.parent(of: real), in: tree)
      let index = inputs.firstIndex { $0.checkout == checkout } ?? inputs.count
      if index == inputs.count {
        inputs.append(Input(checkout: checkout, search: search))
      }
      if isFolder {
        inputs[index].folders.append((real, path))
      } else {
        inputs[index].namedFiles.insert(real)
      }

      for name in isFolder ? try files(in: path, search, tree) : [path] {
        guard let file = tree.canonical(name) else { throw Failure(reading: name) }
        if checkout.isGit, !checkout.contains(file) {
          let message: ByteString = "the link leads out of the repository"
          errors.append(ManifestError(file: ByteString(name), position: .start, message: message))
          continue
        }
        if let place = tree.place(of: name), place != file, checkout.contains(place) {
          inputs[index].links[place] = file
        }
        if names.add(name, for: file) {
          inputs[index].add(file)
        }
      }
    }
    return (inputs, errors)
  }

  private static func files(in folder: String, _ search: ManifestSearch, _ tree: any FileTree)
    throws(Failure) -> [String]
  {
    let listing = try FolderListing(of: folder, search, in: tree, foldersMax: .max)
    if let path = listing.unreadable.first {
      var failure = Failure("\(path): it is a broken link, or a folder that cannot be read")
      failure.isInputOutput = true
      throw failure
    }
    if listing.files.isEmpty { throw Failure(emptyFolder: folder) }
    return listing.files
  }

  private mutating func add(_ file: String) {
    files.append(file)
    selected.insert(file)
    for folder in Paths.ancestry(of: file).dropFirst() {
      guard parents.insert(folder).inserted else { break }
    }
  }

  // MARK: Membership

  /// Whether a file was named, or found in a named folder.
  func lists(_ file: String) -> Bool { selected.contains(file) }

  /// Whether a file that is applied belongs to the input, or a folder holds such a file. The search
  /// of a folder alone leaves out hidden files, and all but YAML and JSON.
  func contains(_ path: String) -> Bool {
    if selected.contains(path) || parents.contains(path) || links[path] != nil { return true }
    let isInFolder = folders.contains {
      search.isRecursive ? Paths.isWithin(path, $0.path) : Paths.parent(of: path) == $0.path
    }
    return isInFolder && !excludes(path)
  }

  /// Whether the input has a part in an object.
  func concerns(_ object: RenderedObject) -> Bool {
    object.causes.contains(where: contains) && !excludes(object.origin)
  }

  func concerns(_ note: Note) -> Bool {
    (note.files.contains(where: contains) || note.causes.contains(where: contains))
      && !note.files.allSatisfy(excludes)
  }

  func excludes(_ path: String) -> Bool {
    if search.excluded.isEmpty || selected.contains(path) { return false }
    return Paths.ancestry(of: path, upTo: checkout.root).dropLast().contains { part in
      if search.excludes(Paths.relative(part, to: checkout.root)) { return true }
      // As in the search of a folder, a pattern may begin with the name that the user gave it.
      return folders.contains { folder, name in
        guard part != folder, Paths.isWithin(part, folder) else { return false }
        let start = name.hasSuffix("/") ? name : name + "/"
        return search.excludes(start + Paths.relative(part, to: folder), depth: 0)
      }
    }
  }

  // MARK: Surroundings

  /// Whether the rest of the checkout is read too. Without Git it might be a home directory, so
  /// a named file must then lie below a kustomization or a chart.
  func hasSurroundings(in tree: any FileTree) -> Bool {
    if checkout.isGit { return true }
    let above = Set(namedFiles.flatMap { Paths.ancestry(of: $0, upTo: checkout.root).dropFirst() })
    let signs = ManifestSearch.kustomizations + ["Chart.yaml"]
    return above.contains { folder in signs.contains { tree.isFile("\(folder)/\($0)") } }
  }

  /// Returns the other files of the checkout.
  func surroundings(in tree: any FileTree) throws(Failure) -> [String] {
    guard hasSurroundings(in: tree) else { return [] }
    var whole = search
    whole.isRecursive = true
    whole.excluded.append("node_modules")

    var seen = selected
    let found = try FolderListing(of: checkout.root, whole, in: tree).files
      .compactMap(tree.canonical).filter { checkout.contains($0) && seen.insert($0).inserted }
    let size = found.reduce(0) { $0 + (tree.file(at: $1).byteCount ?? 0) }
    guard size <= RepositoryLimits.surroundingBytes else {
      throw .init("its YAML and JSON files exceed \(RepositoryLimits.surroundingBytes >> 20) MiB")
    }
    return found
  }
}
