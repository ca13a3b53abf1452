internal import KeelsonAPIMachinery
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

    let writtenKeys = Set(written.map(\.past.record.key))
    let related = RelatedObjects(to: replaced, in: search.table)
    let tokenPrefixes = replaced.filter { $0.type.isA(.serviceAccounts) }
      .map { ResourceType.secrets.prefix(namespace: $0.namespace) }
    let records = try await history.records(at: related.scope, revision: nil) { record in
      if writtenKeys.contains(record.key) { return false }
      return record.isEncrypted || related.isCandidate(record)
        || tokenPrefixes.contains { record.key.starts(with: $0) }
    }
    var candidates = records.compactMap { record in
      search.table.type(ofKey: record.key).map { PastObject(record, of: $0) }
    }
    // An overwritten object is only as safe as the owners that it gets.
    if !collected.isEmpty { candidates += written.filter(\.mustStayLive).map(\.past) }

    var losses = (collected + Self.orphans(of: replaced, among: candidates))
      .filter { !RelatedObjects.derivedKinds.contains($0.type.qualifiedName) }.map(\.fullTitle)
    for claim in replaced where claim.type.isA(.persistentVolumeClaims) {
      let volume = StoredValue(claim.record.value).object?.string("spec", "volumeName") ?? ""
      if !volume.isEmpty { losses.append("persistentvolume/\(volume) with its data") }
    }
    losses = Set(losses + bindings).sorted()
    if records.contains(where: \.isEncrypted) {
      losses.append("encrypted objects, which only --encryption-provider-config can rule out")
    }
    return losses
  }

  /// Returns the keys of the revived objects' owners, which an earlier command may have recovered.
  package func ownerKeys(after search: RecoverySearch) -> Set<Bytes> {
    let keys = items.filter(\.isRevived).flatMap { item in
      (item.past.metadata?.owners ?? []).compactMap {
        Self.key(of: $0, in: item.namespace, search.table)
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

  private static func orphans(of replaced: [PastObject], among candidates: [PastObject])
    -> [PastObject]
  {
    var goneUIDs = Set(replaced.compactMap(\.metadata?.uid))
    // Only its dependents show the UID of an encrypted object.
    let unreadable = Set(replaced.filter { $0.metadata == nil }.map { [$0.type.kind, $0.name] })
    for owner in candidates.flatMap({ $0.metadata?.owners ?? [] })
    where unreadable.contains([owner.kind, owner.name]) {
      goneUIDs.insert(owner.uid)
    }

    let keys = CollectorModel(candidates).deletions(afterRemoving: Array(goneUIDs))
    return candidates.filter { keys.contains($0.record.key) }
  }
}
