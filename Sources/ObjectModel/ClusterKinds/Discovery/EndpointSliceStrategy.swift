internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct EndpointSliceStrategy: ResourceStrategy {
  typealias Object = EndpointSlice

  static let traits = KindTraits { $0.generation = .countsChanges }
  static let immutableFields: [Object.Field] = [\.addressType]

  /// Drops `deprecatedTopology`, which only the removed version v1beta1 could write.
  func prepareForCreate(_ slice: inout EndpointSlice, now: ByteString) {
    if slice.endpoints.allSatisfy(\.deprecatedTopology.isEmpty) { return }
    slice.endpoints.updateEach { $0.deprecatedTopology = [:] }
  }

  func prepareForUpdate(_ slice: inout EndpointSlice, from old: EndpointSlice, now: ByteString) {
    let hasNewEndpoints = slice.endpoints != old.endpoints
    if hasNewEndpoints { prepareForCreate(&slice, now: now) }
    // Labels count too, because they tie the slice to its Service.
    if hasNewEndpoints || slice.metadata.labels != old.metadata.labels {
      incrementGeneration(of: &slice, from: old)
    }
  }

  func warnings(for slice: EndpointSlice, replacing old: EndpointSlice?) -> [ByteString] {
    guard old == nil, slice.addressType == .fqdn else { return [] }
    return ["spec.addressType: FQDN endpoints are deprecated"]
  }

  static let typeRules: [TypeRule] = [
    .defaults(DiscoveryV1EndpointPort.self, values: [\.protocol: "TCP", \.name: ""]),
    .fields(DiscoveryV1EndpointPort.self, also: ForZone.self, ForNode.self, replacesSchema: true),
    .check(EndpointSlice.self) { $0.checkEndpointSlice($1) },
  ]
}

extension RuleChecker {
  fileprivate mutating func checkEndpointSlice(_ slice: EndpointSlice) {
    var names: Set<ByteString?> = []
    eachLimited(\.ports, of: slice, max: 20_000) { checker, port in
      checker.check(\.name, of: port, .label)
      if !names.insert(port.name).inserted { checker.duplicate(\EndpointPort.name, port.name?.raw) }
      checker.check(\.protocol, of: port, .portProtocol)
      checker.check(ifSet: \.appProtocol, of: port, .qualifiedName)
    }
    if let old, slice.endpoints == EndpointSlice(old).endpoints { return }
    eachLimited(\.endpoints, of: slice, max: 1_000) { checker, endpoint in
      let (addresses, field) = (endpoint.addresses, \Endpoint.addresses)
      if addresses.isEmpty { checker.required(field, "must contain at least 1 address") }
      if addresses.count > 100 { checker.tooMany(field, addresses.count, max: 100) }
      for (index, address) in addresses.enumerated() {
        checker.checkSliceAddress(address, slice.addressType, at: "\(field)[\(index)]")
      }
      checker.check(ifSet: \.nodeName, of: endpoint, .alwaysSubdomain)
      checker.check(ifSet: \.hostname, of: endpoint, .alwaysLabel)
      checker.ifSet(\.hints, of: endpoint) { checker, hints in
        checker.checkHints(\.forZones, of: hints, NameRules.errorMessages(labelValue:))
        checker.checkHints(\.forNodes, of: hints, NameRules.errorMessages(subdomain:))
      }
    }
  }

  private mutating func checkHints(
    _ field: KeyPath<EndpointHints, ListView<some ObjectView>>, of hints: EndpointHints,
    _ rule: (ByteString) -> [ByteString]
  ) {
    var names: Set<ByteString> = []
    eachLimited(field, of: hints, max: 8) { checker, hint in
      let name = hint.as(ForZone.self).name
      if !names.insert(name).inserted { checker.duplicate(\ForZone.name, .string(name)) }
      checker.invalid(\ForZone.name, name, rule(name))
    }
  }

  private mutating func checkSliceAddress(
    _ text: ByteString, _ type: EndpointSliceAddressType, at field: ByteString
  ) {
    if type == .fqdn { return checkDomainName(text, at: field) }
    guard type == .ipv4 || type == .ipv6,
      let address = checkStrictAddress(text, at: field, isCanonical: type == .ipv6)
    else { return }
    if address.family != type.rawValue {
      invalid(\Endpoint.addresses, .string(text), "must be an \(type) address")
    }
    checkRoutable(address, text, at: field)
  }

  private mutating func checkDomainName(_ text: ByteString, at field: ByteString) {
    if text.isEmpty { return required(field) }
    let name = text.hasSuffix(".") ? ByteString(text.dropLast()) : text
    let labels = name.split(separator: ".").map(ByteString.init)
    if !NameRules.isSubdomain(name) {
      invalid(field, .string(name), NameRules.errorMessages(subdomain: name).joined(separator: ","))
    } else if labels.count < 2 {
      invalid(
        field, .string(name), "should be a domain with at least two segments separated by dots")
    } else if let label = labels.first(where: { $0.utf8.count > 63 }) {
      check(.string(label), .label, at: field)
    }
  }
}

extension EndpointSliceStrategy: TableStrategy {
  static let cells: [ByteString: CellOf<EndpointSlice>] = [
    "AddressType": { slice, _ in slice.addressType.rawValue },
    "Ports": { slice, _ in
      let ports = slice.ports.map {
        $0.port.map { ByteString($0) } ?? Cells.text($0.name, or: "*")
      }
      return Cells.list(ports, atMost: 3, empty: Cells.unset)
    },
    "Endpoints": { slice, _ in
      Cells.list(slice.endpoints.flatMap(\.addresses), atMost: 3, empty: Cells.unset)
    },
  ]
}
