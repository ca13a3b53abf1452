internal import APIMachinery
internal import Documents
internal import Primitives

struct EndpointSliceStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["discovery.k8s.io/EndpointSlice"] }
  var generation: GenerationPolicy { .countsChanges }
  var cells: [ByteString: Cell] { Cells.endpointSliceCells }
  var immutableFields: [ImmutableField<Value>] { [.init("addressType")] }

  /// Drops `deprecatedTopology`, which only the removed version v1beta1 could write.
  func prepareForCreate(_ object: inout Value.Object, now: Value) {
    guard let endpoints = object["endpoints"]?.elements,
      endpoints.contains(where: { $0["deprecatedTopology"] != nil })
    else { return }
    object["endpoints"] = .array(endpoints.map { $0.with("deprecatedTopology", nil) })
  }

  func prepareForUpdate(_ object: inout Value.Object, from old: Value, now: Value) {
    let hasNewEndpoints = object["endpoints"] != old["endpoints"]
    if hasNewEndpoints { prepareForCreate(&object, now: now) }
    // Labels count too, because they tie the slice to its Service.
    if hasNewEndpoints || object["metadata"]?["labels"] != old[path: "metadata", "labels"] {
      incrementGeneration(of: &object, from: old)
    }
  }

  func warnings(for object: Value, isNew: Bool) -> [ByteString] {
    guard isNew, object["addressType"] == "FQDN" else { return [] }
    return ["spec.addressType: FQDN endpoints are deprecated"]
  }

  var defaults: DefaultValues { ["discovery.v1.EndpointPort": ["protocol": "TCP", "name": ""]] }

  var fieldRules: FieldRules {
    ["discovery.v1.EndpointPort discovery.v1.ForZone discovery.v1.ForNode": ["*": .custom]]
  }

  var typeChecks: TypeChecks { ["discovery.v1.EndpointSlice": { $0.checkEndpointSlice($1) }] }
}

extension RuleChecker {
  fileprivate mutating func checkEndpointSlice(_ slice: Value) {
    var names: Set<Value?> = []
    each("ports", of: slice, atMost: 20_000) { checker, port in
      checker.check(port["name"], .label, at: "name")
      if !names.insert(port["name"]).inserted { checker.duplicate("name", port["name"]) }
      checker.check(port["protocol"], .portProtocol, at: "protocol")
      checker.check(ifSet: "appProtocol", of: port, .qualifiedName)
    }
    if slice["endpoints"] == old?["endpoints"] { return }
    each("endpoints", of: slice, atMost: 1_000) { checker, endpoint in
      let addresses = endpoint.list("addresses")
      if addresses.isEmpty { checker.required("addresses", "must contain at least 1 address") }
      if addresses.count > 100 { checker.tooMany("addresses", addresses.count, max: 100) }
      for (index, address) in addresses.enumerated() {
        checker.checkSliceAddress(
          address.string ?? "", slice["addressType"], at: "addresses[\(index)]")
      }
      checker.check(ifSet: "nodeName", of: endpoint, .alwaysSubdomain)
      checker.check(ifSet: "hostname", of: endpoint, .label)
      guard let hints = endpoint["hints"] else { return }
      checker.inside(.field("hints")) { checker in
        checker.checkHints("forZones", of: hints, NameRules.errorMessages(labelValue:))
        checker.checkHints("forNodes", of: hints, NameRules.errorMessages(subdomain:))
      }
    }
  }

  /// Runs `body` for each element of a list, unless the list is too long.
  private mutating func each(
    _ field: ByteString, of owner: Value, atMost most: Int,
    _ body: (inout RuleChecker, Value) -> Void
  ) {
    let elements = owner.list(field)
    if elements.count > most { return tooMany(field, elements.count, max: most) }
    each(field, in: elements, body)
  }

  private mutating func checkHints(
    _ field: ByteString, of hints: Value, _ rule: (ByteString) -> [ByteString]
  ) {
    var names: Set<ByteString> = []
    each(field, of: hints, atMost: 8) { checker, hint in
      let name = hint.string("name")
      if !names.insert(name).inserted { checker.duplicate("name", .string(name)) }
      checker.invalid("name", name, rule(name))
    }
  }

  private mutating func checkSliceAddress(_ text: ByteString, _ type: Value?, at field: ByteString)
  {
    if type == "FQDN" { return checkDomainName(text, at: field) }
    guard type == "IPv4" || type == "IPv6",
      let address = checkStrictAddress(text, at: field, isCanonical: type == "IPv6")
    else { return }
    if address.family != type {
      invalid("addresses", .string(text), "must be an \(type?.string ?? "") address")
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

extension Cells {
  fileprivate static let endpointSliceCells: [ByteString: Cell] = [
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
