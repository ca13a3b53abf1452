internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct EndpointsStrategy: ResourceStrategy {
  typealias Object = Endpoints

  static let traits = KindTraits {
    $0.allowsCreateOnUpdate = true
    $0.warnsOnEveryUpdate = true
  }

  func warnings(for endpoints: Endpoints, replacing old: Endpoints?) -> [ByteString] {
    ["v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice"]
  }

  static let typeRules: [TypeRule] = [
    .defaults(EndpointPort.self, values: [\.protocol: "TCP"]),
    .fields(EndpointPort.self, also: EndpointAddress.self, replacesSchema: true),
    .check(EndpointSubset.self) { $0.checkSubset($1) },
  ]
}

extension RuleChecker {
  fileprivate mutating func checkSubset(_ subset: EndpointSubset) {
    if subset.addresses.isEmpty, subset.notReadyAddresses.isEmpty {
      required("", "must specify `addresses` or `notReadyAddresses`")
    }
    each(\.addresses, of: subset) { $0.checkEndpointAddress($2) }
    each(\.notReadyAddresses, of: subset) { $0.checkEndpointAddress($2) }
    each(\.ports, of: subset) { $0.checkEndpointPort($2, isOneOfMany: subset.ports.count > 1) }
  }

  private mutating func checkEndpointAddress(_ endpoint: EndpointAddress) {
    let (text, field) = (endpoint.ip, \EndpointAddress.ip)
    let address = checkStrictAddress(text, at: field) ?? IPAddress(legacy: text)
    check(\.hostname, of: endpoint, .label)
    check(ifSet: \.nodeName, of: endpoint, .alwaysSubdomain)
    // kube-apiserver reports two errors: one from the syntax check and one from the range check.
    if address == nil { invalid(field, .string(text), "must be a valid IP address") }
    checkRoutable(address, text, at: field)
  }

  /// Validates what the ports of Endpoints and of a Service have in common.
  mutating func checkEndpointPort(_ port: EndpointPort, isOneOfMany: Bool) {
    if isOneOfMany { require(\.name, of: port) }
    checkMembers(of: port, [\.name: .label, \.port: .port, \.protocol: .portProtocol])
    check(ifSet: \.appProtocol, of: port, .qualifiedName)
  }
}

extension EndpointsStrategy: TableStrategy {
  static let cells: [ByteString: CellOf<Endpoints>] = [
    "Endpoints": { endpoints, _ in Cells.endpoints(endpoints.raw) }
  ]
}

extension Cells {
  static func endpoints(_ object: Value) -> ByteString {
    let subsets = Endpoints(object).subsets
    if subsets.isEmpty { return none }
    let shownMax = 3
    var (first, total) = ([ByteString](), 0)
    for subset in subsets {
      let ports = subset.ports
      total += subset.addresses.count * max(1, ports.count)
      if first.count >= shownMax { continue }
      let addresses = subset.addresses.prefix(shownMax).map(\.ip)
      if ports.isEmpty { first += addresses }
      for port in ports.prefix(shownMax).map(\.port) {
        first += addresses.map { $0.contains(":") ? "[\($0)]:\(port)" : "\($0):\(port)" }
      }
    }
    return list(first, atMost: shownMax, of: total, empty: "")
  }
}
