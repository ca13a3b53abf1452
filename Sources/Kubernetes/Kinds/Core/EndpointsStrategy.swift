internal import Documents

struct EndpointsStrategy: ResourceStrategy {
  var kinds: [String] { ["/Endpoints"] }
  var allowsCreateOnUpdate: Bool { true }
  var cells: [String: Cell] { Cells.endpointsCells }
  var warnsOnEveryUpdate: Bool { true }

  func warnings(for object: Value, isNew: Bool) -> [String] {
    ["v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice"]
  }

  var defaults: DefaultValues { ["core.v1.EndpointPort": ["protocol": "TCP"]] }

  var fieldRules: FieldRules {
    [
      "core.v1.EndpointPort": ["port": .port],
      "core.v1.EndpointAddress": ["ip": .custom],
    ]
  }

  var typeRules: TypeChecks { ["core.v1.EndpointSubset": { $0.checkSubset($1) }] }
}

extension RuleChecker {
  mutating func checkSubset(_ subset: Value) {
    let lists = ["addresses", "notReadyAddresses"]
    if lists.allSatisfy({ subset[$0] == nil }) {
      required("", "must specify `addresses` or `notReadyAddresses`")
    }
    for list in lists {
      for (index, endpoint) in (subset[list]?.elements ?? []).enumerated() {
        checkEndpointAddress(endpoint["ip"]?.string ?? "", at: "\(list)[\(index)].ip")
      }
    }
    let ports = subset["ports"]?.elements ?? []
    for (index, port) in ports.enumerated()
    where ports.count > 1 && port["name"]?.string ?? "" == "" {
      required("ports[\(index)].name")
    }
  }

  private mutating func checkEndpointAddress(_ text: String, at field: String) {
    guard let address = IPAddress(text) else {
      // kube-apiserver reports two errors: one from the syntax check and one from the range check.
      invalid(field, .string(text), IPAddressText.rule)
      return invalid(field, .string(text), "must be a valid IP address")
    }
    if let errorMessage = IPAddressText.endpointMessage(address) {
      invalid(field, .string(text), errorMessage)
    }
  }
}

extension Cells {
  fileprivate static let endpointsCells: [String: Cell] = [
    "Endpoints": { object, _ in endpoints(object) }
  ]

  static func endpoints(_ object: Value) -> String {
    let subsets = object.list("subsets")
    if subsets.isEmpty { return none }
    var all: [String] = []
    for subset in subsets {
      let addresses = subset.list("addresses").map { $0.string("ip") }
      let ports = subset.list("ports").map { String($0.number("port")) }
      if ports.isEmpty { all += addresses }
      for port in ports {
        all += addresses.map { $0.contains(":") ? "[\($0)]:\(port)" : "\($0):\(port)" }
      }
    }
    return list(all, atMost: 3, empty: "")
  }
}
