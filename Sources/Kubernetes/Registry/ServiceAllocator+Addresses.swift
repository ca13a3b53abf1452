public import APIMachinery
internal import Documents
public import Primitives
internal import Requests
public import Serialization

/// The IPAddress objects, by which a kube-apiserver gives out addresses: whoever creates that of an address has it.
///
/// So a service here is written together with those of its addresses.
extension ServiceAllocator {
  /// What an IPAddress object says.
  struct IPAddressEntry: Sendable {
    /// When it was changed.
    var revision: Revision
    /// The service that it is for, as `NAMESPACE/NAME`; nil: the address is somebody else's.
    var service: String?
    /// Until when the service may yet come, in seconds since 1970.
    var end: Int64
  }

  public static let type = ResourceType.builtIn("ipaddresses")
  /// What the keys of the objects begin with.
  public static let addressPrefix = type.prefix()
  /// How long a kube-apiserver takes at most from the object to the service, in seconds. Later the service is gone.
  private static let orphanSeconds: Int64 = 60

  /// Learns of such an object.
  public mutating func update(address record: StoredRecord) {
    guard let name = Self.type.identity(ofKey: record.key)?.name else { return }
    let object = StoredValue(record.value).object
    let parent = object?[path: "spec", "parentRef"]
    let isService = parent?.text("resource") == "services"
    let time = object.flatMap { Timestamp.seconds($0.text("metadata", "creationTimestamp")) } ?? 0
    ipAddresses[name] = IPAddressEntry(
      revision: record.modRevision,
      service: isService ? parent.map { "\($0.text("namespace"))/\($0.text("name"))" } : nil,
      end: time + Self.orphanSeconds)
  }

  /// How many such objects are known.
  public var ipAddressCount: Int { ipAddresses.count }

  /// Learns that such an object is gone.
  public mutating func remove(addressAt key: Bytes) {
    if let name = Self.type.identity(ofKey: key)?.name { ipAddresses[name] = nil }
  }

  /// Forgets all of them but those with these keys.
  public mutating func retainAddresses(at keys: Set<Bytes>) {
    ipAddresses = ipAddresses.filter { keys.contains(Self.key(of: $0.key)) }
  }

  private static func key(of address: String) -> Bytes { type.key(namespace: nil, name: address) }

  /// Whether a service cannot have an address.
  func isTaken(_ address: String, for target: WriteTarget) -> Bool {
    if allocatedAddresses.contains(address) { return true }
    guard let entry = ipAddresses[address] else { return false }
    guard let service = entry.service else { return true }
    return service != "\(target.namespace ?? "")/\(target.name)"
      && target.stamp.seconds < entry.end
  }

  /// The objects of addresses that a service takes.
  func creations(
    of addresses: Set<String>, for service: Value, at stamp: RequestStamp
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
            "resource": "services", "namespace": .string(service.text("metadata", "namespace")),
            "name": .string(service.text("metadata", "name")),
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

  /// Has the objects of addresses go away that a service gives back.
  static func removals(of addresses: Set<String>) -> [RelatedRecord] {
    addresses.sorted().map { RelatedRecord(removing: key(of: $0)) }
  }
}
