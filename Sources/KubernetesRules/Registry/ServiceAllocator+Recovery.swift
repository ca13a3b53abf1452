public import KeelsonAPIMachinery
public import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRequests
public import KeelsonSerialization

extension ServiceAllocator {
  /// Allocates the ClusterIPs and NodePorts of a Service that is written back as it was.
  /// - Parameter old: the live Service that it replaces, if any.
  /// - Returns: the records to write with the Service. Later calls assume that they are written.
  /// - Throws: a conflict if an address or a port now belongs to something else.
  public mutating func reclaim(
    _ service: Value, replacing old: Value?, at stamp: RequestStamp
  ) throws(APIError) -> [RelatedRecord] {
    let name = service.string("metadata", "name")
    let target = WriteTarget(
      type: .services, version: "v1", namespace: service.string("metadata", "namespace"),
      name: name,
      kinds: .kubernetes, options: WriteOptions(), stamp: stamp)
    var claims = ServiceAllocations(service)
    claims.subtract(ServiceAllocations(old ?? .emptyObject))
    if let address = claims.addresses.sorted().first(where: { isTaken($0, for: target) }) {
      throw .conflict(.services, name, "its ClusterIP \(address) is in use")
    }
    if let port = claims.ports.intersection(allocatedPorts).min() {
      throw .conflict(.services, name, "its NodePort \(port) is in use")
    }
    let records = related(to: service, replacing: old, at: stamp)
    for record in records where rangeKeys.contains(record.key) {
      if let value = record.value { rangeStates[record.key] = .holding(value) }
    }
    markAllocated(claims)
    return records
  }
}
