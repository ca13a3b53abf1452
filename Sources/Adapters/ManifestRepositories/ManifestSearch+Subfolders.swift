internal import KeelsonDocuments
package import KeelsonManifestFolders
internal import KeelsonManifests
package import KeelsonPrimitives

extension ManifestSearch {
  /// Returns the files of a folder that only a recursive search finds, unless this is one.
  func files(inSubfoldersOf folder: String) -> [PathFile] {
    if isRecursive { return [] }
    var search = self
    search.takesKustomizations = true
    search.skipsUnreadable = true
    let direct = Set(((try? search.files(in: folder)) ?? []).map(\.name))
    search.isRecursive = true
    return ((try? search.files(in: folder)) ?? []).filter { !direct.contains($0.name) }
  }

  /// Returns a file with Kubernetes objects that the search leaves out because it is not recursive.
  /// - Parameter read: the files that are part of the input anyway.
  package func firstManifest(inSubfoldersOf folders: [String], besides read: [ByteString])
    -> PathFile?
  {
    let skipped = folders.filter(Paths.isFolder).flatMap(files(inSubfoldersOf:))
    if skipped.isEmpty { return nil }
    let known = Set(read.compactMap { Paths.canonical(String($0)) })
    return skipped.first { file in
      Paths.canonical(String(file.name)).map(known.contains) != true
        && file.objects.contains { $0["apiVersion"] != nil && $0["kind"] != nil }
    }
  }
}
