internal import APIMachinery
internal import Admission
internal import Controllers
internal import Primitives
internal import Registry
internal import Serialization

/// What the plan of a change goes by beside the object itself.
extension WritableObjectStore {
  /// The records that a request needs, with what every cluster has.
  func admissionRecords(_ requiredKeys: [Bytes]) async throws(StoreFailure) -> [Bytes: StoredRecord]
  {
    if requiredKeys.isEmpty { return [:] }
    var others: [Bytes: StoredRecord] = [:]
    for record in try await records(at: requiredKeys) { others[record.key] = record }
    ImpliedObjects.add(to: &others, for: requiredKeys)
    return others
  }

  /// The policies that are in force.
  func policies() async throws(StoreFailure) -> AdmissionPolicies {
    AdmissionPolicies().updated(try await records(at: AdmissionPolicies.prefixes))
  }

  /// The records of what services may have, by their keys.
  func ranges() async throws(StoreFailure) -> [Bytes: StoredRecord] {
    var ranges: [Bytes: StoredRecord] = [:]
    for record in try await records(at: ServiceAllocator.recordKeys) { ranges[record.key] = record }
    return ranges
  }

  /// Which addresses and ports services may have, and which they have. Cost: reads all services.
  func allocator() async throws(StoreFailure) -> ServiceAllocator? {
    // Before the services: whoever finds these records unchanged later knows all that took something.
    guard var allocator = ServiceAllocator(try await ranges()),
      let type = ResourceTable.kubernetes.type(named: "services")
    else { return nil }
    try await forEach(below: ServiceAllocator.addressPrefix) { allocator.update(address: $0) }
    try await forEach(below: type.prefix()) { record in
      if let service = StoredValue(record.value).object {
        allocator.markAllocated(ServiceAllocations(service))
      }
    }
    return allocator
  }

  /// Reads all records whose keys begin with a prefix, as of one revision.
  private func forEach(
    below prefix: Bytes, _ body: (StoredRecord) -> Void
  ) async throws(StoreFailure) {
    var key = prefix
    var revision = Revision.zero
    while true {
      let page = try await records(
        prefix: prefix, from: key, limit: ObjectReader<Self>.pageRecords, revision: revision)
      for record in page.records { body(record) }
      guard page.hasMore, let last = page.records.last else { return }
      key = last.key + [0]
      revision = page.revision
    }
  }
}
