internal import KeelsonAPIMachinery
package import KeelsonPrimitives
internal import KeelsonSerialization
package import KeelsonStoredObjects

extension RecoveryPlan {
  /// The kinds that hold no data, and that controllers create again for a recovered owner.
  private static let derivedKinds: Set<ByteString> = [
    "pods", "replicasets.apps", "controllerrevisions.apps", "endpointslices.discovery.k8s.io",
  ]

  /// Returns the titles of the live objects whose owners are all replaced by objects with other UIDs.
  package func orphans(of search: RecoverySearch, in history: some RecordHistory) async throws
    -> [ByteString]
  {
    let written = items.filter(\.isWritten)
    let replaced = written.compactMap { item -> PastObject? in
      let live = item.live.map { PastObject($0, of: item.past.type) }
      return live?.metadata?.uid == item.past.metadata?.uid ? nil : live
    }
    if replaced.isEmpty { return [] }

    let writtenKeys = Set(written.map(\.past.record.key))
    let scope = RelatedObjects(to: replaced, in: search.table).scope
    let records = try await history.records(at: scope, revision: nil) {
      !writtenKeys.contains($0.key) && ObjectMetadata.mayAffectDeletion($0.value)
    }
    var dependents = records.compactMap { record in
      search.table.type(ofKey: record.key).map { PastObject(record, of: $0) }
    }

    var goneUIDs = Set(replaced.compactMap(\.metadata?.uid))
    var orphans: [PastObject] = []
    while true {
      let start = dependents.partition { object in
        guard let metadata = object.metadata, !metadata.owners.isEmpty else { return false }
        return metadata.owners.allSatisfy { goneUIDs.contains($0.uid) }
      }
      if start == dependents.count { break }
      goneUIDs.formUnion(dependents[start...].compactMap(\.metadata?.uid))
      orphans += dependents[start...]
      dependents.removeSubrange(start...)
    }

    return orphans.filter { !Self.derivedKinds.contains($0.type.qualifiedName) }
      .map { object -> ByteString in
        let title = object.type.title(of: object.name)
        return object.namespace.map { "\(title) in \($0)" } ?? title
      }.sorted()
  }
}
