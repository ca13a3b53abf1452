public import KeelsonAPIMachinery
internal import KeelsonDocuments
public import KeelsonPrimitives
internal import KeelsonRequests
public import KeelsonSerialization

/// kube-apiserver allocates a ClusterIP by creating an IPAddress object, so a Service is written together with the
/// IPAddress objects of its ClusterIPs.
extension ServiceAllocator {
  struct IPAddressEntry: Sendable {
    var revision: Revision
    /// The parent Service as `NAMESPACE/NAME`; nil if the parent is not a Service.
    var service: ByteString?
    /// The time, in seconds since 1970, after which an IPAddress without its Service counts as orphaned.
    var end: Int64
  }

  public static let type = ResourceType.builtIn("ipaddresses")
  public static let addressPrefix = type.prefix()
  /// The longest that kube-apiserver takes from creating an IPAddress to creating its Service.
  private static let orphanSeconds: Int64 = 60

  /// Records a created or updated IPAddress object.
  public mutating func update(address record: StoredRecord) {
    guard let name = Self.type.identity(ofKey: record.key)?.name else { return }
    let object = StoredValue(record.value).object
    let parent = object?[path: "spec", "parentRef"]
    let isService = parent?.string("resource") == "services"
    let time = object.flatMap { Timestamp.seconds($0.string("metadata", "creationTimestamp")) } ?? 0
    ipAddresses[name] = IPAddressEntry(
      revision: record.modRevision,
      service: isService ? parent.map { "\($0.string("namespace"))/\($0.string("name"))" } : nil,
      end: time + Self.orphanSeconds)
  }

  public var ipAddressCount: Int { ipAddresses.count }

  public mutating func remove(addressAt key: Bytes) {
    if let name = Self.type.identity(ofKey: key)?.name { ipAddresses[name] = nil }
  }

  /// Drops all IPAddress entries except those with these keys.
  public mutating func retainAddresses(at keys: Set<Bytes>) {
    ipAddresses = ipAddresses.filter { keys.contains(Self.key(of: $0.key)) }
  }

  private static func key(of address: ByteString) -> Bytes {
    type.key(namespace: nil, name: address)
  }

  /// Whether an address is allocated, or reserved by an IPAddress object for something other than the target Service.
  func isTaken(_ address: ByteString, for target: WriteTarget) -> Bool {
    if allocatedAddresses.contains(address) { return true }
    guard let entry = ipAddresses[address] else { return false }
    guard let service = entry.service else { return true }
    return service != "\(target.namespace ?? "")/\(target.name)"
      && target.stamp.seconds < entry.end
  }

  /// Whether a request specifies a ClusterIP or NodePort that is taken, and is not its Service's own.
  func hasTakenValue(of request: WriteRequest, replacing current: StoredRecord?) -> Bool {
    var claims = ServiceAllocations(request.body ?? .emptyObject)
    claims.subtract(ServiceAllocations(current.flatMap(request.read) ?? .emptyObject))
    return !claims.ports.isDisjoint(with: allocatedPorts)
      || claims.addresses.contains { isTaken($0, for: request.target) }
  }

  /// Returns the writes that create the IPAddress objects for a Service's new ClusterIPs.
  func creations(
    of addresses: Set<ByteString>, for service: Value, at stamp: RequestStamp
  ) -> [RelatedRecord] {
    addresses.sorted().enumerated().map { index, address in
      let object: Value = .object([
        "apiVersion": "networking.k8s.io/v1", "kind": "IPAddress",
        "metadata": .object([
          "name": .string(address), "uid": .string(stamp.numbered(index + 1).uniqueIdentifier),
          "creationTimestamp": .string(Timestamp.text(stamp.seconds)),
          "labels": .object([
            "ipaddress.kubernetes.io/ip-family": address.contains(":") ? "IPv6" : "IPv4",
            "ipaddress.kubernetes.io/managed-by": "ipallocator.k8s.io",
          ]),
        ]),
        "spec": .object([
          "parentRef": .object([
            "resource": "services", "namespace": .string(service.string("metadata", "namespace")),
            "name": .string(service.string("metadata", "name")),
          ])
        ]),
      ])
      guard let encoded = try? ObjectCodec.encode(object, as: .protobuf) else {
        fatalError("the schema has no IPAddress")
      }
      return RelatedRecord(
        key: Self.key(of: address),
        state: .changed(at: ipAddresses[address]?.revision ?? .zero), value: encoded.bytes)
    }
  }

  /// Returns the writes that delete the IPAddress objects of released ClusterIPs.
  static func removals(of addresses: Set<ByteString>) -> [RelatedRecord] {
    addresses.sorted().map { RelatedRecord(removing: key(of: $0)) }
  }
}
