/// The folder that the paths in a repository's files must not leave.
struct Checkout: Hashable {
  let root: String
  /// Whether Git marks the root. Otherwise it is the working directory, or the folder of the input.
  let isGit: Bool
  /// Whether a base may lie outside the root, as kustomize allows. Without Git the root is a guess.
  var allowsOutsideBases: Bool

  /// - Parameter folder: a canonical path.
  init(around folder: String, in tree: any FileTree) {
    let marked = Paths.ancestry(of: folder).first { tree.canonical($0 + "/.git") != nil }
    let working = tree.workingFolder
    isGit = marked != nil
    allowsOutsideBases = marked == nil
    root = marked ?? (working != "/" && Paths.isWithin(folder, working) ? working : folder)
  }

  /// Git's own files do not count, because they may hold the credentials of a CI job.
  func contains(_ path: String) -> Bool {
    Paths.isWithin(path, root) && !Paths.isWithin(path, root + "/.git")
  }

  /// Whether the kustomization in `folder` may name a path.
  func allows(_ path: String, from folder: String, in tree: any FileTree) -> Bool {
    if contains(path) { return true }
    return allowsOutsideBases && (tree.isFolder(path) || Paths.isWithin(path, folder))
  }
}
