internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives

extension ApplySetHistory {
  /// Returns the authors of a version's restricted manifests, by key. An unknown author is empty.
  ///
  /// Earlier releases did not check manifests. In their versions, all are restricted that were
  /// adopted, or whose rules may have kept values from admission.
  func restrictions(in contents: VersionContents) async -> [Bytes: ByteString] {
    if let recorded = contents.restricted { return recorded }
    var pending = contents.manifests.filter { key, manifest in
      contents.adopted?.contains(key) == true || ApplyRule.mayWithholdValues(of: manifest)
        || VersionContents.namesCreator(at: key)
    }
    var authors = pending.mapValues { _ -> ByteString in "" }

    // Later versions carry a manifest along, so its author is that of the first one to have it.
    var lastRead: Int64 = 0
    for version in versions where !pending.isEmpty {
      guard let earlier = try? await self.contents(of: version) else { continue }
      let isOrigin = version.number == lastRead + 1 && version.restores == nil
      lastRead = version.number
      for (key, manifest) in pending where earlier.manifests[key] == manifest {
        pending[key] = nil
        if let recorded = earlier.restricted {
          authors[key] = recorded[key]
        } else if isOrigin {
          authors[key] = version.user
        }
      }
    }
    return authors
  }
}
