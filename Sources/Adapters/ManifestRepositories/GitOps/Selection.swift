internal import KeelsonManifestFolders
internal import KeelsonPrimitives

/// The part of the input that lies in one checkout. All paths are canonical.
struct Selection {
  let checkout: Checkout
  /// The files that were named, or found in `folders`.
  var files: [String] = []
  var namedFiles: Set<String> = []
  /// The targets of the files that are links, by the places of those links.
  var links: [String: String] = [:]
  /// The same for links to folders, which the search does not follow.
  var folderLinks: [String: String] = [:]
  var folders: [String] = []
  /// The folders as they were named, by canonical path.
  var folderNames: [String: String] = [:]

  /// Whether the rest of the checkout is read too. Without Git it might be a home directory, so
  /// a named file must then lie below a kustomization or a chart.
  var hasSurroundings: Bool {
    if checkout.isGit { return true }
    let above = Set(namedFiles.flatMap { Paths.ancestry(of: $0, upTo: checkout.root).dropFirst() })
    let signs = ManifestSearch.kustomizations + ["Chart.yaml"]
    return above.contains { folder in signs.contains { Paths.isFile("\(folder)/\($0)") } }
  }

  /// Returns the other files of the checkout.
  func surroundings(excluding patterns: [String]) throws(ManifestSearch.Failure) -> [String] {
    guard hasSurroundings else { return [] }
    var search = ManifestSearch()
    search.isRecursive = true
    search.takesKustomizations = true
    search.skipsUnreadable = true
    search.allowsNoFiles = true
    search.foldersMax = RepositoryLimits.surroundingFolders
    search.excluded = patterns + ["node_modules"]
    var seen = Set(files)
    let found = try search.files(in: checkout.root).compactMap { Paths.canonical(String($0.name)) }
      .filter { checkout.contains($0) && seen.insert($0).inserted }
    let size = found.reduce(0) { $0 + (PathFile(path: $1).byteCount ?? 0) }
    guard size <= RepositoryLimits.surroundingBytes else {
      throw .init("its YAML and JSON files exceed \(RepositoryLimits.surroundingBytes >> 20) MiB")
    }
    return found
  }
}
