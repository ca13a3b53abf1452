public import KeelsonAPIMachinery
public import KeelsonDocuments
public import KeelsonPrimitives
public import KeelsonSerialization

/// The ranges from which Services get their ClusterIPs and NodePorts.
public struct ServiceRanges: Hashable, Sendable {
  /// The values of `--service-cluster-ip-range` and `--service-node-port-range`, if they are given.
  public struct Flags: Hashable, Sendable {
    public var cidrs: [ByteString] = []
    public var ports: ClosedRange<Int64>?

    public init() {}
  }

  /// One IPv4 or IPv6 CIDR, or one of each. They determine the cluster's IP families, and the first is the primary one.
  public let defaults: [ByteString]
  /// The CIDRs that addresses are allocated from, in order.
  public let usable: [ByteString]
  public let ports: ClosedRange<Int64>

  /// kubeadm's default.
  public static let defaultCIDR = "10.96.0.0/12"
  public static let defaultPorts: ClosedRange<Int64> = 30_000...32_767
  public static let type = ResourceType.builtIn("servicecidrs")
  public static let defaultKey = type.key(namespace: nil, name: "kubernetes")
  /// The keys of the records that define the ranges. The last is a prefix.
  public static let recordKeys =
    ServiceAllocator.addressKeys + [ServiceAllocator.portsKey, type.prefix()]

  init(_ cidrs: [ByteString], ports: ClosedRange<Int64>) {
    (defaults, usable, self.ports) = (cidrs, cidrs, ports)
  }

  /// Determines the ranges from the records at `recordKeys`.
  ///
  /// The stored ServiceCIDRs come first, then the flags, and then the RangeAllocation records of Kubernetes before 1.33.
  public init(_ records: some Sequence<StoredRecord>, _ flags: Flags = Flags()) {
    var objects: [Bytes: Value] = [:]
    for record in records { objects[record.key] = StoredValue(record.value).object }
    let recorded = ServiceAllocator.addressKeys.compactMap { objects[$0]?["range"]?.string }
      .filter { IPRange($0) != nil }
    let stored = objects[Self.defaultKey].map(Self.cidrs) ?? []
    defaults = [stored, flags.cidrs, recorded].first { !$0.isEmpty } ?? [Self.defaultCIDR]
    let added = objects.filter {
      $0.key.starts(with: Self.type.prefix()) && $0.key != Self.defaultKey
    }
    .sorted { isOrdered($0.key, before: $1.key) }.map(\.value)
    usable =
      (objects[Self.defaultKey].map(Self.isReady) ?? true ? defaults : [])
      + added.filter(Self.isReady).flatMap(Self.cidrs)
    ports =
      flags.ports ?? objects[ServiceAllocator.portsKey].flatMap(ServiceAllocator.ports)
      ?? Self.defaultPorts
  }

  /// The ClusterIP of the `kubernetes` Service: the first address of the primary range.
  public var kubernetesAddress: ByteString {
    guard var address = IPRange(defaults[0])?.network else { return "" }
    address.bits += 1
    return address.text
  }

  /// Returns the well-formed CIDRs of a ServiceCIDR.
  public static func cidrs(of object: Value) -> [ByteString] {
    object.list("spec", "cidrs").compactMap(\.string).filter { IPRange($0) != nil }
  }

  /// Whether a ServiceCIDR may give addresses. One without conditions may, so that no controller is needed.
  private static func isReady(_ object: Value) -> Bool {
    object[path: "metadata", "deletionTimestamp"] == nil
      && !object.list("status", "conditions").contains {
        $0["type"] == "Ready" && $0["status"] != "True"
      }
  }
}
