internal import APIMachinery
public import Documents
public import Primitives
public import Serialization

/// What a service has for itself: its addresses, and ports of all nodes.
public struct ServiceAllocations: Hashable, Sendable {
  /// The addresses, each written in its one way.
  public var addresses: Set<String> = []
  /// The ports.
  public var ports: Set<Int64> = []

  /// Nothing.
  public init() {}

  /// Whether it is nothing.
  public var isEmpty: Bool { addresses.isEmpty && ports.isEmpty }

  /// Adds what another one has.
  public mutating func formUnion(_ other: ServiceAllocations) {
    addresses.formUnion(other.addresses)
    ports.formUnion(other.ports)
  }

  /// Takes away what another one has.
  public mutating func subtract(_ other: ServiceAllocations) {
    for address in other.addresses { addresses.remove(address) }
    for port in other.ports { ports.remove(port) }
  }

  /// Reads a service.
  public init(_ service: Value) {
    let spec = service["spec"]
    // One without an address has none, whatever else it lists.
    let isHeadless = spec?["clusterIP"] == "None"
    for address in isHeadless ? [] : [spec?["clusterIP"]] + (spec?.list("clusterIPs") ?? []) {
      guard let text = address?.text, !text.isEmpty, text != "None" else { continue }
      addresses.insert(IPAddress(text)?.text ?? text)
    }
    for port in (spec?.list("ports") ?? []).map({ $0["nodePort"] }) + [spec?["healthCheckNodePort"]]
    {
      if let number = port?.integerValue, number != 0 { ports.insert(number) }
    }
  }
}

/// The records in which a kube-apiserver keeps what is taken.
///
/// Here the services themselves say that. The records are kept up to date so that such a server can take over, and because
/// they change whenever a service takes something: who finds them as they were knows of every service that has.
extension ServiceAllocator {
  /// The keys of all records that there may be, those of addresses first.
  public static let recordKeys = addressKeys + [portsKey, rangesKey]
  static let addressKeys = ["serviceips", "secondaryserviceips"].map {
    Bytes("/registry/ranges/\($0)".utf8)
  }
  static let portsKey = Bytes("/registry/ranges/servicenodeports".utf8)
  /// What the ranges of addresses are, where a kube-apiserver from 1.34 on keeps no records of them.
  static let rangesKey = ResourceType.builtIn("servicecidrs")
    .key(namespace: nil, name: "kubernetes")

  /// The network that the records of a store describe, in which nothing is taken yet; nil if no server gives out addresses
  /// there.
  /// - Parameter records: those of `recordKeys` that there are.
  public init?(_ records: [Bytes: StoredRecord]) {
    func object(_ key: Bytes) -> Value? { records[key].flatMap { StoredValue($0.value).object } }
    var ranges = Self.addressKeys.compactMap { object($0)?["range"]?.text }
    if ranges.isEmpty {
      ranges = (object(Self.rangesKey)?.list("spec", "cidrs") ?? []).compactMap(\.text)
    }
    guard !ranges.isEmpty else { return nil }
    if let ports = object(Self.portsKey).flatMap(Self.ports) {
      self.init(ranges: ranges, ports: ports)
    } else {
      self.init(ranges: ranges)
    }
    for key in rangeKeys {
      rangeStates[key] = .changed(at: records[key]?.modRevision ?? .zero)
    }
  }

  /// The ports that a record is about.
  private static func ports(in record: Value) -> ClosedRange<Int64>? {
    let ends = record.text("range").split(separator: "-").compactMap { Int64($0) }
    return ends.count == 2 && ends[0] <= ends[1] ? ends[0]...ends[1] : nil
  }

  /// Learns from a plan what is taken once it is carried out. The next plan may be made before that: its own transaction
  /// then holds only if this one has.
  /// - Returns: what the service has; nil if the plan takes nothing that was free.
  @discardableResult
  public mutating func reserve(_ plan: WritePlan) -> ServiceAllocations? {
    var takesSomething = false
    for record in plan.related where rangeKeys.contains(record.key) {
      guard let value = record.value else { continue }
      rangeStates[record.key] = .holding(value)
      takesSomething = true
    }
    guard takesSomething else { return nil }
    let claims = plan.claims
    markAllocated(claims)
    return claims
  }

  /// Goes on from the records as they are now.
  /// - Returns: false if something is taken there that is not known of: then the services have to be read.
  public mutating func resume(from records: [Bytes: StoredRecord]) -> Bool {
    var states: [Bytes: RecordState] = [:]
    for (key, taken) in ranges.map({ ($0.key, $0.taken) }) + [(Self.portsKey, recordedPorts)] {
      states[key] = .changed(at: records[key]?.modRevision ?? .zero)
      guard let record = records[key] else { continue }
      let data = StoredValue(record.value).object?["data"]?.text ?? ""
      guard let number = Base64.decoded(data), taken.contains(number) else { return false }
    }
    rangeStates = states
    return true
  }

  /// The keys of the records.
  public var rangeKeys: [Bytes] { ranges.map(\.key) + [Self.portsKey] }

  /// The records that change when a service takes what nobody had, or gives something back.
  /// - Parameter old: the service as it was; nil if it is new.
  /// - Parameter stamp: has random bits that no other request has.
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
        IPAddress(text).map { address in
          ranges.contains { Self.contains($0.range, address) }
        } ?? false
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

  /// The records that change when a service goes away. The record of addresses stays as it is until the next service takes
  /// one: else each deletion would be in the way of all others.
  /// - Parameter records: has that of `portsKey`, if there is one.
  static func related(
    toRemovalOf service: Value, _ records: [Bytes: StoredRecord], at stamp: RequestStamp
  ) -> [RelatedRecord] {
    let claims = ServiceAllocations(service)
    var related = removals(of: claims.addresses)
    guard !claims.ports.isEmpty, let record = records[portsKey],
      let object = StoredValue(record.value).object, let ports = ports(in: object),
      let number = Base64.decoded(object.text("data"))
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

  static func text(_ ports: ClosedRange<Int64>) -> String {
    "\(ports.lowerBound)-\(ports.upperBound)"
  }

  private func add(
    _ key: Bytes, _ range: String, _ number: Bytes, _ stamp: RequestStamp,
    to related: inout [RelatedRecord]
  ) {
    guard let state = rangeStates[key] else { return }
    // No two are alike: who finds what a certain plan writes knows that nobody has taken anything since.
    let record: Value = .object([
      "apiVersion": "v1", "kind": "RangeAllocation",
      "metadata": .object(["uid": .string(stamp.uniqueIdentifier)]),
      "range": .string(range), "data": .string(Base64.encoded(number)),
    ])
    guard let encoded = try? ObjectCodec.encode(record, as: .protobuf) else {
      fatalError("the schema has no RangeAllocation")
    }
    related.append(RelatedRecord(key: key, state: state, value: encoded.bytes))
  }
}

extension ServiceAllocator.AddressRange {
  /// Places of a range that a record has room for: 128 KiB of bits, all of a `/12`.
  private static let recordedMax: UInt128 = 1 << 20

  /// The place of an address in the record; nil if it has none there.
  func offset(of address: IPAddress) -> Int? {
    let first = range.address.bits + 1
    guard ServiceAllocator.contains(range, address), address.bits >= first,
      address.bits - first < Self.recordedMax
    else { return nil }
    return Int(address.bits - first)
  }
}
