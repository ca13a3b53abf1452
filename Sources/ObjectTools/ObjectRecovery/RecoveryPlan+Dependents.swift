internal import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonDocuments
package import KeelsonPrimitives
internal import KeelsonSerialization
package import KeelsonStoredObjects

extension RecoveryPlan {
  /// Returns the live objects that may be deleted because the plan changes the UID at a key, which
  /// controllers take for a deletion.
  package func losses(after search: RecoverySearch, in history: some RecordHistory) async throws
    -> [ByteString]
  {
    let written = items.filter(\.isWritten)
    var replaced = written.compactMap { item -> PastObject? in
      let live = item.live.map { PastObject($0, of: item.past.type) }
      guard let uid = live?.metadata?.uid else { return live }
      return uid == item.past.metadata?.uid ? nil : live
    }
    let bindings = written.compactMap(\.lostBinding)
    if replaced.isEmpty { return bindings }

    // These return, but without what their deletion takes along.
    let collected = endangered.compactMap { index in
      items[index].live.map { PastObject($0, of: items[index].past.type) }
    }
    replaced += collected

    let candidates = try await Self.candidates(
      dependingOn: replaced, besides: written, search.table, in: history)
    var graph = DependencyGraph(search.table)
    for record in candidates + written.compactMap(\.live) {
      graph.insert(record)
    }
    let forecast = graph.forecast(
      after: written.map { .write($0.past.record) } + collected.map { .delete($0.record.key) })

    // An overwritten object is only as safe as the owners that it gets. The others are written anew.
    let rewritten = Set(written.filter { !$0.mustStayLive }.map(\.past.record.key))
    let deleted = forecast.consequences.filter {
      forecast.deletion(of: $0.key) != nil && !rewritten.contains($0.key)
    }
    var losses = Set(bindings)
    for node in deleted + collected.compactMap({ forecast.graph.nodes[$0.record.key] })
    where node.type?.isDerived != true {
      losses.insert(node.type?.isVolume == true ? "\(node.title) with its data" : node.place)
    }
    // Even a retained volume stays bound to the UID of the claim that is gone.
    for claim in replaced {
      guard let key = Self.volumeKey(ofClaim: claim), let volume = Volume.type.identity(ofKey: key)
      else { continue }
      losses.insert("\(Volume.type.title(of: volume.name)) with its data")
    }

    let unreadable: ByteString =
      "encrypted objects, which only --encryption-provider-config can rule out"
    return losses.sorted() + (candidates.contains(where: \.isEncrypted) ? [unreadable] : [])
  }

  /// Reads the live objects that may depend on some others, directly or not.
  private static func candidates(
    dependingOn roots: [PastObject], besides written: [Item], _ table: ResourceTable,
    in history: some RecordHistory
  ) async throws -> [StoredRecord] {
    let writtenKeys = Set(written.map(\.past.record.key))
    let related = RelatedObjects(to: roots, in: table)
    let records = try await history.records(at: related.scope, revision: nil) { record in
      guard !writtenKeys.contains(record.key), let type = table.type(ofKey: record.key) else {
        return false
      }
      return record.isEncrypted || related.isCandidate(record)
        || DependencyNode.mayHaveParents(record, type)
    }

    // Volumes are cluster-scoped, and so outside the scope of their claims.
    let volumeKeys = records.compactMap { record in
      table.type(ofKey: record.key).flatMap { volumeKey(ofClaim: PastObject(record, of: $0)) }
    }
    if volumeKeys.isEmpty { return records }
    return try await records
      + history.records(at: volumeKeys, revision: nil) { !writtenKeys.contains($0.key) }
  }

  /// Returns the keys of the revived objects' owners, which an earlier command may have recovered.
  package func ownerKeys(after search: RecoverySearch) -> Set<Bytes> {
    let keys = items.filter(\.isRevived).flatMap { item in
      (item.past.metadata?.owners ?? []).compactMap {
        Dependency(on: $0, in: item.namespace, search.table).key
      }
    }
    return Set(keys)
  }

  /// Returns the keys of the revived objects whose owners and last dependents are unknown.
  package func keysOfUnknownOwnership(after search: RecoverySearch) -> Set<Bytes> {
    let unknown = items.filter {
      $0.past.metadata == nil ? $0.isWritten : $0.isRevived && search.hasEarlierStates
    }
    return Set(unknown.map(\.past.record.key))
  }
}
