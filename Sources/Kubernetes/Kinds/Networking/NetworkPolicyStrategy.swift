internal import Documents
internal import Primitives

struct NetworkPolicyStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["networking.k8s.io/NetworkPolicy"] }
  var generation: GenerationPolicy { .countsChangesAndEmptyValues }
  var cells: [ByteString: Cell] { Cells.networkPolicyCells }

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
    ["networking.v1.NetworkPolicyPort": ["protocol": .alwaysOneOf(["TCP", "UDP", "SCTP"])]]
  }

  var typeChecks: TypeChecks {
    [
      "networking.v1.NetworkPolicySpec": { checker, spec in
        if spec.list("policyTypes").count > 2 {
          checker.invalid(
            "policyTypes", spec["policyTypes"], "may not specify more than two policyTypes")
        } else {
          checker.check(spec["policyTypes"], .eachOf(["Ingress", "Egress"]), at: "policyTypes")
        }
      },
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
    guard let text = block["cidr"]?.string, !text.isEmpty,
      let range = checkStrictRange(text, at: "cidr")
    else { return }
    each("except", of: block) { checker, _, exception in
      guard let inner = checker.checkStrictRange(exception.string ?? "", at: ""),
        !range.isLarger(than: inner)
      else { return }
      checker.invalid("", exception, "must be a strict subset of `cidr`")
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
      invalid("endPort", start, "must be greater than or equal to `port`")
    }
    check(end, .port, at: "endPort")
  }
}

extension Cells {
  fileprivate static let networkPolicyCells: [ByteString: Cell] = [
    "Pod-Selector": { object, _ in selector(object[path: "spec", "podSelector"]) }
  ]
}
