package import KeelsonAPIMachinery
package import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRequests
package import KeelsonSerialization

extension ServiceAllocator {
  /// Repeats the allocations of a write that was planned with an older allocator. Values that the
  /// server had picked, and that others have taken since, are replaced with free ones.
  /// - Parameter service: the planned Service; empty for a deletion.
  /// - Parameter requested: the Service's manifest.
  /// - Returns: the Service and the records to write with it; nil if a value cannot be had.
  package mutating func reallocate(
    _ service: Value, replacing old: Value?, requested: Value, at stamp: RequestStamp
  ) -> (service: Value, related: [RelatedRecord])? {
    let target = WriteTarget(
      type: .services, version: "v1", namespace: service.string("metadata", "namespace"),
      name: service.string("metadata", "name"), kinds: .kubernetes, options: WriteOptions(),
      stamp: stamp)
    var former = ServiceAllocations(old ?? .emptyObject)
    var (all, picked) = (ServiceAllocations(service), ServiceAllocations(service))
    picked.subtract(former)
    picked.subtract(ServiceAllocations(requested))

    var substitutes: [Value: Value] = [:]
    for address in picked.addresses.sorted() where isTaken(address, for: target) {
      let ranges = usable.lazy.filter { $0.address.isVersion6 == address.contains(":") }
      let free = ranges.compactMap { [self] in freeAddress(in: $0, target) }.first
      substitutes[.string(address)] = free.map(Value.string)
    }
    for port in picked.ports.intersection(allocatedPorts).sorted() {
      guard let free = freePort(stamp, without: all.ports) else { return nil }
      all.ports.insert(free)
      substitutes[.integer(port)] = .integer(free)
    }
    let new = substitutes.isEmpty ? service : Self.substituting(substitutes, in: service)

    guard let related = try? reclaim(new, replacing: old, at: stamp) else { return nil }
    former.subtract(ServiceAllocations(new))
    release(former)
    for address in former.addresses { ipAddresses[address] = nil }
    return (new, related)
  }

  private static func substituting(_ substitutes: [Value: Value], in service: Value) -> Value {
    func new(_ value: Value) -> Value { substitutes[value] ?? value }
    var spec = service["spec"]?.object ?? Value.Object()
    for field in ["clusterIP", "healthCheckNodePort"] { spec[field] = spec[field].map(new) }
    spec["clusterIPs"] = spec["clusterIPs"]?.elements.map { .array($0.map(new)) }
    spec["ports"] = spec["ports"]?.elements.map { ports in
      .array(ports.map { $0.with("nodePort", $0["nodePort"].map(new)) })
    }
    return service.with("spec", .object(spec))
  }
}
