internal import KeelsonAPIMachinery
package import KeelsonAdmission
internal import KeelsonControllers
internal import KeelsonDocuments
package import KeelsonPrimitives
package import KeelsonRegistry
package import KeelsonSerialization

extension WritableObjectStore {
  /// Reads the records at `requiredKeys` with their defaults, and adds the implied system objects that are missing.
  package func admissionRecords(_ requiredKeys: [Bytes]) async throws(StoreFailure) -> [Bytes:
    StoredRecord]
  {
    if requiredKeys.isEmpty { return [:] }
    var others = try await recordsByKey(at: requiredKeys).mapValues { ReadDefaults().completed($0) }
    ImpliedObjects.add(to: &others, for: requiredKeys)
    return others
  }

  package func policies() async throws(StoreFailure) -> AdmissionPolicies {
    AdmissionPolicies().updated(try await records(at: AdmissionPolicies.prefixes))
  }

  package func recordsByKey(at keys: [Bytes]) async throws(StoreFailure) -> [Bytes: StoredRecord] {
    if keys.isEmpty { return [:] }
    return Dictionary(try await records(at: keys).map { ($0.key, $0) }) { $1 }
  }

  /// Builds an allocator by reading all Services. Returns nil if the store defines no ClusterIP range,
  /// and there are no `flags` of a server.
  package func allocator(_ flags: ServiceRanges.Flags? = nil) async throws(StoreFailure)
    -> ServiceAllocator?
  {
    // Read the ranges first: if they are unchanged at commit time, no allocation was missed.
    var ranges = try await recordsByKey(at: ServiceAllocator.recordKeys)
    // A user who may read only the default ServiceCIDR allocates from that one.
    ranges.merge((try? await recordsByKey(at: [ServiceRanges.type.prefix()])) ?? [:]) { $1 }
    guard var allocator = ServiceAllocator(ranges, flags) else { return nil }
    try await forEach(below: ServiceAllocator.addressPrefix) { allocator.update(address: $0) }
    try await forEach(below: ResourceType.services.prefix()) { record in
      if let service = StoredValue(record.value).object {
        allocator.markAllocated(ServiceAllocations(service))
      }
    }
    return allocator
  }
}
