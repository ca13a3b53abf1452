internal import Documents
internal import Primitives

struct EndpointsStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["/Endpoints"] }
  var allowsCreateOnUpdate: Bool { true }
  var cells: [ByteString: Cell] { Cells.endpointsCells }
  var warnsOnEveryUpdate: Bool { true }

  func warnings(for object: Value, isNew: Bool) -> [ByteString] {
    ["v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice"]
  }

  var defaults: DefaultValues { ["core.v1.EndpointPort": ["protocol": "TCP"]] }

  var fieldRules: FieldRules { ["core.v1.EndpointPort core.v1.EndpointAddress": ["*": .custom]] }
  var typeChecks: TypeChecks { ["core.v1.EndpointSubset": { $0.checkSubset($1) }] }
}

extension RuleChecker {
  fileprivate mutating func checkSubset(_ subset: Value) {
    let lists = ["addresses", "notReadyAddresses"]
    if lists.allSatisfy({ subset[$0] == nil }) {
      required("", "must specify `addresses` or `notReadyAddresses`")
    }
    for list in lists { each(list, in: subset.list(list)) { $0.checkEndpointAddress($1) } }
    let ports = subset.list("ports")
    each("ports", in: ports) { $0.checkEndpointPort($1, isOneOfMany: ports.count > 1) }
  }

  private mutating func checkEndpointAddress(_ endpoint: Value) {
    let text = endpoint.string("ip")
    let address = checkStrictAddress(text, at: "ip") ?? IPAddress(legacy: text)
    check(endpoint["hostname"], .label, at: "hostname")
    check(ifSet: "nodeName", of: endpoint, .alwaysSubdomain)
    // kube-apiserver reports two errors: one from the syntax check and one from the range check.
    if address == nil { invalid("ip", .string(text), "must be a valid IP address") }
    checkRoutable(address, text, at: "ip")
  }

  /// Validates what the ports of Endpoints and of a Service have in common.
  mutating func checkEndpointPort(_ port: Value, isOneOfMany: Bool) {
    if isOneOfMany { require(strings: "name", of: port) }
    check(port["name"], .label, at: "name")
    check(port["port"], .port, at: "port")
    check(port["protocol"], .portProtocol, at: "protocol")
    check(ifSet: "appProtocol", of: port, .qualifiedName)
  }
}

extension Cells {
  fileprivate static let endpointsCells: [ByteString: Cell] = [
    "Endpoints": { object, _ in endpoints(object) }
  ]

  static func endpoints(_ object: Value) -> ByteString {
    let subsets = object.list("subsets")
    if subsets.isEmpty { return none }
    let shownMax = 3
    var (first, total) = ([ByteString](), 0)
    for subset in subsets {
      let ports = subset.list("ports")
      total += subset.list("addresses").count * max(1, ports.count)
      if first.count >= shownMax { continue }
      let addresses = subset.list("addresses").prefix(shownMax).map { $0.string("ip") }
      if ports.isEmpty { first += addresses }
      for port in ports.prefix(shownMax).map({ $0.number("port") }) {
        first += addresses.map { $0.contains(":") ? "[\($0)]:\(port)" : "\($0):\(port)" }
      }
    }
    return list(first, atMost: shownMax, of: total, empty: "")
  }
}
