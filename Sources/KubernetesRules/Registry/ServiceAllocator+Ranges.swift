internal import KeelsonAPIMachinery
public import KeelsonDocuments
public import KeelsonPrimitives
public import KeelsonSerialization

/// The ClusterIPs and NodePorts of a Service.
public struct ServiceAllocations: Hashable, Sendable {
  /// The ClusterIPs, in canonical form.
  public var addresses: Set<ByteString> = []
  public var ports: Set<Int64> = []

  public init() {}

  public var isEmpty: Bool { addresses.isEmpty && ports.isEmpty }

  public mutating func formUnion(_ other: ServiceAllocations) {
    addresses.formUnion(other.addresses)
    ports.formUnion(other.ports)
  }

  public mutating func subtract(_ other: ServiceAllocations) {
    for address in other.addresses { addresses.remove(address) }
    for port in other.ports { ports.remove(port) }
  }

  public init(_ service: Value) {
    let spec = service["spec"]
    // A headless Service has no addresses, whatever `clusterIPs` lists.
    let isHeadless = spec?["clusterIP"] == "None"
    for address in isHeadless ? [] : [spec?["clusterIP"]] + (spec?.list("clusterIPs") ?? []) {
      guard let text = address?.string, !text.isEmpty, text != "None" else { continue }
      addresses.insert(IPAddress(text)?.text ?? text)
    }
    for port in (spec?.list("ports") ?? []).map({ $0["nodePort"] }) + [spec?["healthCheckNodePort"]]
    {
      if let number = port?.integerValue, number != 0 { ports.insert(number) }
    }
  }
}

/// kube-apiserver's RangeAllocation records.
///
/// Here the Services are the source of truth. The records are maintained so that a kube-apiserver can take over, and
/// because every allocation changes them: if they are unchanged, no Service has allocated anything since.
extension ServiceAllocator {
  /// The keys of the records that describe the default ranges.
  public static let recordKeys = addressKeys + [portsKey, ServiceRanges.defaultKey]

  package static let addressKeys = ["serviceips", "secondaryserviceips"].map {
    Bytes("/registry/ranges/\($0)".utf8)
  }
  static let portsKey = Bytes("/registry/ranges/servicenodeports".utf8)

  /// Creates an empty allocator from the records at `recordKeys`, and any other ServiceCIDRs. Returns nil if they define
  /// no ClusterIP range, and there are no `flags` of a server.
  public init?(_ records: [Bytes: StoredRecord], _ flags: ServiceRanges.Flags? = nil) {
    let hasRange = (Self.addressKeys + [ServiceRanges.defaultKey]).contains { records[$0] != nil }
    guard hasRange || flags != nil else { return nil }
    self.init(ServiceRanges(records.values, flags ?? ServiceRanges.Flags()))
    for key in rangeKeys {
      rangeStates[key] = .changed(at: records[key]?.modRevision ?? .zero)
    }
  }

  static func ports(in record: Value) -> ClosedRange<Int64>? {
    let ends = record.string("range").split(separator: "-").compactMap { UInt16($0) }
    return ends.count == 2 && ends[0] <= ends[1] ? Int64(ends[0])...Int64(ends[1]) : nil
  }

  /// Reserves a plan's ClusterIPs and NodePorts before it commits, so that the next Service can be planned at once. The
  /// next transaction then succeeds only if this one did.
  /// - Returns: the Service's allocations, or nil if the plan changes no RangeAllocation.
  @discardableResult
  public mutating func reserve(_ plan: WritePlan) -> ServiceAllocations? {
    guard let claims = expect(plan) else { return nil }
    markAllocated(claims)
    return claims
  }

  /// Like `reserve`, but the caller must mark the allocations before the next Service is planned.
  package mutating func expect(_ plan: WritePlan) -> ServiceAllocations? {
    var takesSomething = false
    for record in plan.related where rangeKeys.contains(record.key) {
      guard let value = record.value else { continue }
      rangeStates[record.key] = .holding(value)
      takesSomething = true
    }
    return takesSomething ? plan.claims : nil
  }

  /// Resets the preconditions to the current records. Returns false if they hold allocations that this allocator does
  /// not know, in which case the caller must reload the Services.
  public mutating func resume(from records: [Bytes: StoredRecord]) -> Bool {
    var states: [Bytes: RecordState] = [:]
    for (key, taken) in ranges.map({ ($0.key, $0.taken) }) + [(Self.portsKey, recordedPorts)] {
      states[key] = .changed(at: records[key]?.modRevision ?? .zero)
      guard let record = records[key] else { continue }
      let data = StoredValue(record.value).object?["data"]?.string ?? ""
      guard let number = Base64.decoded(data), taken.contains(number) else { return false }
    }
    rangeStates = states
    return true
  }

  public var rangeKeys: [Bytes] { ranges.map(\.key) + [Self.portsKey] }

  /// Returns the writes for the ClusterIPs and NodePorts that a Service allocates or releases. `old` is nil on create,
  /// and `stamp` must be unique to the request.
  func related(to service: Value, replacing old: Value?, at stamp: RequestStamp) -> [RelatedRecord]
  {
    let claims = ServiceAllocations(service)
    let former = ServiceAllocations(old ?? .emptyObject)
    let returned = former.addresses.subtracting(claims.addresses)
    var related = Self.removals(of: returned)
    let taken = claims.addresses.subtracting(former.addresses)
    if !taken.isEmpty {
      let (offsets, others) = (
        claims.addresses.compactMap(IPAddress.init), returned.compactMap(IPAddress.init)
      )
      for range in ranges {
        let number = range.taken.number(
          with: offsets.compactMap(range.offset), without: others.compactMap(range.offset))
        add(range.key, range.text, number, stamp, to: &related)
      }
      let known = taken.filter { text in
        IPAddress(text).map { address in usable.contains { $0.contains(address) } } ?? false
      }
      related += creations(of: known, for: service, at: stamp)
    }
    if claims.ports != former.ports {
      let number = recordedPorts.number(
        with: offsets(of: claims.ports), without: offsets(of: former.ports))
      add(Self.portsKey, Self.text(ports), number, stamp, to: &related)
    }
    return related
  }

  /// Returns the writes for a deleted Service. The ClusterIP bitmap is left for the next allocation to correct, so that
  /// concurrent deletions do not conflict. `records` holds the record at `portsKey` if it exists.
  static func related(
    toRemovalOf service: Value, _ records: [Bytes: StoredRecord], at stamp: RequestStamp
  ) -> [RelatedRecord] {
    let claims = ServiceAllocations(service)
    var related = removals(of: claims.addresses)
    guard !claims.ports.isEmpty, let record = records[portsKey],
      let object = StoredValue(record.value).object, let ports = ports(in: object),
      let number = Base64.decoded(object.string("data"))
    else { return related }
    var allocator = ServiceAllocator(ranges: [], ports: ports)
    allocator.rangeStates[portsKey] = .changed(at: record.modRevision)
    let rest = AllocationBitmap(number).number(without: allocator.offsets(of: claims.ports))
    allocator.add(portsKey, text(ports), rest, stamp, to: &related)
    return related
  }

  private func offsets(of ports: Set<Int64>) -> [Int] {
    ports.filter(self.ports.contains).map { Int($0 - self.ports.lowerBound) }
  }

  static func text(_ ports: ClosedRange<Int64>) -> ByteString {
    "\(ports.lowerBound)-\(ports.upperBound)"
  }

  private func add(
    _ key: Bytes, _ range: ByteString, _ number: Bytes, _ stamp: RequestStamp,
    to related: inout [RelatedRecord]
  ) {
    guard let state = rangeStates[key] else { return }
    // The UID makes every written value unique, so a matching value proves that nothing was allocated since.
    let record: Value = .object([
      "apiVersion": "v1", "kind": "RangeAllocation",
      "metadata": .object(["uid": .string(stamp.uniqueIdentifier)]),
      "range": .string(range), "data": .string(ByteString(Base64.encoded(number))),
    ])
    guard let encoded = try? ObjectCodec.encode(record, as: .protobuf) else {
      fatalError("the schema has no RangeAllocation")
    }
    related.append(RelatedRecord(key: key, state: state, value: encoded.bytes))
  }
}

extension ServiceAllocator.AddressRange {
  /// The maximum number of bits in an allocation bitmap: 128 KiB, which covers an IPv4 `/12`.
  private static let recordedMax: UInt128 = 1 << 20

  /// Returns the address's offset in the bitmap, or nil if it is outside.
  func offset(of address: IPAddress) -> Int? {
    let first = range.address.bits + 1
    guard range.contains(address), address.bits >= first,
      address.bits - first < Self.recordedMax
    else { return nil }
    return Int(address.bits - first)
  }
}
