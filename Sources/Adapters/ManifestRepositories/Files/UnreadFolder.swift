internal import KeelsonManifestFolders
internal import KeelsonManifests
internal import KeelsonPrimitives

/// A subfolder with manifests that a command has neither read nor been told to exclude.
package struct UnreadFolder {
  /// The subfolder, as a path that begins with the folder of the input.
  package let name: String
  /// One of its manifests; nil if it cannot be searched.
  package let example: String?

  /// Returns those below the folders of an input.
  /// - Parameter isRead: whether a file, by its canonical path, is part of the input anyway.
  package static func all(
    below folders: [String], isRecursive: Bool, excluding patterns: [String],
    in tree: any FileTree = DiskTree(), isRead: (String) -> Bool
  ) -> [UnreadFolder] {
    var search = ManifestSearch()
    search.isRecursive = isRecursive
    search.excluded = patterns

    return folders.filter(tree.isFolder).flatMap { folder -> [UnreadFolder] in
      let listing = try? FolderListing(of: folder, search, in: tree, foldersMax: .max)
      var searched = Set([tree.canonical(folder)])
      var pending = (listing?.skippedFolders ?? [])[...]
      var unread: [UnreadFolder] = []
      var whole = search
      whole.isRecursive = true

      while let name = pending.popFirst() {
        guard searched.insert(tree.canonical(name)).inserted else { continue }
        let depth = Paths.steps(of: name).count - Paths.steps(of: folder).count
        guard let below = try? FolderListing(of: name, whole, in: tree, depth: depth) else {
          unread.append(UnreadFolder(name: name, example: nil))
          continue
        }
        let example = below.files.first { file in
          tree.canonical(file).map { !isRead($0) && holdsObjects($0, in: tree) } == true
        }
        if let example {
          unread.append(UnreadFolder(name: name, example: example))
        } else {
          pending += below.skippedFolders
        }
      }
      return unread
    }
  }

  private static func holdsObjects(_ file: String, in tree: any FileTree) -> Bool {
    let folder = Paths.parent(of: file)
    if ManifestSearch.kustomizations.contains(Paths.name(of: file)) {
      return Kustomization(in: folder, of: tree)?.isComponent == false
    }
    let roles = FileRoles(tree: tree, checkout: Checkout(around: folder, in: tree))
    return roles.omission(of: file) == nil && tree.file(at: file).byteCount != 0
  }
}
