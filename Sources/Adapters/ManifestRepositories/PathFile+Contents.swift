internal import KeelsonDescriptors
internal import KeelsonDocuments
internal import KeelsonManifestFolders
internal import KeelsonManifests
internal import KeelsonPrimitives

extension PathFile {
  /// The whole file; nil on failure, with the reason in `errno`.
  var contents: Bytes? { Descriptor.contents(of: path, bytesMax: RepositoryLimits.renderedBytes) }
}

extension ManifestFile {
  /// The documents that can be parsed, with the items of lists in place of these.
  var objects: [SourceNode] {
    var objects: [SourceNode] = []
    forEachObject { objects.append($0) }
    return objects
  }
}
