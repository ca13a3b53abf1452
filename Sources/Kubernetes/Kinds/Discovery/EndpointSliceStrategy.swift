internal import APIMachinery
internal import Documents

struct EndpointSliceStrategy: ResourceStrategy {
  var kinds: [String] { ["discovery.k8s.io/EndpointSlice"] }
  var allowsCreateOnUpdate: Bool { true }
  var generation: GenerationPolicy { .countsChanges }
  var cells: [String: Cell] { Cells.endpointSliceCells }
  var immutableFields: [ImmutableField] { [.init("addressType")] }

  func warnings(for object: Value, isNew: Bool) -> [String] {
    guard object["addressType"] == "FQDN" else { return [] }
    return ["spec.addressType: FQDN endpoints are deprecated"]
  }

  var defaults: DefaultValues { ["discovery.v1.EndpointPort": ["protocol": "TCP", "name": ""]] }

  var fieldRules: FieldRules {
    ["discovery.v1.EndpointPort": ["port": .within(1, 65_535), "name": .custom]]
  }

  var typeRules: TypeChecks { ["discovery.v1.EndpointSlice": { $0.checkEndpointSlice($1) }] }
}

extension RuleChecker {
  mutating func checkEndpointSlice(_ slice: Value) {
    let type = slice["addressType"]?.string ?? ""
    each("endpoints", of: slice) { checker, _, endpoint in
      let addresses = endpoint["addresses"]?.elements ?? []
      if addresses.isEmpty { checker.required("addresses", "must contain at least 1 address") }
      if addresses.count > 100 {
        checker.invalid("addresses", .integer(Int64(addresses.count)), "must have at most 100")
      }
      for address in addresses { checker.checkSliceAddress(address.string ?? "", type) }
    }
    var names: Set<String> = []
    for (index, port) in (slice["ports"]?.elements ?? []).enumerated() {
      let name = port["name"]?.string ?? ""
      if !name.isEmpty {
        invalid("ports[\(index)].name", name, NameRules.errorMessages(label: name))
      }
      if !names.insert(name).inserted { duplicate("ports[\(index)].name", .string(name)) }
    }
  }

  private mutating func checkSliceAddress(_ text: String, _ type: String) {
    let address = IPAddress(text)
    switch type {
    case "IPv4", "IPv6":
      if address?.isVersion6 != (type == "IPv6") {
        invalid("addresses", .string(text), "must be an \(type) address")
      } else if let errorMessage = address.flatMap(IPAddressText.endpointMessage) {
        invalid("addresses", .string(text), errorMessage)
      }
    case "FQDN": invalid("addresses", text, NameRules.errorMessages(subdomain: text))
    default: break
    }
  }
}

extension Cells {
  fileprivate static let endpointSliceCells: [String: Cell] = [
    "AddressType": { object, _ in object.string("addressType") },
    "Ports": { object, _ in
      list(
        object.list("ports").map { port in
          port.string("port", or: port.string("name", or: "*"))
        }, atMost: 3, empty: unset)
    },
    "Endpoints": { object, _ in
      list(
        object.list("endpoints").flatMap { $0.list("addresses").map(GoText.text) }, atMost: 3,
        empty: unset)
    },
  ]
}
