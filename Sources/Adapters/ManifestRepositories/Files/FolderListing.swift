internal import KeelsonManifestFolders

/// The YAML files, JSON files and kustomizations in a folder. Hidden entries are left out.
///
/// All paths begin with the folder as it was named.
struct FolderListing {
  typealias Failure = ManifestSearch.Failure

  private(set) var files: [String] = []
  /// The subfolders that were not entered: links, and all if the search is not recursive.
  private(set) var skippedFolders: [String] = []
  /// The folders that cannot be read, and the broken links with the name of a manifest.
  private(set) var unreadable: [String] = []

  private let search: ManifestSearch
  private let tree: any FileTree
  private var foldersLeft: Int

  /// - Parameter depth: how many of the folder's last components a pattern of the search may match.
  init(
    of folder: String, _ search: ManifestSearch, in tree: any FileTree, depth: Int = 0,
    foldersMax: Int = RepositoryLimits.surroundingFolders
  ) throws(Failure) {
    self.search = search
    self.tree = tree
    foldersLeft = foldersMax
    try add(folder, depth: depth + 1)
  }

  private mutating func add(_ folder: String, depth: Int) throws(Failure) {
    guard depth <= ManifestSearch.depthMax else {
      throw Failure("\(folder): folders are nested deeper than \(ManifestSearch.depthMax) levels")
    }
    foldersLeft -= 1
    guard foldersLeft >= 0 else {
      throw Failure("there are more than \(RepositoryLimits.surroundingFolders) folders")
    }
    guard let names = tree.names(in: folder) else { return unreadable.append(folder) }

    for name in names.sorted() where !name.hasPrefix(".") {
      let path = folder.hasSuffix("/") ? folder + name : folder + "/" + name
      if search.excludes(path, depth: depth) { continue }
      let isManifest =
        ManifestSearch.hasManifestEnding(name) || ManifestSearch.kustomizations.contains(name)

      switch tree.kind(of: path) {
      case .file where isManifest: files.append(path)
      case .folder where search.isRecursive && tree.canonical(path) == tree.place(of: path):
        try add(path, depth: depth + 1)
      case .folder: skippedFolders.append(path)
      case nil where isManifest && tree.canonical(path) == nil: unreadable.append(path)
      default: break
      }
    }
  }
}
