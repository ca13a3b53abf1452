internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonRequests
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// Brings the part of a plan up to date that it shares with unrelated writers: the usage of quotas,
/// and the allocations of Services. That needs no new plan, and calls no webhook.
struct SharedRecords {
  let staged: StagedStore
  let store: any WritableObjectStore

  private static let quotas = ResourceType.resourceQuotas.prefix()
  private static let services = ResourceType.services.prefix()

  static func holds(_ key: Bytes) -> Bool { key.starts(with: quotas) || isAllocation(key) }

  static func isAllocation(_ key: Bytes) -> Bool {
    key.starts(with: "/registry/ranges/".utf8) || key.starts(with: ServiceAllocator.addressPrefix)
  }

  /// Whether others have changed one of these records since the plan has read it.
  func areStale() async throws(StoreFailure) -> Bool {
    try await !staged.changedKeys(among: staged.versions(below: []).map(\.key).filter(Self.holds))
      .isEmpty
  }

  /// Lets a batch overwrite the bitmaps of ClusterIPs. The conditions on its IPAddress objects still
  /// keep addresses unique, and the next allocation corrects the bitmaps.
  static func dropAddressRanges(from batch: inout RecordTransaction) {
    batch.conditions.removeAll { ServiceAllocator.addressKeys.contains($0.key) }
  }

  /// Gives the plan's quotas their current status, which drops the plan's charges.
  /// - Parameter detaches: whether the commit stops depending on the quotas that it does not edit.
  /// - Returns: false if another writer has changed more than the status.
  func resetQuotas(detaches: Bool) async throws(StoreFailure) -> Bool {
    func content(_ record: StoredRecord?) -> Value? {
      record.flatMap { StoredValue($0.value).object }?.with("status", nil)
        .withMetadata { $0["managedFields"] = nil }
    }
    let versions = staged.versions(below: Self.quotas)
    let current = try await store.recordsByKey(at: versions.map(\.key))
    for quota in versions {
      let theirs = current[quota.key]
      guard content(theirs) == content(quota.old) else { return false }
      if content(quota.new) == content(quota.old) {
        if detaches { staged.forget([quota.key]) } else { staged.revert(quota.key, to: theirs) }
        continue
      }
      let stored = quota.isRecreated ? nil : theirs.flatMap { StoredValue($0.value).object }
      let ours = quota.new.flatMap { StoredValue($0.value).object }?
        .with("status", stored?["status"] ?? .emptyObject)
      staged.rebase(quota.key, onto: theirs, value: try ours.map(Self.encoded))
    }
    return true
  }

  /// Allocates the ClusterIPs and NodePorts of the plan's Services again.
  /// - Parameter manifests: the input, by key.
  /// - Returns: false if that needs a new plan.
  func reallocate(
    for manifests: [Bytes: Value], _ flags: ServiceRanges.Flags?, stamp: () -> RequestStamp
  ) async throws(StoreFailure) -> Bool {
    let allocations = staged.versions(below: []).map(\.key).filter(Self.isAllocation)
    if try await staged.changedKeys(among: allocations).isEmpty { return true }
    let writesRanges = staged.versions(below: ServiceRanges.type.prefix()).contains(
      where: \.isWritten)
    // The store's allocator lacks what the input adds to it.
    if writesRanges || allocations.contains(where: { manifests[$0] != nil }) { return false }
    staged.forget(Set(allocations))

    let changes = staged.versions(below: Self.services).filter(\.isWritten)
      .map { change in
        let objects = [change.old, change.new].map { $0.flatMap { StoredValue($0.value).object } }
        return (key: change.key, old: objects[0], new: objects[1] ?? .emptyObject)
      }
      .filter { ServiceAllocations($0.old ?? .emptyObject) != ServiceAllocations($0.new) }
    if changes.isEmpty { return true }

    // The commit depends on the ranges as they were before the Services are read.
    _ = try await staged.records(at: ServiceAllocator.recordKeys)
    guard var allocator = try await store.allocator(flags) else { return true }
    for key in allocator.rangeKeys {
      allocator.rangeStates[key] = .changed(at: staged.knownRecord(key)?.modRevision ?? .zero)
    }
    for (key, old, new) in changes {
      guard
        let (service, related) = allocator.reallocate(
          new, replacing: old, requested: manifests[key] ?? .emptyObject, at: stamp())
      else { return false }
      var transaction = RecordTransaction()
      transaction.add(related)
      if service != new { transaction.writes.append((key, try Self.encoded(service))) }
      guard case .written = try await staged.commit(transaction) else { return false }
    }
    return true
  }

  private static func encoded(_ object: Value) throws(StoreFailure) -> Bytes {
    do { return try ObjectCodec.encode(object, as: .protobuf).bytes } catch {
      throw StoreFailure("a planned object cannot be encoded: \(error)", isFinal: true)
    }
  }
}
