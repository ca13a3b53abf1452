internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonKinds
public import KeelsonPrimitives
internal import KeelsonRequests
public import KeelsonSerialization

/// Allocates ClusterIPs and NodePorts for Services.
///
/// Planning only picks free values. The caller owns the allocator, serializes allocations and records their results.
public struct ServiceAllocator: Sendable {
  struct AddressRange: Sendable {
    /// The range in CIDR notation.
    let text: ByteString
    let range: IPRange
    /// The key of the range's RangeAllocation record.
    let key: Bytes
    var taken = AllocationBitmap()
  }

  /// One IPv4 or IPv6 range, or one of each. The first is the primary range.
  private(set) var ranges: [AddressRange] = []
  /// The ranges that addresses are allocated from, which include those of added ServiceCIDRs.
  let usable: [IPRange]
  let configuration: ServiceRanges
  public var ports: ClosedRange<Int64> { configuration.ports }
  private(set) var recordedPorts = AllocationBitmap()
  /// The ClusterIPs of all Services, in canonical form.
  private(set) var allocatedAddresses: Set<ByteString> = []
  private(set) var allocatedPorts: Set<Int64> = []
  /// The known IPAddress objects, by address.
  var ipAddresses: [ByteString: IPAddressEntry] = [:]
  /// The preconditions on the records at `rangeKeys` for the next allocation.
  public var rangeStates: [Bytes: RecordState] = [:]

  /// Creates an empty allocator. `ranges` holds one IPv4 or IPv6 CIDR, or one of each.
  public init(ranges: [ByteString], ports: ClosedRange<Int64> = ServiceRanges.defaultPorts) {
    self.init(ServiceRanges(ranges, ports: ports))
  }

  init(_ configuration: ServiceRanges) {
    self.configuration = configuration
    usable = configuration.usable.compactMap(IPRange.init)
    for (key, text) in zip(Self.addressKeys, configuration.defaults) {
      guard let range = IPRange(text) else { continue }
      ranges.append(AddressRange(text: text, range: range, key: key))
    }
  }

  /// Changes the ranges, and keeps all allocations.
  public mutating func use(_ configuration: ServiceRanges) {
    if configuration == self.configuration { return }
    var (new, claims) = (ServiceAllocator(configuration), ServiceAllocations())
    (claims.addresses, claims.ports) = (allocatedAddresses, allocatedPorts)
    new.markAllocated(claims)
    new.ipAddresses = ipAddresses
    new.rangeStates = rangeStates
    self = new
  }

  public mutating func markAllocated(_ claims: ServiceAllocations) {
    for text in claims.addresses where allocatedAddresses.insert(text).inserted {
      guard let address = IPAddress(text) else { continue }
      for index in ranges.indices {
        if let offset = ranges[index].offset(of: address) { ranges[index].taken.insert(offset) }
      }
    }
    for port in claims.ports where allocatedPorts.insert(port).inserted && ports.contains(port) {
      recordedPorts.insert(Int(port - ports.lowerBound))
    }
  }

  public mutating func release(_ claims: ServiceAllocations) {
    for text in claims.addresses where allocatedAddresses.remove(text) != nil {
      guard let address = IPAddress(text) else { continue }
      for index in ranges.indices {
        if let offset = ranges[index].offset(of: address) { ranges[index].taken.remove(offset) }
      }
    }
    for port in claims.ports where allocatedPorts.remove(port) != nil && ports.contains(port) {
      recordedPorts.remove(Int(port - ports.lowerBound))
    }
  }

  /// The minimum size of the window at the start of a range from which addresses are picked.
  private static let addressesMin = 1 << 12
  /// The minimum number of free addresses in the window, which makes an early reuse unlikely.
  private static let freeAddressesMin = 3 << 10
  /// The distance between two offsets that are tried. A prime above any count visits each offset
  /// once, and does not walk through a full part of the window as a distance of 1 would.
  private static let probeStride = 2_654_435_761

  /// Assigns the ClusterIPs and NodePorts that a Service does not specify. `old` is nil on create.
  /// - Parameter requested: the object as the client sent it.
  /// - Returns: errors for unavailable values that count only if validation finds none.
  /// - Throws: if a range is full, or a requested value is unavailable.
  func complete(
    _ object: inout Value, replacing old: Value?, requested: Value, _ target: WriteTarget
  ) throws(APIError) -> [FieldError] {
    guard case .object(var spec)? = object["spec"], spec["type"] != "ExternalName" else {
      return []
    }
    if requested.list("spec", "ipFamilies").isEmpty, old?[path: "spec", "ipFamilies"] == nil {
      preferPrimaryFamily(in: &spec)
    }
    var errors = try addAddresses(to: &spec, old?["spec"], target)
    if errors.isEmpty, spec["type"] == "NodePort" || spec["type"] == "LoadBalancer" {
      errors = try addPorts(to: &spec, old?["spec"], target.stamp)
    }
    guard !errors.isEmpty, let schema = target.schema else {
      object = object.with("spec", .object(spec))
      return errors
    }
    // kube-apiserver allocates after it has validated the addresses and families, but before it validates the rest.
    let isMalformed = ObjectRules.errors(in: object, replacing: old, target.type, schema).contains {
      $0.field.hasPrefix("spec.clusterIPs") || $0.field.hasPrefix("spec.ipFamil")
    }
    if isMalformed { return errors }
    throw target.invalid(errors, object)
  }

  /// Corrects the default of `ipFamilies`. The strategy starts it with IPv4, because it does not know the ranges.
  private func preferPrimaryFamily(in spec: inout Value.Object) {
    guard ranges.first?.range.address.isVersion6 == true, spec["clusterIP"] ?? "None" == "None",
      let families = spec["ipFamilies"]?.elements, families.first == "IPv4"
    else { return }
    spec["ipFamilies"] = .array(families.count == 1 ? ["IPv6"] : families.reversed())
  }

  private func addAddresses(
    to spec: inout Value.Object, _ old: Value?, _ target: WriteTarget
  ) throws(APIError) -> [FieldError] {
    let known = ranges.map(\.range)
    var families = (spec["ipFamilies"]?.elements ?? []).compactMap(\.string)
    var addresses = spec["clusterIPs"]?.elements ?? []
    let isHeadless = spec["clusterIP"] == "None"
    if isHeadless, spec["selector"] == nil { return [] }
    // Validation rejects such a Service. Return early, because a long list would delay other allocations.
    if families.count > 2 || addresses.count > 2 || Set(families).count < families.count
      || spec["clusterIP"] != addresses.first
    {
      return []
    }
    let errors = unconfigured(families, of: spec, old)
    if !errors.isEmpty { return errors }
    // Validation rejects these too, and must not cite an address that the client never gave.
    let releasesAddress = addresses.count == 1 && old?.list("clusterIPs").count == 2
    if spec["ipFamilyPolicy"] == "SingleStack" ? families.count == 2 : releasesAddress { return [] }
    if spec["ipFamilyPolicy"] != "SingleStack", addresses.count < 2 {
      families += known.map(Self.family).filter { !families.contains($0) }
    }
    spec["ipFamilies"] = .array(families.map(Value.string))
    if isHeadless { return [] }
    for address in addresses where !(old?.list("clusterIPs").contains(address) ?? false) {
      let text = address.string ?? ""
      guard let number = IPAddress(text) else { return [] }
      let isInside = usable.contains { Self.isAllocatable(number, in: $0) }
      if isInside, !isTaken(number.text, for: target) { continue }
      let reason =
        isInside
        ? "provided IP is already allocated"
        : "the provided network does not match the current range"
      return [
        .invalid("spec.clusterIPs", .array(addresses), "failed to allocate IP \(text): \(reason)")
      ]
    }
    for family in families.dropFirst(addresses.count) {
      guard known.contains(where: { Self.family($0) == family }) else { continue }
      let candidates = usable.lazy.filter { Self.family($0) == family }
      guard let address = candidates.compactMap({ freeAddress(in: $0, target) }).first else {
        throw .internalError("failed to allocate a serviceIP: range is full")
      }
      addresses.append(.string(address))
    }
    spec["clusterIPs"] = addresses.isEmpty ? nil : .array(addresses)
    spec["clusterIP"] = addresses.first
    return []
  }

  /// Returns errors for the IP families that have no range. A configuration that an update leaves alone stays valid.
  private func unconfigured(_ families: [ByteString], of spec: Value.Object, _ old: Value?)
    -> [FieldError]
  {
    let policy = spec["ipFamilyPolicy"]
    // A headless Service needs no ranges until it has a selector.
    if let old, old["ipFamilies"] == spec["ipFamilies"], old["ipFamilyPolicy"] == policy,
      old["clusterIP"] != "None" || old["selector"] != nil
    {
      return []
    }
    var errors: [FieldError] = []
    if ranges.count == 1, policy == "RequireDualStack" {
      errors.append(
        .invalid(
          "spec.ipFamilyPolicy", policy, "this cluster is not configured for dual-stack services"))
    }
    let addresses = spec["clusterIP"] == "None" ? [] : spec["clusterIPs"]?.elements ?? []
    for (index, family) in families.enumerated()
    where !ranges.contains(where: { Self.family($0.range) == family }) {
      if index < addresses.count {
        let detail = "\(family) is not configured on this cluster"
        return [.invalid("spec.clusterIPs[\(index)]", .array(addresses), detail)]
      }
      errors.append(
        .invalid("spec.ipFamilies[\(index)]", .string(family), "not configured on this cluster"))
    }
    return errors
  }

  private func addPorts(
    to spec: inout Value.Object, _ old: Value?, _ stamp: RequestStamp
  ) throws(APIError) -> [FieldError] {
    func named(_ port: Value?) -> Int64? { port?.integerValue.flatMap { $0 == 0 ? nil : $0 } }
    let wanted = spec["ports"]?.elements ?? []
    let pairs = wanted.compactMap { port in named(port["nodePort"]).map { (port.port, $0) } }
    let present = Set((old?.list("ports") ?? []).compactMap { named($0["nodePort"]) })
    // In a new Service, entries with the same port, such as TCP and UDP, share one NodePort.
    var shared = old == nil ? Dictionary(pairs) { first, _ in first } : [:]
    var reserved = Set(pairs.map(\.1))
    if let port = named(spec["healthCheckNodePort"]) { reserved.insert(port) }
    /// Maps each NodePort assigned so far to its Service port.
    var taken: [Int64: Int64] = [:]
    func errorMessage(about port: Int64) -> ByteString? {
      if !ports.contains(port) {
        return "provided port is not in the valid range. The range of valid ports is "
          + Self.text(ports)
      }
      let isTaken = allocatedPorts.contains(port) || taken[port] != nil
      return isTaken ? "provided port is already allocated" : nil
    }

    var uses: Set<[Value?]> = []
    var completed: [Value] = []
    for (index, port) in wanted.enumerated() {
      let own = named(port["nodePort"])
      if own == nil, spec["type"] != "NodePort", spec["allocateLoadBalancerNodePorts"] == false {
        completed.append(port)
        continue
      }
      let given = own ?? shared[port.port]
      guard let number = given ?? freePort(stamp, without: reserved) else {
        throw .internalError("failed to allocate a nodePort: range is full")
      }
      completed.append(port.with("nodePort", .integer(number)))
      if old != nil, !uses.insert([port["protocol"], .integer(number)]).inserted {
        throw .unknown("duplicate nodePort: {\(port.string("protocol")) \(number)}")
      }
      let isShared = old == nil ? taken[number] == port.port : taken[number] != nil
      if given != nil, present.contains(number) || isShared { continue }
      if given != nil, let errorMessage = errorMessage(about: number) {
        return [.invalid("spec.ports[\(index)].nodePort", .integer(number), errorMessage)]
      }
      taken[number] = port.port
      reserved.insert(number)
      if old == nil, shared[port.port] == nil { shared[port.port] = number }
    }
    if !completed.isEmpty { spec["ports"] = .array(completed) }
    if !ServiceSpec(.object(spec)).hasHealthCheckPort { return [] }
    if let port = named(spec["healthCheckNodePort"]) {
      if !ServiceSpec(old ?? .null).hasHealthCheckPort, let errorMessage = errorMessage(about: port)
      {
        throw .internalError(
          "failed to allocate requested HealthCheck NodePort \(port): \(errorMessage)")
      }
    } else if let free = freePort(stamp, without: reserved) {
      spec["healthCheckNodePort"] = .integer(free)
    } else {
      throw .internalError("failed to allocate a HealthCheck NodePort 0: range is full")
    }
    return []
  }

  // MARK: Free addresses and ports

  private static func family(_ range: IPRange) -> ByteString {
    range.address.isVersion6 ? "IPv6" : "IPv4"
  }

  /// Whether an address is in the range and is neither its network address nor its IPv4 broadcast address.
  private static func isAllocatable(_ address: IPAddress, in range: IPRange) -> Bool {
    guard range.contains(address) else { return false }
    let mask = (UInt128(1) << (range.address.bitCount - range.length)) &- 1
    let offset = address.bits & mask
    return offset != 0 && (address.isVersion6 || offset != mask)
  }

  /// Returns a random free address, so that addresses are not reused soon. It searches only the
  /// start of a large range, and skips the first and last address of the searched part.
  func freeAddress(in range: IPRange, _ target: WriteTarget) -> ByteString? {
    let rest = range.address.bitCount - range.length
    // Each allocation adds a bitmap of the whole window to the store's history, so keep it small.
    let used = allocatedAddresses.count
    let wanted = max(Self.addressesMin, used + max(Self.freeAddressesMin, used / 4))
    let count = rest > 30 ? wanted : min(wanted, 1 << rest)
    guard count > 2 else { return nil }
    func free(_ isFree: (ByteString) -> Bool) -> ByteString? {
      Self.free(of: count - 2, reserving: 16, atMost: 256, target.stamp) { offset in
        var address = range.network
        address.bits += 1 + UInt128(offset)
        let text = address.text
        return isFree(text) ? text : nil
      }
    }
    // Prefer addresses without an IPAddress object, because a kube-apiserver may be about to delete an orphaned one.
    return free { ipAddresses[$0] == nil && !allocatedAddresses.contains($0) }
      ?? free { !isTaken($0, for: target) }
  }

  func freePort(_ stamp: RequestStamp, without reserved: Set<Int64>) -> Int64? {
    Self.free(of: ports.count, reserving: 32, atMost: 128, stamp) { offset in
      let port = ports.lowerBound + Int64(offset)
      return allocatedPorts.contains(port) || reserved.contains(port) ? nil : port
    }
  }

  /// Returns the first free value that `find` yields. The lowest offsets, one in `share`, are reserved for static
  /// assignment and used last (https://kubernetes.io/docs/concepts/services-networking/cluster-ip-allocation).
  private static func free<Found>(
    of count: Int, reserving share: Int, atMost most: Int, _ stamp: RequestStamp,
    _ find: (Int) -> Found?
  ) -> Found? {
    let reserved = count <= 16 ? 0 : min(max(16, count / share), most)
    let others = count - reserved
    let start = Int(truncatingIfNeeded: (stamp.random >> 32) % UInt128(others))
    for step in 0..<others {
      if let found = find(reserved + (start + step * probeStride) % others) { return found }
    }
    return (0..<reserved).lazy.compactMap(find).first
  }
}

extension Value {
  fileprivate var port: Int64 { self["port"]?.integerValue ?? 0 }
}
