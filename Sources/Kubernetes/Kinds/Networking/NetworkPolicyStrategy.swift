internal import Documents

struct NetworkPolicyStrategy: ResourceStrategy {
  var kinds: [String] { ["networking.k8s.io/NetworkPolicy"] }
  var generation: GenerationPolicy { .countsChanges }
  var cells: [String: Cell] { Cells.networkPolicyCells }

  var defaults: DefaultValues { ["networking.v1.NetworkPolicyPort": ["protocol": "TCP"]] }

  var computedDefaults: DefaultFunctions {
    [
      "networking.v1.NetworkPolicySpec": { policy, _ in
        if policy["policyTypes"] != nil { return }
        policy["policyTypes"] = .array(
          policy["egress"] == nil ? ["Ingress"] : ["Ingress", "Egress"])
      }
    ]
  }

  var fieldRules: FieldRules {
    ["networking.v1.NetworkPolicySpec": ["policyTypes": .eachOf(["Ingress", "Egress"])]]
  }

  var typeRules: TypeChecks {
    [
      "networking.v1.NetworkPolicyPeer": { $0.checkPeer($1) },
      "networking.v1.NetworkPolicyPort": { $0.checkPolicyPort($1) },
      "networking.v1.IPBlock": { $0.checkBlock($1) },
    ]
  }
}

extension RuleChecker {
  mutating func checkPeer(_ peer: Value) {
    let selects = peer["podSelector"] != nil || peer["namespaceSelector"] != nil
    if peer["ipBlock"] == nil, !selects { required("", "must specify a peer") }
    if peer["ipBlock"] != nil, selects {
      forbidden("", "may not specify both ipBlock and another peer")
    }
  }

  mutating func checkBlock(_ block: Value) {
    guard let text = block["cidr"]?.string, !text.isEmpty else { return }
    guard let range = IPRange(text) else {
      return invalid(
        "cidr", .string(text), IPAddressText.rangeRule)
    }
    for (index, exception) in (block["except"]?.elements ?? []).enumerated() {
      let field = "except[\(index)]"
      guard let inner = IPRange(exception.string ?? "") else {
        invalid(field, exception, IPAddressText.rangeRule)
        continue
      }
      if !range.isLarger(than: inner) {
        invalid(field, exception, "must be a strict subset of `cidr`")
      }
    }
  }

  mutating func checkPolicyPort(_ port: Value) {
    if let number = port["port"] { check(number, .portOrName, at: "port") }
    guard let end = port["endPort"] else { return }
    guard let start = port["port"] else {
      return invalid("endPort", end, "may not be specified when `port` is not specified")
    }
    guard let first = start.integerValue else {
      return invalid("endPort", end, "may not be specified when `port` is non-numeric")
    }
    if let last = end.integerValue, last < first {
      invalid("endPort", end, "must be greater than or equal to `port`")
    }
    check(end, .port, at: "endPort")
  }
}

extension Cells {
  fileprivate static let networkPolicyCells: [String: Cell] = [
    "Pod-Selector": { object, _ in selector(object[path: "spec", "podSelector"]) }
  ]
}
